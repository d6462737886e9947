sealane_test(failover_test
    SOURCES carried_ranges_test.cpp loss_test.cpp rejoin_plan_test.cpp transition_test.cpp write_intents_test.cpp
    DEPS sealane_failover)
