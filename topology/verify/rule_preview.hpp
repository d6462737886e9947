#pragma once
// Shows what a link's record rules do with real records. It only reads, and only from the source.

#include "topology/links/link_status.hpp"

#include <optional>

namespace sealane::topology {

struct PreviewChoice {
    std::string topic;
    std::optional<PartitionId> partition;
    std::optional<Offset> from;  // without it, the latest offsets are read
    std::int64_t offsets = 0;    // of each partition
};

struct PreviewedRecord {
    enum class Outcome : std::uint8_t { kCrosses, kWithheld, kStops };
    PartitionId partition;
    Outcome outcome = Outcome::kCrosses;
    // What would cross, or the original if it stops the link. A withheld record has only its
    // offset. Avro or Protobuf is converted to JSON if its schema is known.
    kafka::Record record;
    std::string why = {};  // it stops the link
};

struct RulePreview {
    bool has_rules = false;
    std::vector<PreviewedRecord> records;
    std::vector<std::string> warnings;
    std::string obstacle;  // why the link would stop before any record; empty if it would not
};

// `timeout` limits each request.
[[nodiscard]] runtime::Task<Result<RulePreview>> preview_rules(
    ClusterPool& pool, const Link& link, PreviewChoice choice, Duration timeout
);

}  // namespace sealane::topology
