#pragma once
// A target keeps its positions by cluster ID, so two sites must not share one.

#include "common/base/result.hpp"
#include "common/kafka/messages/mirror.hpp"

#include <algorithm>
#include <string>

namespace sealane::client {

// Whether `link` already fills the pin's target topic from a source with the same IDs.
[[nodiscard]] inline bool has_same_origin(
    const kafka::MirrorLinksResponse::Link& link,
    const std::string& cluster_id,
    const kafka::MirrorLinkTopic& pin
) {
    return link.source_cluster_id == cluster_id &&
           std::ranges::any_of(link.topics, [&pin](const kafka::MirrorLinkTopic& one) {
               return one.source_topic_id == pin.source_topic_id &&
                      one.source_topic == pin.source_topic && one.target_topic == pin.target_topic;
           });
}

[[nodiscard]] inline Error cloned_site_error(const std::string& link, const std::string& other) {
    return {
        ErrorCode::kPolicyViolation,
        "the sources of " + link + " and " + other +
            " have the same cluster ID, so one was started from a copy of the other's disk. Save "
            "that site's new records, and restart it with its own data or empty data directories"
    };
}

}  // namespace sealane::client
