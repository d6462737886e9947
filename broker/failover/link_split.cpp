#include "broker/failover/link_split.hpp"

#include "common/failover/authority_epoch.hpp"

#include <algorithm>

namespace sealane::broker {
namespace {

using kafka::MirrorLinkTopic;

bool names(const std::vector<MirrorLinkTopic>& topics, const std::string& source_topic) {
    return std::ranges::find(topics, source_topic, &MirrorLinkTopic::source_topic) != topics.end();
}

bool link_has_all(const LinkState& part, const std::vector<MirrorLinkTopic>& asked) {
    return std::ranges::all_of(asked, [&part](const MirrorLinkTopic& topic) {
        return names(part.topics, topic.source_topic);
    });
}

// Why the name cannot be used; empty: it can.
std::string taken_by(const Image& image, const LinkState& part, const LinkState& whole) {
    // The source of the whole link may have been rebuilt since the last split.
    const bool has_same_source =
        part.split_from == whole.name || part.source_cluster_id == whole.source_cluster_id;
    if (part.kind != whole.kind || !has_same_source)
        return "link " + part.name + " is of another kind or source";
    for (const MirrorLinkTopic& topic : part.topics)
        if (image.topic(topic.target_topic) != nullptr)
            return "link " + part.name + " has topic " + topic.target_topic +
                   " still; delete that first";
    return "";
}

}  // namespace

LinkDecision split_off(
    const Image& image,
    const LinkTable& links,
    const LinkState& link,
    const kafka::AlterMirrorLinkRequest& request
) {
    if (request.into.empty() || request.into == link.name || request.topics.empty())
        return refuse(ErrorCode::kInvalidRequest, "a split needs topics and another name", &link);
    const LinkState* known = links.find(request.into);
    if (known != nullptr && link_has_all(*known, request.topics)) return accept(known, *known);
    if (link.kind != kafka::kReplicaLink || link.switching_over)
        return refuse(
            ErrorCode::kInvalidRequest,
            "only a replica link that stays as it is can be split",
            &link
        );
    if (known != nullptr)
        if (std::string why = taken_by(image, *known, link); !why.empty())
            return refuse(ErrorCode::kInvalidRequest, std::move(why), &link);

    LinkState part = known == nullptr ? LinkState{} : *known;
    part.name = request.into;
    part.kind = link.kind;
    part.source_cluster_id = link.source_cluster_id;
    part.split_from = link.name;
    part.state = kafka::kLinkPaused;
    part.epoch += known == nullptr ? 0 : 1;
    part.authority_epoch = AuthorityEpoch{part.authority_epoch}.of_source().value;
    part.ends.clear();
    part.topics.clear();
    LinkState rest = link;
    for (const MirrorLinkTopic& asked : request.topics) {
        const auto bound =
            std::ranges::find(rest.topics, asked.source_topic, &MirrorLinkTopic::source_topic);
        if (bound == rest.topics.end())
            return refuse(
                ErrorCode::kUnknownTopicOrPartition,
                "the link does not fill topic " + asked.source_topic,
                &link
            );
        part.topics.push_back(*bound);
        rest.topics.erase(bound);
    }
    LinkDecision decision = accept(known, part);
    auto left = record_of(rest);
    if (!left) return refuse(left.error().code(), left.error().detail(), &link);
    decision.records.push_back(*std::move(left));
    return decision;
}

}  // namespace sealane::broker
