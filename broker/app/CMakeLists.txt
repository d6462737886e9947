# Its file forms: YAML, and Kafka's properties.
sealane_library(sealane_broker_config_file
    SOURCES config_file.cpp kafka_keys.cpp kafka_listeners.cpp kafka_security.cpp config_overlay.cpp
    DEPS sealane_broker_config sealane_config)
# The broker as an object, for its program, tests and the simulator.
sealane_handler_library(sealane_broker
    SOURCES address_check.cpp admission.cpp broker.cpp cluster_ports.cpp disk_watch.cpp exporter_figures.cpp exporter_sample.cpp housekeeping.cpp lifecycle.cpp live_config.cpp log_cleaner.cpp
            late_transactions.cpp upkeep_report.cpp disk_usage_poll.cpp
            node_health.cpp readiness_window.cpp resource_plan.cpp restart_safety.cpp retrying_world.cpp sasl_mechanisms.cpp wiring.cpp
            load_figures.cpp metadata_repair.cpp metadata_loss.cpp quorum_recovery.cpp restored_volume.cpp stray_replicas.cpp
            published_keys.cpp saturation_watch.cpp
    DEPS sealane_broker_api sealane_broker_api_cluster sealane_broker_api_configs sealane_broker_api_groups
         sealane_broker_api_security sealane_broker_api_transactions sealane_broker_audit sealane_broker_server
         sealane_broker_disks sealane_broker_log sealane_broker_mirrored sealane_broker_pair sealane_broker_queues sealane_certificate_watch sealane_broker_stepdown sealane_broker_tier sealane_broker_timed_file
         sealane_runtime_asio)
# What --check_config looks into.
sealane_library(sealane_broker_named_files
    SOURCES named_files.cpp
    DEPS sealane_backup sealane_broker_config sealane_sasl sealane_runtime_asio)
sealane_program(sealane-broker
    SOURCES main.cpp
    DEPS sealane_broker sealane_broker_config_file sealane_broker_named_files sealane_telemetry
         sealane_runtime_asio gflags)
