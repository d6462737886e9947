sealane_test(topology_console_test
    SOURCES broker_metrics_test.cpp console_board_test.cpp console_guard_test.cpp lag_history_test.cpp
            console_rows_test.cpp watched_pair_test.cpp
    DEPS sealane_broker sealane_mirror sealane_simulation_world sealane_topology_console)
