sealane_core_library(sealane_topology_judge
    SOURCES catalogue.cpp link_facts.cpp link_findings.cpp next_step.cpp pair_findings.cpp pair_protection.cpp
            setting_findings.cpp standing.cpp status_answer.cpp status_finding.cpp
            completeness_findings.cpp flows.cpp places.cpp related_links.cpp topology_answer.cpp
    DEPS sealane_topology_base sealane_topology_model sealane_failover sealane_config_values sealane_identity)
