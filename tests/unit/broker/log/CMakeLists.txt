add_library(sealane_broker_log_fakes STATIC fake_files.cpp)
target_link_libraries(sealane_broker_log_fakes PUBLIC sealane_broker_log GTest::gtest)

sealane_test(broker_log_test LONG SOURCES cleaning_crash_test.cpp crash_matrix_test.cpp log_checkpoint_test.cpp log_clean_test.cpp log_cut_test.cpp log_directory_test.cpp raised_offsets_test.cpp log_scrub_test.cpp
            log_no_space_test.cpp log_purge_test.cpp log_search_test.cpp log_snapshot_test.cpp log_stretch_test.cpp log_times_test.cpp
            partition_log_test.cpp read_plan_test.cpp twin_file_test.cpp
    DEPS sealane_broker_log_fakes sealane_broker_transactions_core)

sealane_test(broker_journal_test LONG SOURCES journal_crash_test.cpp journal_test.cpp DEPS sealane_broker_log_fakes)

sealane_test(broker_log_core_test SOURCES checkpoint_plan_test.cpp cleaning_cores_test.cpp disk_budget_test.cpp growing_bytes_test.cpp log_formats_test.cpp verified_runs_test.cpp DEPS sealane_broker_log_core)

sealane_test(broker_log_sendfile_test SOURCES log_sendfile_test.cpp DEPS sealane_broker_log sealane_runtime_asio)
