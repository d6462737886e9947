sealane_test(mirror_target_test
    SOURCES mirrormaker_positions_test.cpp
    DEPS sealane_mirror_target)
