# Every harness is listed here by sealane_fuzz; tests/fuzz/run finds them by their name: *_fuzz.
sealane_fuzz(messages_fuzz SOURCES messages_fuzz.cpp
    PARSERS sealane_kafka sealane_kafka_control sealane_kafka_codec
    DEPS sealane_messages_under_test)
sealane_fuzz(config_fuzz SOURCES config_fuzz.cpp
    PARSERS sealane_config sealane_config_values sealane_link_keys sealane_link_settings sealane_mirror_config
            sealane_mirror_config_file sealane_mirror_mirrormaker sealane_topology_parse sealane_topology_model
            sealane_topology_rules)
sealane_fuzz(key_store_fuzz SOURCES key_store_fuzz.cpp PARSERS sealane_identity sealane_base)
sealane_fuzz(log_files_fuzz SOURCES log_files_fuzz.cpp
    PARSERS sealane_broker_log_core sealane_broker_log sealane_broker_log_seldom
    DEPS sealane_broker_log_fakes)
sealane_fuzz(records_fuzz SOURCES records_fuzz.cpp PARSERS sealane_kafka_records sealane_schema_ids sealane_avro)
sealane_fuzz(fields_fuzz SOURCES fields_fuzz.cpp PARSERS sealane_record_transform)
sealane_fuzz(protobuf_fuzz SOURCES protobuf_fuzz.cpp PARSERS sealane_protobuf DEPS sealane_record_transform)
sealane_fuzz(mirror_fuzz SOURCES mirror_fuzz.cpp
    PARSERS sealane_mirror_frames sealane_mirror_link_core sealane_mirror_ledger sealane_broker_mirrored_core
            sealane_broker_pair_core sealane_site_frames)
sealane_fuzz(sasl_fuzz SOURCES sasl_fuzz.cpp PARSERS sealane_sasl sealane_identity_core)
sealane_fuzz(groups_fuzz SOURCES groups_fuzz.cpp PARSERS sealane_broker_groups_core sealane_broker_coordinator_core)
sealane_fuzz(backup_fuzz SOURCES backup_fuzz.cpp PARSERS sealane_backup sealane_store)
sealane_fuzz(tier_fuzz SOURCES tier_fuzz.cpp PARSERS sealane_broker_tier_core)
