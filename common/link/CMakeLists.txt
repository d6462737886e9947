sealane_core_library(sealane_site_frames SOURCES site_frames.cpp DEPS sealane_base sealane_kafka)
sealane_client_library(sealane_link_client
    SOURCES copy_notes.cpp fenced_ends.cpp leases.cpp link_notebook.cpp link_positions.cpp link_topic.cpp stored_progress.cpp pair_of_clusters.cpp
            groups_of_topics.cpp offset_ranges.cpp sibling_partitions.cpp sibling_places.cpp record_stream.cpp rejoin_steps.cpp salvage_keeper.cpp
            link_order.cpp missing_records.cpp new_primary.cpp rejoin.cpp many_partitions.cpp range_reader.cpp
            kafka_fence.cpp kafka_orders.cpp kafka_roles.cpp kafka_tail.cpp role_topic.cpp common_ends.cpp
            incomplete_copies.cpp site_call.cpp link_writers.cpp former_links.cpp source_mark.cpp
            lost_progress.cpp origin_runs.cpp root_queries.cpp restore_signs.cpp retention_note.cpp link_report_json.cpp
            contested_transaction.cpp open_intents.cpp leader_retry.cpp far_role.cpp
    DEPS sealane_client sealane_config_values sealane_failover sealane_site_frames Boost::json)
sealane_seldom(sealane_link_client)
