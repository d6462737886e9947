sealane_client_library(sealane_backup
    SOURCES archive.cpp catalog.cpp envelope.cpp log_loader.cpp manifest.cpp restore.cpp restore_group.cpp restore_plan.cpp restore_point.cpp topic_history.cpp
            pair_backup.cpp inventory.cpp log_producer.cpp log_reader.cpp restore_target.cpp expiry.cpp restore_mark.cpp
            gap_copies.cpp restore_writer.cpp spare_packs.cpp
            checkpoint.cpp checkpoint_builder.cpp checkpoint_walk.cpp
    DEPS sealane_store sealane_client sealane_kafka_records sealane_link_client)
# Records pass here in large blocks, through OpenSSL and zstd.
sealane_seldom(sealane_backup)
