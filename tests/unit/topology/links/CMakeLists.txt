sealane_test(topology_links_test
    SOURCES link_report_test.cpp refetched_records_test.cpp
    DEPS sealane_topology_links)
