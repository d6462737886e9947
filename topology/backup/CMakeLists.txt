sealane_client_library(sealane_topology_backup
    SOURCES backup_drill.cpp bucket_setup.cpp
    DEPS sealane_backup sealane_link_client sealane_topology_base Boost::json)
