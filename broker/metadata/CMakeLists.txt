sealane_core_library(sealane_broker_metadata_core
    SOURCES acl_decisions.cpp alter_partition.cpp broker_decisions.cpp broker_sessions.cpp cluster_policy.cpp
            dynamic_config.cpp feature_decisions.cpp file_defaults.cpp image.cpp image_records.cpp leader_election.cpp metadata_batch.cpp metadata_record.cpp
            partition_change.cpp partition_list.cpp producer_id_blocks.cpp quota_decisions.cpp reassignment.cpp
            group_configs.cpp topic_limits.cpp
            replica_growth.cpp retired_topic_ids.cpp scram_decisions.cpp security_state.cpp tier_decisions.cpp topic_decisions.cpp
            auto_balance.cpp log_election.cpp log_ranking.cpp recovery_plan.cpp controller_history.cpp
    DEPS sealane_base sealane_broker_config sealane_broker_errors sealane_broker_log_core sealane_broker_quotas sealane_identity_core sealane_kafka
         sealane_kafka_records sealane_placement)
sealane_library(sealane_broker_metadata
    SOURCES controller.cpp metadata_store.cpp settle_images.cpp
    DEPS sealane_broker_metadata_core sealane_broker_log sealane_broker_quorum sealane_kafka_records
         sealane_runtime)
