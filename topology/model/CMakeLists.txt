# The model itself and its pictures are deciders; only reading the file needs YAML.
sealane_core_library(sealane_topology_model OPTIMIZED
    SOURCES graph_ascii.cpp graph_layout.cpp graph_mermaid.cpp graph_svg.cpp identity_files.cpp name_sets.cpp
            pair.cpp quorum.cpp reverse_link.cpp subject.cpp tiers.cpp kafka_fencing.cpp topology.cpp kubernetes.cpp backup_of_pair.cpp declared_settings.cpp
            far_standby.cpp principal.cpp crossing_records.cpp patterns_text.cpp
    DEPS sealane_base sealane_config_values sealane_link_settings)
sealane_library(sealane_topology_parse
    SOURCES file_values.cpp fleets.cpp hosts.cpp load.cpp parse.cpp parse_access.cpp parse_contents.cpp parse_names.cpp parse_security.cpp
    DEPS sealane_topology_model sealane_config sealane_identity_core sealane_link_keys)
