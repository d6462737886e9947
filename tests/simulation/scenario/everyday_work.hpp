#pragma once
// The requests of an administrator's everyday work. Each tells the reference model what it changes,
// and may be repeated after it failed.

#include "common/client/admin.hpp"
#include "tests/simulation/scenario/operations_plan.hpp"
#include "tests/simulation/scenario/reference_model.hpp"

namespace sealane::simulation {

struct WorkLedger {
    ReferenceModel model;
    // The values of the administrator's own records, by topic. Deleting a topic removes its entry.
    std::map<std::string, std::set<std::string>> acknowledged;
    std::int64_t sent = 0;
};

class Administrator {
 public:
    // kUnsure: the cluster may stop being the primary at any moment, so its answers prove nothing.
    enum class Place : std::uint8_t { kPrimary, kUnsure };
    Administrator(client::ClusterClient& cluster, WorkLedger& ledger, Place place)
        : cluster_(cluster), admin_(cluster), ledger_(ledger), place_(place) {}

    // The value of kGrow is the new partition count. kRecreate and kWriteToStandby consist of
    // several steps, which the caller runs.
    [[nodiscard]] runtime::Task<Status> perform(Work work);
    // Writes one record to each partition of each of the team's topics.
    [[nodiscard]] runtime::Task<Status> write_everywhere(std::string team);

    // The following are for a standby, and leave the model alone.
    // Succeeds also if the topic does not exist.
    [[nodiscard]] runtime::Task<Status> delete_copy(std::string topic);
    // Returns whether the cluster has acknowledged a record. Creates the topic if it is missing.
    [[nodiscard]] runtime::Task<bool> accepts_record(std::string topic);

 private:
    [[nodiscard]] Instant deadline() const { return cluster_.world().now() + 10s; }
    void confirm(const Fact& fact, std::int64_t value);
    // Work on a topic that a failover may have lost has nothing to do.
    [[nodiscard]] Status unless_missing(const std::string& topic, Status status) const;
    [[nodiscard]] runtime::Task<Status> create(Work work);
    [[nodiscard]] runtime::Task<Status> grow(Work work);
    [[nodiscard]] runtime::Task<Status> remove(std::string topic);
    [[nodiscard]] runtime::Task<Status> configure(Work work);
    [[nodiscard]] runtime::Task<Status> change_acl(Work work);
    [[nodiscard]] runtime::Task<Status> reset_group(Work work);
    [[nodiscard]] runtime::Task<Status> write(std::string topic);
    [[nodiscard]] runtime::Task<Status> write_record(TopicPartition partition);

    client::ClusterClient& cluster_;
    client::Admin admin_;
    WorkLedger& ledger_;
    Place place_;
};

// The facts of the teams' topics, as one cluster has them.
[[nodiscard]] runtime::Task<Result<Facts>> read_facts(
    client::ClusterClient& cluster, std::vector<std::string> teams
);

}  // namespace sealane::simulation
