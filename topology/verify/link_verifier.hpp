#pragma once
// Proof that a link's target holds what its source holds, record by record: same key, value,
// headers and timestamp, in the same order, each exactly once. Replica links compare equal offsets;
// aggregate links go through the target's exact offset map, or, where it keeps none (Apache Kafka),
// by the records' contents. Where a side is compacted, records that both have are compared, and of
// replicas every key's latest value. Large replica links are compared by the brokers' digests as
// far as those are equal.

#include "common/client/cluster_client.hpp"
#include "topology/model/topology.hpp"
#include "topology/verify/ledgered_gaps.hpp"

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace sealane::topology {

class RuleComparison;
class SchemaComparison;

struct PartitionVerdict {
    TopicPartition source;
    TopicPartition target;
    std::int64_t compared = 0;        // records found equal on both sides
    std::int64_t by_digest = 0;       // of `compared`: offsets that were not read, markers included
    std::int64_t behind = 0;          // source records that the target does not have yet
    std::int64_t only_at_target = 0;  // the source has expired them: nothing to compare with
    // Offsets that the source has deleted before the target got them.
    std::int64_t never_replicated = 0;
    // Offsets before the target's log start that its retention or the link's `begin` explains.
    std::int64_t only_at_source = 0;
    std::int64_t different = 0;
    bool target_exists = true;  // false: it counts as one difference
    // Compacted topics: records that one side has and compaction has taken from the other.
    std::int64_t superseded = 0;
    // Targets that keep no offset map: carried, but retention has taken what told where it lies.
    std::int64_t not_compared = 0;
    std::int64_t filtered = 0;             // source records that the record rules withhold
    std::int64_t undecodable = 0;          // source records that they cannot decode
    std::int64_t under_earlier_rules = 0;  // offsets that were replicated before the rules changed
    std::vector<std::string> differences;  // the first kDifferencesKept, in words
    static constexpr std::size_t kDifferencesKept = 10;
    void differs(std::string what, std::int64_t records = 1);
};

// In each source partition: from the first record at or after `since`, up to the first one at or
// after `until`.
struct VerifiedTimes {
    std::optional<WallTime> since = std::nullopt;
    std::optional<WallTime> until = std::nullopt;
    [[nodiscard]] bool is_everything() const { return !since && !until; }
};

struct LinkVerdict {
    std::string link;
    std::vector<PartitionVerdict> partitions;
    Result<std::vector<LedgeredGap>> gaps = {};
    VerifiedTimes times = {};
    std::set<std::string> missing_fields = {};      // see FieldSurvey
    std::vector<std::string> unknown_schemas = {};  // the IDs that could not be checked, and why
    // The link's verdict and cause if it is BROKEN, and that leaves the comparison without a
    // result.
    std::optional<std::string> not_verified = std::nullopt;
    [[nodiscard]] std::int64_t compared() const;
    [[nodiscard]] std::int64_t by_digest() const;
    [[nodiscard]] std::int64_t behind() const;
    [[nodiscard]] std::int64_t different() const;
};

// How a replica link is compared. Other links are always read.
enum class VerifyBy : std::uint8_t {
    kSize,     // as kRecords if that takes only a moment, else as kDigests
    kDigests,  // reads only what equal digests do not cover
    kRecords,
};

// Whether the link is idle: its target is the primary then, and may be ahead of its source.
using IdleTest = std::function<runtime::Task<bool>()>;

// Compares everything that is below both high watermarks when it starts. `progress` is told how
// many records were compared so far. The time until `deadline` is the longest that it waits
// without progress.
[[nodiscard]] runtime::Task<Result<LinkVerdict>> verify_link(
    client::ClusterClient& source,
    client::ClusterClient& target,
    const Link& link,
    std::function<void(std::int64_t)> progress,
    Instant deadline,
    VerifyBy method = VerifyBy::kSize,
    IdleTest is_idle = nullptr,
    SchemaComparison* schemas = nullptr,  // needed for a link that translates schema IDs
    RuleComparison* rules = nullptr,      // needed for a link that has or had record rules
    VerifiedTimes times = {}
);

}  // namespace sealane::topology
