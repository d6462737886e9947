#pragma once
// How far the target of a link is with each partition of the source. Clusters may be far away and
// have thousands of topics, so every leader is asked once for all that it leads.

#include "common/client/log_extents.hpp"
#include "common/kafka/messages/mirror_append.hpp"
#include "topology/links/link_status.hpp"

#include <vector>

namespace sealane::topology {

// The log ends and origins of those of the topics that a Sealane target has.
[[nodiscard]] runtime::Task<
    Result<std::map<TopicPartition, kafka::MirrorPositionsResponse::Partition>>>
read_target_positions(
    client::ClusterClient& target, const Link& link, std::set<std::string> topics, Instant deadline
);

// The source's topics that the link is to replicate, as the file or the `running` pair selects
// them.
[[nodiscard]] runtime::Task<Result<std::vector<client::TopicInfo>>> carried_topics(
    client::ClusterClient& source, const Link& link, Instant deadline, LinkStatus running = {}
);

// Of these topics; `state`: the link's, as the target has it.
[[nodiscard]] runtime::Task<Result<std::vector<LinkPartitionStatus>>> read_partitions(
    client::ClusterClient& source,
    client::ClusterClient& target,
    const Link& link,
    std::vector<client::TopicInfo> topics,
    const LinkStatus& state,
    Instant deadline
);

// A log of a pair's standby, beside the primary's log of the same topic.
struct StandbyLog {
    kafka::MirrorPositionsResponse::Partition copy;
    // Where the copy's last leader epoch ends at the primary. Empty if that is unknown.
    std::optional<client::EpochEnd> last_epoch = std::nullopt;
    bool has_original = true;
    bool starts_late = false;  // it lacks older records that the primary keeps

    // Leader epochs show this even after the primary has grown past those offsets.
    [[nodiscard]] bool has_diverged() const {
        return last_epoch && last_epoch->end < copy.log_end_offset;
    }
};
using StandbyLogs = std::map<TopicPartition, StandbyLog>;

enum class ReadLogs : std::uint8_t { kAll, kDamaged };
[[nodiscard]] runtime::Task<Result<StandbyLogs>> read_standby_logs(
    client::ClusterClient& source,
    client::ClusterClient& target,
    const Link& link,
    const LinkStatus& state,
    Instant deadline,
    ReadLogs which = ReadLogs::kAll
);

// Describes the first of those logs that needs a rejoin, and what that achieves; empty if
// there is none.
[[nodiscard]] runtime::Task<Result<std::string>> find_diverged_partition(
    client::ClusterClient& source,
    client::ClusterClient& target,
    const Link& link,
    const LinkStatus& state,
    Instant deadline
);

}  // namespace sealane::topology
