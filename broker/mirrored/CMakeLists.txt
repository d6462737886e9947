# Deciders: the origin map, and the bytes of appended runs.
sealane_core_library(sealane_broker_mirrored_core
    SOURCES append_bytes.cpp origin_conversion.cpp origin_index.cpp origin_lookup.cpp origin_map.cpp origin_map_bytes.cpp origin_map_reader.cpp
            path_waits.cpp root_lookup.cpp root_map.cpp root_plan.cpp root_state.cpp
    DEPS sealane_base sealane_broker_failover_core sealane_broker_log_core sealane_broker_metadata_core sealane_config_values sealane_failover sealane_kafka sealane_kafka_records)

# The handlers of the private APIs. Metadata, log and replication come with whoever links a broker.
sealane_handler_library(sealane_broker_mirrored
    SOURCES mirror_append.cpp root_append.cpp
    DEPS sealane_broker_mirrored_core sealane_broker_failover sealane_runtime)
sealane_handler_library(sealane_broker_promotion
    SOURCES abandoned_transactions.cpp lease_votes.cpp mirror_apis.cpp mirror_queries.cpp mirror_translation.cpp promotion.cpp promotion_at_leader.cpp retention_hold.cpp
            sync_changes.cpp
    DEPS sealane_broker_mirrored)
sealane_seldom(sealane_broker_promotion)
target_link_libraries(sealane_broker_mirrored PUBLIC sealane_broker_promotion)
