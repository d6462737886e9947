# What nodes of a cluster say to each other and to the controller.
sealane_handler_library(sealane_broker_api_cluster
    SOURCES assign_replicas_to_dirs.cpp broker_apis.cpp cluster_apis.cpp
            describe_topic_partitions.cpp election_apis.cpp partition_apis.cpp quorum_apis.cpp read_stored_batches.cpp
    DEPS sealane_broker_api sealane_broker_metadata sealane_broker_quorum)
