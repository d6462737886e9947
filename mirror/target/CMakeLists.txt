sealane_core_library(sealane_mirror_kafka_batches
    SOURCES kafka/foreign_batches.cpp
    DEPS sealane_mirror_link_core)
sealane_client_library(sealane_mirror_target
    SOURCES appender.cpp kafka/foreign_appender.cpp kafka/foreign_target.cpp kafka/intent_writer.cpp position_keeper.cpp producer_half.cpp confirmer.cpp
            record_intake.cpp
    SELDOM existing_records.cpp group_keeper.cpp kafka/foreign_link.cpp kafka/standby_guard.cpp link_seat.cpp local_records.cpp mapped_topic.cpp
           group_settings_keeper.cpp group_siblings.cpp sibling_commits.cpp
           other_sources.cpp topic_guarding.cpp kafka/earlier_records.cpp producer_seat.cpp restore_check.cpp rule_watch.cpp partition_spread.cpp progress_keeper.cpp
           readable_positions.cpp
           link_worker.cpp share_keeper.cpp group_places.cpp journal_keeper.cpp schema_translator.cpp topic_configuring.cpp mirrormaker_positions.cpp
           producer_leases.cpp producer_moves.cpp producer_status.cpp producer_targets.cpp rights_keeper.cpp
           producer_report.cpp tombstone_watch.cpp copied_mark.cpp kafka/tail_guard.cpp kafka/repeat_guard.cpp key_translation.cpp schema_watch.cpp schema_hold.cpp schema_importer.cpp
           position_restater.cpp site_identity.cpp source_choice.cpp target_leaders.cpp target_pair.cpp topic_beginning.cpp topic_binding.cpp topic_renewal.cpp
           topic_direction.cpp topic_fitting.cpp topic_keeper.cpp topic_notes.cpp topic_removal.cpp view_relay.cpp failover_watch.cpp
           remote_primary.cpp unattended_rejoin.cpp log_start_keeper.cpp change_confirmer.cpp kafka/foreign_shares.cpp kafka/foreign_intents.cpp gap_exchange.cpp
           far_fence.cpp placement_guard.cpp refill_wait.cpp barrier_watch.cpp
    DEPS sealane_mirror_link sealane_mirror_witness sealane_mirror_kafka_batches sealane_mirror_offsets
         sealane_mirror_ledger sealane_schemas Boost::json)
