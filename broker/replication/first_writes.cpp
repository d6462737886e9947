#include "broker/replication/first_writes.hpp"

#include "common/runtime/at_once.hpp"

namespace sealane::broker {

using runtime::Task;

namespace {

Task<void> prepare_one(PartitionPtr partition) {
    if (awaits_first_write(*partition)) (void)co_await partition->log().prepare_for_writes();
}

}  // namespace

Task<void> FirstWrites::prepare(runtime::World& world, std::vector<PartitionPtr> partitions) {
    is_prepared_ = true;
    return runtime::for_each_at_once<PartitionPtr>(world, std::move(partitions), prepare_one);
}

}  // namespace sealane::broker
