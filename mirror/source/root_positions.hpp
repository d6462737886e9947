#pragma once
// RootPositions: turns the source's commits into one position for each root, or first origin, of
// the partition's records. Any aggregate of the same roots can use these without the source.

#include "common/client/groups_committed.hpp"
#include "mirror/transport/frames.hpp"

#include <functional>

namespace sealane::mirror {

class RootPositions {
 public:
    using Selects = std::function<bool(const TopicPartition&, Offset committed)>;

    // A groups link needs a position also for the roots that begin after a commit.
    enum class UnreadRoots : std::uint8_t { kOmit, kList };

    RootPositions(client::ClusterClient& cluster, UnreadRoots unread)
        : cluster_(cluster), unread_(unread) {}

    // The error is that of one partition. The others are translated even so.
    [[nodiscard]] runtime::Task<Status> refresh(
        const std::map<std::string, Result<client::GroupOffsets>>& committed, Selects selects
    );
    // Does nothing if the commit is not translated.
    void add_to(Groups::Offsets& commit) const;

 private:
    using ByCommit = std::map<Offset, std::optional<std::vector<kafka::RootPosition>>>;

    [[nodiscard]] runtime::Task<Status> translate(TopicPartition partition, bool rereads_roots);

    client::ClusterClient& cluster_;
    UnreadRoots unread_;
    int round_ = 0;
    std::map<TopicPartition, std::vector<kafka::MirrorOrigin>> roots_;  // with kList
    std::map<TopicPartition, ByCommit> positions_;
};

}  // namespace sealane::mirror
