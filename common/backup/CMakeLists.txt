sealane_client_library(sealane_backup
    SOURCES archive.cpp catalog.cpp envelope.cpp log_loader.cpp manifest.cpp restore.cpp restore_plan.cpp restore_point.cpp
            pair_backup.cpp
    DEPS sealane_store sealane_client sealane_kafka_records)
# Records pass here in large blocks, through OpenSSL and zstd.
sealane_seldom(sealane_backup)
