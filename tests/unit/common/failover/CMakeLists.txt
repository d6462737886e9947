sealane_test(failover_test
    SOURCES loss_test.cpp rejoin_plan_test.cpp transition_test.cpp
    DEPS sealane_failover)
