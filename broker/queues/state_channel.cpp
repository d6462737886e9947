#include "broker/queues/state_channel.hpp"

#include "broker/api/coordinator_topic.hpp"
#include "broker/api/node_call.hpp"
#include "broker/groups/group_machine.hpp"
#include "common/config/pair_logs.hpp"

namespace sealane::broker::queues {
namespace {

using runtime::Task;

// A request becomes one batch of the coordinator's log, and ends with the write that passes this
// size.
constexpr std::size_t kStoreRequestBytes = 256U << 10U;
// Longer than a coordinator waits for its replicas.
constexpr Duration kStoreTimeout = 7s;

std::size_t estimated_bytes(const StateChannel::Write& write) {
    return sizeof write + write.key.group_id.size() + write.key.topic.size() +
           write.value.snapshot.ranges.size() * sizeof(kafka::ShareSnapshot::Range);
}

}  // namespace

std::string GroupName::log() const {
    return pair == nullptr ? std::string(groups::kOffsetsTopic)
                           : config::pair_groups_log(pair->name);
}

GroupName group_name_of(
    const Services& services, const RequestContext& context, const std::string& group_id
) {
    const auto named = context.pair == nullptr ? config::PairKey::parse(group_id)
                                               : config::PairKey{context.pair->name, group_id};
    for (const ListenerConfig& listener : services.file_config.listeners)
        if (named && listener.pair && listener.pair->name == named->pair)
            return {named->qualified(), std::string(named->key), &*listener.pair};
    return {group_id, group_id, nullptr};
}

Task<Result<StateChannel::Outcome>> StateChannel::exchange(
    const GroupName& group, std::function<Write()> make
) {
    const CoordinatorPlace place =
        coordinator_place(services_.metadata.current(), group.log(), group.key);
    if (place.leader == kNoBroker) co_return fail(ErrorCode::kCoordinatorNotAvailable);
    Queue& queue = queues_[place.partition];
    const auto mine = std::make_shared<Waiting>(services_.world.waits(), std::move(make));
    queue.push_back(mine);
    while (!mine->outcome && queue.front() != mine)
        (void)co_await mine->done.wait_until(Instant::never());
    if (!mine->outcome) co_await send_some(group, queue);
    co_return *std::move(mine->outcome);
}

Task<void> StateChannel::send_some(const GroupName& group, Queue& queue) {
    kafka::StoreShareStateRequest request;
    std::size_t bytes = 0;
    for (auto next = queue.begin(); next != queue.end() && bytes < kStoreRequestBytes; ++next)
        bytes += estimated_bytes(request.partitions.emplace_back((*next)->make()));
    const std::size_t count = request.partitions.size();
    const BrokerId node =
        coordinator_place(services_.metadata.current(), group.log(), group.key).leader;
    Result<kafka::StoreShareStateResponse> response = fail(Error::stopped());
    if (!services_.tasks.stopping())
        response = co_await call_node(
            services_, node, PeerLane::kShareState, std::move(request), kStoreTimeout
        );
    if (response && response->error_code != ErrorCode::kNone) response = fail(response->error_code);
    if (response && response->partitions.size() != count) response = fail(ErrorCode::kMalformed);
    for (std::size_t i = 0; i < count; ++i) {
        const std::shared_ptr<Waiting> served = std::move(queue.front());
        queue.pop_front();
        served->outcome =
            response ? Result<Outcome>(std::move(response->partitions[i])) : fail(response.error());
        served->done.notify_all();
    }
    if (!queue.empty()) queue.front()->done.notify_all();
}

}  // namespace sealane::broker::queues
