sealane_test(mirror_link_days_test
    SOURCES bad_days_test.cpp link_findings_test.cpp begin_test.cpp failover_days_test.cpp far_clusters_test.cpp far_halves_test.cpp
            foreign_days_test.cpp good_days_test.cpp hold_days_test.cpp rights_test.cpp standby_test.cpp transactions_test.cpp
            lease_days_test.cpp one_primary_test.cpp truth_test.cpp
            group_kinds_test.cpp group_moves_test.cpp wrong_addresses_test.cpp lost_records_test.cpp
    DEPS sealane_broker sealane_mirror sealane_simulation_world
    TIMEOUT 300)
sealane_test(mirror_config_test
    SOURCES config_test.cpp link_placement_test.cpp topology_text_test.cpp
    DEPS sealane_mirror_config_file sealane_topology_parse)
sealane_test(mirror_target_pair_test
    SOURCES source_pair_test.cpp target_pair_test.cpp
    DEPS sealane_broker sealane_mirror sealane_simulation_world
    TIMEOUT 300)
sealane_test(mirror_shaping_test
    SOURCES bandwidth_test.cpp fleet_test.cpp foreign_shares_test.cpp hub_test.cpp target_topics_test.cpp
    DEPS sealane_broker sealane_mirror sealane_simulation_world
    TIMEOUT 300)
# What unchanged applications get from a copy.
sealane_test(mirror_readable_test
    SOURCES clean_stop_test.cpp connect_offsets_test.cpp finished_groups_test.cpp marker_free_test.cpp
    DEPS sealane_broker sealane_mirror sealane_simulation_world sealane_link_client sealane_topology_parse
         sealane_topology_recovery sealane_topology_backup
    TIMEOUT 300)
