sealane_core_library(sealane_kafka_records
    SOURCES batch_cursor.cpp batch_patch.cpp codec_gzip.cpp codec_lz4.cpp codec_snappy.cpp
            codec_zstd.cpp compression.cpp control_record.cpp link_note.cpp link_position.cpp mirror_run.cpp
            produce_validation.cpp batch_digest.cpp recompression.cpp
            plain_stream.cpp record_batch.cpp record_batch_builder.cpp record_check.cpp record_reader.cpp
    DEPS sealane_base sealane_kafka PkgConfig::ISAL PkgConfig::LZ4 PkgConfig::ZSTD Snappy::snappy ZLIB::ZLIB
         PkgConfig::XXHASH)
