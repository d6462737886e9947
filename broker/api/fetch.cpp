// Fetch: reads whole batches, and waits when there is less than the client wants (MinBytes). The
// wait happens beside later requests; it ends with data, an error, or MaxWaitMs. Replicas' waits
// also end a little after there is news without records (a high watermark, a log start), and when
// the replica has something new to ask for.

#include "common/kafka/messages/fetch.hpp"

#include "broker/api/fetch_collection.hpp"
#include "broker/api/fetch_read.hpp"
#include "broker/api/fetch_session.hpp"
#include "broker/api/handlers.hpp"
#include "broker/api/own_clients.hpp"
#include "broker/api/replica_polls.hpp"
#include "broker/api/rights.hpp"
#include "broker/api/security/request_quotas.hpp"
#include "broker/errors/error_map.hpp"
#include "common/runtime/on_shard.hpp"
#include "common/runtime/per_shard.hpp"

#include <algorithm>
#include <optional>

namespace sealane::broker {

using kafka::FetchRequest;
using kafka::FetchResponse;
using runtime::Task;
using PartitionData = kafka::FetchResponse::PartitionData;

namespace {

constexpr std::int32_t kMaxWaitMs = 300'000;
constexpr std::int16_t kErrorOfAllSince = 7;
constexpr std::int8_t kReadUncommitted = 0;
constexpr std::int8_t kReadCommitted = 1;
constexpr Duration kNewsDelay = 50ms;
constexpr Duration kConsumerRound = 500ms;
// A fetch that asked not to wait still waits so long for records from the tier, as with Kafka's
// remote.fetch.max.wait.ms. Its client may take an empty answer for the end of the log.
constexpr Duration kDownloadWait = 500ms;

bool asks_metadata_log(const FetchRequest& request) {
    return !request.topics.empty() && std::ranges::all_of(request.topics, [](const auto& topic) {
        return topic.topic_id == quorum::kMetadataTopicId || topic.topic == kMetadataTopic;
    });
}

// Of a replica: the field moved in version 15.
BrokerId replica_of(const FetchRequest& request, std::int16_t version) {
    return version >= 15 ? request.replica_state.replica_id : request.replica_id;
}

// Each partition says so too: old versions have no other place for it.
FetchResponse refused_fetch(
    const FetchRequest& request, std::int16_t version, ErrorCode all, ErrorCode each
) {
    FetchResponse response;
    if (version >= kErrorOfAllSince) response.error_code = all;
    for (const auto& topic : request.topics) {
        auto& answer = response.responses.emplace_back();
        answer.topic = topic.topic;
        answer.topic_id = topic.topic_id;
        for (const auto& partition : topic.partitions) {
            PartitionData& data = answer.partitions.emplace_back();
            data.partition_index = partition.partition;
            data.error_code = each;
            data.high_watermark = kNoOffset;
        }
    }
    return response;
}

// To who asks as a replica and is no node.
FetchResponse no_node(const FetchRequest& request, std::int16_t version) {
    return refused_fetch(
        request,
        version,
        ErrorCode::kClusterAuthorizationFailed,
        ErrorCode::kTopicAuthorizationFailed
    );
}

FetchAsker asker_of(const RequestContext& context, const FetchRequest& request) {
    FetchAsker asker;
    asker.version = context.api_version;
    asker.rack = request.rack_id;
    asker.replica = replica_of(request, context.api_version);
    asker.replica_epoch = request.replica_state.replica_epoch;
    asker.committed_only = request.isolation_level == kReadCommitted;
    asker.context = &context;
    asker.copies_log = asker.replica.value >= 0 || request.copies_log;
    asker.sees_unconfirmed =
        asker.replica.value >= 0 || (!asker.committed_only && is_pair_link(context));
    return asker;
}

// A visit makes a follower count as caught up with a resting partition for replica.lag.time.max.ms.
// The next visit comes at most a round and a long poll later.
Duration replica_round_of(const ClusterConfig& cluster) {
    return std::max(cluster.replica_lag_time_max - cluster.replica_fetch_wait, Duration::zero());
}

// What all fetches of a broker share.
struct FetchShared {
    explicit FetchShared(Services& services)
        : sessions(
              services.world,
              static_cast<std::size_t>(services.config.fetch_session_slots),
              services.world.rng().next(),
              kConsumerRound,
              replica_round_of(services.config.cluster)
          ),
          polls(services.world),
          memory(2 * static_cast<std::size_t>(services.config.limits.connection_reply_bytes)) {
        const runtime::ShardId count = services.world.shard_count();
        for (runtime::ShardId shard = 0; shard < count; ++shard)
            sessions.at(shard).set_shard(shard, count);
    }

    runtime::PerShard<FetchSessions> sessions;
    runtime::PerShard<ReplicaPolls> polls;
    runtime::Locked<CatchUpThrottle> throttle;
    ResponseMemory memory;  // twice what one connection may hold
};

// It belongs to the shard of its session.
class FetchCall {
 public:
    FetchCall(Services& services, FetchShared& shared, RequestContext context, FetchRequest request)
        : services_(services),
          sessions_(shared.sessions.local()),
          polls_(shared.polls.local()),
          context_(std::move(context)),
          request_(std::move(request)),
          reader_(services, shared.throttle, asker_of(context_, request_)),
          collected_(services, reader_, shared.memory) {
        const std::int32_t wait = std::clamp(request_.max_wait_ms, 0, kMaxWaitMs);
        deadline_ = context_.received + std::chrono::milliseconds(wait);
    }

    // Finds out what to read. False: the session is wrong, respond() says how.
    [[nodiscard]] bool plan() {
        const std::int8_t isolation = request_.isolation_level;
        if (isolation != kReadUncommitted && isolation != kReadCommitted) {
            session_error_ = ErrorCode::kInvalidRequest;
            return false;
        }
        if (const Status allowed = reader_.check(is_node()); !allowed) {
            session_error_ = allowed.error().code();
            return false;
        }
        auto opened = sessions_.open(session_request(), services_.world.now());
        if (!opened) {
            session_error_ = opened.error().code();
            return false;
        }
        plan_ = *std::move(opened);
        return true;
    }

    // The replica whose long polls this fetch ends, if it is one of nothing.
    [[nodiscard]] BrokerId ends_polls_of() const {
        return reader_.by_replica() && plan_.is_of_nothing() ? reader_.asker().replica : kNoBroker;
    }

    Task<void> collect() {
        // Records that the quota would withhold are not read.
        if (!charge(0)) co_return;
        co_await collected_.read(plan_.targets, max_bytes());
        reader_.counted();
        if (collected_.awaits_download())
            deadline_ = std::max(deadline_, context_.received + kDownloadWait);
        // The replica fetches again when the throttle allows it, not after a whole long poll.
        deadline_ = std::min(deadline_, reader_.throttled_until());
    }

    [[nodiscard]] bool enough() const {
        return quota_.withheld || collected_.is_urgent() || plan_.is_of_nothing() ||
               services_.world.now() >= deadline_ || collected_.bytes() >= min_bytes();
    }

    Task<Result<FetchResponse>> wait_for_data() {
        runtime::Event event(services_.world.waits());
        std::optional<ReplicaPolls::Waiting> poll;
        if (reader_.by_replica()) poll.emplace(polls_, reader_.asker().replica, event);
        if (poll && has_news()) tell_soon();
        do {
            const bool needs_read = co_await wait_for_change(event, poll ? &*poll : nullptr);
            if (!needs_read) break;
            co_await collect();
            if (poll && has_news()) tell_soon();
        } while (!enough());
        co_return respond();
    }

    FetchResponse respond() {
        if (session_error_ == ErrorCode::kClusterAuthorizationFailed)
            return no_node(request_, context_.api_version);
        if (session_error_ == ErrorCode::kInvalidRequest)
            return refused_fetch(request_, context_.api_version, session_error_, session_error_);
        FetchResponse response;
        response.error_code = wire_code(session_error_, kFetchApi, context_.api_version);
        if (session_error_ != ErrorCode::kNone) return response;
        response.session_id = plan_.session_id;
        const bool gets_records = charge(collected_.bytes());
        const auto rest = std::chrono::ceil<std::chrono::milliseconds>(quota_.rest);
        response.throttle_time_ms = static_cast<std::int32_t>(rest.count());
        if (!gets_records) return response;
        const std::vector<bool> told = sessions_.close(plan_, collected_.news());
        std::set<BrokerId> leaders;
        for (std::size_t i = 0; i < plan_.targets.size(); ++i) {
            if (!told[i]) continue;
            const TopicName& topic = plan_.targets[i].topic;
            if (response.responses.empty() || response.responses.back().topic != topic.name ||
                response.responses.back().topic_id != topic.id) {
                auto& answer = response.responses.emplace_back();
                answer.topic = topic.name;
                answer.topic_id = topic.id;
            }
            const auto& data =
                response.responses.back().partitions.emplace_back(collected_.take(i));
            const BrokerId leader = data.current_leader.leader_id;
            if (leader != kNoBroker) leaders.insert(leader);
        }
        if (!leaders.empty()) {
            add_endpoints(services_, context_.listener, leaders, response.node_endpoints);
        }
        return response;
    }

 private:
    // Waits for the deadline, or until another read is worth its cost. Returns whether to read.
    Task<bool> wait_for_change(runtime::Event& event, const ReplicaPolls::Waiting* poll) {
        // The last one hears of the session's partitions that rest.
        std::vector<FetchWatcher> watchers(plan_.targets.size() + 1);
        for (FetchWatcher& watcher : watchers) watcher.event = &event;
        for (;;) {
            if (poll != nullptr && poll->ended()) deadline_ = services_.world.now();
            collected_.keep(plan_.targets.size() - plan_.visited);
            if (sessions_.renew(plan_, watchers.back())) {
                if (poll != nullptr) tell_soon();
                co_return true;
            }
            const FetchCollection::Changes changes = collected_.watch(watchers);
            // A throttle may have held a replica's records back.
            if (services_.world.now() >= deadline_) co_return changes.any || poll != nullptr;
            if (changes.need_read || collected_.bytes() + changes.appended >= min_bytes())
                co_return true;
            if (poll != nullptr && changes.any) tell_soon();
            (void)co_await event.wait_until(deadline_);
        }
    }

    [[nodiscard]] bool is_node() const { return rights_of(services_.config, context_).node; }
    [[nodiscard]] std::size_t min_bytes() const {
        return static_cast<std::size_t>(
            std::max(request_.min_bytes, collected_.awaits_download() ? 1 : 0)
        );
    }
    [[nodiscard]] bool has_quotas() const {
        return !reader_.by_replica() && services_.quotas.active();
    }
    [[nodiscard]] std::size_t max_bytes() const {
        const auto asked = static_cast<std::size_t>(
            std::max(0, std::min(request_.max_bytes, services_.config.fetch_max_bytes))
        );
        return has_quotas() ? std::min(asked, services_.quotas.fetch_allowance(context_)) : asked;
    }
    // False if the consumer is over its quota. This fetch then gets no records, and its session
    // stays as it is.
    [[nodiscard]] bool charge(std::size_t bytes) {
        if (has_quotas() && !quota_.withheld)
            quota_ = services_.quotas.charge_fetch(context_, bytes);
        return !quota_.withheld;
    }
    [[nodiscard]] SessionRequest session_request() const {
        SessionRequest session;
        session.id = request_.session_id;
        session.epoch = request_.session_epoch;
        session.by_topic_id = context_.api_version >= kFetchIdsSince;
        session.by_replica = reader_.by_replica();
        session.by_mirror = is_trusted_mirror(context_);
        session.read_on = session.by_replica && request_.read_on;
        for (const auto& topic : request_.topics) {
            for (const auto& partition : topic.partitions) {
                session.targets.push_back(FetchTarget{
                    .topic = TopicName{topic.topic, topic.topic_id},
                    .partition = partition.partition,
                    .current_leader_epoch = partition.current_leader_epoch,
                    .last_fetched_epoch = partition.last_fetched_epoch,
                    .offset = partition.fetch_offset,
                    .log_start = partition.log_start_offset,
                    .max_bytes = partition.partition_max_bytes,
                });
            }
        }
        for (const auto& topic : request_.forgotten_topics_data) {
            for (const PartitionId partition : topic.partitions) {
                session.forgotten.emplace_back(TopicName{topic.topic, topic.topic_id}, partition);
            }
        }
        // A session stays on its shard, so a follower gets none until its connection has a place.
        if (session.by_replica && session.epoch == 0 && !session.targets.empty()) {
            const FetchTarget& first = session.targets.front();
            if (!owner_of(services_, first.topic, first.partition)) session.epoch = -1;
        }
        return session;
    }

    // A high watermark or log start that the replica does not know: not worth an answer of its own,
    // unless no records come to carry it.
    void tell_soon() { deadline_ = std::min(deadline_, services_.world.now() + kNewsDelay); }
    [[nodiscard]] bool has_news() const {
        const std::vector<TargetNews> all = collected_.news();
        for (std::size_t i = 0; i < all.size(); ++i) {
            if (sessions_.is_news(plan_.session_id, plan_.targets[i], all[i])) return true;
        }
        return false;
    }

    Services& services_;
    FetchSessions& sessions_;
    ReplicaPolls& polls_;
    RequestContext context_;
    FetchRequest request_;
    FetchReader reader_;
    FetchPlan plan_;
    ErrorCode session_error_ = ErrorCode::kNone;
    Instant deadline_;
    FetchCollection collected_;
    RequestQuotas::FetchCharge quota_;
};

// The quorum's own replication: a long poll beside later requests like any other.
Reply<FetchResponse> fetch_metadata_log(
    Services& services, RequestContext context, FetchRequest request
) {
    if (!rights_of(services.config, context).node) return no_node(request, context.api_version);
    auto asked = std::make_shared<std::pair<RequestContext, FetchRequest>>(
        std::move(context), std::move(request)
    );
    return Reply<FetchResponse>::later([&services, asked]() -> Task<Result<FetchResponse>> {
        return runtime::on_every_shard(services.world, [&services, asked] {
            return services.fetch_metadata_log(std::move(asked->first), std::move(asked->second));
        });
    });
}

Task<Reply<FetchResponse>> fetch_records(
    Services& services, FetchShared& shared, RequestContext context, FetchRequest request
) {
    auto call =
        std::make_shared<FetchCall>(services, shared, std::move(context), std::move(request));
    if (!call->plan()) co_return call->respond();
    if (const BrokerId replica = call->ends_polls_of(); replica != kNoBroker) {
        co_await runtime::on_every_shard(services.world, [&]() -> Task<void> {
            for (ReplicaPolls& polls : shared.polls.all()) polls.end(replica);
            co_return;
        });
    }
    co_await call->collect();
    if (call->enough()) co_return call->respond();
    co_return Reply<FetchResponse>::later([&services, call, shard = runtime::this_shard()] {
        return runtime::on_shard(services.world, shard, [call] { return call->wait_for_data(); });
    });
}

// A follower has a connection for each of its shards. If this broker has as many, all partitions of
// a connection have the same owner.
std::optional<ConnectionPlace> place_of_fetch(
    const Services& services, const RequestContext& context, BufferSlice body
) {
    const auto request = kafka::decode_prefix<FetchRequest>(body, context.api_version);
    if (!request || request->topics.empty() || request->topics.front().partitions.empty())
        return std::nullopt;
    if (asks_metadata_log(*request)) return ConnectionPlace{runtime::kFirstShard};
    if (replica_of(*request, context.api_version).value < 0) return ConnectionPlace{};
    const auto& topic = request->topics.front();
    const auto owner =
        owner_of(services, {topic.topic, topic.topic_id}, topic.partitions.front().partition);
    if (!owner) return std::nullopt;
    return ConnectionPlace{owner};
}

}  // namespace

void add_fetch(ApiRegistry& registry, Services& services) {
    registry.add<FetchRequest>(
        {4, 18},
        [&services, shared = std::make_shared<FetchShared>(services)](
            RequestContext context, FetchRequest request
        ) -> Task<Reply<FetchResponse>> {
            if (services.fetch_metadata_log && asks_metadata_log(request)) {
                co_return fetch_metadata_log(services, std::move(context), std::move(request));
            }
            if (services.config.is_controller_listener(context.listener)) {
                co_return Error(ErrorCode::kUnsupported, "a controller listener serves no records");
            }
            const auto session = static_cast<std::uint32_t>(request.session_id);
            const runtime::ShardId shard =
                session == 0 ? runtime::local_shard() : session % services.world.shard_count();
            co_return co_await runtime::on_shard(services.world, shard, [&] {
                return fetch_records(services, *shared, std::move(context), std::move(request));
            });
        }
    );
    registry.run_on(
        kFetchApi, RunsOn::kAnyShard, std::bind_front(place_of_fetch, std::cref(services))
    );
}

}  // namespace sealane::broker
