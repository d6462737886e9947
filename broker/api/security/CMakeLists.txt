# Who may do what, and what clients may use up: asked by handlers of all folders.
sealane_library(sealane_broker_access
    SOURCES access.cpp limited_hosts.cpp request_quotas.cpp
    DEPS sealane_broker_config sealane_broker_metadata sealane_broker_quotas sealane_identity_core
         sealane_kafka sealane_runtime)
# What every API needs, and the APIs of access control, credentials and quotas.
sealane_handler_library(sealane_broker_api_security
    SOURCES access_policy.cpp access_rules.cpp cluster_rules.cpp config_rules.cpp consumer_group_rules.cpp data_rules.cpp
            fake_salt.cpp group_rules.cpp metadata_rules.cpp offset_rules.cpp
            security_apis.cpp share_group_rules.cpp topic_rules.cpp transaction_rules.cpp security_target.cpp
    DEPS sealane_broker_api sealane_broker_access sealane_sasl)
