#pragma once
// ContestedTails: followers whose leader lacks records that may be committed. Such a follower keeps
// them (Partition::check_may_drop) and objects at the controller, which holds another election.
// Only if that or an operator has decided against the records, it sets them aside and follows.

#include "broker/replication/partition_table.hpp"
#include "broker/replication/replication_config.hpp"

namespace sealane::broker {

class ContestedTails {
 public:
    ContestedTails(runtime::World& world, PartitionTable& table, const ReplicationPorts& ports)
        : table_(table), ports_(ports), log_(world.log("broker.replication")), tasks_(world) {}
    void start();
    [[nodiscard]] runtime::Task<void> stop();

 private:
    [[nodiscard]] runtime::Task<void> run();
    [[nodiscard]] runtime::Task<void> settle(std::vector<PartitionPtr> contested);
    [[nodiscard]] runtime::Task<Status> set_aside(PartitionPtr partition);

    PartitionTable& table_;
    const ReplicationPorts& ports_;
    runtime::Log log_;
    runtime::TaskGroup tasks_;
};

}  // namespace sealane::broker
