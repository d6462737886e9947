sealane_core_library(sealane_broker_stepdown_core
    SOURCES demotion_rule.cpp disk_rule.cpp disk_timer.cpp hysteresis.cpp reachability.cpp step_down_rule.cpp
    DEPS sealane_broker_metadata_core sealane_kafka)
sealane_library(sealane_broker_timed_file
    SOURCES timed_file.cpp
    DEPS sealane_broker_stepdown_core sealane_runtime)
sealane_handler_library(sealane_broker_stepdown
    SOURCES status_exchange.cpp step_down.cpp
    DEPS sealane_broker_api sealane_broker_peers sealane_broker_stepdown_core)
sealane_seldom(sealane_broker_stepdown)
