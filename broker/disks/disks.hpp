#pragma once
// Disks: opens the data directories of a broker, takes a failed one offline, and replaces or gives
// up a lost one. With one directory it only opens and closes that.

#include "broker/api/services.hpp"
#include "broker/disks/disk_guard.hpp"
#include "broker/disks/new_disk.hpp"
#include "broker/log/directory/directory_plan.hpp"
#include "broker/replication/replica_moves.hpp"
#include "broker/stepdown/node_view.hpp"

namespace sealane::broker {

class Disks {
 public:
    using Condition = kafka::DescribeLogDirsResponse::Condition;
    using Destinations = std::map<TopicPartition, LogDirectory*>;
    struct Ports {
        runtime::World& unguarded;
        DiskGuards& guards;  // Services::world sends each file operation to the guard of its path
        std::function<LogDirectoryConfig(const std::string& path)> config_of;
        LogSettings metadata_settings;
        std::function<void(const std::string&)> on_progress;
        ReplicationPorts replication;
        std::function<std::optional<NodeViews>()> nodes;  // empty while this node starts
    };
    Disks(Services& services, Ports ports);

    // Fails if the metadata directory does not open, or if another one is in use or not this
    // node's.
    [[nodiscard]] runtime::Task<Status> open();
    // Call it when the partitions follow the metadata.
    void start();
    [[nodiscard]] runtime::Task<void> stop() { return moves_.stop(); }
    // The note of a clean stop names `epoch`.
    [[nodiscard]] runtime::Task<void> close(BrokerEpoch epoch);

    // For the registration: the metadata directory first, and offline ones too.
    [[nodiscard]] std::vector<Uuid> ids() const;
    [[nodiscard]] BrokerEpoch previous_epoch() const;
    // kLogDirNotFound names the directories that exist.
    [[nodiscard]] Result<LogDirectory*> find(const std::string& path) const;
    // Both copy the replicas of an offline directory again: to the other disks, or to a new, empty
    // disk at the same path.
    [[nodiscard]] runtime::Task<Status> abandon(std::string path, Destinations destinations);
    [[nodiscard]] runtime::Task<Status> replace(std::string path, NewDiskNeeds needs);
    [[nodiscard]] ReplicaMoves& moves() { return moves_; }
    [[nodiscard]] std::int64_t data_disk_ms() const;  // for NodeStatus
    void add_conditions(std::vector<Condition>& conditions) const;
    void collect(runtime::MetricSink& sink) const;

 private:
    [[nodiscard]] runtime::Task<Result<std::vector<FoundDirectory>>> survey();
    [[nodiscard]] runtime::Task<Status> open_one(LogDirectory& directory);
    [[nodiscard]] runtime::Task<Status> open_guarded(LogDirectory& directory);
    [[nodiscard]] DirectoryList list() const;
    [[nodiscard]] bool is_list_current(const std::vector<FoundDirectory>& planned) const;
    [[nodiscard]] runtime::Task<Status> save_list();
    [[nodiscard]] Status add_guard(const std::string& path);
    [[nodiscard]] DiskGuard& guard_of(const std::string& path) const;
    [[nodiscard]] runtime::Task<void> check_guards();
    [[nodiscard]] Successors successors_of(const DiskGuard& guard, const NodeViews& nodes) const;
    void take_offline(LogDirectory& directory, const Error& cause);
    [[nodiscard]] Result<LogDirectory*> find_offline(const std::string& path) const;
    [[nodiscard]] runtime::Task<Status> declare_lost(LogDirectory& directory);
    [[nodiscard]] runtime::Task<void> forget_emptied();
    [[nodiscard]] runtime::Task<void> reopen_after_stalls(LogDirectory& directory);
    [[nodiscard]] runtime::Task<Status> reopen(LogDirectory& directory);
    [[nodiscard]] std::vector<TopicPartition> replicas_for_new_disk(const LogDirectory& directory
    ) const;
    void watch(LogDirectory& directory);
    [[nodiscard]] std::vector<Condition::Partition> offline_replicas(const LogDirectory& directory
    ) const;

    Services& services_;
    PartitionTable& table_;
    LogStore& store_;
    Ports ports_;
    runtime::Log log_;
    ReplicaMoves moves_;
    runtime::TurnLock turns_;  // held while a directory is given up or replaced
    bool is_opening_ = false;
    std::size_t found_logs_ = 0;
    std::size_t opened_logs_ = 0;
    runtime::TaskGroup tasks_;
};

}  // namespace sealane::broker
