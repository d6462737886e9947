#pragma once
// DescribeLogDirs (KIP-113, KIP-827) and AlterReplicaLogDirs (KIP-113).

#include "broker/disks/disks.hpp"

namespace sealane::broker {

void register_log_dir_apis(ApiRegistry& registry, Services& services, Disks& disks);

}  // namespace sealane::broker
