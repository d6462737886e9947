# Deciders: producer state of a partition.
sealane_core_library(sealane_broker_transactions_core
    SOURCES aborted_transactions.cpp producer_snapshot.cpp producer_state.cpp refused_batches.cpp
    DEPS sealane_base sealane_broker_log_core sealane_kafka_records)
# Deciders: the coordinator.
sealane_core_library(sealane_broker_transactions_coordinator_core
    SOURCES transaction_core.cpp transaction_machine.cpp transaction_record.cpp
            transaction_steps.cpp
    DEPS sealane_base sealane_broker_coordinator_core sealane_kafka sealane_kafka_records)
sealane_library(sealane_broker_transactions
    SOURCES marker_writer.cpp transaction_coordinator.cpp
    DEPS sealane_broker_transactions_coordinator_core sealane_kafka sealane_kafka_records sealane_runtime)
