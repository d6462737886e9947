#include "mirror/source/source_changes.hpp"

#include "common/client/admin.hpp"
#include "common/client/list_offsets.hpp"
#include "common/config/name_scope.hpp"
#include "common/config/pair_logs.hpp"
#include "common/kafka/messages/pair.hpp"
#include "common/link/incomplete_copies.hpp"
#include "common/link/leases.hpp"
#include "common/runtime/at_once.hpp"
#include "mirror/link/changed_names.hpp"
#include "mirror/source/source_sync.hpp"

namespace sealane::mirror {
namespace {

using runtime::Task;

constexpr Duration kWatchChangesEvery = 200ms;
constexpr Duration kChangeRequestTimeout = 1s;
constexpr Duration kChangeRetryStep = 20ms;
constexpr Duration kLongestChangeRetry = 1s;
constexpr int kLoggedChangeFailure = 10;

kafka::DescribePairRequest change_poll(const HalfConfig& half, std::int8_t queue) {
    return {.pair = half.common_pair(), .poll = {queue}};
}

// The leader epochs of the cluster's group coordinators. Fails if a coordinator is offline.
Task<Result<std::vector<LeaderEpoch>>> coordinator_epochs(
    client::ClusterClient& cluster, Instant deadline
) {
    SEALANE_CO_CHECK(co_await cluster.refresh_all(deadline));
    std::vector<LeaderEpoch> epochs;
    const client::TopicInfo* const log = cluster.metadata().topic("__consumer_offsets");
    if (log == nullptr) co_return epochs;
    for (const client::PartitionInfo& partition : log->partitions) {
        if (partition.leader == kNoBroker)
            co_return fail(ErrorCode::kCoordinatorNotAvailable, "a group coordinator is offline");
        epochs.push_back(partition.leader_epoch);
    }
    co_return epochs;
}

Task<Status> check_standby_starts(HalfContext& context, const ChangesApplied& response) {
    const kafka::TopicPatterns scope{context.half.topics_include, context.half.topics_exclude};
    failover::LinkEnds starts;
    for (const kafka::MirrorLinkEnd& start : response.later_starts)
        if (config::covers_topic(scope, start.topic) ||
            config::is_log_of_pair(start.topic, context.half.pair))
            starts.push_back(start);
    if (starts.empty()) co_return Status{};
    SEALANE_CO_TRY(
        const auto late,
        co_await client::find_late_starts(context.cluster, std::move(starts), kPatience)
    );
    if (late.empty()) co_return Status{};
    co_return fail(
        ErrorCode::kBusy,
        "the standby lacks records of " + late.front().topic + "; run: sealane rejoin " +
            context.half.pair
    );
}

}  // namespace

void SourceChanges::start(bool target_confirms, Reports reports) {
    if (context_.half.pair.empty()) return;
    reports_ = std::move(reports);
    // Changes stop waiting as soon as `synchronous` is removed.
    target_confirms = target_confirms && context_.half.is_synchronous();
    session_.on_stop([this] { responded_.notify_all(); });
    session_.spawn([this, target_confirms] { return watch_loop(target_confirms); });
    if (target_confirms) session_.spawn([this] { return join_loop(); });
}

Task<void> SourceChanges::watch_loop(bool target_confirms) {
    std::set<BrokerId> polled;
    do {
        sync_.set_change_support(
            target_confirms ? kafka::kChangesSupported : kafka::kChangesUnsupported
        );
        for (const BrokerId broker : context_.cluster.metadata().broker_ids())
            if (target_confirms && polled.insert(broker).second)
                for (const std::int8_t queue : {kafka::kPollTopics, kafka::kPollOffsets})
                    session_.spawn([this, broker, queue] { return poll_loop(broker, queue); });
    } while (co_await session_.sleep(kWatchChangesEvery));
    sync_.set_change_support(kafka::kChangesUnknown);
}

Task<void> SourceChanges::poll_loop(BrokerId broker, std::int8_t queue) {
    client::ClusterClient& cluster = context_.cluster;
    const client::Lane lane = cluster.own_lane(client::Lane::kControl);
    session_.on_stop([&cluster, lane] { cluster.close_lane(lane); });
    kafka::DescribePairRequest request = change_poll(context_.half, queue);
    const Duration timeout =
        std::chrono::milliseconds(kafka::kChangePollMs) + kChangeRequestTimeout;
    for (int failures = 0; !session_.stopping();) {
        Result<kafka::DescribePairResponse> response;
        if (std::ranges::count(cluster.metadata().broker_ids(), broker) > 0)
            response =
                co_await cluster.send_to(broker, lane, request, context_.world.now() + timeout);
        if (!response || response->pending.metadata_offset < 0) {
            (void)co_await session_.sleep(kWatchChangesEvery);
        } else if (response->pending.changes.empty()) {
            (void)co_await session_.sleep(1ms);  // a broker that is stopping responds at once
        } else if (co_await try_replicate(response->pending.changes, failures)) {
            request.poll.confirmed = response->pending.ticket;
        }
    }
}

Task<void> SourceChanges::join_loop() {
    const std::vector<kafka::Change> all{
        {kafka::kTopicChanged}, {kafka::kTopicTrimmed}, {kafka::kOffsetsCommitted}
    };
    for (int failures = 0; co_await session_.sleep(kWatchChangesEvery / 2);) {
        const auto number = sync_.joining_number();
        if (!number) continue;
        if (co_await try_replicate(all, failures)) sync_.on_changes_joined(*number);
    }
}

Task<bool> SourceChanges::try_replicate(std::vector<kafka::Change> changes, int& failures) {
    const Status done = co_await replicate(std::move(changes));
    failures = done ? 0 : failures + 1;
    if (done) co_return true;
    if (failures == kLoggedChangeFailure)
        context_.world.log("mirror.pair")
            .warning(
                "the standby does not confirm a change of a topic or an offset",
                {{"pair", context_.half.pair}, {"why", done.error()}}
            );
    (void)co_await session_.sleep(std::min(kChangeRetryStep * failures, kLongestChangeRetry));
    co_return false;
}

Task<Status> SourceChanges::replicate(std::vector<kafka::Change> changes) {
    const HalfConfig& half = context_.half;
    const std::int64_t round = ++round_;
    Changes frame{
        round, {half.synchronous_include, half.synchronous_exclude}, std::move(changes), {}
    };
    if (!ChangedNames(frame, kafka::kTopicChanged).empty()) {
        SEALANE_CO_CHECK(co_await await_brokers());
        SEALANE_CO_CHECK(co_await reports_.topics());
    }
    SEALANE_CO_CHECK(co_await add_log_starts(frame));
    if (is_join(frame)) {
        // The standby deletes the groups that a join leaves out, so the listing must be complete.
        SEALANE_CO_TRY(
            const auto before, co_await coordinator_epochs(context_.cluster, deadline())
        );
        SEALANE_CO_CHECK(co_await report_groups(frame));
        SEALANE_CO_TRY(const auto after, co_await coordinator_epochs(context_.cluster, deadline()));
        if (before != after) co_return fail(ErrorCode::kBusy, "a group coordinator has moved");
    } else {
        SEALANE_CO_CHECK(co_await report_groups(frame));
        const auto is_commit = [](const auto& one) { return one.kind == kafka::kOffsetsCommitted; };
        SEALANE_CO_CHECK(co_await sync_.mark_change(std::ranges::all_of(frame.changes, is_commit)));
    }
    stream_.send(std::move(frame));
    const Instant end = deadline();
    while (!responses_[round] && !session_.stopping() && context_.world.now() < end)
        (void)co_await responded_.wait_until(end);
    const auto response = std::move(responses_.extract(round).mapped());
    if (!response)
        co_return fail(ErrorCode::kDeadlineExceeded, "the standby's mirror does not respond");
    if (response->error) co_return fail(ErrorCode::kBusy, *response->error);
    co_return co_await check_standby_starts(context_, *response);
}

void SourceChanges::take(const ChangesApplied& response) {
    if (responses_.contains(response.round)) responses_[response.round] = response;
    responded_.notify_all();
}

// Reports come from any broker, so each one that responds must have applied the change.
Task<Status> SourceChanges::await_brokers() {
    client::ClusterClient& cluster = context_.cluster;
    SEALANE_CO_TRY(
        const auto controller,
        co_await client::alter_lease(
            cluster, client::lease_order(context_.half.link, kafka::kSyncRound), deadline()
        )
    );
    Status caught_up;
    const auto ask = [&](BrokerId broker) -> Task<void> {
        const auto response = co_await cluster.send_to(
            broker,
            client::Lane::kControl,
            change_poll(context_.half, kafka::kPollBroker),
            context_.world.now() + kChangeRequestTimeout
        );
        const std::int64_t applied = response ? response->pending.metadata_offset : -1;
        if (applied >= 0 && applied < controller.metadata_offset)
            caught_up = fail(
                ErrorCode::kBusy,
                "broker " + std::to_string(broker.value) +
                    " of the primary lags behind its controller"
            );
    };
    for (const Instant end = context_.world.now() + kChangeRequestTimeout;; caught_up = {}) {
        co_await runtime::for_each_at_once<BrokerId>(
            context_.world, cluster.metadata().broker_ids(), ask
        );
        if (caught_up || context_.world.now() >= end) co_return caught_up;
        if (!co_await session_.sleep(kChangeRetryStep)) co_return caught_up;
    }
}

Task<Status> SourceChanges::add_log_starts(Changes& frame) {
    const ChangedNames trimmed(frame, kafka::kTopicTrimmed);
    if (trimmed.empty()) co_return Status{};
    const kafka::TopicPatterns scope{context_.half.topics_include, context_.half.topics_exclude};
    const client::MetadataCache& metadata = context_.cluster.metadata();
    std::map<TopicPartition, client::StartAt> places;
    std::map<std::string, Uuid> ids;
    for (const std::string& name : metadata.topic_names()) {
        const client::TopicInfo* const topic = metadata.topic(name);
        if (topic == nullptr || !trimmed.contains(name) || !config::covers_topic(scope, name) ||
            !config::makes_synchronous(frame.synchronous, name))
            continue;
        ids[name] = topic->id;
        for (const client::PartitionInfo& partition : topic->partitions)
            places.emplace(TopicPartition{name, partition.id}, client::StartAt::earliest());
    }
    const auto starts =
        co_await client::list_offsets(context_.cluster, std::move(places), false, deadline());
    for (const auto& [at, start] : starts) {
        if (!start) co_return fail(start.error().in(at.to_string()));
        if (start->offset > Offset(0))
            frame.log_starts.push_back({at.topic, at.partition, start->offset, ids[at.topic]});
    }
    co_return Status{};
}

Task<Status> SourceChanges::report_groups(const Changes& frame) {
    ChangedNames groups(frame, kafka::kOffsetsCommitted);
    groups.names.merge(ChangedNames(frame, kafka::kOffsetsDeleted).names);
    if (groups.is_all) {
        client::Admin admin(context_.cluster);
        SEALANE_CO_TRY(const auto listed, co_await admin.list_groups(deadline()));
        for (const auto& group : listed)
            if (!config::PairKey::parse(group.group_id)) groups.names.insert(group.group_id);
    }
    if (groups.names.empty()) co_return Status{};
    co_return co_await reports_.groups({groups.names.begin(), groups.names.end()});
}

Task<Status> SourceChanges::check_not_restored() {
    if (context_.half.common_pair().empty()) co_return Status{};
    const auto response = co_await context_.cluster.send_any(
        change_poll(context_.half, kafka::kPollBroker), deadline()
    );
    // Brokers get the pair's listener one by one.
    if (!response && response.error().code() != ErrorCode::kUnsupportedVersion)
        co_return fail(response.error());
    if (response && response->pending.may_be_restored)
        co_return fail(
            ErrorCode::kBusy,
            "neither the standby nor the witness has confirmed that the primary's data is current"
        );
    co_return Status{};
}

}  // namespace sealane::mirror
