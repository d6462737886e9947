#include "topology/cluster/cluster_health.hpp"

#include "common/kafka/messages/broker_conditions.hpp"
#include "topology/judge/reported_texts.hpp"

#include <algorithm>
#include <set>

namespace sealane::topology {

namespace {

constexpr std::size_t kNamed = 5;  // partitions that a finding names
constexpr std::size_t kUsualReplicas = 3;
constexpr std::string_view kMissingVoteKind = "missing-vote";
constexpr const char* kQuorumAdvice =
    "start a majority of the voters; if their disks are lost, stop a surviving voter and run "
    "sealane-broker --config=FILE --recover_quorum on it";

std::string first_names(const std::vector<TopicPartition>& partitions) {
    std::string text;
    for (std::size_t i = 0; i < std::min(kNamed, partitions.size()); ++i)
        text += (i == 0 ? "" : ", ") + partitions[i].to_string();
    if (partitions.size() > kNamed)
        text += " and " + std::to_string(partitions.size() - kNamed) + " more";
    return text;
}

std::string count_of(std::size_t count, const std::string& thing) {
    return std::to_string(count) + " " + thing + (count == 1 ? "" : "s");
}

class Judge {
 public:
    explicit Judge(const ClusterState& state) : state_(state) {}

    ClusterHealth run() {
        sort_partitions();
        judge_commit_faults();
        judge_quorum();
        for (const ClusterBroker& broker : state_.brokers) {
            for (const ReportedCondition& condition : broker.conditions) {
                if (condition.kind == kMissingVoteKind && state_.quorum &&
                    state_.quorum->voter(broker.id) != nullptr) {
                    judge_vote_of_other_disk(broker);
                } else {
                    judge_condition(broker.id, condition);
                }
            }
        }
        judge_partitions();
        judge_replicas();
        judge_brokers();
        judge_links();
        judge_restores();
        for (const auto severity :
             {ClusterVerdict::kUnavailable, ClusterVerdict::kDegraded, ClusterVerdict::kHealthy}) {
            for (const HealthFinding& finding : found_) {
                if (finding.severity == severity) health_.findings.push_back(finding);
            }
        }
        if (!health_.findings.empty()) health_.verdict = health_.findings.front().severity;
        return std::move(health_);
    }

 private:
    [[nodiscard]] std::string line_of(const SuggestedCommand& command) const {
        return command.text({}) + access_text();
    }
    [[nodiscard]] std::string access_text() const {
        return state_.access.empty() ? "" : " " + state_.access;
    }
    void find(
        ClusterVerdict severity,
        std::string kind,
        std::string what,
        std::string advice,
        std::optional<SuggestedCommand> command = std::nullopt
    ) {
        std::string next = command ? advice + ": " + line_of(*command) : advice;
        found_.push_back(
            {severity,
             std::move(kind),
             std::move(what),
             std::move(next),
             std::move(advice),
             std::move(command)}
        );
    }

    // The in-sync members among those that the partition shall keep.
    static std::size_t in_sync_of_target(const ClusterPartition& partition) {
        const auto target = partition.target();
        return static_cast<std::size_t>(std::ranges::count_if(target, [&](BrokerId id) {
            return std::ranges::find(partition.in_sync, id) != partition.in_sync.end();
        }));
    }

    void sort_partitions() {
        for (const ClusterPartition& partition : state_.partitions) {
            const bool moves = !partition.adding.empty() || !partition.removing.empty();
            if (moves) ++health_.moving;
            if (partition.leader == kNoBroker) {
                health_.leaderless.push_back(partition.id);
            } else if (partition.in_sync.size() < partition.effective_min_in_sync()) {
                health_.under_min_in_sync.push_back(partition.id);
            } else if (in_sync_of_target(partition) + partition.adding.size() <
                       partition.target().size()) {
                // Replicas that are on their way are not missing.
                health_.under_replicated.push_back(partition.id);
            }
        }
    }

    // Whether clients are refused: the broker leads one of the partitions, or no broker does. No
    // partitions stands for all that it holds.
    [[nodiscard]] bool refuses_clients(BrokerId broker, const std::vector<TopicPartition>& which)
        const {
        const auto depends = [broker](const ClusterPartition& partition) {
            return partition.leader == broker ||
                   (partition.leader == kNoBroker && partition.has_replica(broker));
        };
        if (which.empty()) return std::ranges::any_of(state_.partitions, depends);
        return std::ranges::any_of(which, [&](const TopicPartition& id) {
            const ClusterPartition* partition = state_.partition(id);
            return partition != nullptr && depends(*partition);
        });
    }

    // Why a running node cannot commit, as any broker reports it. Null if none does.
    [[nodiscard]] const ReportedCondition* commit_fault(BrokerId node) const {
        for (const ClusterBroker& broker : state_.brokers) {
            for (const ReportedCondition& reported : broker.conditions) {
                if (kafka::condition::names_its_broker(reported.kind) &&
                    is_about_node(reported, node))
                    return &reported;
            }
        }
        return nullptr;
    }

    void judge_commit_faults() {
        std::set<BrokerId> nodes;
        for (const ClusterBroker& broker : state_.brokers) nodes.insert(broker.id);
        if (state_.quorum) {
            for (const QuorumNode& voter : state_.quorum->voters) nodes.insert(voter.id);
        }
        for (const BrokerId node : nodes) {
            const ReportedCondition* fault = commit_fault(node);
            if (fault == nullptr) continue;
            const bool is_stalled = fault->kind == kafka::condition::kDiskStalled;
            const std::string check = is_stalled
                                          ? "check its volume and the kernel log"
                                          : "check the network and firewalls between the nodes";
            find(
                is_stalled && refuses_clients(node, {}) ? ClusterVerdict::kUnavailable
                                                        : ClusterVerdict::kDegraded,
                fault->kind,
                fault->message,
                check + "; the broker recovers without a restart"
            );
        }
    }

    // The broker itself cannot tell whether its disk is the new one or a retired one.
    void judge_vote_of_other_disk(const ClusterBroker& broker) {
        find(
            ClusterVerdict::kDegraded,
            std::string(kMissingVoteKind),
            "broker " + std::to_string(broker.id.value) + " runs at " + broker.address +
                ", but its vote in the metadata quorum belongs to another disk",
            "if that host was replaced, stop the broker there. If it has a new disk and this "
            "lasts, replace the vote with sealane cluster voter remove, then voter add"
        );
    }

    void judge_cluster_condition(const ReportedCondition& reported) {
        if (std::ranges::count(found_, reported.kind, &HealthFinding::kind) > 0) return;
        const std::string advice =
            reported.kind == kafka::condition::kFewVoters
                ? "start the other voters, or remove them from every node's file"
                : "a quorum recovery or a restored voter can revert settings, so check each "
                  "topic's retention and cleanup.policy, then run: " +
                      line_of({"cluster config set", {}, {{"unset", "sealane.log.cleanup.paused"}}}
                      );
        find(ClusterVerdict::kDegraded, reported.kind, reported.message, advice);
    }

    [[nodiscard]] std::string free_space_advice(BrokerId broker, const ReportedCondition& reported)
        const {
        // Only a broker with several disks names partitions.
        if (!reported.partitions.empty())
            return "move replicas to the broker's other disks: " +
                   line_of({"cluster disk balance", {std::to_string(broker.value)}}) + "; or " +
                   free_space_advice(broker, {});
        if (!state_.standby_of.empty())
            return "enlarge the disk, or delete a topic or lower its retention at the primary of "
                   "pair " +
                   state_.standby_of +
                   ", which this standby follows; see: " + SuggestedCommand{"status"}.text();
        return "enlarge the disk, delete a topic, or lower retention: sealane topic set TOPIC "
               "retention.ms=MS" +
               access_text();
    }

    void judge_offline_disk(BrokerId broker, const ReportedCondition& reported) {
        const std::string id = std::to_string(broker.value);
        std::string text = "broker " + id + ": " + reported.message;
        const bool has_replicas = !reported.partitions.empty();
        if (has_replicas)
            text += "; offline: " + count_of(reported.partitions.size(), "replica") + " (" +
                    first_names(reported.partitions) + ")";
        std::vector<TopicPartition> down = reported.partitions;
        std::erase_if(down, [&](const TopicPartition& one) {
            return !refuses_clients(broker, {one});
        });
        if (!down.empty())
            text += "; unavailable: " + count_of(down.size(), "partition") + " (" +
                    first_names(down) + ")";
        find(
            down.empty() ? ClusterVerdict::kDegraded : ClusterVerdict::kUnavailable,
            reported.kind,
            text,
            "a disk that only hung returns by itself. If you can repair it, mount it or put it "
            "back into log.dirs, do so and restart the broker. "
            "Otherwise mount an empty one, and run: " +
                line_of({"cluster disk replace", {id, "DIRECTORY"}}) +
                "; or use the other disks with sealane cluster disk abandon"
        );
    }

    void judge_condition(BrokerId broker, const ReportedCondition& reported) {
        namespace kind = kafka::condition;
        if (kind::names_its_broker(reported.kind)) return;
        if (reported.kind == kind::kCleanupPaused || reported.kind == kind::kFewVoters)
            return judge_cluster_condition(reported);
        if (reported.kind == kind::kDiskOffline) return judge_offline_disk(broker, reported);
        const std::string free_space = free_space_advice(broker, reported);
        const auto blocking = refuses_clients(broker, reported.partitions)
                                  ? ClusterVerdict::kUnavailable
                                  : ClusterVerdict::kDegraded;
        const auto say = [&](ClusterVerdict severity, const std::string& what, std::string next) {
            const std::string who = "broker " + std::to_string(broker.value) + ": ";
            find(severity, reported.kind, who + what, std::move(next));
        };
        const std::string partitions = count_of(reported.partitions.size(), "partition") + " (" +
                                       first_names(reported.partitions) + ")";
        if (reported.kind == kind::kDiskFull) {
            say(blocking, reported.message, free_space);
        } else if (reported.kind == kind::kDiskFilling) {
            say(ClusterVerdict::kHealthy, reported.message, free_space);
        } else if (kind::is_sent_as_warning(reported.kind)) {
            say(ClusterVerdict::kHealthy, reported.message, advice_for_process(reported));
        } else if (reported.kind == kind::kDiskReadOnly) {
            say(blocking, reported.message, "check the kernel log, and make the disk writable");
        } else if (reported.kind == kind::kLogOffline) {
            say(blocking,
                "offline log in " + partitions + ": " + reported.message,
                "fix the cause; after a disk error, restart the broker");
        } else if (reported.kind == kind::kLogDamaged) {
            say(blocking,
                "damaged log in " + partitions + ": " + reported.message,
                "it is repaired from the other replicas, so start any that are down; if it is the "
                "only replica, "
                "restore its files, or create the file accept-loss in its directory and restart "
                "the broker, which keeps the intact records");
        } else if (reported.kind == kind::kRecordsLost || reported.kind == kind::kRecordsSetAside) {
            say(reported.kind == kind::kRecordsLost ? ClusterVerdict::kDegraded
                                                    : ClusterVerdict::kHealthy,
                reported.message,
                "on that broker's host, save what you need with `sealane cluster read-set-aside "
                "DIRECTORY`, then delete the directory");
        } else if (reported.kind == kind::kDefaultsDiffer) {
            say(ClusterVerdict::kHealthy,
                reported.message,
                "give all brokers the same value and restart them; until then, cleanup removes "
                "only what every broker's file allows");
        } else if (reported.kind == kind::kLateTransaction) {
            say(ClusterVerdict::kDegraded,
                "read_committed consumers are blocked in " + partitions + ": " + reported.message,
                "if its coordinator has lost it, run: " + line_of({"transaction abort-hanging"}));
        } else if (reported.kind == kind::kFutureTimestamp) {
            say(ClusterVerdict::kHealthy,
                "retention is held back in " + partitions + ": " + reported.message,
                "check that broker's clock; if it is right, delete the records up to and including "
                "that offset, or set retention.bytes");
        } else if (reported.kind == kind::kClockSkew) {
            say(ClusterVerdict::kHealthy, reported.message, "synchronize the clocks of the hosts");
        } else if (reported.kind == kind::kAuditDelayed) {
            say(ClusterVerdict::kHealthy, reported.message, "");
        } else if (reported.kind == kind::kLinkUnreadable) {
            say(ClusterVerdict::kUnavailable,
                reported.message,
                "run the version that wrote it, or discard it with: sealane cluster release LINK");
        } else {
            say(ClusterVerdict::kDegraded, reported.message, advice_for_process(reported));
        }
    }

    [[nodiscard]] static std::string advice_for_process(const ReportedCondition& reported) {
        namespace kind = kafka::condition;
        if (reported.kind == kind::kMetadataFailed) return "fix the cause, then restart the broker";
        if (reported.kind == kind::kUpkeepOverdue)
            return "look for errors in the broker's log, and check whether its disk is saturated";
        if (reported.kind == kind::kTierUnreachable)
            return "check the tier's store, its credentials and the network; the broker keeps the "
                   "segments and retries";
        if (reported.kind == kind::kTierBehind)
            return "fix the cause; for slow uploads, check the store's bandwidth and "
                   "remote.log.manager.copy.max.bytes.per.second";
        if (reported.kind == kind::kTierDamaged)
            return "check that no lifecycle rule deletes or archives the tier's objects";
        if (reported.kind == kind::kRepairLacksSpace)
            return "free that space, or reassign the partition; if the other replicas are intact, "
                   "you can also delete that directory while the broker is stopped";
        if (reported.kind == kind::kConnections)
            return "close idle clients, or raise max.connections";
        if (reported.kind == kind::kFileDescriptors)
            return "close idle clients, or raise the limit (LimitNOFILE, ulimit -Hn)";
        if (is_about_address(reported))
            return "check that broker's advertised address (advertised.listeners), DNS and "
                   "firewalls";
        if (reported.kind == kind::kAuditBlocked)
            return "fix the cause, and the broker stores them";
        if (reported.kind == kind::kTlsFiles)
            return "correct the broker's TLS files before its next restart";
        if (reported.kind == kind::kMemory) return "raise the memory limit";
        if (reported.kind == kind::kDiskAbandoned)
            return "remove it from log.dirs, or mount an empty disk and run sealane cluster disk "
                   "replace";
        if (reported.kind == kind::kDiskMoveBlocked)
            return "fix the cause, and the broker tries again within 30 s";
        if (reported.kind == kind::kDiskSaturated)
            return "give the volume more IOPS or throughput, raise the producers' linger.ms, or "
                   "add brokers and reassign partitions to them";
        if (reported.kind == kind::kShardSaturated)
            return "raise the producers' linger.ms and batch.size; add cores or brokers, or "
                   "partitions if only one shard is busy";
        return "";  // a condition of a newer broker
    }

    [[nodiscard]] static bool is_about_address(const ReportedCondition& reported) {
        return reported.kind == kafka::condition::kWrongAddress ||
               reported.kind == kafka::condition::kUnreachableAddress;
    }
    [[nodiscard]] static bool misses_peer(const ClusterBroker& broker) {
        return std::ranges::any_of(broker.conditions, is_about_address);
    }

    [[nodiscard]] static bool cannot_write(const ClusterBroker& broker) {
        return std::ranges::any_of(broker.conditions, [](const ReportedCondition& reported) {
            return reported.kind == kafka::condition::kDiskFull ||
                   reported.kind == kafka::condition::kDiskReadOnly ||
                   reported.kind == kafka::condition::kDiskOffline ||
                   reported.kind == kafka::condition::kLogOffline ||
                   reported.kind == kafka::condition::kMetadataFailed;
        });
    }

    // What to do about the brokers whose replicas of these partitions are missing.
    [[nodiscard]] std::string advice_for(const std::vector<TopicPartition>& which) const {
        std::set<BrokerId> missing;
        bool needs_election = false;
        for (const TopicPartition& id : which) {
            const ClusterPartition* partition = state_.partition(id);
            if (partition == nullptr) continue;
            const auto is_damaged = [&](BrokerId replica) {
                const ClusterBroker* broker = state_.broker(replica);
                return broker != nullptr && !broker->fenced &&
                       contains(partition->offline, replica);
            };
            needs_election |= partition->leader == kNoBroker && partition->in_sync.empty() &&
                              std::ranges::all_of(partition->eligible, is_damaged);
            for (const BrokerId replica : partition->replicas) {
                if (partition->leader == kNoBroker || !contains(partition->in_sync, replica))
                    missing.insert(replica);
            }
        }
        std::vector<BrokerId> down;
        std::vector<BrokerId> blocked;
        std::vector<BrokerId> behind;
        std::vector<BrokerId> isolated;
        std::vector<BrokerId> cut_off;
        const bool bad_address = std::ranges::any_of(state_.brokers, misses_peer);
        for (const BrokerId id : missing) {
            const ClusterBroker* broker = state_.broker(id);
            const bool runs = broker != nullptr && !broker->fenced;
            if (runs && bad_address && (misses_peer(*broker) || !broker->unreachable.empty())) {
                isolated.push_back(id);
            } else if (const ReportedCondition* fault = commit_fault(id)) {
                (fault->kind == kafka::condition::kDiskStalled ? blocked : cut_off).push_back(id);
            } else if (!runs || !broker->unreachable.empty()) {
                down.push_back(id);
            } else {
                (cannot_write(*broker) ? blocked : behind).push_back(id);
            }
        }
        std::string advice;
        const auto add = [&advice](const char* before, const auto& ids, const char* after) {
            if (ids.empty()) return;
            advice += before + std::string(ids.size() == 1 ? "broker " : "brokers ") +
                      id_list(ids) + after + "; ";
        };
        add("start ", down, "");
        add("fix the storage of running ", blocked, "");
        add("fix the advertised address or the network of running ", isolated, "");
        add("fix the network of running ", cut_off, "");
        if (needs_election) {
            advice +=
                "if a partition stays without a leader although all brokers run, review "
                "`sealane cluster elect --unclean" +
                access_text() + "`; ";
        } else {
            add("wait for running ", behind, " to catch up");
        }
        return advice + "see";
    }

    void judge_partitions() {
        const auto say = [this](
                             ClusterVerdict severity,
                             const std::string& kind,
                             const std::vector<TopicPartition>& which,
                             const std::string& meaning
                         ) {
            if (which.empty()) return;
            find(
                severity,
                kind,
                count_of(which.size(), "partition") + " " + meaning + ": " + first_names(which),
                advice_for(which),
                SuggestedCommand{"cluster brokers"}
            );
        };
        say(ClusterVerdict::kUnavailable,
            "leaderless",
            health_.leaderless,
            "without a leader, neither readable nor writable");
        say(ClusterVerdict::kUnavailable,
            "under-min-isr",
            health_.under_min_in_sync,
            "below min.insync.replicas, where acks=all is refused");
        say(ClusterVerdict::kDegraded,
            "under-replicated",
            health_.under_replicated,
            "with replicas out of sync");
    }

    // Partitions that stop with one broker although others could hold them, too.
    void judge_replicas() {
        std::vector<BrokerId> active;
        for (const ClusterBroker& broker : state_.brokers) {
            if (!broker.fenced) active.push_back(broker.id);
        }
        if (active.size() < 2) return;
        // New replicas would copy a damaged log, and its files could no longer be restored.
        std::set<TopicPartition> damaged;
        for (const ClusterBroker& broker : state_.brokers) {
            for (const ReportedCondition& condition : broker.conditions) {
                if (condition.kind == kafka::condition::kLogDamaged)
                    damaged.insert(condition.partitions.begin(), condition.partitions.end());
            }
        }
        std::vector<TopicPartition> internal;
        std::vector<TopicPartition> others;
        for (const ClusterPartition& partition : state_.partitions) {
            const auto target = partition.target();
            const auto is_elsewhere = [&target](BrokerId id) {
                return std::ranges::find(target, id) == target.end();
            };
            const bool stops = target.size() <= partition.effective_min_in_sync();
            if (!stops || damaged.contains(partition.id) ||
                std::ranges::none_of(active, is_elsewhere))
                continue;
            (partition.internal ? internal : others).push_back(partition.id);
        }
        const std::size_t replicas = std::min(kUsualReplicas, active.size());
        say_few(
            ClusterVerdict::kDegraded, "and groups or transactions with them", internal, replicas
        );
        say_few(ClusterVerdict::kHealthy, "", others, replicas);
    }
    void say_few(
        ClusterVerdict severity,
        const std::string& meaning,
        const std::vector<TopicPartition>& which,
        std::size_t replicas
    ) {
        if (which.empty()) return;
        std::string topics;
        std::size_t named = 0;
        for (std::size_t i = 0; i < which.size() && named < kNamed; ++i) {
            if (i != 0 && which[i].topic == which[i - 1].topic) continue;
            topics += (named == 0 ? "" : ",") + which[i].topic;
            ++named;
        }
        find(
            severity,
            "few-replicas",
            count_of(which.size(), "partition") + " would be unavailable without one broker" +
                (meaning.empty() ? "" : ", " + meaning) + ": " + first_names(which),
            "add replicas",
            SuggestedCommand{
                "cluster reassign plan",
                {},
                {{"replication-factor", std::to_string(replicas)},
                 {"topic", topics},
                 {"to", "plan.json"}}
            }
        );
        found_.back().next += ", then " + line_of({"cluster reassign apply", {"plan.json"}});
    }

    [[nodiscard]] std::string lost_broker_advice(BrokerId id) const {
        if (!contains(state_.declared, id)) return "start it, or move its replicas away";
        return "start it, or replace its host in the topology file and run `sealane topology "
               "apply`. If there is a spare broker, you can also move its replicas away";
    }

    void judge_brokers() {
        for (const ClusterBroker& broker : state_.brokers) {
            const std::string id = std::to_string(broker.id.value);
            if (!broker.unreachable.empty()) {
                find(
                    ClusterVerdict::kDegraded,
                    "broker",
                    "broker " + id + " at " + broker.address +
                        " does not answer: " + broker.unreachable,
                    "check that it runs, and that this machine can reach its advertised address"
                );
            }
            if (!broker.fenced) continue;
            health_.fenced.push_back(broker.id);
            if (commit_fault(broker.id) != nullptr) continue;
            find(
                ClusterVerdict::kDegraded,
                "broker",
                "broker " + id + " at " + broker.address + " is fenced: it does not answer",
                lost_broker_advice(broker.id),
                SuggestedCommand{"cluster drain", {id}}
            );
        }
        // Replicas on a broker that is not even registered will never come back by themselves.
        std::vector<BrokerId> absent = state_.unregistered();
        for (const auto& [id, load] : broker_loads(state_)) {
            if (state_.broker(id) != nullptr || load.holds == 0) continue;
            std::erase(absent, id);
            const std::string text = std::to_string(id.value);
            find(
                ClusterVerdict::kDegraded,
                "broker",
                "broker " + text + " holds " +
                    count_of(static_cast<std::size_t>(load.holds), "replica") +
                    " and is not registered",
                lost_broker_advice(id),
                SuggestedCommand{"cluster drain", {text}}
            );
        }
        for (const BrokerId id : absent)
            find(
                ClusterVerdict::kDegraded,
                "broker",
                "broker " + std::to_string(id.value) +
                    " is in the topology file, but not registered",
                "start it, or remove it from the file"
            );
        if (state_.brokers.empty())
            find(ClusterVerdict::kUnavailable, "broker", "no broker is registered", "");
    }

    void judge_links() {
        for (const ExpiredForLink& expired : state_.expired) {
            find(
                ClusterVerdict::kDegraded,
                "link",
                count_of(static_cast<std::size_t>(expired.records), "record") +
                    " expired before link " + expired.link +
                    " replicated them: " + first_names(expired.partitions),
                "start its mirrors, and set on_gap: ledger if it stops at the gap; if the link has "
                "been removed",
                SuggestedCommand{"cluster release", {expired.link}}
            );
        }
    }

    void judge_restores() {
        const std::vector<std::string>& topics = state_.being_restored;
        if (!state_.restores_error.empty())
            find(
                ClusterVerdict::kHealthy,
                "restore",
                "it is unknown whether a restore is unfinished: " + state_.restores_error,
                "rerun the command with a longer --timeout"
            );
        if (topics.empty()) return;
        find(
            ClusterVerdict::kHealthy,
            "restore",
            "records may be missing because of the unfinished restore of " + topics.front() +
                (topics.size() > 1 ? " and " + count_of(topics.size() - 1, "more topic") : ""),
            "unless it is running, rerun `sealane backup restore` at the primary"
        );
    }

    void judge_quorum() {
        if (!state_.quorum) {
            if (state_.quorum_error.empty()) return;
            find(
                ClusterVerdict::kUnavailable,
                "quorum",
                "the metadata quorum does not answer (" + state_.quorum_error +
                    "): no topic can be created and no leader elected; partitions that have a "
                    "leader are still served",
                kQuorumAdvice
            );
            return;
        }
        const QuorumState& quorum = *state_.quorum;
        if (quorum.leader == kNoBroker) {
            find(
                ClusterVerdict::kUnavailable,
                "quorum",
                "the metadata quorum has no leader",
                kQuorumAdvice
            );
            return;
        }
        std::vector<BrokerId> silent;
        for (const QuorumNode& node : quorum.voters) {
            if (quorum.is_silent(node)) silent.push_back(node.id);
        }
        if (silent.empty()) return;
        const bool all_run = std::ranges::all_of(silent, [this](BrokerId id) {
            return commit_fault(id) != nullptr;
        });
        const std::size_t spare = (quorum.voters.size() - 1) / 2;
        find(
            ClusterVerdict::kDegraded,
            "quorum",
            count_of(silent.size(), "voter") + " of " + std::to_string(quorum.voters.size()) +
                " silent: " + id_list(silent) +
                (silent.size() >= spare ? "; losing one more stops all metadata changes" : ""),
            std::string(all_run ? "fix its disk or network" : "start it") +
                (contains(state_.declared, silent.front())
                     ? ", or replace its host in the topology file"
                     : ", or add another voter: sealane help cluster voter")
        );
    }

    const ClusterState& state_;
    std::vector<HealthFinding> found_;
    ClusterHealth health_;
};

}  // namespace

std::string_view name_of(ClusterVerdict verdict) {
    switch (verdict) {
        case ClusterVerdict::kHealthy:
            return "HEALTHY";
        case ClusterVerdict::kDegraded:
            return "DEGRADED";
        case ClusterVerdict::kUnavailable:
            return "UNAVAILABLE";
    }
    return "UNAVAILABLE";
}

ClusterHealth judge_health(const ClusterState& state) {
    return Judge(state).run();
}

}  // namespace sealane::topology
