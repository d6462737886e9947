sealane_core_library(sealane_topology_cluster
    SOURCES balance.cpp cluster_health.cpp cluster_state.cpp disk_moves.cpp feature_levels.cpp reassignment.cpp
    DEPS sealane_base sealane_placement sealane_topology_suggestions)
sealane_client_library(sealane_topology_cluster_reader
    SOURCES avro_encoder.cpp cluster_reader.cpp cluster_report.cpp hanging_transactions.cpp record_json.cpp start_place.cpp voter_admission.cpp
            cluster_findings.cpp connected_clients.cpp group_lag.cpp record_decoder.cpp
    DEPS sealane_topology_base sealane_topology_cluster sealane_topology_judge sealane_client sealane_config sealane_avro sealane_protobuf sealane_schemas Boost::json)
