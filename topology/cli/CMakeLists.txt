sealane_client_library(sealane_topology_cli
    SOURCES apply_commands.cpp cluster_commands.cpp cluster_session.cpp command_table.cpp console_commands.cpp
            demo_commands.cpp domain_commands.cpp drift_commands.cpp drill_commands.cpp drill_evidence.cpp
            drill_plan.cpp environment.cpp everyday/acl_commands.cpp everyday/group_changes.cpp everyday/group_config.cpp
            everyday/quota_commands.cpp everyday/topic_changes.cpp everyday/transaction_commands.cpp
            everyday/user_commands.cpp flags.cpp group_commands.cpp help.cpp link_choice.cpp link_commands.cpp link_hold.cpp link_recovery.cpp manual_page.cpp membership_commands.cpp output.cpp pair_commands.cpp parse.cpp
            question.cpp reassign_commands.cpp reassignment_disks.cpp reassignment_file.cpp reassignment_run.cpp salvage_commands.cpp
            shell_commands.cpp topic_commands.cpp topic_records.cpp topology_commands.cpp
            topology_render.cpp topology_source.cpp tunnels.cpp upgrade_commands.cpp pair_session.cpp site_recovery.cpp
            aliases.cpp client_file.cpp everyday/group_removal.cpp everyday/key_partitioner.cpp pair_recovery.cpp recovery_commands.cpp
            decommission_commands.cpp disk_commands.cpp disk_requests.cpp elect_command.cpp set_aside_command.cpp origins_command.cpp
            debug_commands.cpp events_command.cpp explain_command.cpp init_command.cpp pair_forms.cpp option_check.cpp
            completion.cpp interruption.cpp profiles.cpp spellings.cpp status_command.cpp topic_consume.cpp
            everyday/log_levels.cpp everyday/offset_choice.cpp everyday/profile_commands.cpp everyday/record_template.cpp
            everyday/setting_changes.cpp everyday/setting_commands.cpp everyday/pair_setting_forms.cpp everyday/topic_removal.cpp
            everyday/client_commands.cpp everyday/record_printer.cpp everyday/topic_patterns.cpp pair_choice.cpp pair_namesakes.cpp
            backup_commands.cpp backup_restore.cpp backup_store.cpp backup_abort.cpp backup_drill_command.cpp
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
