#include "broker/audit/standalone_commits.hpp"

#include "common/base/text.hpp"

namespace sealane::broker {
namespace {

constexpr Duration kRoutineCommitWithin = std::chrono::minutes(15);
constexpr std::size_t kMostRememberedCommits = 200'000;

// Clients choose the names, so only their hash is kept.
std::size_t commit_hash(const std::string& group, const auto& topic) {
    return std::hash<std::string>{
    }(concat(group, "/", topic.name, "/", topic.topic_id.to_string()));
}

}  // namespace

bool StandaloneCommits::is_routine(
    std::uint64_t connection, const kafka::OffsetCommitRequest& request, Instant now
) const {
    for (const auto& topic : request.topics) {
        const std::size_t hash = commit_hash(request.group_id, topic);
        for (const auto& one : topic.partitions) {
            const auto last = last_.find({connection, hash, one.partition_index});
            if (last == last_.end() || one.committed_offset < last->second.offset ||
                now - last->second.at > kRoutineCommitWithin)
                return false;
        }
    }
    return true;
}

void StandaloneCommits::remember(
    std::uint64_t connection, const kafka::OffsetCommitRequest& request, Instant now
) {
    for (const auto& topic : request.topics) {
        const std::size_t hash = commit_hash(request.group_id, topic);
        for (const auto& one : topic.partitions) {
            if (last_.size() >= kMostRememberedCommits) last_.clear();
            last_[{connection, hash, one.partition_index}] = {one.committed_offset, now};
        }
    }
}

}  // namespace sealane::broker
