sealane_core_library(sealane_topology_rules OPTIMIZED
    SOURCES access_rules.cpp crossing_rules.cpp file_paths.cpp fleet_rules.cpp flow_rules.cpp lease_rules.cpp objective_rules.cpp pair_listener_rules.cpp
        pair_rules.cpp place_rules.cpp quorum_rules.cpp reference_rules.cpp rules.cpp secret_rules.cpp target_topic_rules.cpp
        sibling_rules.cpp failover_rules.cpp backup_rules.cpp circle_groups.cpp reach_rules.cpp schema_rules.cpp path_rules.cpp partition_rules.cpp
        far_rules.cpp finding.cpp judge.cpp masking_rules.cpp path_records.cpp tier_rules.cpp
    DEPS sealane_topology_model)
