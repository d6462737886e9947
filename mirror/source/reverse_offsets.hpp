#pragma once
// ReverseOffsets: what the source side of an aggregate link learns from the aggregate links that
// lead from its target into its own cluster (active/active). It recognizes their commits, which
// must not travel back, and translates offsets in their copies into the target's own offsets. It
// asks its own cluster only. For a groups link, all groups links into the cluster are reverse
// links.

#include "common/client/groups_committed.hpp"
#include "common/link/link_positions.hpp"
#include "mirror/link/half_context.hpp"
#include "mirror/link/journal_topic.hpp"
#include "mirror/link/name_filter.hpp"
#include "mirror/transport/frames.hpp"

#include <map>
#include <memory>
#include <set>

namespace sealane::mirror {

class ReverseOffsets {
 public:
    using AllCommitted = std::map<std::string, Result<client::GroupOffsets>>;  // by group

    ReverseOffsets(HalfContext& context, std::string target_cluster_id)
        : context_(context), target_cluster_id_(std::move(target_cluster_id)) {}

    // Call it after fetching `committed`: a link stores its journal before it commits.
    [[nodiscard]] runtime::Task<Status> refresh(const AllCommitted& committed);
    // Whether a reverse link replicates the group under its own name.
    [[nodiscard]] bool replicates(const std::string& group) const;
    [[nodiscard]] bool is_echo(
        const std::string& group,
        const TopicPartition& partition,
        const client::CommittedOffset& commit
    ) const;
    // One entry for each topic of the target that the partition has copies of.
    [[nodiscard]] std::vector<Groups::Upstream> upstream_of(
        const TopicPartition& partition, Offset committed
    ) const;

 private:
    struct Link {
        std::string name;  // empty until the journal of a link into Apache Kafka is read
        CommitJournal journal;
        Uuid topic_id;
        Offset next{0};
        bool is_unrelated = false;  // it has another source than this link's target
        std::unique_ptr<client::LinkPositionsReader> positions;  // in Apache Kafka
    };
    // A partition here, and a partition of the target that it has copies of.
    using Copy = std::pair<TopicPartition, kafka::MirrorOrigin>;
    using Translated = std::map<Offset, Offset>;

    [[nodiscard]] runtime::Task<Status> find_links();
    [[nodiscard]] runtime::Task<void> read_link(std::string topic);
    [[nodiscard]] std::vector<Copy> copies_in(const TopicPartition& partition) const;
    [[nodiscard]] runtime::Task<void> translate(Copy copy);
    [[nodiscard]] std::optional<Offset> translate_by_ranges(const Copy& copy, Offset offset) const;

    HalfContext& context_;
    std::string target_cluster_id_;
    bool has_mirror_api_ = true;
    int round_ = 0;
    std::map<std::string, Link> links_;  // by the name of the link's topic
    // By topic here: the IDs of the target's topics that it has copies of, by name. An entry stays
    // for the session, because a broker whose metadata is behind may not list it.
    std::map<std::string, std::map<std::string, Uuid>> origins_;
    std::map<Copy, Translated> translated_;  // kNoOffset: not translated yet
};

}  // namespace sealane::mirror
