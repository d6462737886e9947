sealane_test(broker_failover_test
    SOURCES cuts_test.cpp fence_test.cpp hold_test.cpp lease_test.cpp link_state_test.cpp pair_witness_test.cpp promotion_plan_test.cpp
            recent_failover_test.cpp standby_test.cpp sync_plan_test.cpp unreadable_records_test.cpp
    DEPS sealane_broker_failover_core sealane_broker_metadata_core)
