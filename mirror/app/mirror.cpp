#include "mirror/app/mirror.hpp"

#include "common/config/key_changes.hpp"
#include "common/config/pair_logs.hpp"
#include "common/identity/certificate_watch.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/link/leases.hpp"
#include "common/login/managed_login.hpp"
#include "common/runtime/on_shard.hpp"
#include "common/runtime/per_shard.hpp"
#include "mirror/app/link_placement.hpp"
#include "mirror/app/tls_check.hpp"
#include "mirror/backup/backup_link.hpp"
#include "mirror/control/mirror_metrics.hpp"
#include "mirror/link/heartbeat_sender.hpp"
#include "mirror/link/tls_identities.hpp"
#include "mirror/source/consumer_half.hpp"
#include "mirror/target/producer_half.hpp"
#include "mirror/transport/link_door.hpp"
#include "mirror/transport/peer_authority.hpp"
#include "mirror/witness/link_witness.hpp"

#include <algorithm>
#include <map>
#include <mutex>
#include <variant>

namespace sealane::mirror {

using runtime::Task;

namespace {

// The links of a pair replicate its coordinator logs, whatever their patterns say.
MirrorConfig with_pair_logs(MirrorConfig all) {
    for (HalfConfig& half : all.halves) {
        if (half.pair.empty() || half.topics_include.empty()) continue;
        half.topics_include.push_back(config::pair_groups_log(half.pair));
        half.topics_include.push_back(config::pair_transactions_log(half.pair));
    }
    return all;
}

client::ClientOptions client_options(const MirrorConfig& config, const ClusterAccess& access) {
    client::ClientOptions options;
    options.client_id = access.client_id.empty()
                            ? std::string(kafka::kMirrorClientIdPrefix) + config.domain
                            : access.client_id;
    options.bootstrap = access.bootstrap;
    options.tls = access.tls;
    if (access.sasl) options.sasl = login::with_tokens(*access.sasl, access.tokens);
    options.address_map = access.address_map;
    options.server_name = access.server_name;
    return options;
}

LinkStatus to_link_status(
    const ConsumerHalfStatus& half, const HalfConfig& config, Instant now, Duration stalled_after
) {
    LinkFacts facts;
    facts.state = kafka::kLinkRunning;  // as far as this half can tell
    // The target's leading mirror calls only one of the source's mirrors.
    const bool stands_by = config.standby && !half.connected;
    if (!stands_by) facts.apart_since = half.apart_since;
    facts.source = Contact{half.source_silence, ErrorCode::kNone, "", half.source_bad_address};
    if (half.source_trouble) {
        facts.source->error = half.source_trouble->code();
        facts.source->trouble = half.source_trouble->to_string();
    }
    LinkStatus status;
    status.link = half.link;
    status.role = "consumer";
    status.cluster = config.cluster;
    status.target = config.own_target();
    status.is_second_target = config.is_for_second_target();
    status.kind = name_of(config.kind);
    status.socket = half.socket;
    status.connected = half.connected;
    status.verdict = verdict_of(facts, now, stalled_after);
    if (stands_by) status.verdict = worse(status.verdict, Verdict::kStandby);
    LinkFinding why{status.verdict, half.trouble, kafka::report_code::kNoSession};
    if (half.source_silence >= stalled_after) {
        why.text = cause_of_silence("source", config.cluster, *facts.source);
        why.code = kafka::report_code::kSourceSilent;
    } else if (!half.source_bad_address.empty()) {
        why.text = cause_of_bad_address("source", config.cluster, *facts.source);
        why.code = kafka::report_code::kBadAddress;
    } else if (stands_by) {
        why.text = half.assignments > 0 ? "this mirror serves " + std::to_string(half.assignments) +
                                              " partitions, and another one leads the link"
                                        : "the target side does not call this mirror";
        why.code = kafka::report_code::kOther;
    } else if (why.text.empty() && status.verdict == Verdict::kStalled) {
        why.text = "no producer half has connected";
    }
    status.add(std::move(why));
    status.sent_bytes = half.sent_bytes;
    status.line_bytes = half.line_bytes;
    status.credit_bytes = half.credit;
    return status;
}

// Returns the changed keys of the file that apply to the whole process, and so to each link.
std::vector<std::string_view> changed_process_keys(
    const MirrorConfig& now, const MirrorConfig& next
) {
    std::vector<std::string_view> keys;
    const auto compare = [&](std::string_view key, auto member) {
        if (now.*member != next.*member) keys.push_back(key);
    };
    compare("domain", &MirrorConfig::domain);
    compare("data.dir", &MirrorConfig::data_dir);
    compare("admin.address", &MirrorConfig::admin_address);
    compare("links", &MirrorConfig::links);
    compare("rack", &MirrorConfig::rack);
    compare("shards", &MirrorConfig::shards);
    compare("topic.interval.ms", &MirrorConfig::topic_interval);
    compare("group.interval.ms", &MirrorConfig::group_interval);
    compare("stalled.after.ms", &MirrorConfig::stalled_after);
    compare("lagging.records", &MirrorConfig::lagging_records);
    compare("lagging.age.ms", &MirrorConfig::lagging_age);
    return keys;
}

Status check_reloadable(const std::vector<std::string_view>& changed_keys) {
    for (const std::string_view key : changed_keys)
        if (config::change_of_key(key) == config::FileChange::kRestart)
            return fail(ErrorCode::kBadConfig, std::string(key) + " changes with a restart only");
    return {};
}

Result<LinkDoor::Taker> taker_at(ConsumerHalf& half, const LinkDoor::Call& call) {
    if (call.is_retired) return [&half](auto stream) { half.take_retired(std::move(stream)); };
    return [&half](auto stream) { half.take(std::move(stream)); };
}

// A retired standby hears no primary, and would claim its role.
Result<LinkDoor::Taker> taker_at(LinkWitness& witness, const LinkDoor::Call& call) {
    if (call.is_retired) return fail(ErrorCode::kInvalidRequest, kRetiredSiteRefusal);
    return [&witness](auto stream) { witness.take(std::move(stream)); };
}

Result<LinkDoor::Taker> taker_at(ProducerHalf& half, const LinkDoor::Call& call) {
    if (call.is_retired) return fail(ErrorCode::kInvalidRequest, kRetiredSiteRefusal);
    if (call.site_call)
        return [&half, site_call = *call.site_call](auto stream) {
            half.offers().relay(site_call, std::move(stream));
        };
    return
        [&half, offer = *call.offer](auto stream) { half.offers().add(offer, std::move(stream)); };
}

template <class Side>
struct RunningHalf {
    HalfConfig config;
    std::unique_ptr<Side> side;
};

struct CalledHalf {
    runtime::ShardId shard;
    LinkDoor::Taker take;  // only on that shard
};

}  // namespace

class Mirror::Impl final : public runtime::MetricSource {
 public:
    Impl(runtime::World& world, MirrorConfig config)
        : world_(world), ledger_(world, config.data_dir) {
        take_config(with_pair_logs(std::move(config)));
    }

    Task<Status> start() {
        SEALANE_CO_CHECK(validate(config()));
        const Status made = co_await world_.files().make_directories(config().data_dir);
        if (!made) co_return fail(made.error().in("data.dir"));
        SEALANE_CO_TRY(lock_, co_await world_.files().lock(config().data_dir + "/.lock"));
        SEALANE_CO_CHECK(co_await ledger_.open());
        SEALANE_CO_CHECK(co_await begin_missing());
        if (config().links && config().links->address) {
            const auto current = [this]() -> const MirrorConfig& { return config(); };
            door_.emplace(world_, current, [this](const LinkDoor::Call& call) {
                return taker_for(call);
            });
            const auto open = [this] { return door_->start(); };
            SEALANE_CO_CHECK(co_await runtime::on_shard(world_, runtime::kFirstShard, open));
        }
        serving_ = true;
        co_return Status{};
    }

    Task<Status> change(MirrorConfig next) {
        next = with_pair_logs(std::move(next));
        SEALANE_CO_CHECK(validate(next));
        const std::vector<std::string_view> process_keys = changed_process_keys(config(), next);
        SEALANE_CO_CHECK(check_reloadable(process_keys));
        co_await stop_heartbeats();
        co_await change_bandwidths(producers_, next);
        co_await change_bandwidths(consumers_, next);
        const auto stays = [this, &next, &process_keys](const HalfConfig& half) {
            const auto keeps_ca = [this, &next](const std::string& peer) {
                return config().peer_trust(peer) == next.peer_trust(peer);
            };
            return process_keys.empty() &&
                   std::ranges::find(next.halves, half) != next.halves.end() &&
                   std::ranges::all_of(half.peers(), keeps_ca) &&
                   find_access(config(), half.cluster) == find_access(next, half.cluster);
        };
        co_await end_unless(producers_, stays);
        co_await end_unless(consumers_, stays);
        co_await end_unless(witnesses_, stays);
        co_await end_changed_backups(next);
        co_await waive_ended_leases(next);
        co_await take_changed_clusters(next);
        take_config(std::move(next));
        SEALANE_CO_TRY(const std::size_t begun, co_await begin_missing());
        world_.log("mirror").info(
            "configuration changed", {{"halves", config().halves.size()}, {"begun", begun}}
        );
        co_return Status{};
    }

    Task<void> stop() {
        serving_ = false;
        if (door_) co_await door_->stop();
        co_await hand_overs_.stop_and_join();
        co_await leave(producers_);
        // The clients first: their waits for a cluster that does not answer end at once, and the
        // halves need not sit them out. Nothing can interrupt a connection attempt, so all of these
        // wait for theirs at the same time.
        runtime::TaskGroup ending(world_);
        for (const auto& entry : clusters_) ending.spawn([&entry] { return entry.second->stop(); });
        spawn_ends(ending, producers_);
        spawn_ends(ending, consumers_);
        spawn_ends(ending, witnesses_);
        for (const auto& backup : backups_)
            ending.spawn([this, &backup] { return end(backup->config(), *backup); });
        co_await ending.join();
        co_await stop_heartbeats();
        co_await tls_.stop();
        lock_.reset();
    }

    [[nodiscard]] ProcessStatus status() const {
        SEALANE_ASSERT(runtime::holds_shard(runtime::kEveryShard));
        ProcessStatus status;
        status.domain = config().domain;
        status.gaps = ledger_.entries().size();
        for (const auto& half : producers_) status.links.push_back(half.side->status());
        for (const auto& half : consumers_)
            status.links.push_back(to_link_status(
                half.side->status(), half.config, world_.now(), config().stalled_after
            ));
        for (const auto& backup : backups_) status.links.push_back(backup->status());
        for (LinkStatus& link : status.links) add_tls_warning(link);
        return status;
    }

    [[nodiscard]] runtime::Endpoint socket_of(std::string_view link) const {
        const auto half = std::ranges::find_if(consumers_, [link](const auto& one) {
            return one.config.link == link;
        });
        SEALANE_ASSERT(half != consumers_.end());
        return half->side->local();
    }

    void collect(runtime::MetricSink& sink) const override {
        for (const LinkStatus& link : status().links) collect_link(link, sink);
        for (const auto& half : producers_) half.side->progress().collect(sink);
        for (const HalfConfig& half : config().halves)
            if (half.has_intermittent_peer)
                sink.gauge(
                    "sealane_mirror_peer_intermittent",
                    "1 if the site at the link's other end may be offline.",
                    1,
                    {{"link",
                      half.is_for_second_target() ? half.link + "@" + half.own_target() : half.link
                     },
                     {"role", half.role == HalfRole::kProducer ? "producer" : "consumer"},
                     {"source", half.source}}
                );
        identity::CertificateWatch(world_, tls_identities_of(config())).collect(sink);
        asio_runtime::collect_tls_problem(tls_.problem(), sink);
        std::size_t unreachable = 0;
        for (const auto& [cluster, sender] : heartbeats_) {
            const kafka::MirrorHeartbeat heartbeat = sender.heartbeat();
            unreachable += heartbeat.unreachable.size() + heartbeat.unreachable_mirrors.size();
        }
        sink.gauge(
            "sealane_mirror_unreachable_peers",
            "Live brokers, and mirrors at a pair's other sites, not reached for 10 s.",
            static_cast<double>(unreachable)
        );
    }
    [[nodiscard]] const GapLedger& ledger() const { return ledger_; }
    [[nodiscard]] bool serving() const { return serving_; }
    [[nodiscard]] Status clusters_answer() const {
        // A hub that is not ready would lose the connections of all its other sites.
        std::set<std::string_view> dialed;
        for (const auto& half : producers_)
            if (!half.config.dials()) dialed.insert(half.config.link);
        for (const LinkStatus& link : status().links) {
            const bool lost =
                (link.verdict == Verdict::kSourceLost && !dialed.contains(link.link)) ||
                link.verdict == Verdict::kTargetLost;
            if (lost) return fail(ErrorCode::kNetworkException, link.link + ": " + link.cause);
        }
        return {};
    }

 private:
    [[nodiscard]] const MirrorConfig& config() const { return *configs_.back(); }
    [[nodiscard]] static std::optional<ClusterAccess> find_access(
        const MirrorConfig& config, std::string_view cluster
    ) {
        const auto found = std::ranges::find(config.clusters, cluster, &ClusterAccess::name);
        return found == config.clusters.end() ? std::nullopt : std::optional(*found);
    }

    // `link` is the configuration of a half or of a backup.
    template <class Work>
    [[nodiscard]] std::invoke_result_t<Work&> on_shard_of(const auto& link, Work work) {
        return runtime::on_shard(world_, placement_.of(link), std::move(work));
    }
    [[nodiscard]] client::ClusterClient& client_of(const auto& link) {
        const runtime::ShardId shard = placement_.of(link);
        // On kEveryShard, the client would start connections that stay there.
        SEALANE_ASSERT(world_.waits().is_on(shard));
        return *clusters_.at({link.cluster, shard});
    }
    Task<void> leave(const std::vector<RunningHalf<ProducerHalf>>& halves) {
        for (const auto& half : halves)
            co_await on_shard_of(half.config, [&half]() -> Task<void> {
                co_return half.side->prepare_to_leave();
            });
        runtime::TaskGroup leaving(world_);
        for (const auto& half : halves)
            leaving.spawn([this, &half] {
                return on_shard_of(half.config, [&half] { return half.side->leave(); });
            });
        co_await leaving.join();
    }
    template <class Side>
    void spawn_ends(runtime::TaskGroup& tasks, const std::vector<RunningHalf<Side>>& halves) {
        for (const auto& half : halves)
            tasks.spawn([this, &half] { return end(half.config, *half.side); });
    }
    Task<void> end(const auto& link, auto& side) {
        return on_shard_of(link, [&side] { return side.stop(); });
    }

    // The heartbeats report the same for a pair.
    void add_tls_warning(LinkStatus& link) const {
        const std::lock_guard guard(tls_mutex_);
        // The check visits the CA file of every peer, so all links share its result.
        if (world_.now() >= next_tls_check_) {
            tls_problem_ = tls_.problem();
            next_tls_check_ = world_.now() + 5ms * std::ssize(config().peer_ca_files);
        }
        if (tls_problem_.empty()) return;
        const auto half = std::ranges::find(config().halves, link.link, &HalfConfig::link);
        if (half != config().halves.end() && !half->pair.empty()) return;
        link.warnings.insert(
            link.warnings.begin(),
            "TLS at the mirror of domain " + config().domain + ": the certificate " + tls_problem_
        );
        link.warning_codes[link.warnings.front()].code = kafka::report_code::kTlsFiles;
    }

    void take_config(MirrorConfig next) {
        SEALANE_ASSERT(runtime::holds_shard(runtime::kEveryShard));
        configs_.push_back(std::make_unique<const MirrorConfig>(std::move(next)));
        placement_.update(config(), world_.shard_count());
        // A client connects only when it is used.
        for (const ClusterAccess& access : config().clusters) {
            for (runtime::ShardId shard = 0; shard < world_.shard_count(); ++shard) {
                auto& client = clusters_[{access.name, shard}];
                if (client) continue;
                client = std::make_unique<client::ClusterClient>(
                    world_, client_options(config(), access)
                );
            }
        }
    }
    // Clients of clusters that are reached in another way now, or not at all.
    Task<void> take_changed_clusters(const MirrorConfig& next) {
        for (auto at = clusters_.begin(); at != clusters_.end();) {
            const std::string& name = at->first.first;
            if (find_access(config(), name) == find_access(next, name)) {
                ++at;
                continue;
            }
            co_await at->second->stop();
            at = clusters_.erase(at);
        }
    }

    void start_heartbeats() {
        for (const HalfConfig& half : config().halves) {
            if (half.pair.empty()) continue;
            if (heartbeat_id_ == 0) heartbeat_id_ = world_.rng().between(1, INT64_MAX);
            const auto entry = heartbeats_.try_emplace(
                half.cluster,
                client_of(half),
                heartbeat_id_,
                tls_identities_of(config()),
                [this] { return tls_.problem(); }
            );
            entry.first->second.add(config(), half);
        }
    }
    Task<void> stop_heartbeats() {
        auto ended = std::exchange(heartbeats_, {});
        for (auto& [cluster, sender] : ended) co_await sender.stop();
    }

    Task<void> end_changed_backups(const MirrorConfig& next) {
        const bool ends_all = !changed_process_keys(config(), next).empty();
        std::vector<std::unique_ptr<BackupLink>> ended;
        for (std::unique_ptr<BackupLink>& backup : backups_) {
            const std::string& cluster = backup->config().cluster;
            if (ends_all || std::ranges::count(next.backups, backup->config()) == 0 ||
                find_access(config(), cluster) != find_access(next, cluster))
                ended.push_back(std::move(backup));
        }
        std::erase(backups_, nullptr);
        for (const auto& backup : ended) co_await end(backup->config(), *backup);
    }

    // No mirror would renew the lease of a link that is taken out of the file, or confirm its
    // records. A standby with automatic failover takes over instead, so only the lease prevents a
    // second primary, until `sealane topology apply` has paused the standby and released the link.
    Task<void> waive_ended_leases(const MirrorConfig& next) {
        for (const HalfConfig& half : config().halves) {
            const bool stays =
                std::ranges::find(next.halves, half.link, &HalfConfig::link) != next.halves.end();
            if (stays || half.role != HalfRole::kConsumer || half.automatic_failover) continue;
            const Status waived = co_await on_shard_of(half, [&] { return waive(half); });
            if (!waived)
                world_.log("mirror").error(
                    "the source still waits for a link that was removed: run sealane cluster "
                    "release",
                    {{"link", half.link}, {"error", waived.error()}}
                );
        }
    }

    Task<Status> waive(const HalfConfig& half) {
        client::ClusterClient& source = client_of(half);
        const Instant deadline = world_.now() + kPatience;
        if (half.is_synchronous())
            SEALANE_CO_CHECK(co_await client::end_sync(source, half.link, deadline));
        if (half.lease <= Duration(0)) co_return Status{};
        co_return co_await client::waive_lease(source, half.link, deadline);
    }

    [[nodiscard]] Result<LinkDoor::Taker> taker_for(const LinkDoor::Call& call) {
        SEALANE_TRY(const CalledHalf called, half_for(call));
        return [this, call, shard = called.shard](std::unique_ptr<runtime::Stream> stream) {
            const auto moved = std::make_shared<decltype(stream)>(std::move(stream));
            hand_overs_.spawn_on(
                shard,
                [this, call, moved, admitted_by = &config()]() -> Task<void> {
                    // If a reload has overtaken the connection, its peer must call again.
                    const auto half = half_for(call);
                    if (!half || admitted_by != &config() || !runtime::holds_shard(half->shard))
                        co_return (*moved)->close();
                    half->take(std::move(*moved));
                }
            );
        };
    }
    [[nodiscard]] Result<CalledHalf> half_for(const LinkDoor::Call& call) const {
        if (call.offer || call.site_call) return half_for(producers_, call);
        return call.for_witness ? half_for(witnesses_, call) : half_for(consumers_, call);
    }
    template <class Side>
    [[nodiscard]] Result<CalledHalf> half_for(
        const std::vector<RunningHalf<Side>>& halves, const LinkDoor::Call& call
    ) const {
        for (const auto& [half, side] : halves) {
            const bool other_cluster = !call.source.empty() && call.source != half.cluster;
            if (half.peer.empty() || half.dials() || half.link != call.link || other_cluster)
                continue;
            // A caller that names no target is the first one, before its own file has changed.
            if (!half.target_pair.empty() &&
                half.own_target() != (call.target.empty() ? half.target_pair[0] : call.target))
                continue;
            const bool is_other =
                call.for_witness && !half.other_peer.empty() && half.other_peer == call.principal;
            if (half.peer == call.principal || is_other) {
                SEALANE_TRY(LinkDoor::Taker take, taker_at(*side, call));
                return CalledHalf{placement_.of(half), std::move(take)};
            }
            return fail(
                ErrorCode::kClusterAuthorizationFailed,
                "link " + call.link + " is for " + half.peer + ", not for " + call.principal
            );
        }
        if (call.offer || call.site_call)
            return fail(
                ErrorCode::kNotFound, "no link " + call.link + " with dial: source ends here"
            );
        return fail(
            ErrorCode::kNotFound,
            "no link " + call.link + (call.for_witness ? " has its witness here" : " begins here")
        );
    }
    [[nodiscard]] bool runs(const HalfConfig& half) const {
        const auto is_it = [&half](const auto& one) { return one.config == half; };
        return std::ranges::any_of(producers_, is_it) || std::ranges::any_of(consumers_, is_it) ||
               std::ranges::any_of(witnesses_, is_it);
    }
    // The halves of the configuration that do not run yet; how many.
    Task<Result<std::size_t>> begin_missing() {
        warn_of_unbound_peers(world_, config());
        tls_.watch(config(), tls_identities_of(config()));
        co_await runtime::on_shard(world_, LinkPlacement::kPairShard, [this]() -> Task<void> {
            co_return start_heartbeats();
        });
        std::size_t begun = 0;
        for (const HalfConfig& half : config().halves) {
            if (runs(half)) continue;
            SEALANE_CO_CHECK(co_await begin(half));
            ++begun;
        }
        for (const BackupConfig& backup : config().backups) {
            const auto is_it = [&backup](const auto& one) { return one->config() == backup; };
            if (std::ranges::any_of(backups_, is_it)) continue;
            co_await on_shard_of(backup, [&]() -> Task<void> {
                const HalfContext context{world_, config(), {}, client_of(backup), near_.local()};
                co_return create<BackupLink>(context, backup, ledger_).start();
            });
            backups_.push_back(take_created<BackupLink>());
            ++begun;
        }
        co_return begun;
    }
    Task<Status> begin(const HalfConfig& half) {
        Status started = co_await on_shard_of(half, [&] { return create_and_start(half); });
        if (half.role == HalfRole::kConsumer) {
            consumers_.push_back({half, take_created<ConsumerHalf>()});
        } else if (half.role == HalfRole::kWitness) {
            witnesses_.push_back({half, take_created<LinkWitness>()});
        } else {
            producers_.push_back({half, take_created<ProducerHalf>()});
        }
        co_return started;
    }
    Task<Status> create_and_start(const HalfConfig& half) {
        const HalfContext context{world_, config(), half, client_of(half), near_.local()};
        if (half.role == HalfRole::kConsumer) {
            const auto current = [this]() -> const MirrorConfig& { return config(); };
            auto& side = create<ConsumerHalf>(SourceContext{context, targets_.local(), current});
            co_return co_await side.start();
        }
        if (half.role == HalfRole::kWitness)
            co_return co_await create<LinkWitness>(context).start();
        create<ProducerHalf>(context, ledger_).start([this](LinkStatus& link) {
            add_tls_warning(link);
        });
        co_return Status{};
    }
    template <class Side, class... Arguments>
    Side& create(Arguments&&... arguments) {
        return *created_.emplace<std::unique_ptr<Side>>(
            std::make_unique<Side>(std::forward<Arguments>(arguments)...)
        );
    }
    template <class Side>
    std::unique_ptr<Side> take_created() {
        return std::move(std::get<std::unique_ptr<Side>>(created_));
    }
    // A half in which only the limit has changed keeps running.
    template <class Side>
    Task<void> change_bandwidths(std::vector<RunningHalf<Side>>& halves, const MirrorConfig& next) {
        for (RunningHalf<Side>& half : halves) {
            for (const HalfConfig& wanted : next.halves) {
                if (wanted.link != half.config.link || wanted.bandwidth == half.config.bandwidth)
                    continue;
                HalfConfig changed = half.config;
                changed.bandwidth = wanted.bandwidth;
                if (changed != wanted) continue;
                half.config = std::move(changed);
                co_await on_shard_of(half.config, [&]() -> Task<void> {
                    co_return half.side->set_bandwidth(wanted.bandwidth);
                });
            }
        }
    }
    // Who asks for the status meanwhile finds those that stay.
    template <class Side, class Stays>
    Task<void> end_unless(std::vector<RunningHalf<Side>>& halves, Stays stays) {
        std::vector<RunningHalf<Side>> ended;
        for (RunningHalf<Side>& half : halves)
            if (!stays(half.config)) ended.push_back(std::move(half));
        std::erase_if(halves, [](const RunningHalf<Side>& half) { return half.side == nullptr; });
        if constexpr (std::is_same_v<Side, ProducerHalf>) co_await leave(ended);
        for (const RunningHalf<Side>& half : ended) co_await end(half.config, *half.side);
    }

    // All that there were: halves go on with the one that they began with.
    std::vector<std::unique_ptr<const MirrorConfig>> configs_;
    runtime::World& world_;
    std::unique_ptr<runtime::FileLock> lock_;
    GapLedger ledger_;
    LinkPlacement placement_;
    TlsCheck::Clusters clusters_;
    TlsCheck tls_{world_, clusters_};
    mutable std::mutex tls_mutex_;  // for the next two
    mutable std::string tls_problem_;
    mutable Instant next_tls_check_;
    std::int64_t heartbeat_id_ = 0;
    std::map<std::string, HeartbeatSender> heartbeats_;  // by cluster
    runtime::PerShard<NearHalves> near_{world_};
    runtime::PerShard<TargetReports> targets_{world_};
    std::vector<RunningHalf<ConsumerHalf>> consumers_;
    std::vector<RunningHalf<ProducerHalf>> producers_;
    std::vector<RunningHalf<LinkWitness>> witnesses_;
    std::vector<std::unique_ptr<BackupLink>> backups_;
    // What is starting on its shard and is not listed yet. It must outlive its tasks in a crash, so
    // no coroutine frame can own it.
    std::variant<
        std::unique_ptr<ConsumerHalf>,
        std::unique_ptr<ProducerHalf>,
        std::unique_ptr<LinkWitness>,
        std::unique_ptr<BackupLink>>
        created_;
    runtime::TaskGroup hand_overs_{world_};
    std::optional<LinkDoor> door_;
    bool serving_ = false;
};

Mirror::Mirror(runtime::World& world, MirrorConfig config)
    : impl_(std::make_unique<Impl>(world, std::move(config))) {}
Mirror::~Mirror() = default;

Task<Status> Mirror::start() {
    return impl_->start();
}
Task<Status> Mirror::change(MirrorConfig next) {
    return impl_->change(std::move(next));
}
Task<void> Mirror::stop() {
    return impl_->stop();
}
ProcessStatus Mirror::status() const {
    return impl_->status();
}
const std::vector<GapEntry>& Mirror::gaps() const {
    return impl_->ledger().entries();
}
const runtime::MetricSource& Mirror::metrics() const {
    return *impl_;
}
bool Mirror::serving() const {
    return impl_->serving();
}
Status Mirror::clusters_answer() const {
    return impl_->clusters_answer();
}
runtime::Endpoint Mirror::socket_of(std::string_view link) const {
    return impl_->socket_of(link);
}

}  // namespace sealane::mirror
