// Share groups on a pair listener, and whether the pair has them.
//
// A cluster of version 0.4.0 would replicate their state, but could not serve their members after a
// takeover. So a pair has share groups only if all its members have share.version 1. A far standby
// gets only their start offsets, over its link.

#include "broker/api/share_groups_offered.hpp"
#include "broker/pair/pair_apis.hpp"
#include "common/kafka/messages/share_fetch.hpp"

namespace sealane::broker {
namespace {

using kafka::ShareFetchRequest;
using kafka::ShareFetchResponse;
using runtime::Task;

// It has an entry for each pair whose other cluster served share groups when it was last heard.
// Views are not stored, and a broker that restarts after a failover may never hear one.
constexpr std::string_view kPartnerSharesFamily = "pair-share-groups";

bool remembers_partner_shares(const Image& image, const PairConfig& pair) {
    return image.extensions(kPartnerSharesFamily).contains(pair.name);
}

ShareFetchResponse::PartitionData share_partition_elsewhere(ShareFetchResponse::PartitionData one) {
    one.error_code = ErrorCode::kNotLeaderOrFollower;
    one.current_leader = {kNoBroker, kNoLeaderEpoch};
    one.records = {};
    one.acquired_records.clear();
    return one;
}

// Only a request that opens a session names all its partitions. The client's next one does.
ShareFetchResponse share_fetch_elsewhere(const ShareFetchRequest& request) {
    ShareFetchResponse response;
    if (request.share_session_epoch != 0) {
        response.error_code = ErrorCode::kShareSessionNotFound;
        return response;
    }
    for (const auto& topic : request.topics) {
        response.responses.push_back({topic.topic_id, {}});
        for (const auto& partition : topic.partitions) {
            ShareFetchResponse::PartitionData one;
            one.partition_index = partition.partition_index;
            response.responses.back().partitions.push_back(share_partition_elsewhere(std::move(one))
            );
        }
    }
    return response;
}

// A request may have waited through a switchover. The outcome of its acknowledgements still holds.
template <class Response>
void show_share_response(Pair& pair, Response& response) {
    const bool serves = pair.serves();
    if (!serves) response.node_endpoints.clear();
    for (auto& endpoint : response.node_endpoints)
        endpoint.node_id = pair.config().shown(endpoint.node_id);
    for (auto& topic : response.responses) {
        for (auto& one : topic.partitions) {
            one.current_leader.leader_id = pair.config().shown(one.current_leader.leader_id);
            if (!serves) one.current_leader = {kNoBroker, kNoLeaderEpoch};
            if constexpr (std::is_same_v<Response, ShareFetchResponse>)
                if (!serves) one = share_partition_elsewhere(std::move(one));
        }
    }
}

template <class Request>
Task<PairReply> pair_share_call(
    Pair& pair, const ApiEntry& ordinary, RequestContext context, Request request
) {
    if (pair.serves())
        return amended(
            ordinary.decoded(std::move(context), std::move(request)),
            [&pair](AnyMessage& response) {
                show_share_response(pair, response.as<typename Request::Response>());
            }
        );
    if constexpr (std::is_same_v<Request, ShareFetchRequest>) {
        return reply_now(share_fetch_elsewhere(request));
    } else {
        typename Request::Response response;
        response.error_code = ErrorCode::kShareSessionNotFound;
        return reply_now(std::move(response));
    }
}

}  // namespace

bool Pair::has_share_groups() const {
    // A far standby that is being added, or is down, must not stop the workers. If it then lacks
    // the level, its link is stalled.
    if (across_ && !across_->serves_share_groups) return false;
    return config().is_far || partner_has_share_groups();
}

bool Pair::refuses_share_group() const {
    const auto& coordinates = services_.groups.coordinates_share_group;
    return coordinates && coordinates(config().name) && !check_share_groups(services_, &config());
}

bool Pair::partner_has_share_groups() const {
    return other_ ? other_->serves_share_groups
                  : remembers_partner_shares(services_.metadata.current(), config());
}

void Pair::remember_partner_shares() {
    const auto decide = [this](const Image& image) -> Result<Records> {
        if (remembers_partner_shares(image, config()) == partner_has_share_groups())
            return Records{};
        ExtensionRecord record{std::string(kPartnerSharesFamily), config().name, {}};
        if (partner_has_share_groups()) record.value = BufferSlice::copy_of("1");
        return Records{std::move(record)};
    };
    if (!services_.metadata.is_active() || is_storing_shares_ ||
        decide(services_.metadata.current())->empty())
        return;
    is_storing_shares_ = true;
    services_.tasks.spawn([this, decide]() -> Task<void> {
        (void)co_await services_.metadata.change(decide);  // the next view repeats it
        is_storing_shares_ = false;
    });
}

void add_pair_share_apis(const PairApis& apis) {
    apis.add<ShareFetchRequest>(pair_share_call<ShareFetchRequest>);
    apis.add<kafka::ShareAcknowledgeRequest>(pair_share_call<kafka::ShareAcknowledgeRequest>);
    using enum kafka::ApiKey;
    for (const kafka::ApiKey key :
         {kShareGroupHeartbeat,
          kShareGroupDescribe,
          kShareFetch,
          kShareAcknowledge,
          kDescribeShareGroupOffsets,
          kAlterShareGroupOffsets,
          kDeleteShareGroupOffsets})
        apis.registry.offer_if(key, [&pair = apis.pair] {
            return offers_share_groups(pair.services(), &pair.config());
        });
}

}  // namespace sealane::broker
