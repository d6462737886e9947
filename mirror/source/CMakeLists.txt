sealane_client_library(sealane_mirror_source
    SOURCES record_feed.cpp source_records.cpp source_session.cpp source_sync.cpp record_gate.cpp source_rules.cpp
    SELDOM consumer_half.cpp local_settings.cpp reverse_offsets.cpp schema_sender.cpp schema_survey.cpp registry_export.cpp source_permissions.cpp
           site_records.cpp site_view.cpp
           root_positions.cpp source_assignments.cpp source_fence.cpp source_hold.cpp source_lease.cpp source_watermarks.cpp
           source_changes.cpp source_marks.cpp run_in_progress.cpp source_pair.cpp source_reports.cpp source_rejoin.cpp source_rights.cpp source_views.cpp
           barrier_sender.cpp withheld_offsets.cpp
    DEPS sealane_mirror_link sealane_mirror_witness sealane_schemas sealane_masking)
