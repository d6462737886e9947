sealane_test(mirror_link_test
    SOURCES append_pace_test.cpp foreign_batches_test.cpp frames_test.cpp lag_gauge_test.cpp link_direction_test.cpp link_rights_test.cpp
            link_verdict_test.cpp name_filter_test.cpp partition_copy_test.cpp run_splitter_test.cpp target_role_test.cpp
            fair_queue_test.cpp line_pace_test.cpp handover_rule_test.cpp topic_settings_test.cpp replica_counts_test.cpp
    DEPS sealane_mirror_link_core sealane_mirror_kafka_batches)
