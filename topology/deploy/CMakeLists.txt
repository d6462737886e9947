sealane_client_library(sealane_topology_deploy
    SOURCES certificate_ends.cpp certificate_names.cpp cluster_contents.cpp deployment.cpp differences.cpp
            domain_keys.cpp former_users.cpp health_wait.cpp host_access.cpp host_plan.cpp host_refusals.cpp voter_changes.cpp isolation_check.cpp isolation_plan.cpp trial_chains.cpp
            isolation_report.cpp link_primaries.cpp pair_changes.cpp pair_removal.cpp principal_names.cpp
            git_ignore.cpp protection_wait.cpp
    DEPS sealane_topology_cluster_reader sealane_topology_links sealane_topology_parse sealane_topology_plan)
