# The deciders, without I/O.
sealane_library(sealane_client_core
    SOURCES api_ranges.cpp batch_accumulator.cpp cluster_id_check.cpp connect_failures.cpp
            fetch_positions.cpp fetch_session.cpp fetched_records.cpp
            group_membership.cpp metadata_cache.cpp partitioner.cpp read_ahead.cpp read_replicas.cpp
    DEPS sealane_kafka sealane_kafka_records sealane_runtime)
# What records pass: connections, producers, consumers.
sealane_client_library(sealane_client
    SOURCES cluster_client.cpp connection.cpp consumer.cpp consumer_fetches.cpp consumer_places.cpp consumer_ranges.cpp producer.cpp transactional_producer.cpp
    DEPS sealane_client_core sealane_sasl)
sealane_client_library(sealane_client_admin
    SOURCES access_rights.cpp admin.cpp admin_cluster.cpp admin_groups.cpp admin_reassignments.cpp admin_request.cpp client_quotas.cpp
            cluster_connect.cpp committed_offsets.cpp coordinators.cpp create_topics.cpp group_consumer.cpp group_request.cpp groups_committed.cpp
            filled_partitions.cpp list_offsets.cpp log_extents.cpp open_transactions.cpp sasl.cpp scram_users.cpp share_consumer.cpp
            group_kinds.cpp group_settings.cpp partition_offsets.cpp topic_settings.cpp transaction_list.cpp
    DEPS sealane_client)
sealane_seldom(sealane_client_admin)
# They call each other, and whoever links one has both.
target_link_libraries(sealane_client PUBLIC sealane_client_admin)
