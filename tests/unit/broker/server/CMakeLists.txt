sealane_test(broker_server_core_test
    SOURCES client_table_test.cpp connection_slots_test.cpp frame_reader_test.cpp reply_queue_test.cpp
    DEPS sealane_broker_server sealane_broker_server_core)
