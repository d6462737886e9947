sealane_core_library(sealane_broker_failover_core
    SOURCES cuts.cpp fence.cpp hold.cpp lease.cpp lease_times.cpp link_moves.cpp link_split.cpp link_state.cpp promotion_plan.cpp recent_failover.cpp rejoin.cpp
            standby.cpp witness.cpp pair_takeover.cpp pair_witness.cpp takeover.cpp sync_plan.cpp sync_table.cpp sync_coverage.cpp roles.cpp
            unreadable_records.cpp restore_link.cpp standby_restart.cpp standby_retention.cpp far_fence.cpp
    DEPS sealane_base sealane_broker_log_core sealane_broker_metadata_core sealane_config_values sealane_failover sealane_kafka sealane_kafka_records
         sealane_link_settings)
sealane_seldom(sealane_broker_failover_core)

sealane_handler_library(sealane_broker_failover
    SOURCES lease_holder.cpp standby_watch.cpp
    DEPS sealane_broker_failover_core sealane_runtime)
sealane_seldom(sealane_broker_failover)
