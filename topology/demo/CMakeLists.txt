# The shipped topologies become part of the program.
file(READ ${CMAKE_SOURCE_DIR}/ops/demo/topology.yaml SHIPPED_TOPOLOGY)
file(READ ${CMAKE_SOURCE_DIR}/ops/demo/tour.yaml TOUR_TOPOLOGY)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS
    ${CMAKE_SOURCE_DIR}/ops/demo/topology.yaml ${CMAKE_SOURCE_DIR}/ops/demo/tour.yaml)
configure_file(shipped_topology.hpp.in ${CMAKE_BINARY_DIR}/generated/topology/demo/shipped_topology.hpp @ONLY)

sealane_client_library(sealane_topology_demo
    SOURCES admin_addresses.cpp demo_console.cpp demo_daemons.cpp demo_domains.cpp demo_env.cpp demo_feed.cpp
            demo_home.cpp demo_topology.cpp demo_up.cpp log_files.cpp
    DEPS sealane_topology_deploy sealane_topology_rules)
target_include_directories(sealane_topology_demo PUBLIC ${CMAKE_BINARY_DIR}/generated)
