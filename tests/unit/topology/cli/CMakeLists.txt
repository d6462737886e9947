sealane_test(topology_cli_test
    SOURCES client_file_test.cpp help_test.cpp output_test.cpp parse_test.cpp reassignment_file_test.cpp recovery_verbs_test.cpp spellings_test.cpp
    DEPS sealane_topology_cli)
target_compile_definitions(topology_cli_test PRIVATE SEALANE_SOURCE_DIR="${CMAKE_SOURCE_DIR}")
