#include "broker/app/broker.hpp"

#include "broker/api/controller_channel.hpp"
#include "broker/api/forwarding.hpp"
#include "broker/api/mutation_quota.hpp"
#include "broker/api/produce_order.hpp"
#include "broker/api/registry.hpp"
#include "broker/api/security/access.hpp"
#include "broker/api/security/access_policy.hpp"
#include "broker/api/security/request_quotas.hpp"
#include "broker/api/services.hpp"
#include "broker/app/address_check.hpp"
#include "broker/app/admission.hpp"
#include "broker/app/cluster_ports.hpp"
#include "broker/app/disk_usage_poll.hpp"
#include "broker/app/disk_watch.hpp"
#include "broker/app/exporter_figures.hpp"
#include "broker/app/housekeeping.hpp"
#include "broker/app/late_transactions.hpp"
#include "broker/app/lifecycle.hpp"
#include "broker/app/live_config.hpp"
#include "broker/app/log_cleaner.hpp"
#include "broker/app/metadata_loss.hpp"
#include "broker/app/metadata_repair.hpp"
#include "broker/app/node_health.hpp"
#include "broker/app/quorum_recovery.hpp"
#include "broker/app/resource_plan.hpp"
#include "broker/app/restored_volume.hpp"
#include "broker/app/retrying_world.hpp"
#include "broker/app/sasl_mechanisms.hpp"
#include "broker/app/saturation_watch.hpp"
#include "broker/app/stray_replicas.hpp"
#include "broker/app/upkeep_report.hpp"
#include "broker/app/wiring.hpp"
#include "broker/audit/audit_log.hpp"
#include "broker/disks/log_dir_apis.hpp"
#include "broker/metadata/file_defaults.hpp"
#include "broker/pair/pair_listeners.hpp"
#include "broker/queues/queues.hpp"
#include "broker/replication/replication.hpp"
#include "broker/replication/topic_traffic.hpp"
#include "broker/server/server.hpp"
#include "broker/stepdown/step_down.hpp"
#include "broker/tier/tier.hpp"
#include "common/identity/certificate_watch.hpp"
#include "common/kafka/messages/broker_conditions.hpp"
#include "common/runtime_asio/tls_file_watch.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::Task;

namespace {

constexpr Duration kDrainGrace = 2s;
constexpr Duration kRetirePatience = 5s;
constexpr Duration kProbePatience = 100ms;
constexpr Duration kDescriptorStall = 1s;

}  // namespace

class Broker::Impl {
 public:
    Impl(RetryingWorld& world, BrokerConfig config)
        : limits_(world.process_limits()),
          config_(fit_to_memory(std::move(config), limits_.memory_bytes, world.shard_count())),
          world_(world),
          log_(world.log("broker")),
          log_store_(world, directory_config(config_, config_.log_dir), log_cache_limits(limits_)),
          peers_(world, peer_options(config_)),
          quorum_(world, quorum_config(config_), peers_),
          metadata_(world, quorum_, config_.cluster.snapshot_bytes),
          controller_duties_(world, metadata_, controller_settings(config_)),
          ports_(world, config_.node_id, peers_, quorum_, metadata_),
          controller_(world, registry_, peers_, ports_.channel()),
          partitions_(
              world,
              log_store_,
              config_.node_id,
              config_.topic_defaults,
              replication_config(config_)
          ),
          replication_(
              world, partitions_, peers_, replication_config(config_), replication_ports()
          ),
          tasks_(world),
          live_(world, config_, metadata_, [this] { take_live_settings(); }),
          access_(world, config_.authorizer, metadata_),
          quotas_(world, metadata_, access_),
          sasl_(world, config_, metadata_, access_),
          services_{
              .world = world,
              .config = config_,
              .file_config = live_.file(),
              .quorum = quorum_,
              .metadata = metadata_,
              .partitions = partitions_,
              .tasks = tasks_,
              .registry = registry_,
              .peers = peers_,
              .controller = controller_,
              .controller_duties = controller_duties_,
              .access = access_,
              .quotas = quotas_,
              .produce_order = produce_order_,
          },
          server_(world, config_, registry_, server_ports()),
          forwarding_(world, peers_, with_mutation_throttle(ports_.forwarding(), quotas_)),
          admission_(world, forwarding_, config_.cluster.has(NodeRole::kBroker)),
          lifecycle_(world, config_, controller_, metadata_),
          hold_(services_),
          housekeeping_(world, config_, partitions_, hold_, metadata_loss_),
          cleaner_(world, config_.cleaner, partitions_, hold_, metadata_loss_),
          disk_watch_(world, partitions_, quorum_),
          addresses_(world, metadata_, config_.node_id, peer_options(config_)),
          step_down_(services_, world.disk_timer(), peer_options(config_), step_down_ports()),
          health_(services_, world, limits_, addresses_, step_down_, health_ports()) {
        world.on_no_descriptor([this] { return log_store_.close_idle_file(); });
        register_apis();
    }

    Task<Status> start() {
        SEALANE_CO_CHECK(validate(config_));
        SEALANE_CO_CHECK(sasl_.check());
        SEALANE_CO_CHECK(apply_limits());
        SEALANE_CO_CHECK(tier_.open());
        SEALANE_CO_CHECK(co_await open_directory());
        SEALANE_CO_CHECK(co_await open_quorum());
        co_await sasl_.start(tasks_);
        SEALANE_CO_CHECK(co_await listen());
        server_.serve();
        quorum_.start();
        metadata_.start();
        live_.start([this] { follow_access_policy(); });
        controller_duties_.start();
        ports_.start();
        disk_watch_.start();
        if (config_.cluster.has(NodeRole::kBroker)) SEALANE_CO_CHECK(co_await join_cluster());
        step_down_.start(inter_broker_listener_name());
        saturation_.start();
        disk_usage_.start();
        admission_.open();
        serving_ = true;
        co_return Status{};
    }

    Task<Status> recover_quorum(std::function<bool(const std::string&)> confirm) {
        SEALANE_CO_CHECK(validate(config_));
        SEALANE_CO_CHECK(co_await open_directory());
        // No record is written, so a clean stop stays one.
        for (LogDirectory* one : log_store_.online())
            one->set_broker_epoch(one->previous_broker_epoch());
        quorum::QuorumConfig config = quorum_config(config_);
        config.cluster_id = services_.cluster_id;
        co_return co_await broker::recover_quorum(
            world_, log_store_, peers_, std::move(config), std::move(confirm)
        );
    }

    void on_progress(std::function<void(const std::string&)> told) { told_ = std::move(told); }
    void interrupt() { lifecycle_.interrupt(); }

    Task<void> stop() {
        if (std::exchange(stopped_, true)) co_return;
        world_.stop_waiting_at(world_.now() + kRetirePatience + kDrainGrace);
        co_await disks_.stop();
        co_await audit_.flush();
        if (serving_) co_await lifecycle_.retire(world_.now() + kRetirePatience);
        serving_ = false;
        admission_.close();
        co_await lifecycle_.stop();
        co_await step_down_.stop();
        co_await addresses_.stop();
        co_await disk_watch_.stop();
        co_await controller_duties_.stop();
        if (opened_) co_await quorum_.stop();
        co_await server_.drain(kDrainGrace);
        tasks_.stop();
        co_await tier_.stop();
        co_await cleaner_.stop();
        co_await replication_.stop();
        partitions_.close();
        co_await server_.stop();
        co_await tasks_.join();
        co_await housekeeping_.stop();
        co_await ports_.stop();
        co_await live_.stop();
        co_await metadata_.stop();
        co_await step_down_.join();
        co_await peers_.stop();
        co_await disk_usage_.stop();
        co_await disks_.close(lifecycle_.epoch());
    }

    [[nodiscard]] runtime::Endpoint endpoint(std::string_view listener) const {
        const auto found = server_.endpoint(listener);
        SEALANE_ASSERT(found.has_value());
        return *found;
    }
    [[nodiscard]] std::string_view cluster_id() const { return services_.cluster_id; }
    [[nodiscard]] const TopicTraffic& topic_traffic() const { return topic_traffic_; }
    [[nodiscard]] ExporterFigures& exporter_figures() { return exporter_figures_; }
    [[nodiscard]] Services& services() { return services_; }
    [[nodiscard]] bool serving() const { return serving_; }
    [[nodiscard]] NodeHealth& health() { return health_; }

    // Each walk over all partitions is a part of its own, which keeps the pauses of a scrape short.
    [[nodiscard]] std::vector<Metrics> metric_parts() const {
        using runtime::MetricSink;
        return {
            Metrics([this](MetricSink& sink) { collect_totals(sink); }),
            Metrics([this](MetricSink& sink) { health_.collect(sink); }),
            Metrics([this](MetricSink& sink) { log_store_.collect(sink); }),
            Metrics([this](MetricSink& sink) { replication_.collect(sink); }),
            Metrics([this](MetricSink& sink) { hold_.collect(sink); }),
            Metrics([this](MetricSink& sink) { tier_.collect(sink); }),
            Metrics([this](MetricSink& sink) {
                for (const runtime::MetricSource* one : services_.metric_sources)
                    one->collect(sink);
            })
        };
    }

 private:
    void collect_totals(runtime::MetricSink& sink) const {
        server_.collect(sink);
        clients_.collect(sink, world_.now(), world_.wall());
        step_down_.collect(sink);
        saturation_.collect(sink);
        certificates_.collect(sink);
        asio_runtime::collect_tls_problem(tls_files_.problem(), sink);
        disks_.collect(sink);
        cleaner_.collect(sink);
        collect_upkeep(services_, sink);
        ports_.collect(sink);
        access_.collect(sink);
        quotas_.collect(sink);
    }

    [[nodiscard]] bool names_a_broker(const std::string& certificate_principal) const {
        const auto mapped = config_.principal_rules.principal(certificate_principal);
        return mapped && config_.may_act_as_broker(*mapped);
    }

    void watch_certificates() {
        tls_files_.watch(tls_identities(config_));
        services_.expiring_certificate = [this] {
            const std::string problem = tls_files_.problem();
            return problem.empty() ? certificates_.expiring() : problem;
        };
    }

    [[nodiscard]] std::vector<NodeHealth::Condition> conditions() const {
        std::vector<NodeHealth::Condition> all = health_.conditions();
        disks_.add_conditions(all);
        saturation_.add_conditions(all);
        tier_.add_conditions(all);
        add_upkeep_conditions(services_, replication_, all);
        if (const std::string problem = tls_files_.problem(); !problem.empty())
            all.push_back(
                {std::string(kafka::condition::kTlsFiles), "the certificate " + problem, {}}
            );
        if (server_.slots().is_at_max_connections())
            all.push_back(
                {std::string(kafka::condition::kConnections),
                 "new clients are refused at max.connections=" +
                     std::to_string(config_.limits.max_connections),
                 {}}
            );
        for (std::string& problem : sasl_.keytab_problems())
            all.push_back({"keytab", std::move(problem), {}});
        if (auto delayed = audit_.condition()) all.push_back(*std::move(delayed));
        return all;
    }

    void register_apis() {
        services_.is_in_touch = [this] { return lifecycle_.is_in_touch() && !may_miss_metadata(); };
        services_.wait_for_controller = [this] { return lifecycle_.wait_for_controller(); };
        services_.conditions = [this] { return conditions(); };
        services_.node_faults = [this] { return step_down_.faults(); };
        watch_certificates();
        register_core_apis(registry_, services_);
        register_cluster_apis(registry_, services_);
        register_log_dir_apis(registry_, services_, disks_);
        register_group_apis(registry_, services_);
        queues_.register_apis(registry_);
        register_transaction_apis(registry_, services_);
        register_config_apis(registry_, services_);
        register_mirror_apis(registry_, services_);
        register_security_apis(registry_, services_);
        pairs_.register_apis(registry_);
        step_down_.register_api(registry_);
        tier_.register_api(registry_);
        track_clients();
        guard_apis(registry_, services_);
        registry_.set_meter(&quotas_);
        add_envelope(
            registry_,
            EnvelopeRights{
                [this](std::string_view who) { return config_.may_use_private_apis(who); },
                [this](std::string_view who) { return config_.may_act_as_broker(who); },
                [this] { return metadata_.is_active(); },
            }
        );
        const auto admit = [this](
                               const ApiEntry& entry, RequestContext& context, BufferSlice& body
                           ) { return admission_.detour(entry, context, body); };
        pairs_.set_detour(registry_, audit_.around(admit));
        server_.on_connection_closed([this](std::uint64_t connection) {
            controller_duties_.on_connection_closed(connection);
            quotas_.forget(connection);
            clients_.close(connection);
            queues_.on_connection_closed(connection);
        });
        services_.fetch_metadata_log = [this](
                                           RequestContext, kafka::FetchRequest request
                                       ) -> Task<Result<kafka::FetchResponse>> {
            co_return co_await quorum_.fetch(std::move(request));
        };
        services_.active_controller = [this] { return ports_.active_controller(); };
        quorum_.on_full_disk([this] {
            partitions_.context().note_full_disk(directory_, ReserveAccess::kAll);
        });
        ports_.on_controller_changed([this] { lifecycle_.beat_now(); });
        controller_duties_.set_probe([this](BrokerId broker) {
            return peers_.refuses_connections(broker, world_.now() + kProbePatience);
        });
        lifecycle_.set_obstacle([this] { return quorum_.figures().refused; });
        lifecycle_.set_knows_of([this](Instant at) {
            const bool heard = quorum_.figures().last_contact > at;
            return metadata_.is_active() ||
                   (heard && metadata_.applied() >= quorum_.high_watermark());
        });
        controller_duties_.on_active([this] {
            metadata_loss_.record_epoch();
            for (const auto& callback : services_.on_active) callback();
        });
    }

    ClientTable::Ports client_table_ports() {
        return {
            .peer = [this](std::uint64_t connection) { return server_.client_peer(connection); },
            .topic_name =
                [this](const Uuid& id) {
                    const auto& image = metadata_.image();
                    const auto topic = image == nullptr ? nullptr : image->topic(id);
                    return topic == nullptr ? std::string() : topic->name;
                },
        };
    }

    void track_clients() {
        const auto record = std::bind_front(&ClientTable::record, &clients_);
        registry_.set_observer(record);
        pairs_.set_observer(record);
        pairs_.set_library_lookup(std::bind_front(&ClientTable::library_of, &clients_));
        registry_.add<kafka::DescribeClientsRequest>(
            {0, 0},
            [this](
                RequestContext, kafka::DescribeClientsRequest request
            ) -> Task<Reply<kafka::DescribeClientsResponse>> {
                co_return clients_.describe(request, world_.now(), world_.wall());
            }
        );
    }

    ServerPorts server_ports() {
        return ServerPorts{
            .muted_until = [this](std::uint64_t connection
                           ) { return quotas_.muted_until(connection); },
            .connection_rest = [this](std::string_view ip) { return quotas_.connection_rest(ip); },
            .sasl = [this](const ListenerConfig& listener) { return sasl_.of(listener); },
            .wait_until_ready = [this](Instant deadline) { return admission_.wait_open(deadline); },
            .pair_registry = [this](const PairConfig& pair) -> const ApiRegistry& {
                return pairs_.registry_of(pair.name);
            },
            .pair_admission = [this](const PairConfig& pair
                              ) { return pairs_.admission_of(pair.name); },
            .check_not_revoked = [this](
                                     std::string_view principal, std::string_view address
                                 ) { return check_not_revoked(services_, principal, address); },
            .has_user = std::bind_front(&SaslMechanisms::has_user, &sasl_),
            .accepts_certificates =
                [this](const ListenerConfig& listener) {
                    return std::ranges::count(
                               access_.policy().certificate_listeners, listener.name
                           ) > 0;
                },
            .enforces_acls = [this] { return access_.enabled(); },
        };
    }

    // Heartbeats continue while a shortage keeps this node from storing or applying metadata, so it
    // may not learn that other brokers lead its partitions now.
    [[nodiscard]] bool may_miss_metadata() {
        const auto waited = world_.last_descriptor_wait();
        const bool waits = waited && world_.now() - *waited < kDescriptorStall;
        if (!waits && !partitions_.context().lacks_space_for_metadata()) return false;
        return std::ranges::any_of(partitions_.all(), [](const auto& entry) {
            return entry.second->has_successor();
        });
    }

    ReplicationPorts replication_ports() {
        ReplicationPorts ports = ports_.replication(controller_, partitions_);
        ports.alter_partition = [this,
                                 send = ports.alter_partition](kafka::AlterPartitionRequest request
                                ) -> Task<Result<kafka::AlterPartitionResponse>> {
            co_await step_down_.delay_isr_change();
            co_return co_await send(std::move(request));
        };
        return ports;
    }

    StepDown::Ports step_down_ports() {
        return {
            .set_wants_fence = [this](bool wanted) { lifecycle_.set_wants_fence(wanted); },
            .set_refuses_clients = [this](bool refuses) { server_.set_refuses_clients(refuses); },
            .disconnect_clients = [this] { server_.disconnect_clients(); },
            .disconnect_blocked_producers = [this] { server_.disconnect_blocked_producers(); },
            .data_disk_ms = [this] { return disks_.data_disk_ms(); },
        };
    }

    NodeHealth::Ports health_ports() {
        return {
            .is_serving = [this] { return serving_; },
            .is_out_of_connections =
                [this] { return server_.slots().free_client_descriptors() == 0; },
            .pauses_cleanup = [this] { return metadata_loss_.pauses_cleanup(); },
            .late_transactions = [this] { return late_transactions_.partitions(); },
        };
    }

    Status apply_limits() {
        SEALANE_TRY(const DescriptorPlan plan, plan_descriptors(limits_));
        server_.limit_descriptors(plan.client_connections, plan.node_connections);
        if (plan.client_connections < config_.limits.max_connections) {
            log_.info(
                "the limit of open files allows fewer connections than max.connections",
                {{"open_files", limits_.descriptors}, {"connections", plan.client_connections}}
            );
        }
        if (limits_.memory_bytes != 0) {
            log_.info(
                "buffers fit the memory limit",
                {{"memory_bytes", limits_.memory_bytes},
                 {"queued.max.request.bytes", config_.limits.in_flight_bytes},
                 {"fetch.max.bytes", config_.fetch_max_bytes}}
            );
        }
        return {};
    }

    void follow_access_policy() {
        if (!policy_.follow(services_, config_)) return;
        if (access_.restricts()) registry_.enforce_access();
        server_.review_identities();
    }

    void take_live_settings() {
        replication_.set_rates(config_.cluster.follower_throttle(), config_.cluster.scrub_bytes);
        controller_duties_.set_auto_balance(config_.cluster.auto_balance);
    }

    Task<Status> open_directory() {
        SEALANE_CO_CHECK(co_await disks_.open());
        config_.log_dir = directory_.path();
        opened_ = true;
        services_.cluster_id =
            config_.cluster_id.empty() ? directory_.cluster_id().to_string() : config_.cluster_id;
        peers_.set_cluster_id(services_.cluster_id);
        controller_duties_.set_cluster_id(services_.cluster_id);
        co_return Status{};
    }

    Disks::Ports disk_ports() {
        return {
            .unguarded = world_.unguarded(),
            .guards = world_.guards(),
            .config_of = [this](const std::string& path
                         ) { return directory_config(config_, path); },
            .metadata_settings = metadata_log_settings(),
            .on_progress = [this](const std::string& text) { told_(text); },
            .replication = replication_ports(),
            .nodes = [this] { return step_down_.nodes(); },
        };
    }

    Task<Status> open_quorum() {
        SEALANE_CO_TRY(
            PartitionLog* const log,
            co_await open_metadata_log(world_, directory_, config_.log_dir, quorum_config(config_))
        );
        quorum_.set_identity(services_.cluster_id, directory_.directory_id());
        // Its records carry the quorum's own checks: epochs, and offsets without a hole.
        log->trust_to(log->end_offset());
        std::size_t logs = 0;
        for (const LogDirectory* one : log_store_.online()) logs += one->log_count();
        if (log->end_offset() == Offset(0) && logs > 1)
            partitions_.set_history(PartitionTable::History::kReplaced);
        metadata_.open(*log);
        co_return co_await quorum_.open(*log, log->directory());
    }

    [[nodiscard]] const std::string& inter_broker_listener_name() const {
        const std::string& named = config_.cluster.inter_broker_listener;
        return named.empty() ? config_.inter_broker_listener().name : named;
    }

    Task<Status> listen() {
        SEALANE_CO_CHECK(co_await server_.bind());
        for (const ListenerConfig& listener : config_.listeners) {
            const runtime::Endpoint actual = *server_.endpoint(listener.name);
            services_.advertised.insert_or_assign(
                listener.name, listener.advertised.value_or(actual)
            );
            log_.info(
                "listening",
                {{"listener", listener.name},
                 {"address", actual.to_string()},
                 {"tls", listener.tls ? "yes" : "no"},
                 {"sasl", listener.sasl ? "yes" : "no"}}
            );
        }
        ports_.set_listener(inter_broker_listener_name());
        quorum_.set_endpoint(services_.advertised.at(config_.quorum_listener().name));
        if (config_.cluster.trusts_node_listeners) {
            log_.info(
                "no authorizer and no broker.principals: any peer on the inter-broker and "
                "controller listeners may act as a node"
            );
        }
        co_return Status{};
    }

    Task<Status> follow_image(MetadataStore::ImagePtr before, MetadataStore::ImagePtr after) {
        if (before != nullptr) exporter_figures_.count_unclean_elections(*before, *after);
        const Offset log_start = directory_.find(metadata_partition())->log_start_offset();
        const Offset applied = metadata_.applied();
        StraySearch search{config_.node_id, before, after, applied, quorum_.high_watermark()};
        if (before == nullptr || applied < log_start) {
            partitions_.set_history(co_await metadata_loss_.examine());
            search = {config_.node_id, nullptr, after, log_start, applied};
        }
        if (before == nullptr) {
            co_await partitions_.drop_duplicates(after);
            co_await note_restored_volume(partitions_, after);
        }
        LogsToKeep strays = co_await find_stray_replicas(partitions_, std::move(search));
        co_return co_await partitions_.follow(
            std::move(before), std::move(after), std::move(strays)
        );
    }

    // Registers, makes this node's partitions fit the metadata, and becomes live.
    Task<Status> join_cluster() {
        NodeIdentity identity;
        identity.cluster_id = services_.cluster_id;
        identity.directory_ids = disks_.ids();
        identity.previous_epoch = disks_.previous_epoch();
        identity.file_defaults = file_defaults_of(live_.file().topic_defaults);
        for (const ListenerConfig& listener : config_.listeners) {
            if (config_.is_controller_listener(listener.name)) continue;
            const runtime::Endpoint& at = services_.advertised.at(listener.name);
            identity.listeners.push_back({listener.name, at.host, at.port, listener.tls.has_value()}
            );
        }
        told_("waiting for the cluster's controller");
        SEALANE_CO_CHECK(co_await lifecycle_.join(std::move(identity)));
        ports_.set_broker_epoch([this] { return lifecycle_.epoch(); });
        SEALANE_CO_CHECK(co_await metadata_.follow(
            [this](MetadataStore::ImagePtr before, MetadataStore::ImagePtr after) {
                return follow_image(std::move(before), std::move(after));
            }
        ));
        replication_.start();
        disks_.start();
        services_.is_ready = true;
        for (std::size_t i = 0; i < services_.on_ready.size(); ++i) services_.on_ready[i]();
        SEALANE_CO_CHECK(co_await lifecycle_.go_live());
        addresses_.start(services_.cluster_id, inter_broker_listener_name(), [this] {
            return health_.check_quorum() && health_.check_disk();
        });
        housekeeping_.start();
        cleaner_.start();
        tier_.start();
        late_transactions_.start();
        co_return Status{};
    }

    runtime::ProcessLimits limits_;
    BrokerConfig config_;
    RetryingWorld& world_;
    runtime::Log log_;
    LogStore log_store_;
    LogDirectory& directory_ = log_store_.directory();
    ApiRegistry registry_;
    Peers peers_;
    quorum::Quorum quorum_;
    MetadataStore metadata_;
    Controller controller_duties_;
    ClusterPorts ports_;
    ControllerChannel controller_;
    PartitionTable partitions_;
    TopicTraffic topic_traffic_{partitions_};
    ExporterFigures exporter_figures_{services_, [this] {
                                          return server_.connections_by_listener();
                                      }};
    Replication replication_;
    runtime::TaskGroup tasks_;
    LiveConfig live_;
    Access access_;
    PolicyFollower policy_;
    RequestQuotas quotas_;
    ProduceOrder produce_order_;
    SaslMechanisms sasl_;
    Services services_;
    Disks disks_{services_, disk_ports()};
    AuditLog audit_{services_};
    PairListeners pairs_{services_};
    queues::Queues queues_{services_};
    ClientTable clients_{client_table_ports()};
    Server server_;
    Forwarding forwarding_;
    Admission admission_;
    BrokerLifecycle lifecycle_;
    MetadataLoss metadata_loss_{services_};
    DiskUsagePoll disk_usage_{services_};
    LateTransactions late_transactions_{services_};
    Tier tier_{services_, world_.unguarded(), [this] {
                   return metadata_loss_.pauses_cleanup_of_user_topics();
               }};
    RetentionHold hold_;
    Housekeeping housekeeping_;
    LogCleaner cleaner_;
    DiskWatch disk_watch_;
    AddressCheck addresses_;
    StepDown step_down_;
    NodeHealth health_;
    SaturationWatch saturation_{services_, world_.disk_timer(), &world_.guards()};
    identity::CertificateWatch certificates_{world_, tls_identities(config_)};
    asio_runtime::TlsFileWatch tls_files_{
        world_,
        asio_runtime::TlsFileWatch::Side::kListener,
        [this](const std::string& before, const std::string& after) {
            return names_a_broker(before) && !names_a_broker(after);
        }
    };
    std::function<void(const std::string&)> told_ = [](const std::string&) {};
    bool opened_ = false;
    bool serving_ = false;
    bool stopped_ = false;
};

Broker::Broker(runtime::World& world, BrokerConfig config)
    : world_(std::make_unique<RetryingWorld>(world)),
      impl_(std::make_unique<Impl>(*world_, std::move(config))),
      metrics_(impl_->metric_parts()) {}
Broker::~Broker() = default;

Task<Status> Broker::start() {
    return impl_->start();
}
Task<Status> Broker::recover_quorum(std::function<bool(const std::string&)> confirm) {
    return impl_->recover_quorum(std::move(confirm));
}
void Broker::on_progress(std::function<void(const std::string&)> told) {
    impl_->on_progress(std::move(told));
}
void Broker::interrupt() {
    impl_->interrupt();
}
Task<void> Broker::stop() {
    return impl_->stop();
}
runtime::Endpoint Broker::endpoint(std::string_view listener) const {
    return impl_->endpoint(listener);
}
std::string_view Broker::cluster_id() const {
    return impl_->cluster_id();
}
const runtime::MetricSource& Broker::topic_traffic() const {
    return impl_->topic_traffic();
}
ExporterFigures& Broker::exporter_figures() {
    return impl_->exporter_figures();
}
Services& Broker::services() {
    return impl_->services();
}
NodeHealth& Broker::health() {
    return impl_->health();
}
bool Broker::serving() const {
    return impl_->serving();
}

}  // namespace sealane::broker
