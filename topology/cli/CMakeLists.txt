# The shipped topology becomes part of the program.
file(READ ${CMAKE_SOURCE_DIR}/ops/demo/topology.yaml SHIPPED_TOPOLOGY)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/ops/demo/topology.yaml)
configure_file(shipped_topology.hpp.in ${CMAKE_BINARY_DIR}/generated/topology/cli/shipped_topology.hpp @ONLY)

sealane_client_library(sealane_topology_cli
    SOURCES apply_commands.cpp child_process.cpp client_rights.cpp cluster_commands.cpp cluster_contents.cpp cluster_reader.cpp cluster_report.cpp
            cluster_session.cpp command_table.cpp demo_commands.cpp demo_daemons.cpp
            demo_domains.cpp demo_env.cpp demo_feed.cpp demo_home.cpp demo_topology.cpp demo_up.cpp differences.cpp drift_commands.cpp
            drill_commands.cpp drill_evidence.cpp drill_loss.cpp drill_plan.cpp flags.cpp group_commands.cpp group_places.cpp health_wait.cpp help.cpp host_access.cpp host_plan.cpp last_word.cpp link_choice.cpp link_commands.cpp
            link_fail_back.cpp link_failover.cpp link_fence.cpp link_hold.cpp link_lag.cpp link_lease.cpp link_mirrors.cpp link_promotion.cpp link_rejoin.cpp link_renewal.cpp link_report.cpp link_state.cpp link_status.cpp link_switchover.cpp log_files.cpp manual_page.cpp membership_commands.cpp
            mirror_page.cpp mirror_word.cpp output.cpp parse.cpp question.cpp readiness_reader.cpp reassign_commands.cpp reassignment_file.cpp
            record_json.cpp
            reassignment_run.cpp salvage_commands.cpp shell_commands.cpp
            topic_commands.cpp topic_records.cpp topology_commands.cpp topology_source.cpp upgrade_commands.cpp who_asks.cpp written_side.cpp
            domain_commands.cpp domain_keys.cpp environment.cpp short_flags.cpp start_place.cpp topology_render.cpp
            everyday/acl_commands.cpp everyday/group_changes.cpp everyday/quota_commands.cpp everyday/topic_changes.cpp
            everyday/transaction_commands.cpp everyday/user_commands.cpp
            broker_pages.cpp certificate_ends.cpp certificate_names.cpp demo_console.cpp cluster_refusal.cpp
    DEPS sealane_topology_cluster sealane_topology_drill sealane_topology_recovery sealane_topology_plan sealane_topology_rules
         sealane_topology_model sealane_topology_parse sealane_config sealane_identity sealane_client sealane_telemetry fmt::fmt gflags
         Boost::json ZLIB::ZLIB)
target_include_directories(sealane_topology_cli PUBLIC ${CMAKE_BINARY_DIR}/generated)
target_compile_definitions(sealane_topology_cli PRIVATE SEALANE_VERSION="${PROJECT_VERSION}")

add_subdirectory(console)

sealane_program(sealane
    SOURCES main.cpp
    DEPS sealane_topology_cli sealane_runtime_asio sealane_telemetry)
