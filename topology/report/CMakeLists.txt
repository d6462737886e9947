sealane_client_library(sealane_topology_report
    SOURCES answer_report.cpp link_report.cpp pair_report.cpp
    DEPS sealane_topology_links)
