# Formats and decisions, without I/O.
sealane_core_library(sealane_broker_tier_core
    SOURCES catalogue.cpp object_layout.cpp
    DEPS sealane_broker_log_core sealane_kafka)

sealane_handler_library(sealane_broker_tier
    SOURCES allowance.cpp read_windows.cpp remote_segment.cpp segment_upload.cpp tier.cpp tier_download.cpp tier_report.cpp tier_store.cpp
            tiered_catch_up.cpp tiered_checks.cpp tiered_commits.cpp tiered_log.cpp tiered_partition.cpp tiered_queries.cpp
            tiered_retention.cpp
    DEPS sealane_broker_tier_core sealane_broker_api sealane_broker_replication sealane_backup)
