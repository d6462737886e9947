# Every harness is listed here by sealane_fuzz; tests/fuzz/run finds them by their name: *_fuzz.
sealane_fuzz(messages_fuzz SOURCES messages_fuzz.cpp DEPS sealane_messages_under_test)
sealane_fuzz(config_fuzz SOURCES config_fuzz.cpp
    DEPS sealane_config sealane_mirror_config_file sealane_topology_parse sealane_topology_rules)
sealane_fuzz(key_store_fuzz SOURCES key_store_fuzz.cpp DEPS sealane_identity)
sealane_fuzz(log_files_fuzz SOURCES log_files_fuzz.cpp DEPS sealane_broker_log_fakes)
sealane_fuzz(records_fuzz SOURCES records_fuzz.cpp DEPS sealane_kafka_records sealane_schema_ids sealane_avro)
sealane_fuzz(fields_fuzz SOURCES fields_fuzz.cpp DEPS sealane_record_transform)
sealane_fuzz(mirror_fuzz SOURCES mirror_fuzz.cpp
    DEPS sealane_mirror_link_core sealane_mirror_ledger sealane_broker_mirrored_core sealane_broker_pair_core)
sealane_fuzz(sasl_fuzz SOURCES sasl_fuzz.cpp DEPS sealane_sasl)
sealane_fuzz(groups_fuzz SOURCES groups_fuzz.cpp DEPS sealane_broker_groups_core)
sealane_fuzz(backup_fuzz SOURCES backup_fuzz.cpp DEPS sealane_backup)
