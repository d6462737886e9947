sealane_test(client_core_test
    SOURCES api_ranges_test.cpp batch_accumulator_test.cpp cluster_id_check_test.cpp connect_failures_test.cpp
            fetch_positions_test.cpp fetch_session_test.cpp
            group_membership_test.cpp metadata_cache_test.cpp partitioner_test.cpp
            read_ahead_test.cpp
    DEPS sealane_client_core)
# The shells, in virtual time against a scripted broker.
sealane_test(client_test
    SOURCES admin_cluster_test.cpp cluster_client_test.cpp connection_test.cpp consumer_ranges_test.cpp
            consumer_test.cpp create_topics_test.cpp
            producer_test.cpp
    DEPS sealane_client sealane_simulation_world)
