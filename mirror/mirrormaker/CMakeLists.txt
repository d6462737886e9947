sealane_library(sealane_mirror_mirrormaker
    SOURCES client_access.cpp connector_flows.cpp flow_link.cpp java_patterns.cpp known_keys.cpp
            mirrormaker_file.cpp name_patterns.cpp properties_flows.cpp replication_policy.cpp settings.cpp
            strimzi_flows.cpp regex_router.cpp transforms.cpp
    DEPS sealane_config_values sealane_identity_core sealane_login sealane_mirror_config sealane_mirror_link)
sealane_seldom(sealane_mirror_mirrormaker)
