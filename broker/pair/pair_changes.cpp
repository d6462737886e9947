#include "broker/pair/pair_changes.hpp"

#include "broker/peers/peers.hpp"
#include "common/config/pair_logs.hpp"
#include "common/kafka/messages/pair.hpp"
#include "common/runtime/on_shard.hpp"

namespace sealane::broker {
namespace {

using runtime::Task;

// Less than the request timeout of clients.
constexpr Duration kAwaitChangeTimeout = 20s;

Error unconfirmed_change(const std::string& pair) {
    return {
        ErrorCode::kRequestTimedOut,
        "the primary of pair " + pair +
            " has made this change, but the standby has not confirmed it, so a failover may undo "
            "it; see: sealane status"
    };
}

// The mirror polls only brokers, so one of them waits for a dedicated controller.
Task<Status> await_at_broker(Services& services, kafka::DescribePairRequest request) {
    const Instant deadline = services.world.now() + kAwaitChangeTimeout;
    const auto image = services.metadata.image();
    for (const auto& [id, broker] : image->brokers()) {
        if (broker.fenced || services.world.now() >= deadline) continue;
        // A controller sends no markers, so this wait delays no other request.
        const auto response =
            co_await services.peers.send(id, PeerLane::kMarkers, request, deadline);
        if (response && response->error_code == ErrorCode::kNone) co_return Status{};
    }
    co_return fail(unconfirmed_change(request.pair));
}

}  // namespace

StandbyPolicy PairChanges::policy_of(const std::string& topic) {
    const auto image = services_.metadata.image();
    if (image == nullptr) return {};
    const SyncTable& table = table_.get();
    if (!table.confirms_changes(config_.name)) return {};
    if (const auto known = image->topic(topic)) return table.policy_of(*known);
    if (config::is_pair_log(topic)) return {};
    TopicState absent;
    absent.name = topic;
    return table.policy_of(absent);
}

StandbyPolicy::Mode PairChanges::follow_mode() {
    const StandbyPolicy::Mode mode = policy_of(config::pair_groups_log(config_.name)).mode;
    if (mode == StandbyPolicy::Mode::kWaits || !runtime::holds_shard(runtime::kFirstShard))
        return mode;
    topics_.pending.clear();
    offsets_.pending.clear();
    return mode;
}

bool PairChanges::is_active() {
    // Requests that arrive during the start are served after it.
    if (!is_started_) return true;
    const StandbyPolicy::Mode mode = follow_mode();
    return mode == StandbyPolicy::Mode::kWaits || mode == StandbyPolicy::Mode::kTracks;
}

bool PairChanges::is_synchronous(const std::string& topic) {
    return config_.has_topic(topic) && policy_of(topic).is_synchronous;
}

bool PairChanges::is_synchronous(const Uuid& topic) {
    const auto image = services_.metadata.image();
    const auto known = image == nullptr ? nullptr : image->topic(topic);
    return known != nullptr && is_synchronous(known->name);
}

Task<Status> PairChanges::await_standby(std::vector<kafka::Change> changes) {
    if (changes.empty()) co_return Status{};
    if (!runtime::holds_shard(runtime::kFirstShard))
        co_return co_await runtime::on_shard(services_.world, runtime::kFirstShard, [&] {
            return await_standby(std::move(changes));
        });
    if (!services_.config.cluster.has(NodeRole::kBroker)) {
        if (follow_mode() == StandbyPolicy::Mode::kTracks) co_return Status{};
        kafka::DescribePairRequest request{config_.name};
        request.awaited = std::move(changes);
        co_return co_await await_at_broker(services_, std::move(request));
    }
    Queue& queue = changes.front().kind >= kafka::kOffsetsCommitted ? offsets_ : topics_;
    const Instant began = services_.world.now();
    const std::int64_t ticket = ++queue.issued;
    if (queue.pending.empty()) queue.progressed = began;
    for (kafka::Change& change : changes) queue.pending[std::move(change)] = ticket;
    changed_.notify_all();
    while (queue.confirmed < ticket) {
        const StandbyPolicy::Mode mode = follow_mode();
        if (mode == StandbyPolicy::Mode::kRefuses)
            co_return fail(
                ErrorCode::kRequestTimedOut,
                "the primary of pair " + config_.name +
                    " changed before the standby confirmed this change; repeat it at the new "
                    "primary"
            );
        if (mode != StandbyPolicy::Mode::kWaits) break;
        if (services_.tasks.stopping() || services_.world.now() - began >= kAwaitChangeTimeout)
            co_return fail(unconfirmed_change(config_.name));
        (void)co_await changed_.wait_until(began + kAwaitChangeTimeout);
    }
    co_return Status{};
}

Task<kafka::PendingChanges> PairChanges::poll(kafka::ChangePoll poll) {
    kafka::PendingChanges response;
    response.metadata_offset = services_.metadata.applied().value;
    if (poll.queue == kafka::kPollBroker) co_return response;
    if (process_ == 0) process_ = services_.world.rng().between(1, INT64_MAX);
    Queue& queue = poll.queue == kafka::kPollOffsets ? offsets_ : topics_;
    const std::int64_t number = poll.confirmed.number;
    if (poll.confirmed.process == process_ && number > queue.confirmed && number <= queue.issued) {
        queue.confirmed = number;
        queue.progressed = services_.world.now();
        std::erase_if(queue.pending, [number](const auto& one) { return one.second <= number; });
        changed_.notify_all();
    }
    follow_mode();
    const Instant end = services_.world.now() + std::chrono::milliseconds(kafka::kChangePollMs);
    while (queue.pending.empty() && !services_.tasks.stopping() && services_.world.now() < end)
        (void)co_await changed_.wait_until(end);
    response.ticket = {process_, queue.issued};
    for (const auto& [change, ticket] : queue.pending) response.changes.push_back(change);
    co_return response;
}

Duration PairChanges::stalled_for() {
    follow_mode();
    Duration longest{0};
    for (const Queue* queue : {&topics_, &offsets_})
        if (!queue->pending.empty())
            longest = std::max(longest, services_.world.now() - queue->progressed);
    return longest;
}

}  // namespace sealane::broker
