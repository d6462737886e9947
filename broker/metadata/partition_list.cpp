#include "broker/metadata/partition_list.hpp"

#include "common/base/assert.hpp"

#include <algorithm>

namespace sealane::broker {

std::optional<Uuid> PartitionState::directory_of(BrokerId replica) const {
    for (std::size_t i = 0; i < directories.size() && i < replicas.size(); ++i) {
        if (replicas[i] == replica && is_real_directory(directories[i])) return directories[i];
    }
    return std::nullopt;
}

ReplicaTail PartitionState::tail_of(BrokerId replica) const {
    const auto found = tails.find(replica);
    return found == tails.end() ? ReplicaTail::kUncommitted : found->second;
}

bool PartitionState::has_lost_log(BrokerId replica) const {
    for (std::size_t i = 0; i < directories.size() && i < replicas.size(); ++i) {
        if (replicas[i] == replica) return directories[i] == kLostDirectory;
    }
    return false;
}

std::int32_t min_insync_replicas(std::int32_t set, std::size_t replicas) {
    constexpr std::int32_t kUsual = 2;
    const auto count = static_cast<std::int32_t>(std::min<std::size_t>(replicas, INT16_MAX));
    const bool unset = set <= kMinInsyncUnset;
    return std::max(1, std::min(unset ? kUsual : set, unset ? count - 1 : count));
}

std::size_t effective_min_isr(const PartitionState& state, std::int32_t min_insync) {
    const std::size_t count =
        state.replicas.size() - std::min(state.adding.size(), state.replicas.size());
    return static_cast<std::size_t>(min_insync_replicas(min_insync, count));
}

const PartitionState& PartitionList::operator[](std::size_t index) const {
    SEALANE_ASSERT(index < size_);
    return (*blocks_[index / kBlock])[index % kBlock];
}

PartitionList::Block& PartitionList::own(std::size_t block) {
    std::shared_ptr<Block>& slot = blocks_[block];
    if (slot.use_count() > 1) slot = std::make_shared<Block>(*slot);
    return *slot;
}

PartitionState& PartitionList::change(std::size_t index) {
    SEALANE_ASSERT(index < size_);
    return own(index / kBlock)[index % kBlock];
}

PartitionState& PartitionList::append(PartitionState state) {
    if (size_ % kBlock == 0) blocks_.push_back(std::make_shared<Block>());
    ++size_;
    return own(blocks_.size() - 1).emplace_back(std::move(state));
}

bool operator==(const PartitionList& a, const PartitionList& b) {
    if (a.size_ != b.size_) return false;
    for (std::size_t i = 0; i < a.blocks_.size(); ++i) {
        if (a.blocks_[i] != b.blocks_[i] && *a.blocks_[i] != *b.blocks_[i]) return false;
    }
    return true;
}

}  // namespace sealane::broker
