#include "broker/queues/share_call.hpp"

#include "broker/api/by_owner.hpp"
#include "broker/api/security/request_quotas.hpp"
#include "broker/api/share_groups_offered.hpp"
#include "broker/errors/error_map.hpp"
#include "broker/groups/share/share_types.hpp"
#include "broker/metadata/group_configs.hpp"
#include "common/base/text.hpp"
#include "common/runtime/on_shard.hpp"

#include <algorithm>

namespace sealane::broker::queues {
namespace {

using kafka::kBatchOptimizedMode;
using kafka::kRecordLimitMode;
using kafka::ShareFetchResponse;
using runtime::Task;

constexpr std::int32_t kMostShareWaitMs = 300'000;
// Longer than the election of a coordinator, and shorter than the request timeout of clients.
constexpr Duration kAcknowledgeTimeout = 15s;

}  // namespace

QueueState::QueueState(Services& all)
    : services(all),
      partitions(all.world, all),
      memory(2 * static_cast<std::size_t>(all.config.limits.connection_reply_bytes)) {}

void QueueState::release(const std::string& group, Holder holder) {
    for (runtime::ShardId shard = 0; shard < services.world.shard_count(); ++shard)
        runtime::tell_shard(services.world, shard, [this, shard, group, holder] {
            partitions.at(shard).release(group, holder);
        });
}

bool ShareCall::Part::needs_visit() const {
    return joined && (share == nullptr || acquired.has_more ||
                      partition->visible_changes().changes() != log_changes ||
                      share->openings().changes() != openings);
}

ShareCall::ShareCall(QueueState& state, RequestContext context, kafka::ShareFetchRequest request)
    : state_(state), context_(std::move(context)), request_(std::move(request)) {}

Status ShareCall::begin() {
    SEALANE_CHECK(check_share_groups(services_, group_.pair));
    SEALANE_CHECK(check_request());
    const bool is_fetch = kafka::ApiKey{context_.api_key} == kafka::ApiKey::kShareFetch;
    SessionStep step{session_, request_.share_session_epoch};
    if (!is_fetch && step.epoch == kOpeningEpoch)
        return fail(
            ErrorCode::kInvalidShareSessionEpoch, "ShareAcknowledge cannot open a share session."
        );
    if (is_fetch && request_.is_renew_ack &&
        (request_.max_wait_ms != 0 || request_.min_bytes != 0 || request_.max_bytes != 0 ||
         request_.max_records != 0))
        return fail(
            ErrorCode::kInvalidRequest,
            "A ShareFetch that renews locks must set MaxWaitMs, MinBytes, MaxBytes and MaxRecords "
            "to 0."
        );
    step.fetches = request_.max_records > 0;
    for (const auto& topic : request_.topics) {
        for (const auto& partition : topic.partitions) {
            if (step.epoch == kOpeningEpoch && !partition.acknowledgement_batches.empty())
                return fail(
                    ErrorCode::kInvalidRequest,
                    "The request that opens a share session cannot acknowledge."
                );
            if (is_fetch) step.added.push_back({topic.topic_id, partition.partition_index});
        }
    }
    for (const auto& topic : request_.forgotten_topics_data)
        for (const PartitionId partition : topic.partitions)
            step.forgotten.push_back({topic.topic_id, partition});
    const auto most = static_cast<std::size_t>(services_.config.group_share.max_sessions);
    SEALANE_TRY(
        SessionTurn turn, state_.sessions.lock()->advance(services_.world.now(), step, most)
    );
    if (!step.fetches) turn.partitions.clear();
    plan(turn);
    return {};
}

Status ShareCall::check_request() const {
    const auto invalid = [](std::string why) {
        return fail(ErrorCode::kInvalidRequest, std::move(why));
    };
    for (const std::string* id : {&group_.key, &session_.member})
        if (id->empty() || id->size() > groups::kMostShareIdBytes)
            return invalid(
                concat("GroupId and MemberId must have 1 to ", groups::kMostShareIdBytes, " bytes.")
            );
    if (request_.share_acquire_mode != kBatchOptimizedMode &&
        request_.share_acquire_mode != kRecordLimitMode)
        return invalid("ShareAcquireMode must be 0 or 1.");
    std::size_t named = 0;
    for (const auto& topic : request_.topics) named += topic.partitions.size();
    for (const auto& topic : request_.forgotten_topics_data) named += topic.partitions.size();
    if (named <= ShareSessions::kMostPartitionsOfOne) return {};
    return invalid(
        concat("A request may name at most ", ShareSessions::kMostPartitionsOfOne, " partitions.")
    );
}

void ShareCall::plan(const SessionTurn& turn) {
    settings_ = share_settings(
        services_.config, group_configs(services_.metadata.current(), group_.qualified)
    );
    FetchAsker asker;
    asker.version = kFetchIdsSince;
    asker.committed_only = settings_.reads_committed;
    asker.context = &context_;
    asker.reads_headers = true;
    reader_.emplace(services_, state_.throttle, std::move(asker));
    demand_.holder = turn.holder;
    demand_.records = request_.max_records;
    demand_.is_exact = request_.share_acquire_mode == kRecordLimitMode;
    std::map<TopicIdPartition, std::size_t> places;
    const auto part_of = [&](const TopicIdPartition& id) -> Part& {
        const auto [place, is_new] = places.try_emplace(id, parts_.size());
        if (is_new) parts_.emplace_back().id = id;
        return parts_[place->second];
    };
    for (const auto& [id, joined] : turn.partitions) part_of(id).joined = joined;
    for (auto& topic : request_.topics)
        for (auto& partition : topic.partitions)
            std::ranges::move(
                partition.acknowledgement_batches,
                std::back_inserter(
                    part_of({topic.topic_id, partition.partition_index}).acknowledgements
                )
            );
    for (Part& part : parts_) {
        if (!part.id.topic.is_zero())
            part.owner = owner_of(services_, TopicName{"", part.id.topic}, part.id.partition);
        if (part.owner) continue;
        if (part.joined) part.fetched = fail(ErrorCode::kUnknownTopicId);
        if (!part.acknowledgements.empty()) part.acknowledged = fail(ErrorCode::kUnknownTopicId);
    }
}

Task<ShareFetchResponse> ShareCall::finish() {
    const auto shards =
        owning_shards(parts_, [](const Part& part) { return !part.acknowledgements.empty(); });
    co_await runtime::on_each_shard(services_.world, shards, [this](runtime::ShardId shard) {
        return acknowledge_on(shard);
    });
    if (std::ranges::any_of(parts_, [](const Part& part) { return part.joined.has_value(); }))
        co_await fetch();
    // The session has been closed by this request, or while it waited.
    if (!is_session_open()) state_.release(group_.qualified, demand_.holder);
    co_return respond();
}

Result<PartitionPtr> ShareCall::find_led(const Part& part) const {
    const FetchTarget target{
        .topic = {"", part.id.topic}, .partition = part.id.partition, .offset = kNoOffset
    };
    SEALANE_TRY(PartitionPtr partition, reader_->find(target));
    if (!partition->leads()) return fail(ErrorCode::kNotLeaderOrFollower);
    return partition;
}

Task<void> ShareCall::acknowledge_on(runtime::ShardId shard) {
    std::vector<std::pair<Part*, std::int64_t>> applied;
    for (Part& part : parts_on(shard, parts_)) {
        if (part.acknowledgements.empty()) continue;
        if (const auto version = apply_acknowledgements(part)) {
            applied.emplace_back(&part, *version);
        } else {
            part.acknowledged = fail(version.error());
        }
    }
    const Instant deadline = services_.world.now() + kAcknowledgeTimeout;
    for (const auto& [part, version] : applied) {
        const SharePartitionPtr share = std::move(part->share);
        part->acknowledged = co_await share->await_stored(version, deadline);
    }
}

Result<std::int64_t> ShareCall::apply_acknowledgements(Part& part) {
    const AcknowledgeType highest =
        request_.is_renew_ack ? AcknowledgeType::kRenew : AcknowledgeType::kReject;
    SEALANE_TRY(const auto all, read_acknowledgements(part.acknowledgements, highest));
    SEALANE_CHECK(find_led(part));
    if (!settings_.allows_renewal &&
        std::ranges::count(all, AcknowledgeType::kRenew, &Acknowledgement::type) > 0)
        return fail(
            ErrorCode::kInvalidRecordState, "The group has share.renew.acknowledge.enable=false."
        );
    SharePartitionPtr share = state_.partitions.at(*part.owner).find(group_.qualified, part.id);
    if (share == nullptr)
        return fail(
            ErrorCode::kInvalidRecordState, "The member holds no records of this partition here."
        );
    SEALANE_TRY(const std::int64_t version, share->acknowledge(demand_.holder, all));
    part.share = std::move(share);
    return version;
}

Task<void> ShareCall::fetch() {
    const bool has_quotas = services_.quotas.active();
    std::size_t limit =
        static_cast<std::size_t>(std::clamp(request_.max_bytes, 0, services_.config.fetch_max_bytes)
        );
    if (has_quotas) {
        const RequestQuotas::FetchCharge charge = services_.quotas.charge_fetch(context_, 0);
        throttle_time_ = charge.rest;
        if (charge.withheld) co_return;
        limit = std::min(limit, services_.quotas.fetch_allowance(context_));
    }
    const Instant deadline =
        context_.received +
        std::chrono::milliseconds(std::clamp(request_.max_wait_ms, 0, kMostShareWaitMs));
    while (is_session_open()) {
        demand_.bytes = std::min(limit, state_.memory.allowance(0));
        for (const runtime::ShardId shard : owning_shards(parts_, std::mem_fn(&Part::needs_visit)))
            if (demand_.records > 0)
                co_await runtime::on_shard(services_.world, shard, [&] {
                    return acquire_on(shard);
                });
        const bool has_error = std::ranges::any_of(parts_, [](const Part& part) {
            return !part.fetched || !part.acknowledged;
        });
        if (demand_.has_records || has_error || services_.world.now() >= deadline) break;
        co_await await_change(deadline);
    }
    std::size_t bytes = 0;
    for (const Part& part : parts_) bytes += part.acquired.batches.size();
    if (has_quotas && bytes > 0)
        throttle_time_ = services_.quotas.charge_fetch(context_, bytes).rest;
}

Task<void> ShareCall::acquire_on(runtime::ShardId shard) {
    for (Part& part : parts_on(shard, parts_)) {
        if (demand_.records <= 0 || (demand_.has_records && demand_.bytes == 0)) co_return;
        if (!part.needs_visit()) continue;
        auto partition = find_led(part);
        if (!partition) {
            part.fetched = fail(partition.error());
            continue;
        }
        auto share = state_.partitions.at(shard).open(group_, *partition, settings_);
        if (!share) {
            part.fetched = fail(share.error());
            continue;
        }
        part.partition = *std::move(partition);
        part.share = *std::move(share);
        part.log_changes = part.partition->visible_changes().changes();
        part.openings = part.share->openings().changes();
        part.acquired = {};
        part.fetched = co_await part.share->acquire(
            {*reader_, settings_, demand_, *part.joined}, part.acquired
        );
    }
}

Task<void> ShareCall::await_change(Instant deadline) const {
    runtime::Event changed(services_.world.waits());
    std::vector<FetchWatcher> watchers(2 * parts_.size());
    for (FetchWatcher& watcher : watchers) watcher.event = &changed;
    for (std::size_t i = 0; i < parts_.size(); ++i) {
        const Part& part = parts_[i];
        if (!part.joined) continue;
        ChangeWatchers* const of_log =
            part.partition->visible_changes().unless_changed(part.log_changes);
        ChangeWatchers* const of_window = part.share->openings().unless_changed(part.openings);
        if (of_log == nullptr || of_window == nullptr || part.acquired.has_more) co_return;
        of_log->add(watchers[2 * i]);
        of_window->add(watchers[2 * i + 1]);
    }
    (void)co_await changed.wait_until(deadline);
}

bool ShareCall::is_session_open() const {
    return state_.sessions.lock()->is_open(session_, demand_.holder);
}

ShareFetchResponse ShareCall::respond() {
    ShareFetchResponse response;
    response.throttle_time_ms = static_cast<std::int32_t>(
        std::chrono::ceil<std::chrono::milliseconds>(throttle_time_).count()
    );
    response.acquisition_lock_timeout_ms = settings_.lock_duration_ms;
    // A client takes the parts of a topic from one entry.
    std::ranges::sort(parts_, {}, &Part::id);
    const bool is_incremental = kafka::ApiKey{context_.api_key} == kafka::ApiKey::kShareFetch &&
                                request_.share_session_epoch != kOpeningEpoch;
    std::set<BrokerId> leaders;
    for (Part& part : parts_) {
        if (is_incremental && part.acknowledgements.empty() && part.fetched &&
            part.acquired.deliveries.empty())
            continue;
        if (response.responses.empty() || response.responses.back().topic_id != part.id.topic)
            response.responses.push_back({part.id.topic, {}});
        const auto& one = response.responses.back().partitions.emplace_back(respond_to(part));
        if (one.current_leader.leader_id != kNoBroker) leaders.insert(one.current_leader.leader_id);
    }
    add_endpoints(services_, context_.listener, leaders, response.node_endpoints);
    return response;
}

ShareFetchResponse::PartitionData ShareCall::respond_to(Part& part) {
    ShareFetchResponse::PartitionData one;
    one.partition_index = part.id.partition;
    if (!part.fetched) set_error(one, part.fetched.error());
    if (!part.acknowledged) {
        one.acknowledge_error_code = wire_code(part.acknowledged.error());
        one.acknowledge_error_message = wire_message(part.acknowledged.error());
    }
    LeaderHint hint;
    if (wants_leader_hint(one.error_code) || wants_leader_hint(one.acknowledge_error_code))
        hint = leader_hint(services_, {"", part.id.topic}, part.id.partition);
    one.current_leader = {hint.leader, hint.epoch};
    if (part.acquired.deliveries.empty()) return one;
    part.partition->note_sent(part.acquired.batches.size());
    one.records = state_.memory.charge(std::move(part.acquired.batches));
    for (const auto& [first, last, count] : part.acquired.deliveries)
        one.acquired_records.push_back({first, last, count});
    return one;
}

}  // namespace sealane::broker::queues
