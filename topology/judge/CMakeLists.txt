sealane_core_library(sealane_topology_judge
    SOURCES catalogue.cpp link_facts.cpp link_findings.cpp next_step.cpp pair_findings.cpp pair_protection.cpp
            setting_findings.cpp standing.cpp status_answer.cpp status_finding.cpp
            completeness_findings.cpp flows.cpp places.cpp related_links.cpp topology_answer.cpp
            failed_requests.cpp far_findings.cpp inquiry.cpp kafka_findings.cpp latent_risks.cpp link_judge.cpp
            mirror_findings.cpp pair_judge.cpp primary.cpp remote_findings.cpp role_findings.cpp side_findings.cpp
            stored_state.cpp survey.cpp takeover_advice.cpp cloned_source.cpp step_order.cpp member_findings.cpp member_steps.cpp
            former_copies.cpp
    DEPS sealane_link_client sealane_topology_base sealane_topology_model sealane_failover sealane_config_values sealane_identity)
