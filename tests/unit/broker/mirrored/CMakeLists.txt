sealane_test(broker_mirrored_test
    SOURCES origin_history_test.cpp origin_index_test.cpp origin_map_test.cpp tiers_test.cpp
    DEPS sealane_broker_log_fakes sealane_broker_mirrored_core sealane_broker_metadata_core sealane_mirror_link_core
    TIMEOUT 300)
sealane_test(broker_mirror_apis_test
    SOURCES mirror_apis_test.cpp
    DEPS sealane_broker sealane_simulation_world)
sealane_test(broker_mirror_cluster_test
    SOURCES fence_cluster_test.cpp mirror_cluster_test.cpp
    DEPS sealane_broker sealane_client sealane_simulation_world
    TIMEOUT 300)
