sealane_test(topology_demo_test
    SOURCES demo_topology_test.cpp log_files_test.cpp
    DEPS sealane_topology_demo)
