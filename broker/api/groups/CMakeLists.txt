# The handlers of the group APIs.
sealane_handler_library(sealane_broker_api_groups
    SOURCES consumer_group_describe.cpp consumer_group_heartbeat.cpp delete_groups.cpp
            describe_groups.cpp find_coordinator.cpp group_apis.cpp
            heartbeat.cpp image_catalog.cpp join_group.cpp leave_group.cpp list_groups.cpp
            offset_commit.cpp offset_delete.cpp offset_fetch.cpp sync_group.cpp
            txn_offset_commit.cpp migrated_groups.cpp pair_offsets.cpp finished_offsets.cpp
            share_members.cpp share_offsets.cpp store_share_state.cpp
    DEPS sealane_broker_api sealane_broker_groups)
