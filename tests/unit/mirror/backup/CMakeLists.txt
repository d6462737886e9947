# Backup and restore with the real brokers and mirror, and an S3 server, in a simulated world.
sealane_test(mirror_backup_test
    SOURCES format_test.cpp restore_test.cpp store_faults_test.cpp exact_points_test.cpp worst_day_test.cpp pair_backup_test.cpp
            checkpoint_test.cpp busy_store_test.cpp credentials_test.cpp point_coverage_test.cpp
    DEPS sealane_broker sealane_mirror sealane_simulation_world sealane_link_client sealane_topology_parse
         sealane_topology_recovery sealane_topology_backup
    TIMEOUT 300)
target_compile_definitions(mirror_backup_test PRIVATE SEALANE_GOLDEN_BACKUP="${CMAKE_CURRENT_SOURCE_DIR}/golden")
