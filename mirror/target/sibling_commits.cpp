#include "mirror/target/sibling_commits.hpp"

#include "common/runtime/at_once.hpp"
#include "mirror/transport/peer_memory.hpp"

#include <algorithm>

namespace sealane::mirror {
namespace {

using CommitsByPartition = std::map<PartitionId, GroupSync::Committed>;

constexpr std::size_t kSiblingTopicsAtOnce = 16;

client::PositionsByPartition positions_of_commits(const CommitsByPartition& commits) {
    client::PositionsByPartition positions;
    for (const auto& [partition, commit] : commits)
        if (commit.roots) positions.emplace(partition, *commit.roots);
    return positions;
}

// The journal notices progress and resets by the source's offset. The sum of the offsets shows
// both.
GroupSync::Committed merged_commit(
    const CommitsByPartition& commits, PartitionId partition, client::SiblingReader reader
) {
    // The offsets come from another domain, and must not overflow the sum.
    constexpr std::int64_t kLargest = INT64_MAX / 2;
    GroupSync::Committed merged{commits.begin()->second.which, Offset(0), ""};
    merged.which.source.partition = partition;
    merged.is_echo = true;
    merged.roots = std::move(reader.positions);
    for (const PartitionId source : reader.sources) {
        const GroupSync::Committed& commit = commits.at(source);
        merged.offset = Offset(
            std::min(merged.offset.value, kLargest) +
            std::clamp<std::int64_t>(commit.offset.value, 0, kLargest)
        );
        merged.is_echo = merged.is_echo && commit.is_echo;
        merged.has_members = merged.has_members || commit.has_members;
    }
    return merged;
}

CommitsByPartition restated_commits(
    const CommitsByPartition& commits, const client::RootsByPartition& roots
) {
    if (roots.empty()) return commits;
    CommitsByPartition restated = commits;
    std::erase_if(restated, [&roots](const auto& one) { return !roots.contains(one.first); });
    for (auto& [partition, reader] :
         client::readers_in_sibling(positions_of_commits(commits), roots)) {
        const auto same = commits.find(partition);
        // A commit without positions makes its partition wait.
        if (same == commits.end() || (same->second.roots && reader.sources.size() > 1))
            restated.insert_or_assign(
                partition, merged_commit(commits, partition, std::move(reader))
            );
    }
    return restated;
}

}  // namespace

std::size_t SiblingCommits::on_report(const std::string& group, Commits commits) {
    std::size_t kept_bytes = 0;
    auto before = std::exchange(reported_[group], {});
    if (commits.empty()) reported_.erase(group);
    for (GroupSync::Committed& commit : commits) {
        const TopicPartition source = commit.which.source;
        // Without its positions, a commit would look like a reset in the partitions of its roots.
        if (const auto earlier = before[source.topic].find(source.partition);
            !commit.roots && earlier != before[source.topic].end() && earlier->second.roots &&
            earlier->second.offset <= commit.offset) {
            commit = std::move(earlier->second);
            kept_bytes += memory_of(commit.roots) + commit.metadata.size();
        }
        reported_[group][source.topic].insert_or_assign(source.partition, std::move(commit));
    }
    return kept_bytes;
}

// A root that has not arrived may land in a partition in which the group has no offset yet.
bool SiblingCommits::awaits_root(const std::string& topic, const TopicCommits& commits) const {
    const auto known = roots_.find(topic);
    if (known == roots_.end() || known->second.empty()) return true;
    std::set<kafka::MirrorOrigin> arrived;
    bool lacks_offset = false;
    for (const auto& [partition, roots] : known->second) {
        arrived.insert(roots.begin(), roots.end());
        lacks_offset = lacks_offset || !commits.contains(partition);
    }
    const auto is_absent = [&arrived](const kafka::RootPosition& position) {
        return !arrived.contains(position.origin);
    };
    // One root of each commit is the source's partition itself, which does not arrive.
    return lacks_offset && std::ranges::any_of(commits, [&is_absent](const auto& one) {
               return one.second.roots && std::ranges::count_if(*one.second.roots, is_absent) > 1;
           });
}

runtime::Task<std::vector<std::string>> SiblingCommits::refresh(
    client::ClusterClient& target, bool all
) {
    std::set<std::string> used;
    std::set<std::string> due;
    for (const auto& [group, topics] : reported_)
        for (const auto& [topic, commits] : topics) {
            used.insert(topic);
            if (all || (!due.contains(topic) && awaits_root(topic, commits))) due.insert(topic);
        }
    std::erase_if(roots_, [&used](const auto& one) { return !used.contains(one.first); });
    std::set<std::string> changed;
    const auto read = [&](std::string topic) -> runtime::Task<void> {
        const bool is_new = !roots_.contains(topic);
        client::RootsByPartition roots = is_new ? client::RootsByPartition{} : roots_.at(topic);
        // The search for a group's place fails in the same way, and reports it.
        (void)co_await client::refresh_roots_by_partition(target, topic, roots);
        if (is_new || roots != roots_.at(topic)) changed.insert(topic);
        roots_[topic] = std::move(roots);
    };
    std::vector topics_due(due.begin(), due.end());
    co_await runtime::for_each_at_once<std::string>(
        target.world(), std::move(topics_due), read, kSiblingTopicsAtOnce
    );
    std::vector<std::string> groups;
    const auto is_changed = [&changed](const auto& one) { return changed.contains(one.first); };
    for (const auto& [group, topics] : reported_)
        if (std::ranges::any_of(topics, is_changed)) groups.push_back(group);
    co_return groups;
}

SiblingCommits::Commits SiblingCommits::at_target(const std::string& group) const {
    Commits all;
    const auto topics = reported_.find(group);
    if (topics == reported_.end()) return all;
    for (const auto& [topic, commits] : topics->second)
        if (const auto roots = roots_.find(topic); roots != roots_.end())
            for (auto& [partition, commit] : restated_commits(commits, roots->second))
                all.push_back(std::move(commit));
    return all;
}

}  // namespace sealane::mirror
