sealane_library(sealane_topology_base
    SOURCES child_process.cpp line_reader.cpp text_format.cpp
    DEPS sealane_runtime fmt::fmt ZLIB::ZLIB)
