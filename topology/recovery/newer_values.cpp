#include "topology/recovery/newer_values.hpp"

#include <algorithm>

namespace sealane::topology {

Status NewerValues::add_salvaged(const kafka::Record& record, bool produced) {
    if (!record.key) return {};
    std::string name(record.key->text());
    if (keys_.size() >= kMostKeys && !keys_.contains(name))
        return fail(
            ErrorCode::kOutOfBounds,
            "more than " + std::to_string(kMostKeys) + " salvaged keys in one partition"
        );
    Key& key = keys_[std::move(name)];
    if (produced) key.last_produced = std::max(key.last_produced, record.offset);
    return {};
}

void NewerValues::add_at_primary(const kafka::Record& record, Origin origin) {
    if (!record.key) return;
    const auto found = keys_.find(std::string(record.key->text()));
    if (found == keys_.end()) return;
    found->second.offset = record.offset;
    found->second.timestamp = record.timestamp;
    found->second.origin = origin;
}

NewerValues::Verdict NewerValues::judge(const kafka::Record& salvaged) const {
    const auto found = salvaged.key ? keys_.find(std::string(salvaged.key->text())) : keys_.end();
    if (found == keys_.end()) return Verdict::kSafe;
    const Key& key = found->second;
    if (key.last_produced > salvaged.offset) return Verdict::kNewerValue;
    if (key.offset == kNoOffset)
        return salvaged.timestamp < history_.forgets_before ? Verdict::kMaybeDeleted
                                                            : Verdict::kSafe;
    if (key.origin == Origin::kEarlierSalvage) return Verdict::kSafe;
    if (key.origin == Origin::kReverseSalvage && key.timestamp < salvaged.timestamp)
        return Verdict::kSafe;
    // A transaction that was open at the failover has records below the point of divergence. The
    // timestamps decide in a recreated topic, whose offsets began again.
    const bool newer = key.offset >= history_.diverged_at ||
                       (history_.has_same_offsets && key.offset >= salvaged.offset) ||
                       key.timestamp > salvaged.timestamp;
    return newer ? Verdict::kNewerValue : Verdict::kSafe;
}

}  // namespace sealane::topology
