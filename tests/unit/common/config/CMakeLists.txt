sealane_test(config_test
    SOURCES glob_test.cpp object_reader_test.cpp problems_test.cpp properties_test.cpp
        scalar_test.cpp yaml_test.cpp yaml_text_test.cpp
    DEPS sealane_config)
