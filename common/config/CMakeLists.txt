# What deciders may use: no YAML, no Boost.
sealane_core_library(sealane_config_values
    SOURCES glob.cpp jaas.cpp node.cpp problems.cpp properties.cpp providers.cpp scalar.cpp
            time_text.cpp yaml_quote.cpp
    DEPS sealane_base)
sealane_library(sealane_config
    SOURCES codec.cpp object_reader.cpp text_file.cpp yaml.cpp yaml_text.cpp
    DEPS sealane_base sealane_config_values)
target_link_libraries(sealane_config PRIVATE yaml-cpp)
# What is known about a link's topics. Brokers link only the first library, for a pair's retention.
sealane_core_library(sealane_link_settings
    SOURCES link_option_table.cpp record_rules.cpp retention.cpp service_access.cpp topic_naming.cpp topic_policy.cpp
    DEPS sealane_config_values)
sealane_library(sealane_link_keys
    SOURCES link_keys.cpp link_option_keys.cpp record_rule_keys.cpp backup_keys.cpp service_keys.cpp
    DEPS sealane_config sealane_link_settings)
