#include "common/client/cluster_client.hpp"

#include "common/base/coverage_marks.hpp"
#include "common/base/mutants.hpp"
#include "common/base/text.hpp"
#include "common/client/bootstrap_recheck.hpp"

#include <algorithm>

namespace sealane::client {
namespace {

using runtime::Task;

// Auto-creation can be refused only from this version on; the first with topic ids in answers
// is 10.
constexpr Duration kSilentAddress = 1s;
constexpr Duration kShortestSilence = 100ms;
constexpr Duration kRecheckTimeout = 5s;
// A closed lane refuses connections for this long, while the tasks of its owner end.
constexpr Duration kClosedLaneKept = 60s;
// The bootstrap address N has the broker ID kFirstBootstrapId - N, which no broker can have.
constexpr std::int32_t kFirstBootstrapId = -1000;
constexpr Lane kRecheckLane(Lane::kControl, UINT32_MAX);

Error no_leader(const TopicPartition& partition, ErrorCode code) {
    return Error(code, concat(partition.to_string(), " has no known leader"));
}

}  // namespace

Task<void> recheck_bootstrap(ClusterClient& cluster) {
    const auto count = static_cast<std::int32_t>(cluster.options().bootstrap.size());
    for (std::int32_t i = 0; i < count; ++i) {
        const auto open = co_await cluster.connection(
            BrokerId(kFirstBootstrapId - i),
            kRecheckLane,
            cluster.world().now() + kRecheckTimeout / count
        );
        if (!open) continue;
        (*open)->close();
        co_return;
    }
}

ClusterClient::ClusterClient(runtime::World& world, ClientOptions options)
    : world_(world),
      options_(std::move(options)),
      log_(world.log("client")),
      tasks_(world),
      failures_(options_.connect_timeout + 2 * options_.reconnect_backoff_longest),
      refreshed_(world.waits()) {}

Task<void> ClusterClient::stop() {
    tasks_.stop();
    for (const auto& [key, entry] : links_) {
        if (entry->connection) entry->connection->close();
        entry->changed.notify_all();
    }
    refreshed_.notify_all();
    co_await tasks_.join();
}

Task<Result<std::shared_ptr<Connection>>> ClusterClient::connection(
    BrokerId broker, Lane lane, Instant deadline
) {
    if (lane == kRecheckLane) {
        const auto index = static_cast<std::size_t>(kFirstBootstrapId - broker.value);
        co_return co_await connect(options_.bootstrap.at(index), lane, deadline);
    }
    const BrokerInfo* info = metadata_.broker(broker);
    if (info == nullptr) {
        SEALANE_CO_CHECK(co_await refresh({}, deadline));
        info = metadata_.broker(broker);
    }
    if (info == nullptr)
        co_return fail(
            ErrorCode::kNotFound, concat("broker ", broker.value, " is not in the metadata")
        );
    co_return co_await connect(info->endpoint, lane, deadline);
}

// An address that is silent is waited for a little, longer in each round: it goes on being tried
// while the others are.
Task<Result<std::shared_ptr<Connection>>> ClusterClient::any_connection(Instant deadline) {
    Error last(ErrorCode::kBadConfig, "no bootstrap address");
    for (Duration patience = kSilentAddress;; patience *= 2) {
        const std::vector<runtime::Endpoint> all = candidates();
        bool any_silent = false;
        for (const runtime::Endpoint& to : all) {
            const Instant limit =
                all.size() == 1 ? deadline : std::min(deadline, world_.now() + patience);
            auto open = co_await connect(to, Lane::kControl, limit);
            if (open) co_return open;
            const std::optional<Error>& failed = link(to, Lane::kControl).last_error;
            const bool silent = open.error().code() == ErrorCode::kDeadlineExceeded && !failed;
            any_silent = any_silent || silent;
            last = failed && !open.error().is_stopped() ? *failed : std::move(open).error();
            if (last.is_stopped() || world_.now() >= deadline) co_return fail(std::move(last));
        }
        if (!any_silent) co_return fail(std::move(last));
    }
}

Task<Result<RawAnswer>> ClusterClient::send_message(
    std::optional<BrokerId> broker,
    Lane lane,
    kafka::MessageView request,
    Instant deadline,
    std::int16_t max_version
) {
    const auto open =
        broker ? co_await connection(*broker, lane, deadline) : co_await any_connection(deadline);
    if (!open) co_return fail(open.error());
    co_return co_await (*open)->send_message(request, deadline, max_version);
}

// Open connections first, then known brokers, then the bootstrap list from its next entry on.
std::vector<runtime::Endpoint> ClusterClient::candidates() {
    std::vector<runtime::Endpoint> all;
    const auto add = [&all](const runtime::Endpoint& to) {
        if (std::ranges::find(all, to) == all.end()) all.push_back(to);
    };
    for (const auto& [key, entry] : links_) {
        const bool open = entry->connection && entry->connection->is_open();
        if (key.second == Lane(Lane::kControl) && open) add(key.first);
    }
    // The least recently connected broker comes first: an isolated broker disconnects its clients
    // so that they get their metadata from another one.
    std::multimap<Instant, runtime::Endpoint> by_last_connection;
    for (const BrokerId id : metadata_.broker_ids()) {
        const runtime::Endpoint& to = metadata_.broker(id)->endpoint;
        const auto found = links_.find({to, Lane::kControl});
        if (found == links_.end()) {
            by_last_connection.emplace(Instant{}, to);
        } else if (!found->second->last_error) {
            by_last_connection.emplace(found->second->not_before, to);
        }
    }
    for (const auto& [time, to] : by_last_connection) add(to);
    // Such a broker may close only the connection on which a write is blocked. So if a recent
    // produce connection broke, every other broker comes first, even one that has failed before.
    for (const auto& [key, entry] : links_) {
        const bool is_broken = !entry->closed && entry->connection && !entry->connection->is_open();
        const bool is_recent = world_.now() < entry->not_before + 2 * options_.request_timeout;
        if (key.second.kind != Lane::kProduce || !is_broken || !is_recent || entry->last_error)
            continue;
        SEALANE_MARK("leaving-broker-after-broken-produce");
        if (SEALANE_MUTANT("client-stays-isolated")) continue;
        for (const BrokerId id : metadata_.broker_ids()) add(metadata_.broker(id)->endpoint);
        if (std::erase(all, key.first) > 0) all.push_back(key.first);
    }
    for (std::size_t i = 0; i < options_.bootstrap.size(); ++i)
        add(options_.bootstrap[(next_bootstrap_ + i) % options_.bootstrap.size()]);
    for (const BrokerId id : metadata_.broker_ids()) add(metadata_.broker(id)->endpoint);
    ++next_bootstrap_;
    return all;
}

ClusterClient::Link& ClusterClient::link(const runtime::Endpoint& to, Lane lane) {
    auto& entry = links_[{to, lane}];
    if (!entry) entry = std::make_unique<Link>(options_, world_.waits());
    return *entry;
}

Task<Result<std::shared_ptr<Connection>>> ClusterClient::connect(
    runtime::Endpoint to, Lane lane, Instant deadline
) {
    if (options_.one_connection && lane != kRecheckLane) lane = Lane::kControl;
    // Only closed links are removed, and closing ends the waits, so the reference stays valid.
    Link& entry = link(to, lane);
    const std::uint64_t before = entry.failures;
    while (!tasks_.stopping()) {
        if (entry.closed) break;
        if (entry.connection && entry.connection->is_open()) co_return entry.connection;
        if (entry.failures != before)
            co_return fail(entry.last_error.value_or(Error(ErrorCode::kConnectionReset)));
        if (!entry.connecting) {
            entry.connecting = true;
            tasks_.spawn([this, to, lane] { return attempt(to, lane); });
        }
        if (co_await entry.changed.wait_until(deadline)) continue;
        co_return fail(
            ErrorCode::kDeadlineExceeded,
            concat(
                "connecting to ",
                to.to_string(),
                entry.last_error ? concat(" (last: ", entry.last_error->to_string(), ")") : ""
            )
        );
    }
    co_return fail(Error::stopped());
}

// A mirror opens and closes a lane for each write to its link metadata topic.
void ClusterClient::close_lane(Lane lane) {
    bool has_links = false;
    for (const auto& [key, entry] : links_) {
        if (key.second != lane) continue;
        has_links = true;
        entry->closed = true;
        if (const auto connection = std::exchange(entry->connection, nullptr)) connection->close();
        entry->changed.notify_all();
    }
    if (!has_links) return;
    tasks_.spawn([this, lane]() -> Task<void> {
        if (!co_await tasks_.sleep(kClosedLaneKept)) co_return;
        std::erase_if(links_, [lane](const auto& one) {
            return one.first.second == lane && one.second->closed && !one.second->connecting;
        });
        close_lane(lane);  // for links that are still connecting
    });
}

Task<void> ClusterClient::attempt(runtime::Endpoint to, Lane lane) {
    Link& entry = link(to, lane);
    const bool wait = entry.not_before > world_.now();
    if (wait && !co_await tasks_.sleep(entry.not_before - world_.now())) co_return;
    const Instant began = world_.now();
    auto opened = co_await open_checked(to);
    entry.connecting = false;
    if (opened) {
        entry.connection = *std::move(opened);
        entry.last_error.reset();
        failures_.forget(to);
        entry.not_before = world_.now() + options_.reconnect_backoff_first;
        entry.backoff.reset();
        if (tasks_.stopping() || entry.closed) entry.connection->close();
    } else {
        entry.last_error = std::move(opened).error();
        entry.not_before = world_.now() + entry.backoff.next(world_.rng());
        ++entry.failures;
        if (!entry.last_error->is_stopped()) note_failure(to, began, *entry.last_error);
    }
    entry.changed.notify_all();
}

// Who comes while a question is under way joins the next one, which one of them asks for all.
Task<Status> ClusterClient::refresh(std::set<std::string> topics, Instant deadline) {
    Status joined;
    // A question that somebody else asked, and gave up, is no reason for everybody to do so.
    for (int turn = 0; turn < 2; ++turn) {
        next_topics_.insert(topics.begin(), topics.end());
        const std::uint64_t mine = questions_ + 1;
        while (refreshing_ && answered_ < mine && !tasks_.stopping()) {
            if (!co_await refreshed_.wait_until(deadline) && answered_ < mine)
                co_return fail(ErrorCode::kDeadlineExceeded, "waiting for metadata");
        }
        if (answered_ < mine) {
            ++questions_;
            co_return co_await ask_metadata(std::exchange(next_topics_, {}), deadline);
        }
        joined = last_answer_;
        if (joined) co_return joined;
    }
    co_return joined;
}

Task<Status> ClusterClient::refresh_all(Instant deadline) {
    while (refreshing_ && !tasks_.stopping()) {
        if (!co_await refreshed_.wait_until(deadline))
            co_return fail(ErrorCode::kDeadlineExceeded, "waiting for metadata");
    }
    co_return co_await ask_metadata(std::nullopt, deadline);
}

Task<Status> ClusterClient::ask_metadata(
    std::optional<std::set<std::string>> topics, Instant deadline
) {
    if (tasks_.stopping()) co_return fail(Error::stopped());
    kafka::MetadataRequest request;
    request.allow_auto_topic_creation = options_.create_topics;
    if (!topics) request.topics = std::nullopt;
    for (const std::string& name : topics.value_or(std::set<std::string>{})) {
        kafka::MetadataRequest::MetadataRequestTopic topic;
        topic.name = name;
        request.topics->push_back(std::move(topic));
    }
    refreshing_ = true;
    const Instant limit = std::min(deadline, world_.now() + options_.request_timeout);
    const bool has_time = limit - world_.now() >= kShortestSilence;
    auto answer = co_await send_any(std::move(request), limit);
    refreshing_ = false;
    if (answer) learn(*answer, !topics.has_value());
    // While the whole cluster is silent, a failed attempt says nothing about one address. A
    // request that began close to its deadline is no sign of such silence.
    if (!answer && has_time) failures_.forget_all();
    Status outcome;
    if (!answer) outcome = fail(std::move(answer).error());
    if (topics) {
        answered_ = questions_;
        last_answer_ = outcome;
    }
    refreshed_.notify_all();
    co_return outcome;
}

void ClusterClient::learn(const kafka::MetadataResponse& answer, bool full) {
    std::set<runtime::Endpoint> gone;
    for (const BrokerId id : metadata_.broker_ids()) gone.insert(metadata_.broker(id)->endpoint);
    metadata_.apply(answer, world_.now(), full);
    for (const BrokerId id : metadata_.broker_ids()) gone.erase(metadata_.broker(id)->endpoint);
    for (const runtime::Endpoint& address : gone) failures_.forget(address);
    for (const auto& [key, entry] : links_) {
        if (!gone.contains(key.first)) continue;
        const std::string why = concat(key.first.to_string(), " is no broker of the cluster now");
        if (entry->connection) entry->connection->give_up(why);
        if (!entry->connecting) continue;
        entry->last_error = Error(ErrorCode::kConnectionReset, why);
        ++entry->failures;
        entry->changed.notify_all();
    }
}

Task<Result<TopicInfo>> ClusterClient::topic(std::string name, Instant deadline) {
    Backoff backoff = retry_backoff();
    const Instant since = world_.now();
    for (;;) {
        const TopicInfo* known = metadata_.topic(name);
        const auto fresh_until =
            metadata_.refreshed_at(name).value_or(Instant{0}) + options_.metadata_max_age;
        if (known != nullptr && world_.now() < fresh_until) co_return *known;
        const auto asked = co_await refresh({name}, deadline);
        known = metadata_.topic(name);
        if (known != nullptr) co_return *known;
        const ErrorCode why = asked ? metadata_.topic_error(name) : asked.error().code();
        Error error = asked ? Error(why, concat("topic ", name)) : asked.error();
        const bool missing = why == ErrorCode::kUnknownTopicOrPartition && !may_appear(since);
        if (missing || !is_retriable(why)) co_return fail(std::move(error));
        const Duration delay = backoff.next(world_.rng());
        if (world_.now() + delay >= deadline) co_return fail(std::move(error));
        if (!co_await pause(delay)) co_return fail(Error::stopped());
    }
}

Task<Result<Leader>> ClusterClient::leader(TopicPartition partition, Instant deadline) {
    Backoff backoff = retry_backoff();
    const Instant since = world_.now();
    for (;;) {
        if (const auto known = metadata_.leader(partition)) co_return *known;
        const auto asked = co_await refresh({partition.topic}, deadline);
        if (const auto known = metadata_.leader(partition)) co_return *known;
        if (!asked && !is_retriable(asked.error().code())) co_return fail(asked.error());
        if (asked) {
            const ErrorCode why = metadata_.topic_error(partition.topic);
            const bool no_partition = why == ErrorCode::kNone &&
                                      metadata_.topic(partition.topic) != nullptr &&
                                      metadata_.partition(partition) == nullptr;
            const bool unknown = no_partition || why == ErrorCode::kUnknownTopicOrPartition;
            if (unknown && !may_appear(since))
                co_return fail(no_leader(partition, ErrorCode::kUnknownTopicOrPartition));
            if (why != ErrorCode::kNone && !is_retriable(why))
                co_return fail(no_leader(partition, why));
        }
        const Duration delay = backoff.next(world_.rng());
        if (world_.now() + delay >= deadline)
            co_return fail(
                asked ? no_leader(partition, ErrorCode::kLeaderNotAvailable) : asked.error()
            );
        if (!co_await pause(delay)) co_return fail(Error::stopped());
    }
}

void ClusterClient::leader_changed(
    const TopicPartition& partition, BrokerId hint, LeaderEpoch hint_epoch
) {
    const auto known = metadata_.leader(partition);
    if (hint.value >= 0 && known && hint_epoch > known->epoch)
        metadata_.learn_leader(partition, hint, hint_epoch);
    else
        metadata_.distrust_leader(partition);
}

}  // namespace sealane::client
