# One file per family: its messages' codecs are compiled there and nowhere else.
# What is said once a command, a rebalance or a change of metadata.
sealane_core_library(sealane_kafka_control
    SOURCES access_policy.cpp acls.cpp api_table.cpp api_versions.cpp brokers.cpp cluster.cpp configs.cpp consumer_group_records.cpp
            clients.cpp consumer_groups.cpp consumer_protocol.cpp group_admin.cpp group_records.cpp groups.cpp
            list_offsets.cpp log_dirs.cpp log_records.cpp metadata.cpp metadata_cluster_records.cpp metadata_records.cpp metadata_security_records.cpp pair.cpp producers.cpp
            node_status.cpp quorum.cpp quorum_admin.cpp quorum_records.cpp quotas.cpp reassignments.cpp replica_logs.cpp sasl.cpp topics.cpp
            share_groups.cpp share_offsets.cpp tier.cpp transaction_admin.cpp transactions.cpp voters.cpp
    DEPS sealane_kafka_codec)
sealane_seldom(sealane_kafka_control)
# What carries records, or is said for each batch of them.
sealane_core_library(sealane_kafka
    SOURCES frame.cpp fetch.cpp headers.cpp mirror.cpp mirror_roots.cpp offsets.cpp produce.cpp share_fetch.cpp share_state.cpp
    DEPS sealane_kafka_control sealane_kafka_codec)
