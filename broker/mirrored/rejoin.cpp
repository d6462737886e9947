#include "broker/mirrored/rejoin.hpp"

#include "broker/mirrored/cuts.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace sealane::broker {
namespace {

using Request = kafka::AlterMirrorLinkRequest;

// Empty: the topic can become a replica.
std::string trouble_with(
    const Image& image,
    const FenceTable& fences,
    const kafka::MirrorLinkTopic& topic,
    const std::set<TopicPartition>& ends
) {
    const Image::TopicPtr known = image.topic(topic.target_topic);
    if (known == nullptr) return topic.target_topic + " is unknown";
    if (fences.link_over(known->id) == nullptr)
        return "clients may write " + topic.target_topic + ", so nothing is cut from it";
    for (std::size_t i = 0; i < known->partitions.size(); ++i) {
        const PartitionId index(static_cast<std::int32_t>(i));
        if (!ends.contains({topic.target_topic, index}))
            return "no end is given for a partition of " + topic.target_topic;
    }
    return {};
}

void note_cuts(const Image& image, LinkState& link) {
    for (const kafka::MirrorLinkEnd& end : link.ends) {
        const Image::TopicPtr topic = image.topic(end.topic);
        const auto index = static_cast<std::size_t>(end.partition_index.value);
        if (topic == nullptr || index >= topic->partitions.size()) continue;
        add_cut(
            link.cuts,
            {end.topic, end.partition_index, end.end_offset, topic->partitions[index].leader_epoch}
        );
    }
}

}  // namespace

LinkDecision decide_rejoin(const Image& image, const Request& request) {
    const LinkTable links = LinkTable::of(image);
    const LinkState* link = links.find(request.link_name);
    if (link == nullptr) return refuse(ErrorCode::kResourceNotFound, "no link of this name");
    // What the new writer has made since it took over, the link may be filling already.
    std::map<std::string, kafka::MirrorLinkTopic> topics;
    if (link->state != kafka::kLinkPromoted)
        for (const kafka::MirrorLinkTopic& topic : link->topics) topics[topic.source_topic] = topic;
    const auto is_filled = [&topics](const kafka::MirrorLinkTopic& topic) {
        return topics.contains(topic.source_topic);
    };
    const bool fills = link->state == kafka::kLinkRunning && !topics.empty();
    if (link->rejoining || (fills && std::ranges::all_of(request.topics, is_filled)))
        return accept(link, *link);
    const bool moves = link->state == kafka::kLinkPromoting || link->switching_over;
    if (link->kind != kafka::kReplicaLink || moves || request.topics.empty() ||
        std::ranges::any_of(request.topics, is_filled))
        return refuse(
            ErrorCode::kInvalidRequest,
            "only a replica link that does not fill them yet, and is in no move, can take topics "
            "back",
            link
        );
    const FenceTable fences = FenceTable::of(image);
    std::set<TopicPartition> ends;
    for (const kafka::MirrorLinkEnd& end : request.ends)
        ends.insert({end.topic, end.partition_index});
    for (const kafka::MirrorLinkTopic& topic : request.topics)
        if (std::string why = trouble_with(image, fences, topic, ends); !why.empty())
            return refuse(ErrorCode::kPolicyViolation, std::move(why), link);
    LinkState changed = *link;
    changed.state = kafka::kLinkPromoting;
    changed.rejoining = true;
    changed.ends = request.ends;
    std::erase_if(changed.ends, [&topics](const kafka::MirrorLinkEnd& end) {
        return topics.contains(end.topic);
    });
    for (const kafka::MirrorLinkTopic& topic : request.topics) topics[topic.source_topic] = topic;
    changed.topics.clear();
    for (const auto& [name, topic] : topics) changed.topics.push_back(topic);
    note_cuts(image, changed);
    changed.source_epoch = request.source_epoch;
    if (changed.authority_epoch % 2 != 0) ++changed.authority_epoch;  // the source writes
    ++changed.epoch;
    return accept(link, changed);
}

Result<Records> lift_fences(const Image& image, const LinkState& link) {
    Records records;
    for (const auto& [name, fence] : FenceTable::of(image).fences()) {
        Fence changed = fence;
        std::erase_if(changed.topics, [&](const kafka::MirrorLinkTopic& fenced) {
            return std::ranges::any_of(link.topics, [&](const kafka::MirrorLinkTopic& bound) {
                const Image::TopicPtr topic = image.topic(bound.target_topic);
                return topic != nullptr && topic->id == fenced.source_topic_id;
            });
        });
        if (changed == fence) continue;
        SEALANE_TRY(auto record, record_of(changed));
        records.push_back(std::move(record));
    }
    return records;
}

}  // namespace sealane::broker
