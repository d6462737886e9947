sealane_core_library(sealane_topology_plan
    SOURCES added_keys.cpp content_plan.cpp host_folders.cpp host_processes.cpp host_scripts.cpp line_changes.cpp pair_client_config.cpp render.cpp
            render_backup.cpp render_broker.cpp topic_placement.cpp chart_values.cpp starter_file.cpp
    DEPS sealane_topology_model sealane_topology_rules sealane_topology_suggestions sealane_identity_core)
