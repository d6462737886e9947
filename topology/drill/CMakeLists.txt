sealane_core_library(sealane_topology_drill_core SOURCES probe_log.cpp DEPS sealane_base)
sealane_client_library(sealane_topology_drill
    SOURCES application_reader.cpp certificate_trial.cpp client_access.cpp client_readiness.cpp disk_reader.cpp offsite_copies.cpp
            schema_readiness.cpp topic_dependencies.cpp drill_clients.cpp drill_journal.cpp drill_loss.cpp drill_moves.cpp drill_notes.cpp
            drill_run.cpp drill_state.cpp far_drill.cpp group_drill.cpp group_kinds_check.cpp group_places.cpp loss_detector.cpp objectives.cpp open_drills.cpp
            probe_reader.cpp probe_writer.cpp readiness.cpp readiness_reader.cpp report_files.cpp report_html.cpp
            report_json.cpp stored_probes.cpp timeline_svg.cpp pair_readiness.cpp drill_verdict.cpp drill_history.cpp rehearsal_judge.cpp
    DEPS sealane_topology_report sealane_topology_drill_core sealane_audit sealane_topology_cluster_reader sealane_topology_plan sealane_topology_recovery
         sealane_topology_status sealane_schemas)
