sealane_client_library(sealane_topology_backup
    SOURCES backup_drill.cpp bucket_setup.cpp sample_restore.cpp record_checks.cpp schema_coverage.cpp
    DEPS sealane_backup sealane_link_client sealane_schemas sealane_topology_base Boost::json)
