sealane_test(broker_api_configs_test
    SOURCES config_apis_test.cpp
    DEPS sealane_broker sealane_simulation_world sealane_telemetry)
