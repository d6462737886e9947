#include "broker/metadata/controller.hpp"

#include "broker/errors/error_map.hpp"
#include "broker/metadata/auto_balance.hpp"
#include "broker/metadata/dynamic_config.hpp"
#include "broker/metadata/feature_decisions.hpp"
#include "broker/metadata/leader_election.hpp"
#include "broker/metadata/replica_growth.hpp"
#include "common/base/coverage_marks.hpp"
#include "common/base/mutants.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace sealane::broker {

using kafka::BrokerHeartbeatRequest;
using kafka::BrokerHeartbeatResponse;
using kafka::BrokerRegistrationRequest;
using kafka::BrokerRegistrationResponse;
using runtime::Task;

namespace {

constexpr std::size_t kPreferredAtOnce = 1000;
// After a restart of all brokers. Each change makes every broker go through all its replicas.
constexpr std::size_t kPreferredAfterRestart = 10'000;
constexpr Duration kResignationPause = 10ms;
constexpr Duration kFenceAgain = 200ms;  // after a change that the disk refused
constexpr Duration kProbeAgain = 50ms;
// Running brokers reach a new controller within this time, and must not count as silent before.
constexpr Duration kFirstHeartbeatTime = 500ms;
// How long a broker counts as just restarted, and how long changes of in-sync replicas are
// collected before leadership is spread.
constexpr Duration kJustRestarted = std::chrono::minutes(5);
constexpr Duration kSpreadDelay = 500ms;
// Planning reads every partition, so it runs at most once in this time.
constexpr Duration kBalanceInterval = 1s;

// The controller's own broker can register before the sessions are activated. The brokers that have
// no session yet are silent too.
SilentBrokers silent_brokers(const BrokerSessions& sessions, const Image& image, Instant now) {
    SilentBrokers silent = sessions.silent(now);
    for (const auto& [id, broker] : image.brokers()) {
        if (sessions.is_alive(now, id) || std::ranges::count(silent, id) > 0) continue;
        SEALANE_MARK("registration-before-sessions");
        if (!SEALANE_MUTANT("survivor-not-eligible")) silent.push_back(id);
    }
    return silent;
}

}  // namespace

Controller::Controller(runtime::World& world, MetadataStore& metadata, ControllerSettings settings)
    : world_(world),
      metadata_(metadata),
      settings_(std::move(settings)),
      log_(world.log("broker.controller")),
      sessions_(settings_.sessions),
      kick_(world.waits()),
      tasks_(world) {}

void Controller::start() {
    tasks_.on_stop([this] {
        kick_.notify_all();
        metadata_.changed().notify_all();
    });
    tasks_.spawn([this]() -> Task<void> { co_await run(); });
    tasks_.spawn([this]() -> Task<void> {
        while (!tasks_.stopping()) {
            (void)co_await metadata_.changed().wait_until(Instant::never());
            kick_.notify_all();
        }
    });
}

Task<void> Controller::stop() {
    co_await tasks_.stop_and_join();
}

Task<void> Controller::run() {
    while (!tasks_.stopping()) {
        if (!is_active()) {
            (void)co_await metadata_.changed().wait_until(Instant::never());
            continue;
        }
        sessions_.activate(world_.now(), *metadata_.newest());
        connections_.clear();
        // Its predecessor has most likely died; if not, it comes back at once.
        disconnected(metadata_.previous_controller());
        for (const auto& callback : on_active_) callback();
        co_await lead();
    }
}

// Until this node is not the active controller any more, or is so in a later epoch.
Task<void> Controller::lead() {
    const LeaderEpoch epoch = metadata_.active_epoch();
    const auto settled = co_await metadata_.change([this](const Image& image) {
        const ClusterPolicy now = policy(image);
        Records records = settle_partitions(image, now);
        std::ranges::move(settle_internal_topics(image, now), std::back_inserter(records));
        return Result<Records>(std::move(records));
    });
    if (!settled && settled.error().code() != ErrorCode::kNotController) {
        log_.warning("partitions not settled", {{"error", settled.error()}});
    }
    const Instant heard_by = world_.now() + kFirstHeartbeatTime;
    while (!tasks_.stopping() && sessions_.awaits_first_heartbeat(*metadata_.newest())) {
        if (!co_await kick_.wait_until(heard_by)) break;
    }
    Instant rebalance = world_.now() + settings_.leader_imbalance_check_interval;
    while (!tasks_.stopping() && metadata_.active_epoch() == epoch) {
        const Instant now = world_.now();
        if (!sessions_.expired(now, *metadata_.newest()).empty()) {
            co_await fence_expired();
            continue;
        }
        if (now >= rebalance) {
            rebalance = now + settings_.leader_imbalance_check_interval;
            (void)co_await metadata_.change([this](const Image& image) {
                const std::size_t most =
                    all_brokers_restarted(image) ? kPreferredAfterRestart : kPreferredAtOnce;
                return Result<Records>(prefer_leaders(image, policy(image), most));
            });
            continue;
        }
        if (grown_ != metadata_.newest()) {
            if (all_brokers_restarted(*metadata_.newest()))
                rebalance = std::min(rebalance, now + kSpreadDelay);
            co_await grow_topics();
            continue;
        }
        Instant wake = std::min(rebalance, sessions_.wake_at(*metadata_.newest()));
        if (balanced_ != metadata_.newest() &&
            has_replicas_to_move(*metadata_.newest(), settings_.auto_balance)) {
            if (now >= balance_not_before_) {
                co_await balance_replicas();
                continue;
            }
            wake = std::min(wake, balance_not_before_);
        }
        co_await wait_for_work(wake);
    }
}

// Waits in steps, because a step that ends late is the only sign that this process was paused. The
// heartbeats of that time have not been read yet.
Task<void> Controller::wait_for_work(Instant deadline) {
    const Duration step = settings_.sessions.session_timeout / 6;
    const Instant due = std::min(deadline, world_.now() + step);
    (void)co_await kick_.wait_until(due);
    if (world_.now() - due > step) sessions_.on_paused(world_.now(), due);
}

// The first broker to return then leads every partition that it has a replica of.
bool Controller::all_brokers_restarted(const Image& image) const {
    if (!settings_.rebalances_after_restart || restarted_.size() < 2) return false;
    return std::ranges::all_of(image.brokers(), [this](const auto& broker) {
        const auto at = restarted_.find(broker.first);
        return broker.second.fenced ||
               (at != restarted_.end() && world_.now() - at->second < kJustRestarted);
    });
}

// Once for each image: what is refused now is tried again when something has changed.
Task<void> Controller::grow_topics() {
    grown_ = metadata_.newest();
    if (grow_replicas(*grown_, policy(*grown_)).empty()) co_return;
    const auto begun = co_await metadata_.change([this](const Image& image) {
        return Result<Records>(grow_replicas(image, policy(image)));
    });
    if (!begun && begun.error().code() != ErrorCode::kNotController && !begun.error().is_stopped())
        log_.warning("topics do not grow", {{"error", begun.error()}});
}

void Controller::set_auto_balance(bool enabled) {
    if (std::exchange(settings_.auto_balance, enabled) == enabled) return;
    balanced_ = nullptr;
    kick_.notify_all();
}

void Controller::set_disk_usage(placement::DiskUsage usage) {
    disk_usage_ = std::move(usage);
    if (balance_obstacle_.empty()) return;
    balanced_ = nullptr;
    kick_.notify_all();
}

Task<void> Controller::balance_replicas() {
    balanced_ = metadata_.newest();
    balance_not_before_ = world_.now() + kBalanceInterval;
    std::ptrdiff_t moves = 0;
    const Status begun =
        co_await metadata_.change([this, &moves](const Image& image) -> Result<Records> {
            SEALANE_TRY(
                Records records,
                move_replicas(image, policy(image), settings_.auto_balance, disk_usage_)
            );
            moves = std::ranges::count_if(records, [](const MetadataRecord& record) {
                return std::holds_alternative<kafka::PartitionChangeRecord>(record);
            });
            return records;
        });
    if (begun && moves > 0) log_.info("reassigning partitions", {{"partitions", moves}});
    const bool too_few = !begun && (begun.error().code() == ErrorCode::kInvalidReplicationFactor ||
                                    begun.error().code() == ErrorCode::kNoSpace);
    if (!begun && !too_few) balanced_ = nullptr;
    const std::string obstacle = too_few ? begun.error().detail() : "";
    if (std::exchange(balance_obstacle_, obstacle) != obstacle && too_few)
        log_.warning("replicas cannot be moved off draining brokers", {{"cause", obstacle}});
}

Task<void> Controller::fence_expired() {
    for (const BrokerId broker : sessions_.expired(world_.now(), *metadata_.newest())) {
        log_.info("broker fenced: its session ended", {{"broker", broker}});
        const Status done = co_await take_step(BrokerSessions::Step::kFence, broker);
        if (done) continue;
        if (done.error().code() != ErrorCode::kNotController && !done.error().is_stopped()) {
            log_.warning("broker not fenced", {{"broker", broker}, {"error", done.error()}});
            (void)co_await tasks_.sleep(kFenceAgain);
        } else {
            // The quorum refuses changes before the metadata store sees that the epoch has ended.
            // Retrying without a pause would keep the store from ever running.
            SEALANE_MARK("fence-while-resigning");
            if (SEALANE_MUTANT("resigning-controller-spins")) co_return;
            (void)co_await tasks_.sleep(kResignationPause);
        }
        co_return;
    }
}

Task<Status> Controller::take_step(BrokerSessions::Step step, BrokerId broker) {
    // A sign of life waits for nobody's change.
    if (step == BrokerSessions::Step::kNone) co_return Status{};
    co_return co_await metadata_.change([this, step, broker](const Image& image) {
        const ClusterPolicy policy = this->policy(image);
        switch (step) {
            case BrokerSessions::Step::kNone:
                return Result<Records>(Records{});
            case BrokerSessions::Step::kUnfence:
                return Result<Records>(unfence_broker(image, policy, broker));
            case BrokerSessions::Step::kFence:
                return Result<Records>(
                    fence_broker(image, policy, broker, sessions_.silent(world_.now()))
                );
            case BrokerSessions::Step::kStartShutdown:
                return Result<Records>(start_controlled_shutdown(image, policy, broker));
        }
        return Result<Records>(Records{});
    });
}

ClusterPolicy Controller::policy(const Image& image) const {
    return current_policy(settings_.policy, image);
}

void Controller::disconnected(BrokerId broker) {
    sessions_.on_disconnected(world_.now(), broker);
    if (!refuses_connections_ || !sessions_.is_disconnected(broker)) return;
    if (probed_.insert(broker).second) tasks_.spawn([this, broker] { return probe(broker); });
}

// The kernel closes what a killed process had open one by one: its listeners may go last.
Task<void> Controller::probe(BrokerId broker) {
    while (!tasks_.stopping() && is_active() && sessions_.is_disconnected(broker) &&
           sessions_.is_alive(world_.now(), broker)) {
        if (co_await refuses_connections_(broker)) {
            sessions_.on_gone(world_.now(), broker);
            kick_.notify_all();
            break;
        }
        (void)co_await tasks_.sleep(kProbeAgain);
    }
    probed_.erase(broker);
}

Task<BrokerRegistrationResponse> Controller::register_broker(BrokerRegistrationRequest request) {
    BrokerRegistrationResponse response;
    if (!is_active()) {
        response.error_code = ErrorCode::kNotController;
        co_return response;
    }
    if (request.cluster_id != cluster_id_) {
        log_.warning(
            "registration refused: another cluster",
            {{"broker", request.broker_id}, {"cluster_id", request.cluster_id}}
        );
        response.error_code = ErrorCode::kInconsistentClusterId;
        co_return response;
    }
    BrokerEpoch epoch = kNoBrokerEpoch;
    const Status done = co_await metadata_.change(
        [this, &request, &epoch](const Image& image, Offset next) -> Result<Records> {
            const bool free = sessions_.is_free(world_.now(), image, request);
            SEALANE_TRY(
                RegistrationDecision decision,
                broker::register_broker(
                    image,
                    policy(image),
                    request,
                    free ? SessionState::kEnded : SessionState::kAlive,
                    next.value,
                    silent_brokers(sessions_, image, world_.now())
                )
            );
            epoch = decision.epoch;
            if (image.broker(request.broker_id) != nullptr && !decision.records.empty())
                restarted_.insert_or_assign(request.broker_id, world_.now());
            sessions_.on_registered(world_.now(), request.broker_id, epoch);
            return std::move(decision.records);
        }
    );
    kick_.notify_all();
    if (done) {
        log_.info("broker registered", {{"broker", request.broker_id}, {"epoch", epoch}});
        response.broker_epoch = epoch;
    } else {
        response.error_code = controller_code(done.error());
    }
    co_return response;
}

Task<BrokerHeartbeatResponse> Controller::heartbeat(
    BrokerHeartbeatRequest request, std::uint64_t connection
) {
    BrokerHeartbeatResponse refused;
    refused.error_code = ErrorCode::kNotController;
    if (!is_active()) co_return refused;
    BrokerSessions::Outcome outcome =
        sessions_.on_heartbeat(world_.now(), *metadata_.newest(), request, metadata_.next_offset());
    kick_.notify_all();
    if (outcome.response.error_code != ErrorCode::kNone) co_return outcome.response;
    connections_[request.broker_id] = connection;
    const Status done = co_await take_step(outcome.step, request.broker_id);
    if (!done) {
        refused.error_code = controller_code(done.error());
        co_return refused;
    }
    co_return outcome.response;
}

Task<kafka::UnregisterBrokerResponse> Controller::unregister(kafka::UnregisterBrokerRequest request
) {
    kafka::UnregisterBrokerResponse response;
    response.error_message.reset();
    const BrokerId broker = request.broker_id;
    const Status done = co_await metadata_.change([this, broker](const Image& image) {
        return unregister_broker(image, policy(image), broker);
    });
    if (done) {
        sessions_.on_unregistered(broker);
        connections_.erase(broker);
    } else {
        response.error_code = controller_code(done.error());
        response.error_message = done.error().detail();
    }
    co_return response;
}

Task<kafka::UpdateFeaturesResponse> Controller::update_features(
    kafka::UpdateFeaturesRequest request, std::int16_t version
) {
    kafka::UpdateFeaturesResponse response;
    response.error_message.reset();
    const auto decide = [&request, version](const Image& image) -> Result<Records> {
        SEALANE_TRY(const auto levels, broker::update_features(image, request, version));
        if (request.validate_only) return Records{};
        return Records(levels.begin(), levels.end());
    };
    const Status done = co_await metadata_.change(decide);
    if (!done) {
        response.error_code = controller_code(done.error());
        response.error_message = done.error().detail();
        co_return response;
    }
    for (const auto& update : request.feature_updates) {
        auto& result = response.results.emplace_back();
        result.feature = update.feature;
        result.error_message.reset();
    }
    co_return response;
}

void Controller::on_connection_closed(std::uint64_t connection) {
    for (auto each = connections_.begin(); each != connections_.end();) {
        if (each->second == connection && connection != 0) {
            disconnected(each->first);
            each = connections_.erase(each);
            kick_.notify_all();
        } else {
            ++each;
        }
    }
}

}  // namespace sealane::broker
