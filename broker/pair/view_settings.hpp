#pragma once
// The settings in the primary's view. The standby describes topics from them, because its own
// copies may be seconds behind and have its own defaults. Deciders.

#include "broker/pair/pair_view.hpp"
#include "common/kafka/messages/configs.hpp"

namespace sealane::broker {

// Whether the pair's clients may see this setting of a broker.
[[nodiscard]] bool is_shown_to_pair(std::string_view broker_setting);

// `view` was made from `image`.
void add_settings(
    kafka::PairView& view,
    const Image& image,
    const PairConfig& pair,
    const TopicConfig& file_defaults
);

// Replaces the results for topics and for the brokers' defaults by the primary's. The response has
// one result for each resource of the request.
void show_primary_settings(
    const kafka::PairView& primary,
    const kafka::DescribeConfigsRequest& request,
    kafka::DescribeConfigsResponse& response
);

}  // namespace sealane::broker
