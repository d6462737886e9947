# The table of handlers alone: what the server needs to know about APIs.
sealane_library(sealane_broker_registry
    SOURCES registry.cpp rights.cpp
    DEPS sealane_broker_config sealane_kafka sealane_runtime)
sealane_core_library(sealane_broker_api_core
    SOURCES cluster_view.cpp fetch_session.cpp
    DEPS sealane_base sealane_broker_errors sealane_broker_metadata_core sealane_kafka)
# Producer ids from blocks: what asks for them is passed in.
sealane_library(sealane_broker_producer_ids
    SOURCES producer_ids.cpp
    DEPS sealane_kafka sealane_runtime)
# What records pass.
sealane_handler_library(sealane_broker_api
    SOURCES fetch.cpp fetch_collection.cpp fetch_read.cpp partition_lookup.cpp produce.cpp produce_order.cpp record_inspector.cpp
            response_memory.cpp transaction_gate.cpp
    DEPS sealane_broker_access sealane_broker_coordinator_core sealane_broker_registry sealane_broker_api_core sealane_broker_producer_ids sealane_broker_config sealane_broker_metadata
         sealane_broker_peers sealane_broker_replication sealane_kafka sealane_kafka_records sealane_runtime)
# The other handlers of this folder and what those of other folders share with them.
sealane_handler_library(sealane_broker_api_topics
    SOURCES api_versions.cpp coordinator_topic.cpp core_apis.cpp create_topics.cpp
            delete_records.cpp delete_topics.cpp describe_cluster.cpp
            forwarding.cpp internal_topics.cpp list_offsets.cpp local_call.cpp metadata.cpp mutation_quota.cpp
            topic_creation.cpp
    DEPS sealane_broker_api)
sealane_seldom(sealane_broker_api_topics)
# They call each other, and whoever links one has both.
target_link_libraries(sealane_broker_api PUBLIC sealane_broker_api_topics)
