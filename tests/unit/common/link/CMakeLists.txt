sealane_test(link_client_test
    SOURCES pair_of_clusters_test.cpp
    DEPS sealane_link_client)
