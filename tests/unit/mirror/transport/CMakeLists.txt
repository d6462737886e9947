sealane_test(mirror_transport_test
    SOURCES eviction_test.cpp frame_compression_test.cpp peer_authority_test.cpp peer_memory_test.cpp
            report_changes_test.cpp stripes_test.cpp
    DEPS sealane_mirror_transport PkgConfig::ZSTD)
