sealane_client_library(sealane_mirror_backup
    SOURCES backup_link.cpp generation_writer.cpp log_copier.cpp point_coverage.cpp group_survey.cpp source_survey.cpp
            transaction_track.cpp generation_audit.cpp point_file.cpp log_tails.cpp checkpoint_writer.cpp
    DEPS sealane_backup sealane_link_client sealane_mirror_ledger sealane_mirror_source)
# It looks at batches, never at single records.
sealane_seldom(sealane_mirror_backup)
