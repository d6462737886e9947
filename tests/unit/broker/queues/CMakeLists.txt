sealane_test(broker_queues_core_test
    SOURCES share_groups_test.cpp share_sessions_test.cpp share_window_test.cpp window_model_test.cpp
    DEPS sealane_broker_config sealane_broker_queues_core)
sealane_test(broker_queues_test
    SOURCES share_apis_test.cpp
    DEPS sealane_broker sealane_simulation_world)
