# Deciders: what leaders and followers do.
sealane_core_library(sealane_broker_replication_core
    SOURCES cluster_clock.cpp full_disk_pace.cpp partition_follower.cpp partition_leader.cpp replica_condition.cpp
            replica_history.cpp standby_replica.cpp
    DEPS sealane_base sealane_broker_log_core sealane_broker_metadata_core)

# Shells: replicas, their table, and the background work.
sealane_library(sealane_broker_replication
    SOURCES partition.cpp partition_queries.cpp partition_replicas.cpp replica_copy.cpp replica_fetcher.cpp partition_standby.cpp
    SELDOM catch_up_throttle.cpp first_writes.cpp full_disk.cpp isr_proposals.cpp partition_table.cpp replica.cpp replica_bounds.cpp
           log_report.cpp partition_table_disks.cpp replica_moves.cpp partition_table_transitions.cpp repairs.cpp repairs_with_leader.cpp replica_comparison.cpp replica_log_start.cpp
           replica_condition_reasons.cpp replica_keeper.cpp replication.cpp scrub.cpp set_aside_records.cpp topic_traffic.cpp
    DEPS sealane_broker_replication_core sealane_broker_log sealane_broker_metadata
         sealane_broker_config sealane_broker_peers sealane_broker_transactions_core sealane_kafka sealane_runtime)
