sealane_test(broker_transactions_test
    SOURCES producer_state_test.cpp refused_batches_test.cpp transaction_core_test.cpp transaction_state_test.cpp
    DEPS sealane_broker_transactions_core sealane_broker_transactions_coordinator_core)
sealane_test(broker_transactions_shell_test
    SOURCES marker_writer_test.cpp
    DEPS sealane_broker_transactions sealane_broker_log_core sealane_simulation_world)
