sealane_test(topology_cluster_test
    SOURCES avro_test.cpp balance_test.cpp cluster_health_test.cpp cluster_report_test.cpp disk_moves_test.cpp feature_levels_test.cpp reassignment_test.cpp
    DEPS sealane_topology_cluster_reader)
