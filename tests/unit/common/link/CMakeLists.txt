sealane_test(link_client_test
    SOURCES kafka_roles_test.cpp pair_of_clusters_test.cpp sibling_partitions_test.cpp
    DEPS sealane_link_client)
