sealane_core_library(sealane_base
    SOURCES assert.cpp base64.cpp buffer.cpp crc32c.cpp error_code.cpp ids.cpp printable.cpp shell_word.cpp
            result.cpp
    DEPS PkgConfig::ISAL sealane_version)

# It shares no translation unit, so a new version recompiles one function.
add_library(sealane_version STATIC version.cpp)
target_link_libraries(sealane_version PRIVATE sealane_options)
target_compile_definitions(sealane_version PRIVATE SEALANE_VERSION="${PROJECT_VERSION}")
