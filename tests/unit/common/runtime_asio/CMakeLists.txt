sealane_test(runtime_asio_test
             SOURCES files_test.cpp memory_limit_test.cpp shards_test.cpp socket_test.cpp start_world_test.cpp
                     tls_revocation_test.cpp tls_test.cpp
                     tls_key_stores_test.cpp tls_versions_test.cpp wait_queue_test.cpp world_test.cpp
             DEPS sealane_runtime_asio)
