sealane_test(topology_model_test
    SOURCES graph_test.cpp name_sets_test.cpp parse_test.cpp reverse_link_test.cpp
    DEPS sealane_topology_parse)
target_compile_definitions(topology_model_test PRIVATE
    SEALANE_EXAMPLE_TOPOLOGY="${CMAKE_SOURCE_DIR}/ops/demo/topology.yaml")
