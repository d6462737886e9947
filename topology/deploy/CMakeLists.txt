sealane_core_library(sealane_topology_steps
    SOURCES broker_steps.cpp refusals.cpp step_safety.cpp steps.cpp
    DEPS sealane_topology_cluster)
sealane_library(sealane_topology_history
    SOURCES revision_history.cpp
    DEPS sealane_topology_base)
sealane_library(sealane_topology_access
    SOURCES access_plan.cpp mirror_grants.cpp process_file.cpp restrictions.cpp
    DEPS sealane_topology_model sealane_config sealane_kafka sealane_link_keys sealane_sasl)
sealane_client_library(sealane_topology_deploy
    SOURCES access_changes.cpp access_survey.cpp certificate_ends.cpp certificate_names.cpp cluster_contents.cpp deployment.cpp differences.cpp
            domain_keys.cpp former_users.cpp cluster_steps.cpp host_access.cpp host_plan.cpp host_refusals.cpp host_facts.cpp isolation_check.cpp isolation_plan.cpp trial_chains.cpp
            isolation_report.cpp link_primaries.cpp pair_changes.cpp pair_removal.cpp principal_names.cpp
            certificate_delivery.cpp local_renewal.cpp cluster_revision.cpp content_resets.cpp retired_sites.cpp rule_changes.cpp skipped_sites.cpp dropped_disks.cpp git_ignore.cpp protection_wait.cpp
            applied_store.cpp applied_topology.cpp deployment_report.cpp deployment_run.cpp host_survey.cpp pair_offsets.cpp unfinished_mark.cpp
            retired_authorities.cpp deployment_identity.cpp local_file.cpp older_certificates.cpp others_work.cpp broker_options.cpp restriction_survey.cpp
            harm.cpp manual_access.cpp older_mirrors.cpp running_configuration.cpp viewer_plan.cpp
    DEPS sealane_topology_access sealane_topology_history sealane_topology_cluster_reader sealane_topology_links sealane_topology_parse sealane_topology_plan sealane_topology_steps)
