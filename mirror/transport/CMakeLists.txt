sealane_core_library(sealane_mirror_frames
    SOURCES compression_choice.cpp frame_compression.cpp frames.cpp report_changes.cpp
    DEPS sealane_base sealane_kafka sealane_kafka_records PkgConfig::ZSTD)
sealane_library(sealane_mirror_transport
    SOURCES frame_stream.cpp stripes.cpp
    SELDOM accept_streams.cpp dial.cpp eviction.cpp greeting.cpp link_door.cpp offers.cpp peer_authority.cpp site_relay.cpp
    DEPS sealane_mirror_frames sealane_mirror_config sealane_link_client sealane_runtime)
