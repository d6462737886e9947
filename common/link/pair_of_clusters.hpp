#pragma once
// The members of a pair, as one of them reports them by the replica links that join them: two near
// clusters, and perhaps a far standby. A link from the pair reads the member that is the primary.

#include "common/failover/far_role.hpp"
#include "common/failover/primary.hpp"
#include "common/kafka/messages/mirror.hpp"

#include <functional>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace sealane::client {

// Whether topics that a promoted link has made writable have been taken over since. Both as the
// link's target tells them.
[[nodiscard]] bool is_taken_back(
    const kafka::MirrorLinksResponse::Link& link, const kafka::MirrorLinksResponse::Fence& fence
);

// The fence by which the source of a promoted link has continued without its target, or null. A
// target that starts from a snapshot gets such a fence too, but the source's later takeover then
// says where the logs diverge. `target` is the target's report.
[[nodiscard]] const kafka::MirrorLinksResponse::Fence* abandoning_fence(
    const kafka::MirrorLinksResponse::Link& link, const kafka::MirrorLinksResponse& target
);

struct FarLinks {
    std::vector<std::string> names;  // the far link, then its failback links; empty: no far standby
    failover::FarSide side = failover::FarSide::kNear;  // of the reporting cluster
};

class PairOfClusters {
 public:
    // `links`: the names of the replica links between the near clusters, in one or both directions.
    PairOfClusters(
        kafka::MirrorLinksResponse told, std::vector<std::string> links, const FarLinks& far = {}
    );

    // Links for other topics may have the other primary. From now on standing() considers only
    // the links with a topic that `takes` selects. The first primary has no such link; there it
    // considers the idle links with a pattern that `overlaps` accepts, and failing that all links.
    // Its authority keeps counting all links.
    using NameTest = std::function<bool(const std::string&)>;
    void narrow_to(const NameTest& takes, const NameTest& overlaps);
    // What failover::primary_of() needs to know about this cluster. Until the first topic is
    // replicated, only `is_first` tells the two clusters apart, and without it both count as
    // primaries.
    [[nodiscard]] failover::Standing standing(std::optional<bool> is_first = std::nullopt) const;
    // The ids of the members, as far as this one knows them.
    [[nodiscard]] std::vector<std::string> cluster_ids() const;
    // For a member other than the first: the id of the first, or its own if it knows no other.
    [[nodiscard]] std::string first_cluster_id() const;
    // Whether this cluster is a member of the pair that a link knows by `cluster_id` and by its
    // `bound` topics. That ID may belong to a member that has been rebuilt since, so a cluster that
    // has taken part in a takeover is also recognized by a topic, or if the link has bound none.
    // `id_here` returns the ID of this cluster's topic, or zero.
    using TopicIdOf = std::function<Uuid(const std::string&)>;
    [[nodiscard]] bool is_known_as(
        std::string_view cluster_id,
        const std::vector<kafka::MirrorLinkTopic>& bound,
        const TopicIdOf& id_here
    ) const;
    // Whether the topic `name`, which has `id` here, goes on where the one with the id `other`
    // ended: the same records at the same offsets.
    [[nodiscard]] bool continues(std::string_view name, const Uuid& id, const Uuid& other) const;
    // Whether the topic `name` with the id `other` was lost with the other cluster: this cluster
    // never had it or a copy of it. `id` belongs to the topic of that name here; it is zero if
    // there is none. A deletion here since the takeover is no such loss.
    [[nodiscard]] bool never_got(std::string_view name, const Uuid& id, const Uuid& other) const;
    // Of a cluster that went on without the other one, which had taken over: where the records
    // begin that the two do not have in common, at the latest, with transactions that only the
    // other one has aborted; 0 when that one was lost before it could
    // say so, or did not have the partition. Nothing: it did not, or not since `epoch`, its own
    // last one before them.
    [[nodiscard]] std::optional<Offset> parted_at(
        const TopicPartition& partition, LeaderEpoch epoch
    ) const;
    // Where what was read under `epoch`, in a turn that was given up, ends to be in this cluster's
    // log. Nothing: none was that late.
    [[nodiscard]] std::optional<Offset> cut_at(const TopicPartition& partition, LeaderEpoch epoch)
        const;

 private:
    [[nodiscard]] bool has_open_topics() const;
    [[nodiscard]] std::int32_t authority() const;

    [[nodiscard]] std::span<const kafka::MirrorLinksResponse::Link> near_links() const;
    [[nodiscard]] std::span<const kafka::MirrorLinksResponse::Fence> near_fences() const;

    kafka::MirrorLinksResponse told_;  // of the members' links only, the near ones first
    std::size_t near_link_count_ = 0;
    std::size_t near_fence_count_ = 0;
    failover::FarRole far_role_;
    std::set<std::string> deciding_;  // the links that standing() heeds; empty: all
};

}  // namespace sealane::client
