sealane_core_library(sealane_mirror_link_core
    SOURCES append_pace.cpp handover_rule.cpp lag_gauge.cpp progress_tracker.cpp link_direction.cpp link_rights.cpp link_verdict.cpp name_filter.cpp
            partition_copy.cpp rate_limiter.cpp run_splitter.cpp target_role.cpp topic_settings.cpp explicit_settings.cpp link_shares.cpp
            retention_guard.cpp link_status.cpp replica_counts.cpp line_pace.cpp link_trend.cpp
    DEPS sealane_mirror_frames sealane_link_settings sealane_identity_core PkgConfig::RE2)
sealane_client_library(sealane_mirror_link
    SOURCES ask_translation.cpp called_mirrors.cpp cluster_watch.cpp heartbeat_sender.cpp link_graph.cpp
    DEPS sealane_mirror_link_core sealane_mirror_transport sealane_link_client sealane_mirror_offsets sealane_certificate_watch)
sealane_seldom(sealane_mirror_link)
