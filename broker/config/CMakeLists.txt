# Settings as plain data: what every folder of the broker may look at.
sealane_library(sealane_broker_config
    SOURCES broker_config.cpp cluster_settings.cpp group_settings.cpp kafka_only.cpp node_settings.cpp pair_config.cpp place.cpp setting.cpp
            ignored_effects.cpp key_store_settings.cpp per_group_settings.cpp share_reset.cpp
            settings.cpp settings_reference.cpp tier_settings.cpp topic_config.cpp topic_settings.cpp
    DEPS sealane_config_values sealane_identity_core sealane_kafka sealane_runtime)
