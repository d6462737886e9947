sealane_handler_library(sealane_broker_disks
    SOURCES directory_reports.cpp directory_survey.cpp disk_guard.cpp disks.cpp disks_open.cpp log_dir_apis.cpp new_disk.cpp
    DEPS sealane_broker_api sealane_broker_replication sealane_broker_timed_file)
