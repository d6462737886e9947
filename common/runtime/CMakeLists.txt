sealane_library(sealane_runtime
    SOURCES damaged_file.cpp event.cpp files.cpp network.cpp on_shard.cpp resolver.cpp shards.cpp task_group.cpp wait_queue.cpp world.cpp
    DEPS sealane_base sealane_asio)
# Asio's code, compiled once (BOOST_ASIO_SEPARATE_COMPILATION).
add_library(sealane_asio_impl STATIC asio_impl.cpp)
target_link_libraries(sealane_asio_impl PUBLIC sealane_asio)
target_compile_options(sealane_asio_impl PRIVATE -O2)
if(SEALANE_SANITIZE)
    target_compile_options(sealane_asio_impl PRIVATE -fsanitize=${SEALANE_SANITIZE})
endif()
target_link_libraries(sealane_runtime PUBLIC sealane_asio_impl)
