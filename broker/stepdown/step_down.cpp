#include "broker/stepdown/step_down.hpp"

#include "broker/metadata/demoted_brokers.hpp"
#include "broker/stepdown/demotion_rule.hpp"
#include "common/base/text.hpp"
#include "common/kafka/messages/broker_conditions.hpp"

namespace sealane::broker {

using runtime::Task;

namespace {

constexpr Duration kStepDownInterval = 500ms;
constexpr std::string_view kSyncTestFile = "/.sync-test";
// ISR changes wait from this silence on, until the controller has had the time to demote.
constexpr Duration kSuspiciousSilence = 2500ms;
constexpr Duration kDemotionAllowance = 7s;
constexpr Duration kIsrDelayStep = 100ms;
// The next controller may be no easier to reach, and hand the role back.
constexpr Duration kResignationPause = 30s;
// An orchestrator may publish an address only while its broker is ready. So a demoted broker is
// ready for the last part of each period.
constexpr Duration kDemotedPeriod = 6min;
constexpr Duration kDemotedUnreadyTime = 5min;

std::vector<WallTime> clocks_of(const NodeViews& nodes) {
    std::vector<WallTime> clocks{{nodes.self.status->clock_ms}};
    for (const NodeView& peer : nodes.peers) {
        if (peer.status && peer.status->clock_ms >= 0) clocks.push_back({peer.status->clock_ms});
    }
    return clocks;
}

}  // namespace

StepDown::StepDown(Services& services, const DiskTimer& disk, PeerOptions options, Ports ports)
    : services_(services),
      world_(services.world),
      disk_(disk),
      ports_(std::move(ports)),
      log_(world_.log("broker.stepdown")),
      exchange_(services, std::move(options), [this] { return own_status(); }),
      rule_(services.config.cluster.session_timeout),
      tasks_(world_) {}

void StepDown::start(std::string inter_broker_listener) {
    has_started_ = true;
    exchange_.set_listener(std::move(inter_broker_listener));
    exchange_.add_new_nodes();
    tasks_.spawn([this]() -> Task<void> {
        while (co_await tasks_.sleep(kStepDownInterval)) decide();
    });
    tasks_.spawn([this] { return resign_when_impaired(); });
    tasks_.spawn([this] { return demote_as_controller(); });
    tasks_.spawn([this] { return test_disk_on_demand(); });
}

Task<void> StepDown::stop() {
    tasks_.stop();
    co_await exchange_.stop();
}

void StepDown::decide() {
    using enum StepDownVerdict::Clients;
    find_offline_logs();
    exchange_.add_new_nodes();
    const NodeViews nodes = exchange_.views();
    services_.partitions.context().clock.hear(world_.now(), clocks_of(nodes));
    if (services_.metadata.is_active()) {
        for (const BrokerId id : equally_slow_brokers(nodes))
            services_.controller_duties.extend_session(id);
    }
    const auto before = std::exchange(verdict_, rule_.decide(world_.now(), nodes));
    log_change(before);
    if (verdict_.wants_fence && !before.wants_fence) ++step_downs_;
    ports_.set_wants_fence(verdict_.wants_fence);
    ports_.set_refuses_clients(verdict_.clients == kRefuse);
    if (verdict_.clients == kDisconnectAll) ports_.disconnect_clients();
    if (verdict_.clients == kDisconnectBlocked) ports_.disconnect_blocked_producers();

    const auto demotion = demotion_of(services_.config.node_id);
    if (demotion && !demoted_since_) {
        log_.warning("the controller has demoted this broker", {{"cause", demotion->message}});
        demoted_since_ = world_.now();
        ++step_downs_;
    } else if (!demotion && demoted_since_) {
        log_.info("this broker is no longer demoted");
        demoted_since_.reset();
    }
}

void StepDown::find_offline_logs() {
    PartitionTable& table = services_.partitions;
    const bool is_unchanged =
        std::exchange(seen_upsets_, table.context().upsets) == table.context().upsets;
    if (is_unchanged && offline_logs_.empty() && table.failures().empty()) return;
    offline_logs_.clear();
    for (const auto& [id, cause] : table.failures())
        offline_logs_.push_back({id.topic, id.partition});
    for (const auto& [id, partition] : table.all()) {
        if (!partition->closed() && partition->log().offline_cause())
            offline_logs_.push_back({id.topic, id.partition});
    }
}

void StepDown::log_change(const StepDownVerdict& before) {
    if (verdict_.fault != before.fault || verdict_.wants_fence != before.wants_fence) {
        if (const auto fault = own_fault()) {
            log_.warning("this node cannot commit", {{"cause", fault->message}});
        } else {
            log_.info("this node is no longer stalled or isolated");
        }
    }
    if (verdict_.clients == StepDownVerdict::Clients::kRefuse && verdict_.clients != before.clients)
        log_.warning("refusing clients, because other brokers have taken over");
}

Task<void> StepDown::resign_when_impaired() {
    while (co_await tasks_.sleep(kStepDownInterval)) {
        if (!verdict_.resigns_as_controller || !services_.quorum.is_leader()) continue;
        co_await services_.quorum.resign();
        if (verdict_.wants_fence) continue;
        log_.warning("resigned as the controller, because more brokers reach another voter");
        (void)co_await tasks_.sleep(kResignationPause);
    }
}

Task<void> StepDown::demote_as_controller() {
    MetadataStore& metadata = services_.metadata;
    DemotionRule rule;
    LeaderEpoch epoch = kNoLeaderEpoch;
    while (co_await tasks_.sleep(kStepDownInterval)) {
        if (!metadata.is_active()) continue;
        if (epoch != metadata.active_epoch()) rule = DemotionRule();
        epoch = metadata.active_epoch();
        // The next round repeats a change that fails.
        (void)co_await metadata.change([this, &rule](const Image& image) -> Result<Records> {
            const ClusterPolicy policy = services_.controller_duties.policy(image);
            return rule.decide(world_.now(), image, policy, Reachability(exchange_.views()));
        });
    }
}

// The DiskTimer records the result. Creating the file gives the sync something to store, without
// a write that could block the event loop.
Task<void> StepDown::test_disk_on_demand() {
    const std::string path = services_.config.log_dir + std::string(kSyncTestFile);
    while (co_await tasks_.sleep(kStepDownInterval)) {
        if (disk_.has_synced_within(world_.now(), kStepDownInterval)) continue;
        if (!disk_.has_bulk_sync() && !needs_disk_test(exchange_.views())) continue;
        auto file = co_await world_.files().open(path, runtime::OpenMode::kCreate);
        if (!file) continue;
        (void)co_await (*file)->sync();
        file->reset();
        (void)co_await world_.files().remove(path);
    }
}

Task<void> StepDown::delay_isr_change() {
    const Duration limit = services_.config.cluster.session_timeout + kDemotionAllowance;
    while (const auto reached = exchange_.last_reached()) {
        const Duration silence = world_.now() - *reached;
        if (silence < kSuspiciousSilence || silence > limit || demoted_since_) co_return;
        if (!co_await tasks_.sleep(kIsrDelayStep)) co_return;
    }
}

kafka::NodeStatus StepDown::own_status() const {
    const Instant now = world_.now();
    const auto image = services_.metadata.image();
    kafka::NodeStatus status;
    status.cluster_id = services_.cluster_id;
    status.node_id = services_.config.node_id;
    status.has_controller = services_.active_controller() != kNoBroker;
    status.metadata_offset = services_.metadata.applied();
    for (const auto& [id, broker] : image->brokers()) {
        if (broker.fenced) status.fenced.push_back(id);
    }
    status.unreachable = exchange_.unreachable();
    status.reached_by = exchange_.count_callers();
    status.disk_wait_ms = to_ms(disk_.wait(now));
    status.disk_latency_ms = to_ms(disk_.latency(now));
    status.disk_synced = disk_.has_synced_within(now, kSyncEvidenceLifetime);
    status.data_disk_ms = ports_.data_disk_ms();
    status.disk_full =
        std::ranges::any_of(services_.partitions.store().online(), [this](LogDirectory* one) {
            return one->fullness().is_full && services_.partitions.store().is_in_use(*one);
        });
    status.offline_logs = offline_logs_;
    status.clock_ms = world_.wall().ms;
    if (auto fault = own_fault()) {
        status.fault_kind = std::move(fault->kind);
        status.fault_message = std::move(fault->message);
    }
    return status;
}

std::optional<StepDown::Condition> StepDown::own_fault() const {
    namespace kind = kafka::condition;
    const auto fault = [this](std::string_view name, const std::string& text) {
        return Condition{
            std::string(name),
            kind::about(services_.config.node_id) + text,
            {},
            services_.config.node_id
        };
    };
    if (services_.quorum.figures().failed)
        return fault(kind::kMetadataFailed, "has left the metadata quorum until it is restarted");
    switch (verdict_.fault) {
        case StepDownVerdict::Fault::kNone:
            return std::nullopt;
        case StepDownVerdict::Fault::kLostController:
            return fault(
                kind::kIsolated, "is cut off from the active controller, which other nodes reach"
            );
        case StepDownVerdict::Fault::kIsolated:
            return fault(
                kind::kIsolated,
                "cannot reach a majority of the voters: it is isolated, or their hosts are down"
            );
        case StepDownVerdict::Fault::kDiskStalled:
            break;
    }
    const auto seconds = disk_.wait(world_.now()) / 1s;
    const std::string& path = services_.config.log_dir;
    if (seconds == 0)
        return fault(kind::kDiskStalled, "had a stalled disk, and is testing " + path);
    return fault(
        kind::kDiskStalled,
        "has a stalled disk: a read, write or sync in " + path + " has been pending for " +
            std::to_string(seconds) + " s; " +
            (verdict_.wants_fence ? "it has stepped down"
                                  : "too few nodes with faster disks are there to take over")
    );
}

std::optional<StepDown::Condition> StepDown::demotion_of(BrokerId broker) const {
    const auto cause = demotion_cause(*services_.metadata.image(), broker);
    if (!cause) return std::nullopt;
    return Condition{
        std::string(kafka::condition::kIsolated),
        kafka::condition::about(broker) + "is cut off from its peers: " + *cause +
            "; it leads only partitions that no other replica can take over",
        {},
        broker
    };
}

Status StepDown::check_faults() const {
    if (const auto fault = own_fault()) return fail(ErrorCode::kBrokerNotAvailable, fault->message);
    return {};
}

Status StepDown::check_demotion() const {
    const auto demotion = demotion_of(services_.config.node_id);
    // The address check decides about an address that has never worked.
    if (!demotion || !exchange_.last_reached()) return {};
    const Duration demoted_for = world_.now() - demoted_since_.value_or(world_.now());
    if (demoted_for % kDemotedPeriod >= kDemotedUnreadyTime) return {};
    return fail(ErrorCode::kNetworkException, demotion->message);
}

std::optional<std::size_t> StepDown::blocked_partitions() const {
    if (!has_started_) return std::nullopt;
    const auto image = services_.metadata.image();
    return count_blocked_partitions(
        *image, services_.controller_duties.policy(*image), exchange_.views()
    );
}

void StepDown::add_conditions(std::vector<Condition>& conditions) const {
    if (!has_started_) return;
    const auto add = [&](const NodeView& node) {
        if (node.status && !node.status->fault_kind.empty()) {
            conditions.push_back({node.status->fault_kind, node.status->fault_message, {}});
        } else if (auto demotion = demotion_of(node.id)) {
            conditions.push_back(*std::move(demotion));
        }
    };
    const NodeViews nodes = exchange_.views();
    // NodeHealth reports this node's failed metadata log, with the cause.
    if (!services_.quorum.figures().failed) add(nodes.self);
    std::ranges::for_each(nodes.peers, add);
    const std::int64_t skew_s =
        (world_.wall().ms - services_.partitions.context().cleanup_time().ms) / 1000;
    if (skew_s == 0) return;
    const std::string_view direction = skew_s > 0 ? " s ahead of" : " s behind";
    conditions.push_back(
        {std::string(kafka::condition::kClockSkew),
         concat("its clock is ", std::abs(skew_s), direction, " the median of the cluster's nodes"),
         {}}
    );
}

void StepDown::collect(runtime::MetricSink& sink) const {
    auto fault = own_fault();
    if (!fault) fault = demotion_of(services_.config.node_id);
    for (const auto cause : {kafka::condition::kDiskStalled, kafka::condition::kIsolated}) {
        sink.gauge(
            "sealane_broker_cannot_commit",
            "1 while this node cannot commit for that cause.",
            fault && fault->kind == cause ? 1 : 0,
            {{"cause", std::string(cause)}}
        );
    }
    sink.counter(
        "sealane_broker_step_downs_total",
        "Times this node stepped down for a stalled disk, or was demoted.",
        static_cast<double>(step_downs_)
    );
    sink.gauge(
        "sealane_broker_disk_latency_seconds",
        "Highest latency of a read, write or sync in the last 5 to 10 s, including pending ones.",
        std::chrono::duration<double>(disk_.latency(world_.now())).count()
    );
    if (const auto blocked = blocked_partitions()) {
        sink.gauge(
            "sealane_broker_blocked_partitions",
            "Partitions of the whole cluster that cannot commit, as this node sees it.",
            static_cast<double>(*blocked)
        );
    }
}

}  // namespace sealane::broker
