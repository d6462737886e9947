sealane_test(topology_drill_test
    SOURCES client_readiness_test.cpp probe_log_test.cpp readiness_test.cpp report_test.cpp
    DEPS sealane_topology_drill)
sealane_test(topology_drill_days_test
    SOURCES drill_days_test.cpp
    DEPS sealane_broker sealane_mirror sealane_simulation_world sealane_topology_drill sealane_topology_parse
    TIMEOUT 300)
