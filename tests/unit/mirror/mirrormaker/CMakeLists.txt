sealane_test(mirror_mirrormaker_test
    SOURCES mirrormaker_file_test.cpp name_patterns_test.cpp protobuf_rules_test.cpp record_rules_test.cpp
            transforms_test.cpp
    DEPS sealane_masking sealane_mirror_config_file sealane_mirror_source)
