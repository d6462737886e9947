// Promotion at the leaders of a link's partitions: a partition's log is brought to its end. In
// order: this node knows that the link is promoting, so it lets no append of the link in; those
// that it let in before have ended; what is there is replicated. Of a link that rejoins, what the
// source never had is cut off, and every in-sync replica has cut it off too. So whoever leads next
// opens the same log. Transactions that the source had open are aborted then
// (abandoned_transactions.cpp).

#include "broker/mirrored/mirror_services.hpp"
#include "broker/replication/set_aside_records.hpp"
#include "broker/transactions/drawn_producer_id.hpp"
#include "common/config/pair_logs.hpp"
#include "common/runtime/at_once.hpp"

#include <algorithm>
#include <map>

namespace sealane::broker {
namespace {

using kafka::MirrorPromoteRequest;
using kafka::MirrorPromoteResponse;
using runtime::Task;

constexpr std::int32_t kLongestWaitMs = 30'000;
// A truncated partition waits for its followers, and these waits overlap.
constexpr std::size_t kOpenedAtOnce = 256;
// Fetches of followers that move nothing are not told to anybody.
constexpr Duration kLookAtFollowers = 50ms;

// Of the last record; where retention has left none, no epoch that was ever here is above it.
LeaderEpoch last_record_epoch(Partition& partition) {
    const EpochCache& epochs = partition.epochs();
    const LeaderEpoch last = epochs.epoch_at(partition.log_end() - 1);
    return last == kNoLeaderEpoch ? epochs.latest() : last;
}

// One partition in the leadership in which it was asked.
struct Opening {
    PartitionPtr partition;
    std::uint64_t reign = 0;
    LeaderEpoch epoch;
    Instant deadline;
    // Of a link that rejoins: where the histories of the two clusters part.
    std::optional<kafka::MirrorLinkEnd> cut_to;

    // Synchronously before anything is changed: the batch that ends a promotion raises the epoch,
    // so nothing that a client wrote is ever cut.
    [[nodiscard]] Status check() const {
        const bool same =
            partition->leads() && partition->reign() == reign && partition->leader_epoch() == epoch;
        if (same) return {};
        return fail(ErrorCode::kNotLeaderOrFollower, "the leadership has changed");
    }
};

// Whether every in-sync follower has fetched since `since` with a log that fits this one.
bool followers_fit(const Partition& partition, Instant since) {
    return std::ranges::all_of(
        partition.leadership().followers(),
        [since](const PartitionLeader::Follower& follower) {
            return !follower.insync || (follower.log_end != kNoOffset && follower.fetched > since);
        }
    );
}

Task<Status> wait_followers(MirrorServices& mirror, Opening opening, Instant since) {
    while (!followers_fit(*opening.partition, since)) {
        SEALANE_CO_CHECK(opening.check());
        const Instant now = mirror.broker.world.now();
        if (now >= opening.deadline)
            co_return fail(
                ErrorCode::kRequestTimedOut, "an in-sync replica has not truncated its log"
            );
        co_await mirror.broker.world.sleep_until(std::min(opening.deadline, now + kLookAtFollowers)
        );
    }
    co_return opening.check();
}

// Retention may have taken everything that both clusters had.
Task<Status> cut(Partition& partition, Offset end) {
    if (end < partition.log_start()) return partition.restart_at(end);
    return partition.truncate_to(end);
}

// The salvage ends at the first open transaction, and a standby cannot end one.
Task<Status> set_unsalvaged_aside(MirrorServices& mirror, PartitionPtr partition, Offset end) {
    if (partition->last_stable() >= partition->log_end() ||
        config::is_pair_log(partition->id().topic))
        co_return Status{};
    const Offset from = std::max({end, partition->last_stable(), partition->log_start()});
    const SetAsideReason reason{
        SetAsideKind::kDiverged,
        "records of " + partition->id().to_string() +
            " from an open transaction on, which a rejoin has truncated"
    };
    Services& broker = mirror.broker;
    co_return co_await set_aside_records(
        partition->directory(), partition, from, reason, broker.tasks
    );
}

Task<Status> open_partition(MirrorServices& mirror, Opening opening) {
    Partition& partition = *opening.partition;
    if (!co_await mirror.appends.at(partition.owner()).wait_idle(partition.id(), opening.deadline))
        co_return fail(ErrorCode::kRequestTimedOut, "an append of the link is still being written");
    SEALANE_CO_CHECK(
        co_await partition.wait_visible(partition.log_end(), opening.deadline, opening.reign)
    );
    SEALANE_CO_CHECK(opening.check());
    Instant cut_at{};
    Offset end = opening.cut_to ? opening.cut_to->end_offset : partition.log_end();
    if (end < partition.log_end()) {
        SEALANE_CO_CHECK(co_await set_unsalvaged_aside(mirror, opening.partition, end));
        SEALANE_CO_CHECK(opening.check());
    }
    if (opening.cut_to && opening.cut_to->start_offset == kafka::kCopyAgain) end = Offset(0);
    if (end < partition.log_end()) {
        SEALANE_CO_CHECK(co_await cut(partition, end));
        cut_at = mirror.broker.world.now();
    }
    co_return co_await wait_followers(mirror, opening, cut_at);
}

// Where the link's logs are cut to.
class Cuts {
 public:
    explicit Cuts(const LinkState& link) {
        if (!link.rejoining) return;
        for (const kafka::MirrorLinkEnd& end : link.ends)
            ends_.emplace(TopicPartition{end.topic, end.partition_index}, end);
    }
    [[nodiscard]] std::optional<kafka::MirrorLinkEnd> of(const TopicPartition& partition) const {
        const auto end = ends_.find(partition);
        return end == ends_.end() ? std::nullopt : std::optional(end->second);
    }

 private:
    std::map<TopicPartition, kafka::MirrorLinkEnd> ends_;
};

Task<MirrorPromoteResponse::Partition> opened(
    MirrorServices& mirror,
    TopicPartition asked,
    std::optional<kafka::MirrorLinkEnd> cut_to,
    Instant deadline
) {
    MirrorPromoteResponse::Partition answer;
    answer.partition_index = asked.partition;
    const auto found = mirror.led(asked.topic, asked.partition);
    Status done = found ? Status{} : Status(fail(found.error()));
    if (found) {
        const PartitionPtr& partition = *found;
        const Opening opening{
            partition, partition->reign(), partition->leader_epoch(), deadline, std::move(cut_to)
        };
        done = co_await open_partition(mirror, opening);
        if (done) {
            answer.leader_epoch = opening.epoch;
            answer.partition_epoch = partition->leadership().partition_epoch();
            answer.end_offset = partition->log_end();
            answer.last_record_epoch = last_record_epoch(*partition);
            answer.next_producer_id = partition->producers().next_unused_id();
            const Offset stable = partition->last_stable();
            if (stable < partition->log_end()) answer.open_since = stable;
            answer.start_offset = partition->log_start();
            for (const auto& [id, producer] : partition->producers().entries())
                if (producer.in_transaction() && !is_drawn(id))
                    answer.has_ordinary_transaction = true;
        }
    }
    if (!done) {
        const ErrorCode code = done.error().code();
        answer.error_code = is_wire_code(code) ? code : ErrorCode::kKafkaStorageError;
        answer.error_message = done.error().detail();
    }
    co_return answer;
}

// kFencedStateEpoch: the link is not what the controller that asks believes.
Task<Status> wait_promoting(
    MirrorServices& mirror, std::string name, std::int32_t epoch, Instant deadline
) {
    while (true) {
        const LinkState* link = mirror.table().find(name);
        const bool current = link != nullptr && link->epoch >= epoch;
        if (current && link->epoch == epoch && kafka::is_changing_role(link->state))
            co_return Status{};
        if (current) co_return fail(ErrorCode::kFencedStateEpoch, "the link's state has changed");
        if (mirror.broker.world.now() >= deadline)
            co_return fail(
                ErrorCode::kRequestTimedOut, "this broker has not heard of the promotion yet"
            );
        (void)co_await mirror.broker.metadata.changed().wait_until(deadline);
    }
}

}  // namespace

Task<MirrorPromoteResponse> mirror_promote(MirrorServices& mirror, MirrorPromoteRequest request) {
    MirrorPromoteResponse response;
    const std::int32_t wait_ms = std::clamp(request.timeout_ms, 1, kLongestWaitMs);
    const Instant deadline = mirror.broker.world.now() + std::chrono::milliseconds(wait_ms);
    const Status promoting =
        co_await wait_promoting(mirror, request.link_name, request.link_epoch, deadline);
    if (!promoting) {
        response.error_code = promoting.error().code();
        response.error_message = promoting.error().detail();
        co_return response;
    }
    const Cuts cuts(*mirror.table().find(request.link_name));
    using Place = std::pair<std::size_t, std::size_t>;  // of a topic and a partition in the request
    std::vector<Place> places;
    for (const MirrorPromoteRequest::Topic& topic : request.topics) {
        for (std::size_t i = 0; i < topic.partition_indexes.size(); ++i)
            places.emplace_back(response.topics.size(), i);
        response.topics.emplace_back().name = topic.name;
        response.topics.back().partitions.resize(topic.partition_indexes.size());
    }
    const auto open = [&](Place place) -> Task<void> {
        const MirrorPromoteRequest::Topic& topic = request.topics[place.first];
        const TopicPartition id{topic.name, topic.partition_indexes[place.second]};
        response.topics[place.first].partitions[place.second] =
            co_await opened(mirror, id, cuts.of(id), deadline);
    };
    co_await runtime::for_each_at_once<Place>(
        mirror.broker.world, std::move(places), open, kOpenedAtOnce
    );
    co_return response;
}

}  // namespace sealane::broker
