sealane_test(topology_recovery_test
    SOURCES member_steps_test.cpp failover_cost_test.cpp failover_report_test.cpp last_word_test.cpp
            salvage_rules_test.cpp
            rejoin_acls_test.cpp
    DEPS sealane_topology_recovery)
sealane_test(topology_rejoin_test
    SOURCES failover_days_test.cpp rejoin_days_test.cpp renewal_test.cpp
    DEPS sealane_topology_drill sealane_topology_verify sealane_topology_parse sealane_broker sealane_mirror sealane_simulation_world)
