sealane_client_library(sealane_topology_recovery
    SOURCES abandon_target.cpp down_assertion.cpp failover.cpp failover_report.cpp fence.cpp lease.cpp left_behind.cpp promotion.cpp rejoin.cpp renewal.cpp
            rejoin_acls.cpp rejoin_differences.cpp standby_rejoin.cpp switchover.cpp
            failover_cost.cpp final_offsets.cpp kafka_rejoin.cpp topic_move.cpp wave.cpp own_links.cpp
            last_word.cpp record_stream.cpp replay_writer.cpp salvage.cpp
            newer_values.cpp salvage_catalog.cpp salvage_journal.cpp salvage_replay.cpp salvage_selection.cpp
            stranded_topics.cpp failback.cpp site.cpp site_report.cpp working_primary.cpp far_salvage.cpp far_standby.cpp
            promoted_registry.cpp resume_point.cpp source_renewal.cpp source_renewal_steps.cpp
    DEPS sealane_schemas sealane_topology_links sealane_topology_verify)
