sealane_client_library(sealane_topology_links
    SOURCES kerberos_trial.cpp pair_risks.cpp kafka_logs.cpp kafka_standby.cpp far_status.cpp
            cluster_access.cpp cluster_pool.cpp link_fence.cpp link_lag.cpp link_lease.cpp link_mirrors.cpp
            link_rpo.cpp stranded_groups.cpp link_state.cpp link_status.cpp link_topics.cpp mirror_page.cpp mirror_word.cpp
            current_primary.cpp pair_status.cpp refetched_records.cpp who_asks.cpp written_side.cpp pair_identities.cpp
            pair_access.cpp pair_histories.cpp pair_hold.cpp pair_loss.cpp backup_status.cpp
            missed_records.cpp record_origins.cpp remote_status.cpp site_progress.cpp topic_origins.cpp topic_roots.cpp sibling_losses.cpp
            dropped_copies.cpp link_release.cpp shrunk_copies.cpp lost_records.cpp
            link_logs.cpp link_readers.cpp link_watch.cpp pair_readers.cpp saved_survey.cpp saved_value.cpp side_reports.cpp
            link_source.cpp surveyor.cpp take_survey.cpp undecodable_stop.cpp recreated_topics.cpp
    DEPS sealane_topology_judge sealane_topology_base sealane_topology_model sealane_link_client sealane_config_values sealane_identity sealane_login sealane_masking sealane_telemetry Boost::json)
