sealane_test(broker_quorum_core_test LONG
    SOURCES control_batches_test.cpp raft_cluster.cpp raft_cluster_network.cpp raft_simulation_test.cpp
            raft_test.cpp
    DEPS sealane_broker_quorum_core)
sealane_test(broker_quorum_test
    SOURCES quorum_test.cpp quorum_repair_test.cpp
    DEPS sealane_broker_quorum sealane_simulation_world)
