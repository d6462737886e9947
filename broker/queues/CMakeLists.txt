sealane_core_library(sealane_broker_queues_core
    SOURCES acknowledgement.cpp log_history.cpp share_sessions.cpp share_window.cpp
    DEPS sealane_base sealane_broker_groups_core sealane_broker_log_core sealane_kafka)
sealane_handler_library(sealane_broker_queues
    SOURCES queues.cpp share_call.cpp share_partition.cpp share_partitions.cpp state_channel.cpp
    DEPS sealane_broker_api sealane_broker_queues_core)
