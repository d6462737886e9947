# Tiered storage with real brokers and an S3 server, in a simulated world.
sealane_test(broker_tier_test
    SOURCES catalogue_test.cpp tier_history_test.cpp tier_reads_test.cpp tier_replicas_test.cpp tier_retention_test.cpp
    DEPS sealane_broker sealane_client sealane_link_client sealane_simulation_world
    TIMEOUT 300)
