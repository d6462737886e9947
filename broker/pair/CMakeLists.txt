sealane_core_library(sealane_broker_pair_core
    SOURCES blocked_partitions.cpp pair_route.cpp pair_view.cpp identity_set.cpp member_links.cpp not_controller.cpp
    DEPS sealane_broker_api_core sealane_broker_config sealane_broker_coordinator_core sealane_broker_failover_core sealane_broker_metadata_core sealane_kafka)
sealane_seldom(sealane_broker_pair_core)
sealane_handler_library(sealane_broker_pair
    SOURCES pair_data_apis.cpp pair_share_apis.cpp pair_sync.cpp
    SELDOM confirmed_apis.cpp creation_gate.cpp pair_changes.cpp pair_damage.cpp
           pair.cpp pair_members.cpp pair_admin_apis.cpp pair_coordinator_apis.cpp pair_discovery_apis.cpp pair_listeners.cpp listener_certificate.cpp pair_gate.cpp pair_identities.cpp
           pair_config_apis.cpp pair_partition_apis.cpp pair_security_apis.cpp view_settings.cpp shown_ids.cpp
    DEPS sealane_broker_pair_core sealane_broker_api sealane_broker_api_configs_core sealane_broker_api_security sealane_broker_mirrored sealane_link_client)
