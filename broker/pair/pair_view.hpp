#pragma once
// Views: makes this cluster's from the image, checks the other cluster's, and answers clients from
// the primary's. Deciders.

#include "broker/config/pair_config.hpp"
#include "broker/metadata/image.hpp"
#include "broker/pair/pair_route.hpp"
#include "common/kafka/messages/metadata.hpp"

#include <span>

namespace sealane::broker {

// The live brokers that have the listener.
[[nodiscard]] std::vector<kafka::PairView::Broker> pair_brokers(
    const Image& image, const PairConfig& pair, std::string_view listener
);
[[nodiscard]] kafka::PairView make_pair_view(
    const Image& image, const PairConfig& pair, std::string_view listener, PairRole role
);

enum class ViewFrom : std::uint8_t { kPartner, kAcross };  // the latter: over the far link
// The view comes from another security domain. Fails with kInvalidRequest unless it is well-formed
// and belongs to the other cluster of this pair. Topics outside the pair are left out.
[[nodiscard]] Result<kafka::PairView> read_pair_view(
    const BufferSlice& bytes,
    const PairConfig& pair,
    BrokerId self,
    ViewFrom from = ViewFrom::kPartner
);
[[nodiscard]] LeaderEpoch newest_epoch_in(const kafka::PairView& view);

// These return null if the view has no such thing.
[[nodiscard]] const kafka::PairView::Broker* broker_in(const kafka::PairView& view, BrokerId id);
[[nodiscard]] const kafka::PairView::Topic* topic_in(
    const kafka::PairView& view, std::string_view name
);
[[nodiscard]] const kafka::PairView::Topic* topic_in(const kafka::PairView& view, const Uuid& id);
// `coordinators` is one of the view's two lists.
[[nodiscard]] const kafka::PairView::Broker* coordinator_in(
    const kafka::PairView& view, std::span<const BrokerId> coordinators, std::string_view key
);

// The topics of a standby's Metadata response.
[[nodiscard]] std::vector<kafka::MetadataResponse::MetadataResponseTopic> describe_topics_of(
    const kafka::PairView& primary, const kafka::MetadataRequest& request, std::int16_t version
);

}  // namespace sealane::broker
