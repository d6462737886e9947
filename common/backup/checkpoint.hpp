#pragma once
// Checkpoint: what a range of manifests adds up to, so that readers can skip them. It has 32 parts,
// which are manifests or smaller checkpoints. It holds nothing that the manifests lack, so its loss
// costs only time. This is a stored format (common/backup/README.md).

#include "common/backup/manifest.hpp"

#include <array>

namespace sealane::backup {

inline constexpr std::int64_t kCheckpointParts = 32;
// How many manifests a checkpoint can cover. It begins at a multiple of that number.
inline constexpr std::array<std::int64_t, 3> kCheckpointSpans{32, 1024, 32'768};

struct ManifestRange {
    std::int64_t first = 0;
    std::int64_t count = 0;
    [[nodiscard]] std::int64_t end() const { return first + count; }
    friend auto operator<=>(const ManifestRange&, const ManifestRange&) = default;
};

// Consecutive runs of one log.
struct LogSpan {
    Uuid log;
    Offset from{};
    Offset to{};
    std::int64_t bytes = 0;
    std::int64_t parts = 0;  // bit i is set if part i of the checkpoint has one of the runs
    static void fields(auto& io, auto& m) {
        io.field("Log", m.log, kafka::Since{0});
        io.field("From", m.from, kafka::Since{0});
        io.field("To", m.to, kafka::Since{0});
        io.field("Bytes", m.bytes, kafka::Since{0});
        io.field("Parts", m.parts, kafka::Since{0});
    }
    friend bool operator==(const LogSpan&, const LogSpan&) = default;
};

// An entry of a TopicHistory.
struct TopicLife {
    std::string name;
    Uuid id;
    std::int64_t first_ms = 0;
    std::int64_t last_ms = 0;
    std::int64_t offsets = 0;
    static void fields(auto& io, auto& m) {
        io.field("Name", m.name, kafka::Since{0});
        io.field("Id", m.id, kafka::Since{0});
        io.field("FirstMs", m.first_ms, kafka::Since{0});
        io.field("LastMs", m.last_ms, kafka::Since{0});
        io.field("Offsets", m.offsets, kafka::Since{0});
    }
    friend bool operator==(const TopicLife&, const TopicLife&) = default;
};

// The fields that a Manifest has too are as they are after the last manifest.
struct Checkpoint {
    static constexpr kafka::MessageSchema kSchema{
        "SealaneBackupCheckpoint", kafka::MessageKind::kData, -1, {0, 0}, 0
    };
    BufferSlice previous;  // the digest of the manifest before the first
    BufferSlice digest;    // of the last manifest
    std::int64_t last_point_ms = -1;
    std::int64_t current_as_of_ms = 0;
    std::int64_t interval_ms = 0;
    std::int64_t point_manifest = -1;  // the last one with a point; -1 if none has one
    PointChanges point;                // since the point before the first manifest
    std::int32_t pair_epoch = kNotPairPrimary;
    std::string stale_groups_cause;
    std::int64_t last_as_pair_primary_ms = -1;
    std::vector<TopicLife> topics;
    std::vector<LogSpan> logs;
    BufferSlice packs;  // from PackMark::encode()
    static void fields(auto& io, auto& m) {
        io.field("Previous", m.previous, kafka::Since{0});
        io.field("Digest", m.digest, kafka::Since{0});
        io.field("LastPointMs", m.last_point_ms, kafka::Since{0});
        io.field("CurrentAsOfMs", m.current_as_of_ms, kafka::Since{0});
        io.field("IntervalMs", m.interval_ms, kafka::Since{0});
        io.field("PointManifest", m.point_manifest, kafka::Since{0});
        io.field("Point", m.point, kafka::Since{0});
        io.field("PairEpoch", m.pair_epoch, kafka::Since{0});
        io.field("StaleGroupsCause", m.stale_groups_cause, kafka::Since{0});
        io.field("LastAsPairPrimaryMs", m.last_as_pair_primary_ms, kafka::Since{0});
        io.field("Topics", m.topics, kafka::Since{0});
        io.field("Logs", m.logs, kafka::Since{0});
        io.field("Packs", m.packs, kafka::Since{0});
    }
    friend bool operator==(const Checkpoint&, const Checkpoint&) = default;
};

// "log/00000001/000000000032-000000000063"
[[nodiscard]] std::string checkpoint_key(std::int64_t generation, ManifestRange range);
// A manifest without sections that has the checkpoint's times and point.
[[nodiscard]] Manifest merged_manifest(const Checkpoint& checkpoint);

}  // namespace sealane::backup
