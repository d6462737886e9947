#pragma once
// Tier: a broker's tiered storage. It gives each tiered replica its TieredPartition, and runs their
// uploads, commits, local retention and sweeps. Its calls are for kEveryShard.

#include "broker/api/services.hpp"
#include "broker/tier/tiered_partition.hpp"

namespace sealane::broker {

class Tier {
 public:
    using Condition = kafka::DescribeLogDirsResponse::Condition;

    // `unguarded` has files whose failures do not count against the data directories.
    Tier(Services& services, runtime::World& unguarded, std::function<bool()> pauses_cleanup);
    void register_api(ApiRegistry& registry);
    // Call it before the partitions follow the metadata.
    [[nodiscard]] Status open();
    void start();
    [[nodiscard]] runtime::Task<void> stop();

    // tier_report.cpp
    void add_conditions(std::vector<Condition>& conditions) const;
    void collect(runtime::MetricSink& sink) const;

 private:
    using Proposal = kafka::CommitTierRequest::Partition;
    [[nodiscard]] static TieredPartition& tier_of(const Partition& partition);
    void on_image(const Image* before, const Image& after);
    void attach(const PartitionPtr& partition, const TierCommit& stored);
    [[nodiscard]] std::vector<PartitionPtr> open_partitions() const;
    // Runs `work` for all tiered partitions on their shards, a few at a time.
    [[nodiscard]] runtime::Task<void> for_each_partition(
        std::function<runtime::Task<void>(const PartitionPtr&)> work
    );
    void repeat(Duration period, std::function<runtime::Task<void>()> round);

    [[nodiscard]] runtime::Task<void> commit_all();
    [[nodiscard]] runtime::Task<void> maintain_all();
    [[nodiscard]] runtime::Task<void> probe_some();
    [[nodiscard]] runtime::Task<void> take_inventories();
    [[nodiscard]] runtime::Task<void> sweep_all();
    [[nodiscard]] runtime::Task<Status> sweep_deleted_topics();
    [[nodiscard]] runtime::Task<Result<kafka::CommitTierResponse>> send(
        kafka::CommitTierRequest request
    );
    [[nodiscard]] runtime::Task<std::vector<Status>> commit(std::vector<Proposal> proposals);
    [[nodiscard]] runtime::Task<Status> announce();
    [[nodiscard]] std::string describe_waiting() const;

    Services& services_;
    runtime::World& world_;
    const TierConfig& config_;
    runtime::TaskGroup tasks_;
    TierStore store_;
    Allowance memory_;
    Allowance uploads_;
    TierContext context_;
    std::map<std::pair<Uuid, PartitionId>, std::weak_ptr<Partition>> partitions_;  // process-wide
    bool is_started_ = false;
    bool runs_rounds_ = false;
    std::size_t next_probed_ = 0;
    std::optional<Error> deletion_trouble_;
};

}  // namespace sealane::broker
