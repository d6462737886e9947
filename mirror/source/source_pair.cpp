#include "mirror/source/source_pair.hpp"

#include "common/config/scalar.hpp"

#include <algorithm>

namespace sealane::mirror {

SourcePair::SourcePair(client::ClusterClient& cluster, const Hello& hello)
    : cluster_(cluster),
      links_(hello.pair_links),
      far_{
          hello.far_links,
          hello.calls_far_standby ? failover::FarSide::kFar : failover::FarSide::kNear
      },
      source_cluster_id_(hello.source_cluster_id),
      known_(hello.known_topics),
      topics_(hello.topics_include, hello.topics_exclude),
      patterns_(hello.topics_include) {}

runtime::Task<Status> SourcePair::look(Instant deadline) {
    SEALANE_CO_TRY(auto told, co_await cluster_.send_any(kafka::MirrorLinksRequest{}, deadline));
    if (told.error_code != ErrorCode::kNone) co_return fail(told.error_code, "its links");
    pair_.emplace(std::move(told), links_, far_);
    const auto overlaps = [this](const std::string& glob) {
        return std::ranges::any_of(patterns_, [&glob](const std::string& own) {
            return config::globs_overlap(own, glob);
        });
    };
    pair_->narrow_to([this](const std::string& topic) { return topics_.takes(topic); }, overlaps);
    co_return Status{};
}

PairWord SourcePair::word() const {
    if (!pair_) return {};
    const failover::Standing standing = pair_->standing();
    return {standing.authority + 1, standing.is_primary};
}

Uuid SourcePair::id_here(const std::string& topic) const {
    const client::TopicInfo* here = cluster_.metadata().topic(topic);
    return here == nullptr ? Uuid{} : here->id;
}

std::string SourcePair::told_cluster_id(bool names_first) const {
    if (names_first && source_cluster_id_.empty() && pair_) return pair_->first_cluster_id();
    const auto id_of = [this](const std::string& topic) { return id_here(topic); };
    const bool known = pair_ && pair_->is_known_as(source_cluster_id_, known_, id_of);
    return known ? source_cluster_id_ : cluster_.metadata().cluster_id();
}

bool SourcePair::is_known(const std::string& topic, const Uuid& id) const {
    const Uuid told = told_id(topic, id);
    return std::ranges::any_of(known_, [&](const kafka::MirrorLinkTopic& known) {
        return known.source_topic == topic && known.source_topic_id == told;
    });
}

std::vector<kafka::MirrorLinkTopic> SourcePair::lost_topics() const {
    std::vector<kafka::MirrorLinkTopic> lost;
    for (const kafka::MirrorLinkTopic& known : known_) {
        const Uuid id = id_here(known.source_topic);
        if (pair_->never_got(known.source_topic, id, known.source_topic_id)) lost.push_back(known);
    }
    return lost;
}

client::EpochEnd SourcePair::common_end(
    const TopicPartition& partition, Offset position, LeaderEpoch last, client::EpochEnd here
) const {
    if (here.epoch == last || !pair_) return here;
    const auto parted = pair_->parted_at(partition, here.epoch);
    if (parted && (here.end == kNoOffset || *parted < here.end)) here.end = *parted;
    const auto cut = pair_->cut_at(partition, last);
    if (cut && (here.end == kNoOffset || *cut < here.end)) here.end = *cut;
    // This log lacks the epoch of the last replicated record, and nothing says where the logs
    // diverge. Duplicates are better than skipped records.
    if (!parted && !cut && here.end >= position) here.end = Offset(0);
    return here;
}

Uuid SourcePair::told_id(const std::string& topic, const Uuid& id) const {
    const auto known = std::ranges::find(known_, topic, &kafka::MirrorLinkTopic::source_topic);
    const bool same =
        known != known_.end() && pair_ && pair_->continues(topic, id, known->source_topic_id);
    return same ? known->source_topic_id : id;
}

}  // namespace sealane::mirror
