sealane_test(broker_stepdown_test
    SOURCES demotion_rule_test.cpp disk_rule_test.cpp disk_timer_test.cpp step_down_rule_test.cpp
    DEPS sealane_broker_stepdown_core)
