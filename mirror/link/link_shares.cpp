#include "mirror/link/link_shares.hpp"

#include "common/base/assert.hpp"
#include "common/kafka/codec/instantiate.hpp"
#include "common/link/worker_assignment.hpp"

#include <algorithm>

namespace sealane::kafka {
template struct MessageCodec<mirror::WorkerOffer>;
template struct MessageCodec<mirror::WorkerShare>;
}  // namespace sealane::kafka

namespace sealane::mirror {
namespace {

WorkerShares invite_workers(
    const WorkerShare& all, const WorkerOffers& offers, const WorkerShares& before
) {
    WorkerShares shares;
    std::set<std::int32_t> taken{all.source_turn};
    for (const auto& [member, share] : before)
        if (offers.contains(member) && share.source_turn > all.source_turn &&
            taken.insert(share.source_turn).second)
            shares[member] = {all.link_epoch, share.source_turn};
    std::int32_t turn = all.source_turn;
    for (const auto& [member, offer] : offers) {
        if (shares.contains(member)) continue;
        while (!taken.insert(turn).second) ++turn;
        shares[member] = {all.link_epoch, turn};
    }
    return shares;
}

// Topic IDs are random, so topics with few partitions begin at different members.
std::size_t first_member_of(const Uuid& topic) {
    std::size_t sum = 0;
    for (const char letter : topic.to_string()) sum += static_cast<unsigned char>(letter);
    return sum;
}

}  // namespace

WorkerShares divide_link(
    const WorkerShare& all, const WorkerOffers& offers, const WorkerShares& before
) {
    WorkerShares shares = invite_workers(all, offers, before);
    std::vector<WorkerShare*> members{nullptr};  // the first is the leader
    std::set<kafka::SyncPartition> declined;
    for (const auto& [member, offer] : offers) {
        if (offer.is_ready) members.push_back(&shares.at(member));
        declined.insert(offer.declined.begin(), offer.declined.end());
    }
    std::size_t shared = 0;
    for (const WorkerShare::Topic& topic : all.topics) {
        const std::size_t first = first_member_of(topic.id);
        for (const PartitionId partition : topic.partitions) {
            WorkerShare* const share =
                members[(first + static_cast<std::size_t>(partition.value)) % members.size()];
            if (share == nullptr || declined.contains({topic.id, partition})) continue;
            if (++shared > kMostSharedPartitions) return shares;
            if (share->topics.empty() || share->topics.back().id != topic.id)
                share->topics.push_back({topic.id, topic.compacts});
            share->topics.back().partitions.push_back(partition);
        }
    }
    return shares;
}

std::set<kafka::SyncPartition> partitions_in(const WorkerShares& shares) {
    std::set<kafka::SyncPartition> all;
    for (const auto& [member, share] : shares)
        for (const WorkerShare::Topic& topic : share.topics)
            for (const PartitionId partition : topic.partitions) all.insert({topic.id, partition});
    return all;
}

bool extends(const WorkerShares& after, const WorkerShares& before) {
    return std::ranges::all_of(before, [&after](const auto& entry) {
        const auto found = after.find(entry.first);
        if (found == after.end()) return entry.second.topics.empty();
        return std::ranges::includes(partitions_in({*found}), partitions_in({entry}));
    });
}

BufferSlice to_metadata(const WorkerOffer& offer) {
    const auto bytes = kafka::encode_chain(offer, 0);
    SEALANE_ASSERT(bytes.has_value());
    return bytes->joined();
}

BufferSlice to_assignment(const WorkerShare& share) {
    const auto bytes = kafka::encode_chain(share, 0);
    SEALANE_ASSERT(bytes.has_value());
    BufferChain all(BufferSlice::copy_of(
        share.topics.empty() ? client::kWorkerIsInvited : client::kWorkerReplicates
    ));
    all.append(*bytes);
    return all.joined();
}

std::optional<WorkerOffer> offer_in(const BufferSlice& metadata) {
    auto offer = kafka::decode<WorkerOffer>(metadata, 0);
    return offer ? std::optional(*std::move(offer)) : std::nullopt;
}

std::optional<WorkerShare> share_in(const BufferSlice& assignment) {
    for (const std::string_view prefix : {client::kWorkerIsInvited, client::kWorkerReplicates}) {
        if (!assignment.text().starts_with(prefix)) continue;
        if (auto share = kafka::decode<WorkerShare>(assignment.from(prefix.size()), 0))
            return *std::move(share);
    }
    return std::nullopt;
}

}  // namespace sealane::mirror
