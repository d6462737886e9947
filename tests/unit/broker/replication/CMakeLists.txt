sealane_test(broker_replication_core_test
    SOURCES full_disk_pace_test.cpp partition_follower_test.cpp partition_leader_test.cpp replica_condition_test.cpp
            replica_history_test.cpp standby_replica_test.cpp
    DEPS sealane_broker_replication_core)

sealane_test(broker_replication_test
    SOURCES first_writes_test.cpp full_disk_test.cpp node_health_test.cpp saturation_test.cpp resource_limits_test.cpp
            replication_cluster_test.cpp empty_batches_test.cpp commit_point_test.cpp several_disks_test.cpp
            fetch_memory_test.cpp produce_order_test.cpp
            client_limits_test.cpp controller_pause_test.cpp several_shards_test.cpp
    DEPS sealane_broker sealane_client sealane_simulation_world
    TIMEOUT 300)
