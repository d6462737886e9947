sealane_client_library(sealane_topology_cli
    SOURCES deploy/apply_commands.cpp cluster/cluster_commands.cpp cluster_session.cpp command_table.cpp
            monitor/console_commands.cpp start/demo_commands.cpp security/domain_commands.cpp deploy/drift_commands.cpp
            recovery/drill_commands.cpp recovery/drill_evidence.cpp recovery/drill_plan.cpp environment.cpp
            security/acl_commands.cpp topics/group_changes.cpp topics/group_config.cpp security/quota_commands.cpp
            topics/topic_changes.cpp topics/transaction_commands.cpp security/user_commands.cpp flags.cpp
            topics/group_commands.cpp help.cpp link_choice.cpp replication/link_commands.cpp cluster/link_hold.cpp
            recovery/link_recovery.cpp recovery/link_renewal.cpp manual_page.cpp cluster/membership_commands.cpp output.cpp
            replication/pair_commands.cpp parse.cpp question.cpp cluster/reassign_commands.cpp
            cluster/reassignment_disks.cpp cluster/reassignment_file.cpp cluster/reassignment_run.cpp
            recovery/salvage_commands.cpp shell_commands.cpp topics/topic_commands.cpp topics/topic_records.cpp
            deploy/topology_commands.cpp deploy/topology_render.cpp topology_source.cpp recovery/tunnels.cpp
            cluster/upgrade_commands.cpp pair_session.cpp recovery/site_recovery.cpp aliases.cpp client_file.cpp
            topics/group_removal.cpp topics/key_partitioner.cpp recovery/pair_recovery.cpp
            recovery/recovery_commands.cpp cluster/decommission_commands.cpp cluster/disk_commands.cpp
            cluster/disk_requests.cpp cluster/elect_command.cpp cluster/set_aside_command.cpp topics/origins_command.cpp
            monitor/debug_commands.cpp monitor/events_command.cpp monitor/explain_command.cpp deploy/init_command.cpp
            pair_forms.cpp deploy/option_check.cpp completion.cpp interruption.cpp profiles.cpp spellings.cpp
            monitor/status_command.cpp topics/topic_consume.cpp cluster/log_levels.cpp topics/offset_choice.cpp
            start/profile_commands.cpp topics/record_template.cpp cluster/setting_changes.cpp
            cluster/setting_commands.cpp cluster/pair_setting_forms.cpp topics/topic_removal.cpp
            topics/record_encoder.cpp topics/registry_choice.cpp start/demo_advice.cpp client_config_command.cpp
            topics/queue_consume.cpp topics/queue_end.cpp security/access_listings.cpp
            topics/client_commands.cpp topics/record_printer.cpp topics/topic_patterns.cpp pair_choice.cpp
            pair_namesakes.cpp backup/backup_commands.cpp backup/backup_restore.cpp backup/backup_store.cpp backup/tier_init.cpp backup/removed_links.cpp
            backup/restore_report.cpp
            backup/backup_abort.cpp backup/backup_drill_command.cpp replication/rule_commands.cpp
    DEPS sealane_topology_backup sealane_topology_console sealane_topology_verify gflags)

# A library of its own that only the program links: a new commit compiles one function, and relinks no test.
set(commit_source ${CMAKE_CURRENT_BINARY_DIR}/build_commit.cpp)
add_custom_target(sealane_find_commit BYPRODUCTS ${commit_source} VERBATIM
    COMMAND ${CMAKE_COMMAND} -DSOURCE=${CMAKE_SOURCE_DIR} -DOUTPUT=${commit_source} -P ${CMAKE_SOURCE_DIR}/ops/cmake/write_commit.cmake)
add_library(sealane_commit OBJECT ${commit_source})
target_link_libraries(sealane_commit PRIVATE sealane_options)
add_dependencies(sealane_commit sealane_find_commit)

sealane_program(sealane
    SOURCES main.cpp
    DEPS sealane_commit sealane_topology_cli sealane_runtime_asio sealane_telemetry)
# The linker keeps the first copy of an inline function, such as a destructor. Objects come before all libraries, so
# the optimised code calls its own copies, and not those of the unoptimised units.
foreach(optimized IN ITEMS comparison model rules)
    target_sources(sealane PRIVATE $<TARGET_OBJECTS:sealane_topology_${optimized}>)
endforeach()
