// Consumer: reading from leaders far away. A connection brings no more than its window in a round
// trip, and one answer at a time leaves the line idle for most of it; so a partition with much to
// read is asked for in many ranges, each on a connection of its own. The ordinary fetch judges
// whatever is unusual: after any error the ranges are forgotten and it goes on alone.

#include "common/client/consumer.hpp"

#include <algorithm>

namespace sealane::client {
namespace {

using runtime::Task;

constexpr double kFastLine = 1e9;  // bytes a second
constexpr Duration kAfterTrouble = 10s;

}  // namespace

// Sought elsewhere, paused, or led in another epoch.
void Consumer::forget_ranges(const std::vector<Wanted>& wanted) {
    for (auto& [partition, ahead] : ahead_) {
        if (ahead.ranges() == 0) continue;
        const auto still = std::ranges::find(wanted, partition, &Wanted::partition);
        if (still == wanted.end() || !ahead.serves(*still)) ahead.abandon();
    }
}

void Consumer::plan_ranges(std::vector<Wanted>& wanted) {
    if (options_.ranges < 2 || !options_.rack.empty()) return;
    const std::size_t share = options_.ranges / std::max<std::size_t>(wanted.size(), 1);
    std::erase_if(wanted, [this, share](const Wanted& one) {
        return ask_ranges(one, std::max<std::size_t>(share, 2));
    });
}

// How many answers the line holds in a round trip.
std::size_t Consumer::ranges_to(BrokerId leader) const {
    const auto known = leaders_.find(leader);
    if (!may_read_ranges_ || known == leaders_.end() || cluster_.world().now() < no_ranges_before_)
        return 0;
    const double seconds = std::chrono::duration<double>(known->second.round_trip).count();
    return static_cast<std::size_t>(seconds * kFastLine / options_.partition_fetch_bytes);
}

// True when the partition is read in ranges now: nobody else is to fetch it.
bool Consumer::ask_ranges(const Wanted& wanted, std::size_t most) {
    const auto leader = cluster_.metadata().leader(wanted.partition);
    const auto end = readable_ends_.find(wanted.partition);
    const auto found = ahead_.find(wanted.partition);
    if (!leader || end == readable_ends_.end() || found == ahead_.end()) return false;
    ReadAhead& ahead = found->second;
    const std::size_t limit = std::min(most, ranges_to(leader->broker));
    // An ordinary fetch on its way would bring the same once more.
    const bool may_begin = limit > 1 && !is_fetching(leader->broker);
    if (ahead.ranges() == 0 && !may_begin) return false;
    while (!free_lanes_.empty() || range_lanes_.size() < options_.ranges) {
        auto range = ahead.rest();
        if (!range && ahead.ranges() < limit) range = ahead.next(wanted, end->second);
        if (!range) break;
        if (free_lanes_.empty()) {
            range_lanes_.push_back(cluster_.own_lane(Lane::kFetch));
            free_lanes_.push_back(range_lanes_.back());
        }
        const Lane lane = free_lanes_.back();
        free_lanes_.pop_back();
        tasks_.spawn([this, to = leader->broker, lane, wanted, asked = *range] {
            return fetch_range(to, lane, wanted, asked);
        });
    }
    return ahead.ranges() > 0;
}

Task<void> Consumer::fetch_range(
    BrokerId leader, Lane lane, Wanted wanted, ReadAhead::Range range
) {
    std::int16_t cap = INT16_MAX;
    wanted.offset = range.from;
    const TopicInfo* topic = cluster_.metadata().topic(wanted.partition.topic);
    kafka::FetchRequest request =
        request_for({{wanted, topic == nullptr ? Uuid{} : topic->id}}, cap);
    request.max_bytes = range.bytes;
    request.topics.front().partitions.front().partition_max_bytes = range.bytes;
    const Instant limit =
        cluster_.world().now() + options_.max_wait + cluster_.options().request_timeout;
    const auto connection = co_await cluster_.connection(leader, lane, limit);
    Result<kafka::FetchResponse> answer = fail(Error::stopped());
    if (connection && !tasks_.stopping())
        answer = co_await (*connection)->send(std::move(request), limit, cap);
    free_lanes_.push_back(lane);
    const auto ahead = ahead_.find(wanted.partition);
    const bool good = answer && answer->error_code == ErrorCode::kNone &&
                      answer->responses.size() == 1 &&
                      answer->responses.front().partitions.size() == 1 &&
                      answer->responses.front().partitions.front().error_code == ErrorCode::kNone;
    if (!good) no_ranges_before_ = cluster_.world().now() + kAfterTrouble;
    if (ahead != ahead_.end() && good) {
        ahead->second.arrived(range.id, std::move(answer->responses.front().partitions.front()));
        take_ranges(wanted);
    } else if (ahead != ahead_.end()) {
        ahead->second.abandon();
    }
    kick();
}

// Hands out what has arrived without a gap.
void Consumer::take_ranges(const Wanted& wanted) {
    for (;;) {
        const auto ahead = ahead_.find(wanted.partition);
        if (ahead == ahead_.end()) return;
        const auto answer = ahead->second.take();
        if (!answer) return;
        Wanted asked = wanted;
        const auto before = positions_.position(wanted.partition);
        asked.offset = before.value_or(kNoOffset);
        take_partition(asked, *answer);
        const auto after = positions_.position(wanted.partition);
        if (!before || !after || *after <= *before) return ahead->second.abandon();
        ahead->second.moved(*after);
    }
}

}  // namespace sealane::client
