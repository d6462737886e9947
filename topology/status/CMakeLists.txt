sealane_client_library(sealane_topology_status
    SOURCES answer_lines.cpp completeness_reader.cpp deployment_status.cpp deployment_survey.cpp explanations.cpp
            pending_changes.cpp saved_deployment.cpp status_scope.cpp status_tables.cpp waiting_salvage.cpp
    DEPS sealane_backup sealane_topology_report sealane_topology_deploy sealane_topology_recovery sealane_topology_rules)
