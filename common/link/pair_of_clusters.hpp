#pragma once
// Two clusters that hold the same topics and take turns in writing them, as one of them tells it:
// by the replica links that join them. Whoever reads "from the pair" reads from the one that
// writes.

#include "common/failover/primary.hpp"
#include "common/kafka/messages/mirror.hpp"

#include <functional>
#include <optional>
#include <set>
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

class PairOfClusters {
 public:
    // `links`: the names of the replica links between the two, in one or both directions.
    PairOfClusters(kafka::MirrorLinksResponse told, std::vector<std::string> links);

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
    // The ids of the two clusters, as far as this one knows them.
    [[nodiscard]] std::vector<std::string> cluster_ids() const;
    // Whether the id is of one of the two, as far as this one knows.
    [[nodiscard]] bool has(std::string_view cluster_id) const;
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

    kafka::MirrorLinksResponse told_;  // of those links only
    std::set<std::string> deciding_;   // the links that standing() heeds; empty: all
};

}  // namespace sealane::client
