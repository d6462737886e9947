sealane_test(topology_links_test
    SOURCES catalogue_test.cpp fleet_test.cpp link_report_test.cpp next_step_test.cpp refetched_records_test.cpp
            places_test.cpp silent_sites_test.cpp reported_texts_test.cpp topic_roots_test.cpp cloned_source_test.cpp
            placed_copies_test.cpp sibling_losses_test.cpp
    DEPS sealane_topology_status sealane_mirror sealane_topology_parse sealane_topology_rules)
target_compile_definitions(topology_links_test PRIVATE SEALANE_SOURCE_DIR="${CMAKE_SOURCE_DIR}")
