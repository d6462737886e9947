#pragma once
// Producer ids are handed out in blocks (KIP-730): a broker gives them to producers, and asks for
// the next block when its own is used up. Decider only.

#include "broker/metadata/image.hpp"
#include "common/kafka/messages/producers.hpp"

namespace sealane::broker {

inline constexpr std::int32_t kProducerIdBlock = 1000;

struct ProducerIdsDecision {
    Records records;
    kafka::AllocateProducerIdsResponse response;
};
// Each block begins at a random distance from the last one. Logs may hold IDs that the metadata do
// not know, after a restore or a loss of metadata. A new producer with such an ID would have its
// first batches acknowledged and dropped as duplicates.
// In the response: kBrokerIdNotRegistered, kStaleBrokerEpoch.
[[nodiscard]] ProducerIdsDecision allocate_producer_ids(
    const Image& image, const kafka::AllocateProducerIdsRequest& request, const Uuid& random
);
// Clusters that replicate topics to each other must not know two producers by one id: a mirrored
// log would take one for the other. So each of them goes on in a range of its own. Nobody gets ids
// below it any more, not even out of blocks that brokers have already. Empty: so it is already.
// `used_below`: above every id in the logs of topics that it is to write.
[[nodiscard]] Records keep_producer_ids_apart(
    const Image& image, std::string_view own_cluster_id, std::int64_t used_below = 0
);
// Those below may be another cluster's.
[[nodiscard]] std::int64_t lowest_own_producer_id(const Image& image);
// False if another cluster may have issued the id.
[[nodiscard]] bool is_own_producer_id(const Image& image, ProducerId id);

}  // namespace sealane::broker
