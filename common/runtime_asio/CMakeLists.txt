sealane_library(sealane_runtime_asio
    SOURCES curl_client.cpp gss_library.cpp kerberos_tickets.cpp mit_kerberos.cpp
        asio_network.cpp asio_world.cpp blocking_pool.cpp descriptor.cpp error_map.cpp file_lock.cpp
        file_stretch.cpp linux_file.cpp linux_files.cpp cgroup_limits.cpp socket_address.cpp socket_listener.cpp socket_stream.cpp
        stall_watchdog.cpp stderr_log_sink.cpp sync_queue.cpp thread_shards.cpp tls_contexts.cpp tls_errors.cpp tls_session.cpp tls_stream.cpp
        allocator.cpp tls_file_watch.cpp http_route.cpp remote_calls.cpp system_names.cpp
    DEPS sealane_runtime sealane_identity OpenSSL::SSL CURL::libcurl ${CMAKE_DL_LIBS})
