sealane_handler_library(sealane_broker_audit
    SOURCES audit_log.cpp audit_writer.cpp change_events.cpp drill_verdicts.cpp file_settings.cpp request_filter.cpp role_events.cpp
            standalone_commits.cpp
    DEPS sealane_audit sealane_broker_api sealane_broker_peers)
sealane_seldom(sealane_broker_audit)
