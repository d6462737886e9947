# Deciders: formats and policies, without I/O.
sealane_core_library(sealane_broker_log_core
    SOURCES batch_cleaner.cpp batch_time.cpp checkpoint_plan.cpp checkpoint_text.cpp cleaning_plan.cpp digest_chain.cpp directory_plan.cpp disk_budget.cpp epoch_cache.cpp key_map.cpp
            log_owner.cpp offset_index.cpp purge_hold.cpp retention_plan.cpp roll_policy.cpp segment_name.cpp stored_record.cpp time_index.cpp
            transaction_remains.cpp verified_runs.cpp epoch_turns.cpp lost_markers.cpp history.cpp history_block.cpp journal_block.cpp journal_plan.cpp
    DEPS sealane_base sealane_kafka_records PkgConfig::XXHASH)

# Shells: one log, and the data directory.
sealane_library(sealane_broker_log
    SOURCES batch_stream.cpp checked_stream.cpp cleaned_segment.cpp digest_reader.cpp file_cache.cpp log_append.cpp
            log_check_ahead.cpp log_checkpoint.cpp log_clean.cpp log_read.cpp log_recover.cpp log_check_files.cpp log_scrub.cpp log_stretch.cpp log_sync.cpp
            partition_log.cpp read_plan.cpp segment.cpp segment_search.cpp segment_times.cpp tail_cache.cpp log_history.cpp journal.cpp log_journal.cpp
    SELDOM disk_space.cpp log_clean_swap.cpp log_cut.cpp log_directory.cpp log_directory_checkpoint.cpp log_directory_identity.cpp log_directory_open.cpp
           log_directory_promises.cpp log_directory_remove.cpp log_metrics.cpp log_open.cpp log_search.cpp log_states.cpp log_verify.cpp
           log_purge.cpp raised_offsets.cpp twin_file.cpp cleaned_history.cpp history_file.cpp log_clean_history.cpp stored_history.cpp stored_history_rebuild.cpp
           log_repair.cpp log_repair_segments.cpp upkeep.cpp log_repair_transactions.cpp log_survey.cpp segment_writer.cpp set_aside.cpp stored_batches.cpp
           log_copy.cpp log_directory_move.cpp log_store.cpp journal_files.cpp journal_marker.cpp journal_recovery.cpp journal_replay.cpp
    DEPS sealane_broker_log_core sealane_runtime)
