# Deciders: frames, cutting batches into runs, copying one partition, lag.
sealane_core_library(sealane_mirror_link_core
    SOURCES append_pace.cpp foreign_batches.cpp frames.cpp lag_gauge.cpp link_direction.cpp link_rights.cpp link_verdict.cpp name_filter.cpp
            partition_copy.cpp run_splitter.cpp target_role.cpp topic_settings.cpp
    DEPS sealane_base sealane_config_values sealane_identity_core sealane_kafka sealane_kafka_records)

# The halves, as far as records pass through them. Group offsets and the ledger are parts of the producer half.
sealane_client_library(sealane_mirror_link
    SOURCES appender.cpp foreign_appender.cpp foreign_target.cpp frame_stream.cpp position_keeper.cpp
            producer_half.cpp source_session.cpp
    DEPS sealane_mirror_link_core sealane_mirror_config sealane_mirror_offsets
         sealane_mirror_ledger sealane_link_client sealane_config_values sealane_runtime)
# What they do once a round or when something changes.
sealane_client_library(sealane_mirror_link_rounds
    SOURCES accept_streams.cpp cluster_watch.cpp consumer_half.cpp foreign_link.cpp group_keeper.cpp link_door.cpp link_seat.cpp
            link_witness.cpp producer_leases.cpp source_lease.cpp witness_call.cpp
            mapped_topic.cpp mirrormaker_positions.cpp producer_moves.cpp producer_status.cpp producer_targets.cpp rights_keeper.cpp
            source_assignments.cpp source_choice.cpp source_fence.cpp source_hold.cpp source_marks.cpp source_pair.cpp source_reports.cpp
            source_rights.cpp target_leaders.cpp target_pair.cpp topic_beginning.cpp topic_binding.cpp topic_direction.cpp topic_fitting.cpp topic_keeper.cpp
    DEPS sealane_mirror_link)
sealane_seldom(sealane_mirror_link_rounds)
target_link_libraries(sealane_mirror_link PUBLIC sealane_mirror_link_rounds)
target_link_libraries(sealane_mirror_link_rounds PRIVATE Boost::json)
