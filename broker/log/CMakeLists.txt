# Deciders: formats and policies, without I/O.
sealane_core_library(sealane_broker_log_core
    SOURCES checkpoint_text.cpp epoch_cache.cpp epoch_turns.cpp retention_plan.cpp roll_policy.cpp
            cleaning/batch_cleaner.cpp cleaning/cleaning_plan.cpp cleaning/key_map.cpp cleaning/purge_hold.cpp
            cleaning/stored_record.cpp cleaning/transaction_remains.cpp
            directory/checkpoint_plan.cpp directory/directory_plan.cpp directory/disk_budget.cpp directory/log_owner.cpp
            history/history.cpp history/history_block.cpp
            journal/journal_block.cpp journal/journal_plan.cpp
            repair/lost_markers.cpp
            segment/batch_time.cpp segment/digest_chain.cpp segment/offset_index.cpp segment/segment_name.cpp segment/time_index.cpp
            segment/verified_runs.cpp
    DEPS sealane_base sealane_kafka_records PkgConfig::XXHASH)

# Shells: one log, and the data directory.
sealane_library(sealane_broker_log
    SOURCES log_append.cpp log_check_ahead.cpp log_check_files.cpp log_checkpoint.cpp log_read.cpp log_recover.cpp log_scrub.cpp
            log_stretch.cpp log_sync.cpp partition_log.cpp tail_cache.cpp
            cleaning/cleaned_segment.cpp cleaning/log_clean.cpp
            history/log_history.cpp
            journal/journal.cpp journal/log_journal.cpp
            segment/batch_run.cpp segment/batch_stream.cpp segment/checked_stream.cpp segment/digest_reader.cpp segment/file_cache.cpp
            segment/read_plan.cpp segment/segment.cpp segment/segment_search.cpp segment/segment_times.cpp
    SELDOM log_cut.cpp log_open.cpp log_search.cpp log_states.cpp log_tier.cpp log_verify.cpp
           cleaning/cleaned_history.cpp cleaning/log_clean_history.cpp cleaning/log_clean_swap.cpp cleaning/log_purge.cpp
           directory/disk_space.cpp directory/log_copy.cpp directory/log_directory.cpp directory/log_directory_checkpoint.cpp
           directory/log_directory_identity.cpp directory/log_directory_move.cpp directory/log_directory_open.cpp
           directory/log_directory_promises.cpp directory/log_directory_remove.cpp directory/log_metrics.cpp
           directory/log_store.cpp directory/raised_offsets.cpp directory/twin_file.cpp directory/upkeep.cpp
           history/history_file.cpp history/stored_history.cpp history/stored_history_rebuild.cpp
           journal/journal_files.cpp journal/journal_marker.cpp journal/journal_recovery.cpp journal/journal_replay.cpp
           repair/log_repair.cpp repair/log_repair_segments.cpp repair/log_repair_transactions.cpp repair/log_survey.cpp
           repair/set_aside.cpp repair/stored_batches.cpp
           segment/segment_queries.cpp segment/segment_writer.cpp
    DEPS sealane_broker_log_core sealane_runtime)
