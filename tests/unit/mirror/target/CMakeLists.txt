sealane_test(mirror_target_test
    SOURCES mirrormaker_positions_test.cpp peer_limits_test.cpp
    DEPS sealane_mirror sealane_simulation_world)
