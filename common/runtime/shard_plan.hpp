#pragma once
// ShardPlan: how many event loops are used, which stream is read and written on which, and how much
// other work the owner hands over. A change of thread costs time, so nothing leaves a loop that has
// room. A decider.

#include <cstdint>
#include <span>

namespace sealane::runtime {

using ShardId = std::uint32_t;
// The shard on which the program's own tasks run.
inline constexpr ShardId kOwnerShard = 0;

struct StreamLoad {
    ShardId shard = kOwnerShard;
    std::uint64_t weight = 0;  // above 0, in proportion to its work since the last look
};

class ShardPlan {
 public:
    // `busy`: for every shard, the part of a processor that it took since the last look. Changes
    // the shards of `streams`.
    void look(std::span<const double> busy, std::span<StreamLoad> streams);
    // Shards from this one on are to have no work.
    [[nodiscard]] ShardId in_use() const { return in_use_; }
    // Who does the next large piece of work that belongs to no stream.
    [[nodiscard]] ShardId next_helper();

 private:
    void resize(std::span<const double> busy, std::span<const StreamLoad> streams);
    // Whether moving streams has lately been tried in vain.
    bool stay_at_home(std::span<const double> busy, std::span<const StreamLoad> streams);
    // Leaves in `busy` what is expected after the moves. False: there are none.
    bool move_streams(std::span<double> busy, std::span<StreamLoad> streams) const;

    ShardId in_use_ = 1;
    double handed_ = 0;  // the part of the pieces that helpers do
    double owed_ = 0;    // to them, less than a piece
    ShardId turn_ = 0;
    int looks_in_vain_ = 0;
    int looks_at_home_ = 0;  // still to come
};

}  // namespace sealane::runtime
