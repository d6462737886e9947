sealane_test(topology_links_test
    SOURCES catalogue_test.cpp link_report_test.cpp next_step_test.cpp refetched_records_test.cpp
    DEPS sealane_topology_links)
target_compile_definitions(topology_links_test PRIVATE SEALANE_SOURCE_DIR="${CMAKE_SOURCE_DIR}")
