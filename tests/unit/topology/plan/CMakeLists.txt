# Rendered files are given to the programs' own parsers, which topology/ itself never includes.
sealane_test(topology_plan_test
    SOURCES access_plan_test.cpp
            content_plan_test.cpp host_work_test.cpp pair_render_test.cpp render_test.cpp topic_placement_test.cpp client_identity_test.cpp
            chart_values_test.cpp backup_render_test.cpp deployment_steps_test.cpp revision_history_test.cpp
            process_file_test.cpp restrictions_test.cpp client_rules_test.cpp manual_acls_test.cpp neighbors_test.cpp
            tier_render_test.cpp
    DEPS sealane_topology_access sealane_topology_plan sealane_topology_parse sealane_broker_config_file
         sealane_mirror_config_file sealane_topology_steps sealane_topology_history sealane_topology_deploy)
target_compile_definitions(topology_plan_test PRIVATE
    SEALANE_EXAMPLE_TOPOLOGY="${CMAKE_SOURCE_DIR}/ops/demo/topology.yaml")
