#pragma once
// The producers and consumers of a deployment. They use only Kafka's protocol, on the applications'
// listeners, and have Kafka's default settings except for shorter timeouts and intervals.

#include "common/client/consumer.hpp"
#include "common/kafka/records/record_batch_builder.hpp"
#include "tests/simulation/deployments/judge.hpp"
#include "tests/simulation/deployments/machines.hpp"
#include "tests/simulation/deployments/schema_registry.hpp"

namespace sealane::simulation::deployments {

[[nodiscard]] client::ClientOptions application_options(const Layout& layout, const Place& place);

class Applications {
 public:
    Applications(Machines& machines, const Layout& layout) : machines_(machines), layout_(layout) {}

    // Starts the schema registries of the places that have none yet.
    void start_registries();
    // Enables tiered storage for the topics wherever the layout has a tier, from now on.
    void start_tiering();
    // All sites write a record for each key, at the same time. Returns the sites that have failed.
    std::set<std::string> write();
    // The site no longer has to keep its records from `first` on.
    void give_up(const std::string& site, SentRecord::Fate fate, RecordId first = 0);
    [[nodiscard]] const Ledger& ledger() const { return ledger_; }
    // The largest RecordId stands for a record that no site has written.
    [[nodiscard]] RecordId id_of(const kafka::Record& record) const;

    [[nodiscard]] Result<TopicContent> read(const Place& place);
    [[nodiscard]] Judge read_everything();
    [[nodiscard]] std::optional<BrokerId> leader_at(
        const std::string& cluster, const TopicPartition& partition
    );

    // Kills the group's member, if it runs, and starts one at that place.
    void start_group(const std::string& place);
    // Returns when the member knows where it begins, or after 10 s.
    void await_group_positions();
    // The member commits and leaves.
    void stop_group();
    [[nodiscard]] const std::string& group_place() const { return group_place_; }
    [[nodiscard]] GroupHistory& group() { return group_; }

 private:
    struct RunningRegistry {
        SchemaRegistry content;
        std::unique_ptr<SimProcess> process;
    };
    [[nodiscard]] SeenRecord decode(const Place& place, const kafka::Record& record) const;
    runtime::Task<Result<TopicContent>> read_to_end(
        client::ClusterClient& cluster, client::Consumer& consumer, const Place& place
    ) const;
    // Adds a record with the site's key of that number to the ledger, as its last entry.
    kafka::Record enter_record(SimWorld& world, const Place& site, int key);
    void note_acknowledged(RecordId id, PartitionId partition, WallTime now);
    runtime::Task<bool> produce(SimWorld& world, const Place& site);
    runtime::Task<Status> transact(
        SimWorld& world, client::ClusterClient& cluster, const Place& site
    );
    runtime::Task<void> consume(SimWorld& world, const Place& place);

    Machines& machines_;
    const Layout& layout_;
    Ledger ledger_;
    std::map<std::string, RunningRegistry> registries_;  // by host
    WallTime last_read_;
    GroupHistory group_;
    std::string group_place_;
    bool is_member_stopping_ = false;
    bool has_member_positions_ = false;
    std::unique_ptr<SimProcess> member_;
    std::map<std::string, std::unique_ptr<SimProcess>> tier_enablers_;  // by cluster
};

}  // namespace sealane::simulation::deployments
