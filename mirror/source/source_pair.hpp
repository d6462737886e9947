#pragma once
// SourcePair: one cluster of a pair that takes turns, as its consumer half sees it. The target
// knows the topics of the pair by the ids and the cluster id that they first came with; this
// translates, so that nothing else has to know which member is read.

#include "common/client/cluster_client.hpp"
#include "common/client/log_extents.hpp"
#include "common/link/pair_of_clusters.hpp"
#include "mirror/link/name_filter.hpp"
#include "mirror/transport/frames.hpp"

namespace sealane::mirror {

class SourcePair {
 public:
    SourcePair(client::ClusterClient& cluster, const Hello& hello);
    // Asks the cluster who writes. After an error everything is as it was.
    [[nodiscard]] runtime::Task<Status> look(Instant deadline);

    [[nodiscard]] PairWord word() const;
    [[nodiscard]] std::string told_cluster_id(bool names_first) const;
    // The ids of the members. Call it only after a successful look().
    [[nodiscard]] std::vector<std::string> cluster_ids() const { return pair_->cluster_ids(); }
    // Whether the topic that has `id` here is the one that has `other` at the other cluster.
    [[nodiscard]] bool continues(const std::string& topic, const Uuid& id, const Uuid& other)
        const {
        return pair_ && pair_->continues(topic, id, other);
    }
    // Whether the target has carried the topic before.
    [[nodiscard]] bool is_known(const std::string& topic, const Uuid& id) const;
    // The topics that the target knows from the other cluster and that never reached this one. Call
    // it only after a successful look().
    [[nodiscard]] std::vector<kafka::MirrorLinkTopic> lost_topics() const;
    // The topic's id in what the halves tell each other.
    [[nodiscard]] Uuid told_id(const std::string& topic, const Uuid& id) const;
    // Where the record before `position`, of leader epoch `last`, may have been written by the
    // other cluster: the end of what both have. `here`: where that epoch ends here, or the one
    // before it.
    [[nodiscard]] client::EpochEnd common_end(
        const TopicPartition& partition, Offset position, LeaderEpoch last, client::EpochEnd here
    ) const;

 private:
    [[nodiscard]] Uuid id_here(const std::string& topic) const;

    client::ClusterClient& cluster_;
    std::vector<std::string> links_;
    client::FarLinks far_;
    std::string source_cluster_id_;
    std::vector<kafka::MirrorLinkTopic> known_;
    NameFilter topics_;
    std::vector<std::string> patterns_;  // that `topics_` includes
    std::optional<client::PairOfClusters> pair_;
};

}  // namespace sealane::mirror
