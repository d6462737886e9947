sealane_library(sealane_mirror_control
    SOURCES mirror_metrics.cpp status_json.cpp
    DEPS sealane_mirror_link_core sealane_mirror_ledger sealane_runtime sealane_link_client)
target_link_libraries(sealane_mirror_control PRIVATE Boost::json)
