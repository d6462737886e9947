#include "topology/links/missed_records.hpp"

#include "common/base/text.hpp"
#include "common/client/admin.hpp"
#include "common/link/many_partitions.hpp"
#include "common/link/sibling_places.hpp"
#include "topology/base/text_format.hpp"

#include <algorithm>

namespace sealane::topology {

using runtime::Task;

namespace {

// At most so many offsets of the root are unread at the source, and missing at the target although
// it has later ones or none at all.
std::int64_t count_only_at_source(
    const kafka::RootState& root,
    const kafka::RootReader& reader,
    Offset committed,
    const std::vector<kafka::RootState>& at_target
) {
    const auto read =
        std::ranges::find(reader.positions, root.origin, &kafka::RootPosition::origin);
    const Offset first = read == reader.positions.end() ? Offset(0) : read->offset;
    const auto found = std::ranges::find(at_target, root.origin, &kafka::RootState::origin);
    const kafka::RootState there =
        found != at_target.end()
            ? *found
            : kafka::RootState{root.origin, root.next, {{Offset(0), root.next}}};
    std::int64_t count = 0;
    for (const kafka::RootGap& gap : there.gaps) {
        const auto overlap = [&](Offset from, Offset end) {
            return std::max<std::int64_t>(
                0, std::min(end, gap.end) - std::max({first, from, gap.from})
            );
        };
        count += overlap(Offset(0), root.next);
        for (const kafka::RootGap& own : root.gaps) count -= overlap(own.from, own.end);
    }
    for (const kafka::RootFork& fork : root.forks) {
        Offset shared = fork.from;
        for (const kafka::RootFork& other : there.forks)
            if (other.from == fork.from) shared = std::clamp(other.end, shared, fork.end);
        if (fork.target_end > committed) count += fork.end - shared;
    }
    return root.arrived == 0 ? 0 : count;
}

Task<Result<std::vector<std::string>>> read_missed_records(
    ClusterPool& pool, const Link& link, Instant deadline
) {
    SEALANE_CO_TRY(client::ClusterClient* const source, pool.get(link.from.value));
    SEALANE_CO_TRY(client::ClusterClient* const target, pool.get(link.to.value));
    client::Admin admin(*source);
    SEALANE_CO_TRY(const auto listed, co_await admin.list_topics(deadline));
    std::set<std::string> topics;
    for (const client::TopicInfo& topic : listed)
        if (!topic.name.starts_with("__") && link.topics.selects(topic.name))
            topics.insert(topic.name);
    SEALANE_CO_TRY(const auto groups, co_await client::groups_of_topics(*source, topics, deadline));
    co_return co_await describe_missed_records(*source, *target, link, groups, deadline);
}

}  // namespace

Task<Result<std::vector<std::string>>> describe_missed_records(
    client::ClusterClient& source,
    client::ClusterClient& target,
    const Link& link,
    const client::GroupsOfTopics& groups,
    Instant deadline
) {
    struct Commits {
        std::vector<std::string> groups;
        std::vector<Offset> offsets;
    };
    std::map<TopicPartition, Commits> by_partition;
    for (const auto& [name, group] : groups) {
        if (!link.groups.selects(name)) continue;
        for (const auto& [partition, commit] : group.offsets) {
            by_partition[partition].groups.push_back(name);
            by_partition[partition].offsets.push_back(commit.offset);
        }
    }
    const std::vector<std::pair<TopicPartition, Commits>> asked(
        by_partition.begin(), by_partition.end()
    );
    std::map<std::string, std::int64_t> missed;
    const auto add = [&](std::size_t index) -> Task<Status> {
        const auto& [partition, commits] = asked[index];
        SEALANE_CO_TRY(
            const auto readers, co_await client::readers_at(source, partition, commits.offsets)
        );
        SEALANE_CO_TRY(
            const auto roots, co_await client::read_root_states(source, partition, deadline)
        );
        SEALANE_CO_TRY(
            const auto others, co_await client::read_root_states(target, partition, deadline)
        );
        for (std::size_t i = 0; i < readers.size(); ++i)
            for (const kafka::RootState& root : roots)
                missed[commits.groups[i]] +=
                    count_only_at_source(root, readers[i], commits.offsets[i], others);
        co_return Status{};
    };
    SEALANE_CO_CHECK(co_await client::for_each_index(
        source.world(), asked.size(), client::kRootQueriesAtOnce, add
    ));
    std::vector<std::string> sentences;
    for (const auto& [group, count] : missed)
        if (count > 0)
            sentences.push_back(concat(
                group,
                " would miss up to ",
                count_text(count),
                " records that only ",
                link.from.value,
                " has"
            ));
    co_return sentences;
}

Task<void> warn_of_missed_records(
    ClusterPool& pool, const Link& link, LinkStatus& status, Instant deadline
) {
    const bool works = status.verdict == LinkHealth::kOk || status.verdict == LinkHealth::kLagging;
    if (link.kind != LinkKind::kGroups || !works) co_return;
    const auto missed = co_await read_missed_records(pool, link, deadline);
    if (!missed) {
        status.warnings.push_back(
            "it is not known whether a group that moves would miss records: " +
            missed.error().to_string()
        );
        co_return;
    }
    for (const std::string& text : *missed)
        status.warnings.push_back(concat("group ", text, "; ", kMissedRecordsRemedy));
}

}  // namespace sealane::topology
