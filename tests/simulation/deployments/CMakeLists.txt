sealane_test_library(sealane_simulation_deployments
    SOURCES applications.cpp claims.cpp deployment.cpp events.cpp judge.cpp layout.cpp machines.cpp operator.cpp
            options.cpp pair_table.cpp plan.cpp rule_model.cpp run.cpp schema_registry.cpp shell.cpp topology_file.cpp values.cpp
            work_queues.cpp
    DEPS sealane_simulation_scenario sealane_topology_cli)
sealane_test(simulation_deployments_test SOURCES generator_test.cpp saved_plans_test.cpp
    DEPS sealane_simulation_deployments TIMEOUT 300)
