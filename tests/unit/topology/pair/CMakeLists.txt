# Operations on a primary and its standby, with the real brokers and mirror in a simulated world.
sealane_test(topology_pair_test
    SOURCES abandon_test.cpp apply_test.cpp rehearsal_test.cpp salvage_test.cpp site_test.cpp pair_advice_test.cpp link_seat_test.cpp
    DEPS sealane_broker sealane_mirror sealane_simulation_world sealane_topology_deploy sealane_topology_drill
         sealane_broker_config_file sealane_mirror_config_file
    TIMEOUT 300)
# What running clients see of those operations.
sealane_test(topology_pair_clients_test
    SOURCES moved_clients_test.cpp pair_identity_test.cpp pair_listener_test.cpp pair_coordinators_test.cpp synchronous_test.cpp
            automatic_failover_test.cpp handover_test.cpp live_drill_test.cpp administration_test.cpp pair_removal_test.cpp slow_responses_test.cpp
            leader_change_test.cpp replication_factor_test.cpp share_groups_test.cpp
    DEPS sealane_broker sealane_mirror sealane_simulation_world sealane_topology_parse sealane_topology_recovery sealane_topology_verify
         sealane_broker_config_file sealane_mirror_config_file sealane_topology_plan sealane_topology_deploy sealane_topology_drill
    TIMEOUT 900)
# What the status claims about loss, under mistakes of the operator.
sealane_test(topology_pair_loss_test
    SOURCES far_member_test.cpp far_follow_test.cpp far_standby_test.cpp survey_test.cpp
            confirmed_changes_test.cpp snapshot_test.cpp complete_standby_test.cpp status_test.cpp
            proven_loss_test.cpp obedient_operator_test.cpp damaged_tier_test.cpp
    DEPS sealane_broker sealane_mirror sealane_simulation_world sealane_topology_parse sealane_topology_recovery sealane_topology_verify
         sealane_broker_config_file sealane_mirror_config_file sealane_topology_plan sealane_topology_status
    TIMEOUT 900)
target_compile_definitions(topology_pair_loss_test PRIVATE SEALANE_SOURCE_DIR="${CMAKE_SOURCE_DIR}")
# The backups of a pair with a far standby, and what `apply` does for that member.
sealane_test(topology_far_deployment_test
    SOURCES far_deployment_test.cpp
    DEPS sealane_broker sealane_mirror sealane_simulation_world sealane_topology_parse sealane_topology_recovery sealane_topology_verify
         sealane_broker_config_file sealane_mirror_config_file sealane_topology_plan sealane_topology_status sealane_topology_deploy
         sealane_topology_backup
    TIMEOUT 900)
# Drills and the console in a pair with a far standby.
sealane_test(topology_far_drill_test
    SOURCES far_drill_test.cpp
    DEPS sealane_broker sealane_mirror sealane_simulation_world sealane_topology_parse sealane_broker_config_file
         sealane_mirror_config_file sealane_topology_plan sealane_topology_drill sealane_topology_console
         sealane_simulation_scenario
    TIMEOUT 900)
