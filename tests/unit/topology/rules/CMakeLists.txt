sealane_test(topology_rules_test
    SOURCES file_paths_test.cpp many_links_test.cpp path_rules_test.cpp rules_test.cpp
    DEPS sealane_topology_rules sealane_topology_parse)
target_compile_definitions(topology_rules_test PRIVATE
    SEALANE_EXAMPLE_TOPOLOGY="${CMAKE_SOURCE_DIR}/ops/demo/topology.yaml")
