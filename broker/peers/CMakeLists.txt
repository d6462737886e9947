sealane_library(sealane_broker_peers
    SOURCES node_addresses.cpp peers.cpp
    DEPS sealane_client sealane_runtime)
