sealane_core_library(sealane_broker_server_core
    SOURCES connection_slots.cpp frame_reader.cpp reply_queue.cpp
    DEPS sealane_base)
sealane_library(sealane_broker_sasl
    SOURCES kerberos_exchange.cpp sasl_authenticator.cpp
    DEPS sealane_broker_config sealane_kafka sealane_runtime sealane_sasl)
sealane_handler_library(sealane_broker_server
    SOURCES byte_budget.cpp client_table.cpp connection.cpp connection_admission.cpp connection_identity.cpp connection_sasl.cpp
            server.cpp
    DEPS sealane_broker_server_core sealane_broker_sasl sealane_broker_registry sealane_broker_config sealane_kafka sealane_histogram
         sealane_identity sealane_runtime)
