#pragma once
// Decisions for an aggregate link whose target is an active/passive pair: which of the producer
// halves appends, and which source topics a new primary continues. A core.

#include "common/base/time.hpp"
#include "common/kafka/messages/mirror_append.hpp"
#include "mirror/transport/authority_words.hpp"

#include <map>
#include <string>
#include <utility>
#include <vector>

namespace sealane::mirror {

// How long a report of the other target counts, and how long a new link waits for the first one.
inline constexpr Duration kTargetReportLifetime = std::chrono::seconds(30);

enum class TargetRole : std::uint8_t {
    kPrimary,
    kStandby,
    kSuperseded,  // the cluster takes itself for the primary, but the other one has taken over
    kUndecided,   // the cluster may have lost its disks, and with them that it was failed over
};

struct TargetFacts {
    PairWord here;            // as this cluster reports it
    PairWord other;           // as the source's mirror passes it on; reign 0: not heard from
    bool has_topics = false;  // the link has bound topics at this cluster
    Duration waited{0};       // for a report of the other cluster
};
[[nodiscard]] TargetRole role_of(const TargetFacts& facts);

// What the targets of each link have last reported to the consumer halves of one process. The
// targets are in different security domains and may be isolated from each other.
class TargetReports {
 public:
    void note(const std::string& link, const std::string& target, PairWord state, Instant now);
    // Reign 0 if there is no report, or only an expired one.
    [[nodiscard]] PairWord of(const std::string& link, const std::string& target, Instant now)
        const;
    // The report of the latest primary among `targets`. Without one it is that of a standby, but
    // only if all have reported, because a silent target may be the primary.
    [[nodiscard]] PairWord of_others(
        const std::string& link, const std::vector<std::string>& targets, Instant now
    ) const;

 private:
    std::map<std::pair<std::string, std::string>, std::pair<PairWord, Instant>> reports_;
};

// A link's origins in one target partition, in the order of their first arrival.
struct PartitionOrigins {
    TopicPartition target;
    std::vector<kafka::MirrorPositionsResponse::OriginPosition> origins;
};

struct OriginBindings {
    std::string source_cluster_id;  // empty: the log holds no origin of the link
    std::vector<kafka::MirrorLinkTopic> topics;
};
// The ids under which the link has appended so far. A source topic that was recreated has several
// ids in the log, and the newest one is bound.
[[nodiscard]] OriginBindings bindings_in(const std::vector<PartitionOrigins>& partitions);

}  // namespace sealane::mirror
