sealane_library(sealane_simulation_world
    SOURCES world/disk.cpp world/network.cpp world/sim_files.cpp world/sim_shards.cpp world/sim_world.cpp
            world/simulator.cpp world/trace.cpp world/sim_http.cpp world/sim_names.cpp scenario/sim_process.cpp
    DEPS sealane_runtime)
sealane_test(simulation_world_test SOURCES faults_test.cpp resolver_test.cpp world_test.cpp DEPS sealane_simulation_world)
# A run spends its time in the servers and the world, so the scenarios are not optimized.
sealane_test_library(sealane_simulation_scenario
    SOURCES scenario/clients.cpp scenario/cluster_admin.cpp scenario/cluster_plan.cpp
            scenario/cluster_run.cpp scenario/cluster_view.cpp scenario/fault_injector.cpp scenario/fault_sequences.cpp
            scenario/fault_plan.cpp scenario/mirrored_clusters.cpp scenario/observers.cpp scenario/programs.cpp
            scenario/recording_clients.cpp scenario/replica_watch.cpp scenario/replicated_cluster.cpp
            scenario/replicated_pair.cpp scenario/replicated_plan.cpp
            scenario/scenario_result.cpp scenario/share_session.cpp scenario/share_worker.cpp scenario/simulated_tier.cpp
            scenario/moves.cpp scenario/moves_judge.cpp scenario/moves_plan.cpp scenario/moving_clients.cpp
            scenario/everyday_work.cpp scenario/forked_trial.cpp scenario/operations.cpp
            scenario/operations_judge.cpp scenario/operations_plan.cpp scenario/operations_sites.cpp
            scenario/record_checks.cpp scenario/recovery_commands.cpp scenario/reference_model.cpp
            scenario/active_active.cpp scenario/topology_servers.cpp
            scenario/region_groups.cpp scenario/regions.cpp scenario/regions_completeness.cpp scenario/regions_run.cpp
            scenario/transaction_ledger.cpp scenario/transactional_clients.cpp
            scenario/single_cluster_run.cpp scenario/transactional_cluster.cpp
            scenario/topology_sites.cpp scenario/pair_face.cpp scenario/pair_clients.cpp
            scenario/pair_applications.cpp scenario/continuity_plan.cpp scenario/continuity.cpp
            accidents/data_directory.cpp accidents/record_ledger.cpp
    DEPS sealane_simulation_world sealane_checker sealane_checker_json sealane_broker
         sealane_broker_config_file sealane_mirror sealane_mirror_config_file sealane_client sealane_telemetry
         sealane_topology_drill sealane_topology_parse sealane_topology_plan sealane_topology_rules sealane_topology_verify)
sealane_test(simulation_plan_test
    SOURCES pair_face_test.cpp plan_test.cpp record_checks_test.cpp reference_model_test.cpp replica_watch_test.cpp
            transaction_ledger_test.cpp accidents_test.cpp
    DEPS sealane_simulation_scenario)
sealane_test(simulation_scale_test SOURCES scale_test.cpp line_test.cpp mirror_hosts_test.cpp
    DEPS sealane_simulation_scenario sealane_topology_verify TIMEOUT 300)
sealane_test_library(sealane_simulation_accidents
    SOURCES accidents/accident_clients.cpp accidents/accident_cluster.cpp accidents/accident_plan.cpp
            accidents/accident_steps.cpp accidents/accidents.cpp accidents/accidents_run.cpp
    DEPS sealane_simulation_scenario)
sealane_test(simulation_regression_test
    SOURCES regressions/cluster_plans_test.cpp regressions/controller_plans_test.cpp regressions/expected_mark_test.cpp
            regressions/log_plans_test.cpp regressions/pair_plans_test.cpp regressions/quorum_plans_test.cpp
            regressions/region_plans_test.cpp
    DEPS sealane_simulation_accidents sealane_broker_log_fakes TIMEOUT 300)
sealane_program(sealane-simulation
    SOURCES main.cpp driver/isolated_run.cpp driver/mutant_table.cpp driver/shrink.cpp
    DEPS sealane_simulation_accidents sealane_simulation_deployments gflags)
# Twice: the same each time. Sanitizers, which make it ten times as slow, get the first seeds once: transactions are among them.
if(NOT SEALANE_SANITIZE)
    set(twice --twice)
    add_test(NAME simulation_accidents COMMAND sealane-simulation --scenario accidents --seeds 1-4 --twice --shrink_seconds 0)
    sealane_time_limit(simulation_accidents 120)
    add_test(NAME simulation_disks COMMAND sealane-simulation --scenario accidents
        --accidents failed-disk,full-disk,unmounted-disk,killed-move --seeds 1-4 --shrink_seconds 0)
    sealane_time_limit(simulation_disks 120)
    add_test(NAME simulation_tier COMMAND sealane-simulation --scenario transactional --tiered --seeds 1-3 --shrink_seconds 0)
    sealane_time_limit(simulation_tier 120)
endif()
add_test(NAME simulation_seeds COMMAND sealane-simulation --seeds 1-6 ${twice})
sealane_time_limit(simulation_seeds 300)
# The checks must see loss where there is some.
add_test(NAME simulation_sees_loss
    COMMAND sealane-simulation --scenario mirrored --seeds 7-9 --lying_disks --shrink_seconds 0)
set_tests_properties(simulation_sees_loss PROPERTIES PASS_REGULAR_EXPRESSION "(lost-write|unreadable): ")
sealane_time_limit(simulation_sees_loss 120)
