#include "broker/replication/replica.hpp"

#include "common/runtime/resources.hpp"

namespace sealane::broker {

PartitionPtr Replica::partition() const {
    if (const auto* open = std::get_if<Open>(&log)) return open->partition;
    const auto* repaired = std::get_if<Repaired>(&log);
    return repaired == nullptr ? nullptr : repaired->partition;
}

std::shared_ptr<RepairJob> Replica::repair() const {
    const auto* repairing = std::get_if<Repairing>(&log);
    return repairing == nullptr ? nullptr : repairing->job;
}

const Error* Replica::failure() const {
    if (const auto* failed = std::get_if<Failed>(&log)) return &failed->cause;
    if (const auto* offline = std::get_if<Offline>(&log)) return &offline->cause;
    const auto* repairing = std::get_if<Repairing>(&log);
    return repairing == nullptr ? nullptr : &repairing->cause;
}

const Error* Replica::fault() const {
    const PartitionPtr open = partition();
    if (open == nullptr) return failure();
    const auto& offline = open->log().offline_cause();
    const auto& cause = offline ? offline : open->damage();
    return cause ? &*cause : nullptr;
}

ReplicaCondition Replica::condition(const Error* refusal) const {
    using enum ReplicaCondition;
    if (is_offline()) return kOffline;
    if (std::holds_alternative<Repairing>(log)) return kRepairing;
    const PartitionPtr open = partition();
    if (open == nullptr) {
        if (refusal == nullptr) return kOpening;
        return runtime::is_shortage(*refusal) ? kAwaitingRoom : kUnopenable;
    }
    if (open->log().is_offline_by_shortage()) return kAwaitingRoom;
    if (fault() != nullptr) return kDamaged;
    if (open->is_contesting()) return kContesting;
    if (std::holds_alternative<Repaired>(log)) return kRepaired;
    if (open->compares()) return kComparing;
    return predecessor ? kCopying : kServing;
}

bool Replica::is_repairable() const {
    if (is_offline()) return false;
    const PartitionPtr open = partition();
    if (open != nullptr && !open->log().offline_cause()) return true;
    const Error* cause = fault();
    if (cause == nullptr) return false;
    return cause->code() == ErrorCode::kCorrupt || cause->code() == ErrorCode::kLogDirNotFound ||
           (open == nullptr && cause->code() == ErrorCode::kIo);
}

bool Replica::has_longer_predecessor() const {
    const PartitionPtr copy = partition();
    return predecessor && !is_offline() && copy != nullptr &&
           copy->log_end() < predecessor->open_end;
}

}  // namespace sealane::broker
