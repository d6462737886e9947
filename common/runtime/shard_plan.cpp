#include "common/runtime/shard_plan.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <vector>

namespace sealane::runtime {
namespace {

// Parts of a processor.
constexpr double kFull = 0.7;
constexpr double kRoomy = 0.5;
constexpr double kEven = 0.06;  // loops that differ by less stay as they are
// Streams that cost helpers less than this part of the owner's other work are not worth the changes
// of thread. They come home when so many looks in a row have shown it, and stay for so many.
constexpr double kWorthMoving = 0.35;
constexpr int kLooksToGiveUp = 8;
constexpr int kLooksAtHome = 200;

// One stream's requests are served one after the other: more threads would only wait for each
// other.
bool is_one_stream(std::span<const StreamLoad> streams) {
    std::uint64_t all = 0;
    std::uint64_t most = 0;
    for (const StreamLoad& stream : streams) {
        all += stream.weight;
        most = std::max(most, stream.weight);
    }
    return most * 10 >= all * 9;
}

template <class Range>
double sum_of(const Range& parts) {
    return std::accumulate(parts.begin(), parts.end(), 0.0);
}

// Of all streams, and of those that helpers have.
struct Weights {
    double all = 0;
    double away = 0;
};

Weights weigh(std::span<const StreamLoad> streams) {
    Weights found;
    for (const StreamLoad& stream : streams) {
        found.all += static_cast<double>(stream.weight);
        if (stream.shard != kOwnerShard) found.away += static_cast<double>(stream.weight);
    }
    return found;
}

}  // namespace

void ShardPlan::look(std::span<const double> busy, std::span<StreamLoad> streams) {
    resize(busy, streams);
    std::vector<double> expected(busy.begin(), busy.end());
    const bool at_home = stay_at_home(busy, streams);
    if (at_home) {
        for (StreamLoad& stream : streams) stream.shard = kOwnerShard;
    }
    const bool moved = !at_home && move_streams(expected, streams);
    if (in_use_ == 1) handed_ = 0;
    if (in_use_ == 1 || moved) return;
    const double ahead = busy[kOwnerShard] - sum_of(busy.subspan(1)) / (in_use_ - 1);
    // As if all work were pieces, so that no step goes too far.
    const double step = ahead * (in_use_ - 1) / in_use_ / sum_of(busy);
    if (std::abs(ahead) > kEven) handed_ = std::clamp(handed_ + step, 0.0, 1.0);
}

void ShardPlan::resize(std::span<const double> busy, std::span<const StreamLoad> streams) {
    const auto loops = [all = sum_of(busy), most = static_cast<double>(busy.size())](double each) {
        return static_cast<ShardId>(std::clamp(std::ceil(all / each), 1.0, most));
    };
    in_use_ = is_one_stream(streams) ? 1 : std::clamp(in_use_, loops(kFull), loops(kRoomy));
}

bool ShardPlan::stay_at_home(std::span<const double> busy, std::span<const StreamLoad> streams) {
    if (in_use_ == 1) looks_at_home_ = 0;
    if (looks_at_home_ > 0) return --looks_at_home_ > 0;
    const auto [all, away] = weigh(streams);
    const bool in_vain =
        away > 0 && sum_of(busy.subspan(1)) * all / away < kWorthMoving * busy[kOwnerShard];
    looks_in_vain_ = in_vain ? looks_in_vain_ + 1 : 0;
    if (looks_in_vain_ < kLooksToGiveUp) return false;
    looks_in_vain_ = 0;
    looks_at_home_ = kLooksAtHome;
    return true;
}

bool ShardPlan::move_streams(std::span<double> busy, std::span<StreamLoad> streams) const {
    std::vector<StreamLoad*> heavy_first;
    for (StreamLoad& stream : streams) heavy_first.push_back(&stream);
    std::ranges::sort(heavy_first, [](const StreamLoad* a, const StreamLoad* b) {
        return a->weight != b->weight ? a->weight > b->weight : a < b;
    });
    // What streams cost shows on the helpers. The owner has other work too: taken to be half.
    const auto [all, away] = weigh(streams);
    const double price =
        away > 0 ? sum_of(busy.subspan(1)) / away : busy[kOwnerShard] / 2 / std::max(all, 1.0);
    // An owner that hands pieces over takes them back before it takes streams.
    const auto takers = busy.first(in_use_).subspan(handed_ > 0 && in_use_ > 1 ? 1 : 0);
    bool moved = false;
    for (StreamLoad* const stream : heavy_first) {
        const auto weight = static_cast<double>(stream->weight);
        double& from = busy[stream->shard];
        double& to = *std::ranges::min_element(takers);
        const double cost = std::min(weight * price, from);
        const bool is_light = weight * 10 * static_cast<double>(streams.size()) < all;
        if (stream->shard < in_use_ && (is_light || from - to <= cost + kEven)) continue;
        from -= cost;
        to += cost;
        stream->shard = static_cast<ShardId>(&to - busy.data());
        moved = true;
    }
    return moved;
}

ShardId ShardPlan::next_helper() {
    owed_ += handed_;
    if (owed_ < 1) return kOwnerShard;
    owed_ -= 1;
    return 1 + ++turn_ % (in_use_ - 1);
}

}  // namespace sealane::runtime
