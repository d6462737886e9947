# What the configuration APIs answer and change, without I/O.
sealane_library(sealane_broker_api_configs_core
    SOURCES config_decisions.cpp loggers.cpp
    DEPS sealane_broker_config sealane_broker_metadata_core sealane_kafka)

sealane_handler_library(sealane_broker_api_configs
    SOURCES alter_configs.cpp config_apis.cpp describe_configs.cpp incremental_alter_configs.cpp
            list_config_resources.cpp
    DEPS sealane_broker_api sealane_broker_api_configs_core)
