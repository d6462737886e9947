sealane_test(topology_recovery_test
    SOURCES content_match_test.cpp failover_cost_test.cpp failover_report_test.cpp last_word_test.cpp latest_values_test.cpp
            salvage_rules_test.cpp
            rejoin_acls_test.cpp
    DEPS sealane_topology_recovery)
# The scenario's processes are compiled here too: its library also drags in its main program.
sealane_test(topology_verify_test
    SOURCES failover_days_test.cpp verify_under_writes_test.cpp verify_digests_test.cpp verify_deleted_test.cpp
            ${CMAKE_SOURCE_DIR}/tests/simulation/scenario/sim_process.cpp
    DEPS sealane_topology_recovery sealane_topology_parse sealane_broker sealane_mirror sealane_simulation_world)
sealane_test(topology_rejoin_test
    SOURCES rejoin_days_test.cpp ${CMAKE_SOURCE_DIR}/tests/simulation/scenario/sim_process.cpp
    DEPS sealane_topology_drill sealane_topology_parse sealane_broker sealane_mirror sealane_simulation_world)
