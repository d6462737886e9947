#pragma once
// Reassignments that the controller starts by itself: it empties brokers that have
// sealane.broker.drain set, and with sealane.auto.balance.enable it balances the cluster once for
// each new broker. At other times it leaves replicas where an operator put them. Deciders only.

#include "broker/metadata/partition_change.hpp"
#include "common/placement/disk_usage.hpp"

namespace sealane::broker {

inline constexpr std::string_view kDrainSetting = "sealane.broker.drain";

[[nodiscard]] bool is_draining(const Image& image, BrokerId broker);

// Whether a broker is draining or waits for its share. It reads no partition.
[[nodiscard]] bool has_replicas_to_move(const Image& image, bool auto_balance);

// The next records: a few reassignments, or the note that the new brokers have their share. Empty
// when there is nothing to do, or while other reassignments make progress. Balancing also waits
// until every broker is up. kInvalidReplicationFactor: too few brokers would remain. kNoSpace: they
// lack the space.
[[nodiscard]] Result<Records> move_replicas(
    const Image& image,
    const ClusterPolicy& policy,
    bool auto_balance,
    const placement::DiskUsage& disks = {}
);

// Makes a broker that is being unregistered a new one, should it register again.
void forget_balancing(Records& records, const Image& image, BrokerId broker);

}  // namespace sealane::broker
