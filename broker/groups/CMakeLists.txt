# Deciders: groups, offsets and their records, without I/O.
sealane_core_library(sealane_broker_groups_core
    SOURCES classic_group.cpp coordinator_core.cpp coordinator_expiry.cpp coordinator_join.cpp
            coordinator_offsets.cpp
            consumer/assignors.cpp consumer/classic_side.cpp consumer/consumer_group.cpp consumer/consumer_record.cpp
            consumer/heartbeat.cpp consumer/heartbeat_member.cpp consumer/heartbeat_request.cpp
            consumer/heartbeat_target.cpp consumer/reconciler.cpp
            share/share_members.cpp share/share_record.cpp share/share_snapshot.cpp share/share_state.cpp
            coordinator_share.cpp coordinator_consumer.cpp coordinator_migration.cpp coordinator_rebalance.cpp
            coordinator_record.cpp coordinator_sync.cpp coordinator_transactions.cpp group_machine.cpp coordinator_takeover.cpp
    DEPS sealane_base sealane_broker_coordinator_core sealane_kafka sealane_kafka_records)

sealane_library(sealane_broker_groups
    SOURCES group_coordinator.cpp
    DEPS sealane_broker_groups_core sealane_kafka_records sealane_runtime)
