sealane_core_library(sealane_base
    SOURCES assert.cpp base64.cpp buffer.cpp crc32c.cpp error_code.cpp ids.cpp printable.cpp shell_word.cpp
            result.cpp
    DEPS PkgConfig::ISAL)
