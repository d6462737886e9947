sealane_core_library(sealane_topology_steps
    SOURCES steps/broker_steps.cpp steps/refusals.cpp steps/step_safety.cpp steps/steps.cpp
    DEPS sealane_topology_cluster)
sealane_library(sealane_topology_history
    SOURCES revisions/revision_history.cpp
    DEPS sealane_topology_base)
sealane_library(sealane_topology_access
    SOURCES access/access_plan.cpp access/mirror_grants.cpp hosts/process_file.cpp access/restrictions.cpp
    DEPS sealane_topology_model sealane_config sealane_kafka sealane_link_keys sealane_sasl)
sealane_client_library(sealane_topology_deploy
    SOURCES deployment.cpp deployment_report.cpp deployment_run.cpp differences.cpp harm.cpp rule_changes.cpp viewer_plan.cpp
            access/access_changes.cpp access/access_survey.cpp access/client_rules.cpp access/former_users.cpp
            access/manual_access.cpp access/principal_names.cpp access/restriction_survey.cpp
            certificates/certificate_delivery.cpp certificates/certificate_ends.cpp certificates/certificate_names.cpp
            certificates/domain_keys.cpp certificates/git_ignore.cpp certificates/local_renewal.cpp
            certificates/older_certificates.cpp certificates/retired_authorities.cpp
            clusters/broker_options.cpp clusters/cluster_contents.cpp clusters/cluster_steps.cpp clusters/content_resets.cpp
            clusters/far_changes.cpp
            clusters/link_primaries.cpp clusters/pair_changes.cpp clusters/pair_offsets.cpp clusters/pair_removal.cpp
            clusters/protection_wait.cpp clusters/undeclared_retention.cpp clusters/unfinished_mark.cpp
            hosts/dropped_disks.cpp hosts/host_access.cpp hosts/host_facts.cpp hosts/host_plan.cpp hosts/host_refusals.cpp
            hosts/host_survey.cpp hosts/older_mirrors.cpp hosts/retired_sites.cpp hosts/running_configuration.cpp
            hosts/skipped_sites.cpp hosts/tier_changes.cpp
            isolation/isolation_check.cpp isolation/isolation_plan.cpp isolation/isolation_report.cpp isolation/trial_chains.cpp
            revisions/applied_store.cpp revisions/applied_topology.cpp revisions/cluster_revision.cpp
            revisions/deployment_identity.cpp revisions/local_file.cpp revisions/others_work.cpp
    DEPS sealane_topology_access sealane_topology_history sealane_topology_cluster_reader sealane_topology_links sealane_topology_parse sealane_topology_plan sealane_topology_steps)
