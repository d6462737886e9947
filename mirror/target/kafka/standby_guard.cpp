#include "mirror/target/kafka/standby_guard.hpp"

#include "common/client/list_offsets.hpp"
#include "common/failover/carried_ranges.hpp"
#include "common/link/many_partitions.hpp"
#include "common/link/record_stream.hpp"

#include <algorithm>

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr Duration kGuardRoundEvery = 5s;
constexpr Duration kGuardTimeout = 3s;

}  // namespace

bool StandbyGuard::admit(
    const LinkBoard::Key& key, const std::vector<kafka::CarriedRange>& written
) {
    Offset& end = clean_ends_.at(key);
    for (const kafka::CarriedRange& range : written)
        if (std::exchange(end, range.target + range.count) != range.target) return false;
    end = end + 1;  // the transaction's marker
    return true;
}

bool StandbyGuard::admit_end(const LinkBoard::Key& key, Offset end) {
    // The marker of the last transaction may still be missing.
    const auto clean = clean_ends_.find(key);
    if (clean != clean_ends_.end() && end <= clean->second) return true;
    clean_ends_.erase(key);
    tried_.erase(key);
    return false;
}

Task<Status> StandbyGuard::check() {
    const bool is_round = board_.world().now() >= next_round_;
    std::map<TopicPartition, client::StartAt> places;
    const auto add = [&](const LinkBoard::Key& key, const CarriedPartition& carried) {
        const bool is_due = carried.copy.is_placed() && (is_round || !allows(key)) &&
                            !board_.moved.contains(key.first);
        if (is_due && tried_.insert(key).second)
            places.emplace(TopicPartition{key.first, key.second}, client::StartAt::latest());
        return true;
    };
    if (is_round) {
        tried_.clear();
        next_round_ = board_.world().now() + kGuardRoundEvery;
        for (const auto& [key, carried] : board_.copies) add(key, carried);
    }
    board_.in_turn({}, add);
    if (places.empty()) co_return Status{};

    // A partition without a leader stays as it is, and holds up no other.
    client::ClusterClient& cluster = board_.context.cluster;
    const auto ends =
        co_await client::list_offsets(cluster, places, false, board_.world().now() + kGuardTimeout);
    places.clear();
    std::vector<TopicPartition> changed;
    for (const auto& [partition, end] : ends) {
        const auto clean = clean_ends_.find({partition.topic, partition.partition});
        if (!end) continue;
        // The marker of the last transaction may still be missing.
        if (clean != clean_ends_.end() &&
            (end->offset == clean->second || end->offset + 1 == clean->second))
            continue;
        changed.push_back(partition);
        places.emplace(partition, client::StartAt::earliest());
    }
    if (changed.empty()) co_return Status{};
    const auto starts =
        co_await client::list_offsets(cluster, places, false, board_.world().now() + kGuardTimeout);
    const auto scan_one = [&](std::size_t i) -> Task<Status> {
        const TopicPartition& one = changed[i];
        if (starts.at(one))
            co_await scan({one.topic, one.partition}, starts.at(one)->offset, ends.at(one)->offset);
        co_return Status{};
    };
    SEALANE_CO_CHECK(co_await client::for_each_index(
        board_.world(), changed.size(), client::kShortReadsAtOnce, scan_one
    ));
    if (findings_.empty()) co_return Status{};
    // This fails if the cluster has taken over meanwhile, whose clients may write.
    co_return co_await board_.foreign->end(
        std::exchange(findings_, {}), {}, board_.world().now() + kForeignPatience
    );
}

Task<void> StandbyGuard::scan(LinkBoard::Key key, Offset start, Offset end) {
    clean_ends_.erase(key);
    auto carried = board_.copies.find(key);
    if (carried == board_.copies.end()) co_return;
    // A late batch of an old mirror is no other producer's.
    const Offset next = board_.foreign->position_of(carried->second).next;
    if (!co_await board_.foreign->read_intent(carried->second.origin)) co_return;
    carried = board_.copies.find(key);
    if (carried == board_.copies.end()) co_return;
    const kafka::LinkPosition position = board_.foreign->position_of(carried->second);
    if (position.next != next) {
        carried->second.copy.restart();
        board_.stir(carried->second);
    }
    const Offset copied_to = failover::target_end(position.ranges);
    if (end < copied_to) co_return;  // TailGuard stops it
    const auto other = co_await client::first_committed(
        board_.context.cluster,
        {key.first, key.second},
        {std::max(start, copied_to), end},
        kGuardTimeout
    );
    carried = board_.copies.find(key);
    if (!other || carried == board_.copies.end() || !board_.foreign->joined()) co_return;
    if (!*other && position.others == kNoOffset) {
        clean_ends_[key] = end;
        co_return;
    }
    if (position.others == kNoOffset)
        findings_.push_back(
            {carried->second.origin, key.first, position.next, position.last_epoch, {}, {}, **other}
        );
    carried->second.copy.stop(
        {Cause::kDiverged,
         "another producer has written to the standby; stop it, and run: sealane rejoin '" +
             board_.context.half.link + "'"}
    );
    board_.stir(carried->second);
}

}  // namespace sealane::mirror
