# Deciders: Raft, and the control records as bytes.
sealane_core_library(sealane_broker_quorum_core
    SOURCES control_batches.cpp raft.cpp raft_election.cpp raft_follower.cpp raft_leader.cpp
            raft_membership.cpp voter_set.cpp bootstrap.cpp
    DEPS sealane_base sealane_broker_log_core sealane_kafka sealane_kafka_records)

# Shells: the files and the quorum itself.
sealane_library(sealane_broker_quorum
    SOURCES quorum.cpp quorum_following.cpp quorum_membership.cpp quorum_open.cpp quorum_sending.cpp
            quorum_serving.cpp quorum_snapshots.cpp quorum_state_file.cpp quorum_steps.cpp
            reserve.cpp snapshot_store.cpp quorum_bootstrap.cpp quorum_formation.cpp quorum_repair.cpp
            stored_metadata.cpp
    DEPS sealane_broker_quorum_core sealane_broker_log sealane_broker_peers sealane_client
         sealane_runtime Boost::json)
