#include "broker/pair/member_links.hpp"

#include "common/kafka/messages/epochs_of_turn.hpp"

#include <algorithm>

namespace sealane::broker {
namespace {

// The view comes from another security domain, and promotions count on from its epochs.
constexpr LeaderEpoch kHighestWriterEpoch{INT32_MAX / 4 * 3};

bool fills_topics_of(const LinkState& link, const PairConfig& pair) {
    const auto is_of_pair = [&pair](const kafka::MirrorLinkTopic& bound) {
        return pair.has_topic(bound.target_topic);
    };
    return link.kind == kafka::kReplicaLink && kafka::follows_source(link.state) &&
           link.split_from.empty() && std::ranges::any_of(link.topics, is_of_pair);
}

}  // namespace

Result<Records> remember_writer_epoch(
    const Image& image, const PairConfig& pair, LeaderEpoch newest
) {
    Records records;
    if (newest > kHighestWriterEpoch) return records;
    const LinkTable links = LinkTable::of(image);
    for (const auto& [name, link] : links.links()) {
        if (link.source_epoch.value / kafka::kEpochsOfOneTurn >=
                newest.value / kafka::kEpochsOfOneTurn ||
            !fills_topics_of(link, pair))
            continue;
        LinkState changed = link;
        changed.source_epoch = newest;
        SEALANE_TRY(MetadataRecord record, record_of(changed));
        records.push_back(std::move(record));
    }
    return records;
}

std::vector<Uuid> topics_missing_at(
    const kafka::PairView& writer, const Image& image, const PairConfig& pair
) {
    std::vector<Uuid> ids;
    const LinkTable links = LinkTable::of(image);
    for (const auto& [name, link] : links.links()) {
        if (std::ranges::count(pair.links, name) > 0 || !fills_topics_of(link, pair)) continue;
        for (const kafka::MirrorLinkTopic& bound : link.topics) {
            const kafka::PairView::Topic* const original = topic_in(writer, bound.source_topic);
            if (pair.has_topic(bound.source_topic) &&
                (original == nullptr || original->id != bound.source_topic_id))
                ids.push_back(bound.source_topic_id);
        }
    }
    return ids;
}

}  // namespace sealane::broker
