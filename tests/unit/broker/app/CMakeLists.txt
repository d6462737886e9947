sealane_test(broker_app_test
    SOURCES config_file_test.cpp broker_bad_input_test.cpp broker_batches_test.cpp broker_lifecycle_test.cpp
            broker_produce_test.cpp broker_topics_test.cpp expected_broker_test.cpp
    DEPS sealane_broker sealane_broker_config_file sealane_runtime_asio sealane_kafka_records
         sealane_telemetry)

sealane_test(broker_cluster_test
    SOURCES cluster_test.cpp exporter_figures_test.cpp growing_cluster_test.cpp
    DEPS sealane_broker sealane_client sealane_simulation_world)

sealane_test(broker_operations_test
    SOURCES kafka_cluster_test.cpp restarted_cluster_test.cpp throttles_test.cpp upkeep_test.cpp self_forming_cluster_test.cpp
            applied_settings_test.cpp
    DEPS sealane_broker sealane_broker_config_file sealane_client sealane_simulation_world)

sealane_test(broker_security_test
    SOURCES access_matrix_test.cpp access_policy_test.cpp access_test.cpp node_rights_test.cpp quota_test.cpp
            sasl_listener_test.cpp
    DEPS sealane_broker sealane_client sealane_runtime_asio sealane_kafka_records sealane_telemetry)

sealane_test(broker_named_files_test
    SOURCES named_files_test.cpp
    DEPS sealane_broker_named_files)
