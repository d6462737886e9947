#include "tests/simulation/accidents/accident_steps.hpp"

#include "tests/simulation/accidents/data_directory.hpp"

namespace sealane::simulation {
namespace {

// Writes resume within this time when one broker's disk hangs or the broker is isolated.
constexpr Duration kResumeLimit = 15s;
// The same after a power cut from which one machine does not return.
constexpr Duration kElectionLimit = 35s;
const TopicPartition kPlainPartition{kPlainTopic, PartitionId(0)};
const TopicPartition kMetadataPartition{"__cluster_metadata", PartitionId(0)};

std::vector<std::string> draw_paths_to_delete(
    Rng& rng, const Disk& disk, const TopicPartition& partition
) {
    const std::string directory = directory_of(partition);
    std::vector<std::string> segments = segments_in(disk, directory);
    if (segments.empty()) return {directory};
    const auto some = rng.between(1, std::ssize(segments));
    const auto matching = [&disk](const std::string& under, const auto& matches) {
        std::vector<std::string> paths = files_under(disk, under);
        std::erase_if(paths, std::not_fn(matches));
        return paths;
    };
    const std::vector<std::vector<std::string>> choices{
        {directory},
        {draw_one(rng, segments)},
        {segments.begin(), segments.begin() + some},
        {segments.end() - some, segments.end()},
        matching(directory, [](const std::string& path) { return !path.ends_with(".log"); }),
        matching(directory, [&rng](const std::string&) { return rng.chance(1, 3); }),
        {directory_of(kMetadataPartition)},
        {kDataDirectory},
    };
    std::vector<std::string> paths = draw_one(rng, choices);
    if (rng.chance(1, 4)) {
        const auto is_snapshot = [](const std::string& path) {
            return path.ends_with(".snapshot");
        };
        std::ranges::move(matching(directory, is_snapshot), std::back_inserter(paths));
    }
    // Without its checkpoints, the broker cannot tell from its own disk that records are missing.
    if (rng.chance(1, 4)) {
        const auto is_checkpoint = [](const std::string& path) {
            return path.ends_with("-offset-checkpoint");
        };
        std::ranges::move(matching(kDataDirectory, is_checkpoint), std::back_inserter(paths));
    }
    return paths;
}

class AccidentSteps {
 public:
    AccidentSteps(std::uint64_t seed, AccidentCluster& cluster, Workload& workload)
        : rng_(seed),
          cluster_(cluster),
          workload_(workload),
          partition_(draw_one(rng_, cluster.view().partitions())),
          replicas_(cluster.replicas(partition_)),
          victim_(rng_.chance(1, 2) ? replicas_.front() : draw_one(rng_, replicas_)) {}

    void perform(AccidentKind kind) {
        cluster_.trace("FAULT " + std::string(name_of(kind)));
        switch (kind) {
            case AccidentKind::kLongAbsence:
                return stay_away();
            case AccidentKind::kHungDisk:
                return hang_disk();
            case AccidentKind::kOneWayCut:
                return cut_one_way();
            case AccidentKind::kRestoredDirectory:
                return restore(kDataDirectory);
            case AccidentKind::kRestoredPartition:
                return restore(directory_of(partition_));
            case AccidentKind::kDeletedFiles:
                return delete_files();
            case AccidentKind::kFlippedBytes:
                return flip_bytes();
            case AccidentKind::kDamagedMetadata:
                return damage_metadata();
            case AccidentKind::kPowerCut:
                return cut_power();
            case AccidentKind::kLostMachine:
                return lose_machine();
            case AccidentKind::kForcedElection:
                return force_election();
            case AccidentKind::kDamagedElection:
                return elect_damaged_log();
            case AccidentKind::kBadSectors:
                return spoil_sectors();
            case AccidentKind::kDamagedJournal:
                return damage_journal();
            case AccidentKind::kFailedDisk:
                return fail_disk();
            case AccidentKind::kFullDisk:
                return fill_disk();
            case AccidentKind::kUnmountedDisk:
                return start_without_disk();
            case AccidentKind::kKilledMove:
                return kill_moves();
        }
    }

 private:
    using Nodes = AccidentCluster::Nodes;

    void stay_away() {
        cluster_.stop(*victim_, draw_shutdown());
        wait_between(8s, 30s);
        start_stopped_nodes();
    }

    void hang_disk() {
        sometimes_aim_at_controller();
        const bool only_syncs = rng_.chance(3, 4);
        cluster_.trace("HANG " + victim_->host() + (only_syncs ? " syncs" : " writes"));
        // Small writes run on the event loop, so one that hangs stops the whole process.
        if (!only_syncs) victim_->pause();
        Disk::Faults& faults = victim_->disk().faults;
        const Instant end = cluster_.now() + kResumeLimit + draw_duration(rng_, 2s, 6s);
        // A sync returns at the end of the accident, whenever it began.
        while (cluster_.now() < end) {
            faults.sync_latency = end - cluster_.now();
            expect_writes_for(100ms);
        }
        faults = {};
        victim_->resume();
    }

    void cut_one_way() {
        sometimes_aim_at_controller();
        const bool inbound = rng_.chance(1, 2);
        const bool only_connections = rng_.chance(2, 3);
        for (const SimProcess* peer : cluster_.nodes()) {
            if (peer == victim_) continue;
            const std::string& from = inbound ? peer->host() : victim_->host();
            const std::string& to = inbound ? victim_->host() : peer->host();
            cluster_.trace((only_connections ? "BLOCK " : "CUT ") + from + " to " + to);
            if (only_connections) {
                cluster_.network().block_connections(from, to);
            } else {
                cluster_.network().cut(from, to);
            }
        }
        expect_writes_for(kResumeLimit + draw_duration(rng_, 2s, 6s));
        cluster_.network().heal_all();
    }

    void restore(const std::string& directory) {
        if (rng_.chance(1, 2)) cluster_.stop(*victim_, Shutdown::kClean);
        cluster_.trace("SNAPSHOT " + victim_->host() + " " + directory);
        const DirectorySnapshot snapshot = take_snapshot(victim_->disk(), directory);
        start_stopped_nodes();
        wait_between(2s, 12s);
        if (!cluster_.settle()) return;
        stop_victim_or_all();
        cluster_.trace("RESTORE " + victim_->host() + " " + directory);
        restore_snapshot(victim_->disk(), snapshot);
        forget_destroyed();
        start_stopped_nodes();
        cluster_.allow_operator(true);
    }

    void delete_files() {
        if (rng_.chance(3, 4)) stop_victim_or_all();
        for (const std::string& path : draw_paths_to_delete(rng_, victim_->disk(), partition_)) {
            cluster_.trace("DELETE " + victim_->host() + " " + path);
            delete_path(victim_->disk(), path);
        }
        forget_destroyed();
        restart_later({victim_});
        cluster_.allow_operator(true);
    }

    // Each replica is damaged in another batch, so every batch stays intact on some disk.
    void flip_bytes() {
        if (rng_.chance(2, 3)) stop_all();
        std::map<Offset, std::vector<BatchOnDisk>> copies;
        for (SimProcess* replica : replicas_) {
            for (const BatchOnDisk& found :
                 intact_batches(replica->disk(), directory_of(partition_))) {
                // Bytes that are only in the page cache do not rot.
                if (found.position + found.batch.size() <=
                    replica->disk().find(found.path)->synced_size())
                    copies[found.batch->base_offset()].push_back(found);
            }
        }
        std::erase_if(copies, [this](const auto& one) {
            return one.second.size() != replicas_.size();
        });
        for (std::size_t i = 0; i < replicas_.size() && !copies.empty(); ++i) {
            const auto chosen = std::next(copies.begin(), rng_.between(0, std::ssize(copies) - 1));
            const BatchOnDisk& copy = chosen->second[i];
            const std::size_t byte = rng_.below(copy.batch.size());
            cluster_.trace(
                "byte " + std::to_string(byte) + " of the batch at offset " +
                std::to_string(chosen->first.value)
            );
            flip(*replicas_[i], copy.path, copy.position + byte);
            copies.erase(chosen);
        }
        restart_later(replicas_);
        // A repair with batches from another stage of compaction needs an unclean election.
        if (partition_.topic == kCompactedTopic || partition_.topic.starts_with("__"))
            cluster_.allow_operator(true);
    }

    // One replica cannot read a segment, or each cannot read one with other offsets.
    void spoil_sectors() {
        const TopicPartition kept{kKeptTopic, PartitionId(0)};
        Nodes victims = cluster_.replicas(kept);
        // After an unclean election, a repair may wait for an operator. EarlierLossPlan covers
        // that.
        const auto has_lost_records = [&kept](SimProcess* node) {
            const auto is_lost = [&kept](const std::string& path) {
                return path.starts_with(directory_of(kept) + ".") && path.contains("-lost/");
            };
            return std::ranges::any_of(
                files_under(node->disk(), std::string(kDataDirectory)), is_lost
            );
        };
        if (rng_.chance(1, 2) || std::ranges::any_of(victims, has_lost_records)) victims.resize(1);
        stop_all();
        std::string intact_from;
        for (SimProcess* node : victims) {
            const auto segments = segments_in(node->disk(), directory_of(kept));
            const auto chosen = std::ranges::lower_bound(segments, intact_from);
            if (segments.end() - chosen < 3) break;
            cluster_.trace("EIO " + node->host() + " " + *chosen);
            node->disk().open(*chosen, runtime::OpenMode::kRead).value()->make_unreadable();
            intact_from = *std::next(chosen);
        }
        start_stopped_nodes();
    }

    // The journal fails under load, or is damaged after a power cut. The other brokers may stop
    // too.
    void damage_journal() {
        Disk& disk = victim_->disk();
        if (rng_.chance(1, 4)) {
            disk.faults.bad_paths = "/journal/";
            expect_writes_for(draw_duration(rng_, 10ms, 8s));
            disk.faults = {};
            cut_power();
            return;
        }
        cluster_.stop(*victim_, Shutdown::kPowerCut);
        if (rng_.chance(1, 2)) {
            for (SimProcess* node : cluster_.nodes())
                if (node != victim_) cluster_.stop(*node, Shutdown::kKill);
        }
        for (const std::string& path :
             files_under(disk, std::string(kDataDirectory) + "/journal")) {
            const auto file = disk.open(path, runtime::OpenMode::kRead).value();
            if (rng_.chance(1, 3)) {
                cluster_.trace("DELETE " + victim_->host() + " " + path);
                delete_path(disk, path);
                continue;
            }
            if (rng_.chance(1, 3)) {
                cluster_.trace("TRUNCATE " + victim_->host() + " " + path);
                file->truncate(rng_.below(file->bytes().size() + 1));
            }
            for (std::size_t page = 0; page + 4096 <= file->bytes().size(); page += 4096)
                if (rng_.chance(1, 4)) flip(*victim_, path, page + rng_.below(128));
        }
        start_stopped_nodes();
    }

    void damage_metadata() {
        sometimes_aim_at_controller();
        stop_victim_or_all();
        const Disk& disk = victim_->disk();
        for (const std::string& path : files_under(disk, directory_of(kMetadataPartition))) {
            if (path.ends_with(".checkpoint"))
                flip(*victim_, path, rng_.below(disk.find(path)->bytes().size()));
        }
        start_stopped_nodes();
    }

    // The machines fail together or one after another, and a few only lose their process.
    void cut_power() {
        const bool together = rng_.chance(1, 2);
        for (SimProcess* node : shuffled_nodes()) {
            cluster_.stop(*node, rng_.chance(3, 4) ? Shutdown::kPowerCut : Shutdown::kKill);
            if (!together) wait_between(0ms, 2s);
        }
        if (workload_.plan.flushes_to_os) expect_longest_log_of(cluster_.nodes());
        forget_destroyed();
        start_stopped_nodes();
    }

    void lose_machine() {
        Nodes survivors = shuffled_nodes();
        for (SimProcess* node : survivors) cluster_.stop(*node, Shutdown::kPowerCut);
        std::erase(survivors, victim_);
        if (workload_.plan.flushes_to_os) expect_longest_log_of(survivors);
        forget_destroyed();
        cluster_.wait(1s);
        const Instant restarted = cluster_.now();
        for (SimProcess* node : survivors) node->start();
        // With sealane.flush=os the missing machine may have the longest log, so waiting is right.
        const auto stalled_topic = [&] {
            for (const auto& [topic, since] : workload_.waiting_since) {
                const bool may_wait = topic == kPlainTopic && workload_.plan.flushes_to_os;
                if (since <= restarted && !may_wait) return topic;
            }
            return std::string();
        };
        if (!cluster_.wait_until([&] { return stalled_topic().empty(); }, kElectionLimit))
            report_stall(stalled_topic(), kElectionLimit);
        wait_between(0s, 15s);
        start_stopped_nodes();
    }

    // An operator elects a replica that lacks records, and then the complete replica returns.
    void force_election() {
        const Nodes pair = cluster_.replicas(kPlainPartition);
        SimProcess& complete = *pair.at(0);
        SimProcess& stale = *pair.at(1);
        cluster_.stop(stale, draw_shutdown());
        wait_between(3s, 8s);
        cluster_.stop(complete, draw_shutdown());
        expect_longest_log_of({&stale});
        stale.start();
        cluster_.elect_uncleanly({kPlainPartition});
        wait_between(0s, 5s);
        start_stopped_nodes();
    }

    // An operator elects a damaged replica while the intact one is down. Every transaction must
    // keep its outcome, also if the damage has taken its marker.
    void elect_damaged_log() {
        const TopicPartition kept{kKeptTopic, PartitionId(0)};
        const std::string directory = directory_of(kept);
        const Nodes pair = cluster_.replicas(kept);
        SimProcess& damaged = *pair.at(0);
        SimProcess& intact = *pair.at(1);
        if (!cluster_.pause_clients()) return;
        cluster_.wait(5s);
        const auto segments = segments_in(damaged.disk(), directory);
        if (segments.size() < 2) return;
        cluster_.stop(intact, Shutdown::kClean);
        cluster_.stop(damaged, Shutdown::kClean);
        auto batches = intact_batches(damaged.disk(), directory);
        // The active segment may have no producer snapshot after it.
        std::erase_if(batches, [&](const BatchOnDisk& one) { return one.path == segments.back(); });
        const BatchOnDisk chosen = draw_one(rng_, batches);
        if (rng_.chance(1, 2)) {
            cluster_.trace("DELETE " + damaged.host() + " " + chosen.path);
            delete_path(damaged.disk(), chosen.path);
        } else {
            flip(damaged, chosen.path, chosen.position + chosen.batch.size() - 1);
        }
        // Without this file, the broker reads the whole log at its start, and finds the damage.
        delete_path(damaged.disk(), directory + "/leader-epoch-checkpoint");
        workload_.ledger.allow_setting_aside(kKeptTopic, records_in_log(damaged.disk(), kept));
        damaged.start();
        cluster_.wait(10s);
        cluster_.elect_uncleanly({kept});
        wait_between(1s, 3s);
        if (rng_.chance(1, 2)) {
            cluster_.stop(damaged, draw_shutdown());
            intact.start();
            cluster_.wait(10s);
            cluster_.elect_uncleanly({kept});
        }
        start_stopped_nodes();
    }

    // One of several disks fails or hangs. Then it returns, is replaced, or is given up.
    void fail_disk() {
        const std::string path = draw_data_disk();
        Disk& disk = victim_->disk().at(path);
        Disk::Faults& faults = disk.faults;
        *draw_one<bool*>(rng_, {&faults.hangs, &faults.sync_fails, &faults.write_fails}) = true;
        cluster_.trace((faults.hangs ? "HANG " : "EIO ") + victim_->host() + " " + path);
        expect_other_disks_to_serve(path);
        if (std::exchange(faults, {}).hangs && rng_.chance(2, 3)) return;
        cluster_.wait(200ms);
        const std::uint64_t outcome = rng_.below(3);
        if (outcome == 0) return restart_later({victim_});
        if (outcome == 1) {
            ask_victim({.dirs = {}, .lost_dir = path});
            if (!cluster_.settle()) return;
            // The disk returns with outdated logs.
            return restart_later({victim_});
        }
        disk.wipe();
        ask_victim({.dirs = {}, .lost_dir = path, .is_replaced = true});
        if (rng_.chance(1, 2)) restart_later({victim_});
    }

    void fill_disk() {
        const std::string path = draw_data_disk();
        Disk& disk = victim_->disk().at(path);
        cluster_.trace("FILL " + victim_->host() + " " + path);
        disk.faults.capacity = disk.used();
        expect_other_disks_to_serve(path);
        disk.faults = {};
    }

    void start_without_disk() {
        const std::string path = draw_data_disk();
        cluster_.stop(*victim_, draw_shutdown());
        cluster_.trace("UNMOUNT " + victim_->host() + " " + path);
        auto unmounted = victim_->disk().mounts.extract(path);
        victim_->start();
        expect_writes_for(draw_duration(rng_, 2s, 12s));
        if (!files_under(victim_->disk(), path).empty())
            workload_.report.add("wrong-disk", victim_->host() + " wrote below " + path);
        cluster_.stop(*victim_, draw_shutdown());
        victim_->disk().mounts.insert(std::move(unmounted));
        victim_->start();
    }

    // The broker dies while it copies, or shortly after the copy has got the partition's name.
    void kill_moves() {
        Disk& root = victim_->disk();
        std::vector<std::string> others = workload_.plan.cluster.nodes.front().config.log_dirs();
        const std::string from = log_dir_of(root, partition_);
        std::erase(others, from);
        const std::string to = draw_one(rng_, others);
        const auto is_in = [&](const std::string& path) {
            return root.at(path).list(path + "/" + partition_.to_string()).has_value();
        };
        cluster_.trace("MOVE " + victim_->host() + " " + partition_.to_string() + " to " + to);
        ask_victim({.dirs = {{to, {{partition_.topic, {partition_.partition}}}}}});
        for (std::uint64_t kills = rng_.below(4); kills > 0 && is_in(from); --kills) {
            const bool is_late = rng_.chance(1, 2);
            if (is_late) cluster_.step_until([&] { return is_in(to); }, 20s);
            const std::uint64_t last = root.at(to).calls + rng_.below(is_late ? 30 : 400);
            cluster_.step_until([&] { return root.at(to).calls >= last; }, 5s);
            cluster_.stop(*victim_, rng_.chance(1, 2) ? Shutdown::kPowerCut : draw_shutdown());
            start_stopped_nodes();
        }
        if (!cluster_.wait_until([&] { return is_in(to) && !is_in(from); }, 90s))
            workload_.report.add("no-progress", partition_.to_string() + " does not move to " + to);
    }

    // The disk of the chosen partition, unless that has the metadata.
    std::string draw_data_disk() {
        const std::string path = log_dir_of(victim_->disk(), partition_);
        return path == kDataDirectory ? victim_->disk().mounts.begin()->first : path;
    }
    [[nodiscard]] BrokerId victim_id() const {
        return std::ranges::find(workload_.plan.cluster.nodes, victim_->host(), &NodePlan::host)
            ->config.node_id;
    }
    void ask_victim(kafka::AlterReplicaLogDirsRequest request) {
        const auto client = cluster_.start_process(
            "operator", disk_operator(workload_.plan, victim_id(), std::move(request))
        );
        if (!cluster_.step_until([&client] { return client->ended(); }, 60s))
            workload_.report.add("no-progress", victim_->host() + " refuses a change of its disks");
    }
    void expect_other_disks_to_serve(const std::string& bad) {
        std::vector<TopicPartition> others = cluster_.view().partitions();
        const auto is_out = [this](const TopicPartition& id) {
            return std::ranges::count(cluster_.view().image()->partition(id)->isr, victim_id()) ==
                   0;
        };
        std::erase_if(others, [&](const auto& id) {
            return is_out(id) || log_dir_of(victim_->disk(), id) == bad;
        });
        for (const Instant end = cluster_.now() + kResumeLimit + 5s; cluster_.now() < end;) {
            expect_writes_for(250ms);
            const auto left = std::ranges::find_if(others, is_out);
            if (left == others.end()) continue;
            workload_.report.add("wrong-disk", left->to_string() + " left its ISR with " + bad);
            others.clear();
        }
    }

    void sometimes_aim_at_controller() {
        if (!rng_.chance(1, 4)) return;
        const std::string controller = cluster_.view().controller();
        for (SimProcess* node : cluster_.nodes()) {
            if (node->host() == controller) victim_ = node;
        }
    }
    void wait_between(Duration least, Duration most) {
        cluster_.wait(draw_duration(rng_, least, most));
    }
    Shutdown draw_shutdown() { return rng_.chance(1, 2) ? Shutdown::kClean : Shutdown::kKill; }
    Nodes shuffled_nodes() {
        Nodes nodes = cluster_.nodes();
        for (std::size_t left = nodes.size(); left > 1; --left)
            std::swap(nodes[left - 1], nodes[rng_.below(left)]);
        return nodes;
    }
    void flip(SimProcess& node, const std::string& path, std::size_t position) {
        cluster_.trace("ROT " + node.host() + " " + path + "@" + std::to_string(position));
        node.disk().open(path, runtime::OpenMode::kRead).value()->flip_bit(position);
    }

    void stop_victim_or_all() {
        if (rng_.chance(1, 2)) {
            stop_all();
        } else {
            cluster_.stop(*victim_, draw_shutdown());
        }
    }
    // Afterwards every committed record is on at least two disks.
    void stop_all() {
        const Shutdown how = draw_shutdown();
        // The last of two replicas would commit records alone, including the markers of
        // transactions that time out.
        if (how == Shutdown::kClean && workload_.plan.cluster.replication == 2 &&
            cluster_.pause_clients())
            cluster_.wait(5s);
        for (SimProcess* node : shuffled_nodes()) cluster_.stop(*node, how);
        workload_.paused = false;
    }
    void start_stopped_nodes() {
        const Duration longest_gap = rng_.chance(1, 2) ? 20ms : 3s;
        for (SimProcess* node : shuffled_nodes()) {
            if (node->running()) continue;
            wait_between(0ms, longest_gap);
            cluster_.trace("START " + node->host());
            node->start();
        }
    }
    // Caches and open files can hide damage from a running broker. The restart exposes it before
    // the next accident can destroy the other copy.
    void restart_later(const Nodes& nodes) {
        for (SimProcess* node : nodes) {
            if (!node->running()) continue;
            wait_between(0s, 5s);
            cluster_.stop(*node, draw_shutdown());
            node->start();
        }
        start_stopped_nodes();
    }

    void expect_writes_for(Duration time) {
        const auto check = [this] {
            for (const auto& [topic, since] : workload_.waiting_since) {
                if (cluster_.now() - since > kResumeLimit) report_stall(topic, kResumeLimit);
            }
            return false;
        };
        cluster_.wait_until(check, time);
    }
    void report_stall(const std::string& topic, Duration limit) {
        if (!stalled_topics_.insert(topic).second) return;
        workload_.report.add(
            "stalled-writes",
            topic + " acknowledged nothing for " + std::to_string(to_ms(limit)) +
                " ms after an accident to " + victim_->host()
        );
    }
    // The longest log of kPlainTopic on these nodes must be served. Other records may be set aside.
    void expect_longest_log_of(const Nodes& nodes) {
        cluster_.wait(50ms);  // acknowledgements that are in flight arrive
        RecordNumbers served;
        for (SimProcess* node : nodes)
            served.merge(records_before_first_gap(node->disk(), kPlainPartition));
        workload_.ledger.allow_setting_aside(kPlainTopic, served);
    }
    void forget_destroyed() {
        workload_.ledger.forget_destroyed(cluster_.scan_disks(records_on_disk));
    }

    Rng rng_;
    AccidentCluster& cluster_;
    Workload& workload_;
    TopicPartition partition_;
    Nodes replicas_;
    SimProcess* victim_;
    std::set<std::string> stalled_topics_;
};

}  // namespace

void perform_accident(const Accident& accident, AccidentCluster& cluster, Workload& workload) {
    cluster.allow_operator(false);
    AccidentSteps(accident.seed, cluster, workload).perform(accident.kind);
    cluster.trace("HEAL");
}

}  // namespace sealane::simulation
