// One Layout is changed step by step, and what differs in the end is the plan.

#include "common/placement/reassignment_plan.hpp"

#include <algorithm>
#include <cstdlib>
#include <deque>
#include <map>
#include <tuple>

namespace sealane::placement {

namespace {

// Smaller differences between brokers are not worth a move.
constexpr std::int64_t kNegligibleBytes = 64 << 20;

bool contains(const Replicas& replicas, BrokerId id) {
    return std::ranges::find(replicas, id) != replicas.end();
}

class Layout {
 public:
    Layout(
        const std::vector<Broker>& brokers,
        const std::vector<Partition>& partitions,
        const PlanOptions& options
    )
        : options_(options) {
        std::map<std::string, std::int64_t> numbers;
        for (const Broker& broker : brokers) {
            if (!broker.rack.empty())
                racks_[broker.id] = numbers.emplace(broker.rack, numbers.size()).first->second;
            if (broker.usable && !options.exclude.contains(broker.id))
                usable_[broker.id].limit = broker.space ? broker.space->limit() : INT64_MAX;
        }
        for (const Partition& partition : partitions) {
            Item& item = items_.emplace_back(
                &partition, partition.replicas, &per_topic_[partition.id.topic], partition.movable
            );
            for (const BrokerId id : item.replicas) count(item, id, 1);
            if (!item.replicas.empty()) lead(item.replicas.front(), 1);
        }
    }

    Status leave_excluded() {
        // Large replicas go first, so that the small ones can even out the result.
        std::multimap<std::int64_t, Item*> by_size;
        for (Item& item : items_) by_size.emplace(-item.bytes() / kNegligibleBytes, &item);
        for (const auto& [size, next] : by_size) {
            Item& item = *next;
            if (!item.movable) continue;
            for (std::size_t at = 0; at < item.replicas.size(); ++at) {
                if (!options_.exclude.contains(item.replicas[at])) continue;
                const BrokerId to = best_target(item, at);
                if (to == kNoBroker) return too_few(item);
                if (!may_move()) continue;
                if (!fits(item.bytes(), to)) return too_large(item, to);
                replace(item, at, to);
            }
        }
        return {};
    }

    Status set_replication() {
        for (Item& item : items_) {
            if (!options_.replication || !item.movable) continue;
            while (item.replicas.size() > *options_.replication) drop(item, worst_replica(item));
            while (item.replicas.size() < *options_.replication) {
                const BrokerId to = best_target(item, item.replicas.size());
                if (to == kNoBroker) return too_few(item);
                if (!fits(item.bytes(), to)) return too_large(item, to);
                item.replicas.push_back(to);
                count(item, to, 1);
                if (item.replicas.size() == 1) lead(to, 1);
            }
        }
        return {};
    }

    // Wherever one rack has two more replicas of a partition than another could have.
    void spread_over_racks() {
        for (Item& item : items_) {
            if (!item.movable) continue;
            while (may_move() && spread_once(item)) {
            }
        }
    }

    // From the fullest broker to the emptiest, while they are two or more apart.
    void level_replicas() {
        while (may_move() && level_once()) {
        }
    }

    void level_bytes() {
        while (may_move() && level_bytes_once()) {
        }
    }

    void level_leaders() {
        while (may_move() && pass_leadership()) {
        }
    }

    [[nodiscard]] Plan plan() const {
        Plan moves;
        for (const Item& item : items_) {
            const Replicas& before = item.partition->replicas;
            if (before != item.replicas)
                moves.push_back({item.partition->id, before, item.replicas});
        }
        return moves;
    }

 private:
    using TopicCounts = std::map<BrokerId, std::int64_t>;
    struct Item {
        const Partition* partition;
        std::vector<BrokerId> replicas;
        TopicCounts* topic;  // of all partitions of its topic
        bool movable;
        [[nodiscard]] std::int64_t bytes() const { return partition->bytes; }
    };
    struct Load {
        std::int64_t replicas = 0;
        std::int64_t leaders = 0;
        std::int64_t bytes = 0;
        std::int64_t limit = INT64_MAX;
    };

    [[nodiscard]] bool may_move() const { return steps_ < options_.most_steps; }

    void count(Item& item, BrokerId id, std::int64_t change) {
        (*item.topic)[id] += change;
        if (const auto found = usable_.find(id); found != usable_.end()) {
            found->second.replicas += change;
            found->second.bytes += change * item.bytes();
        }
    }
    [[nodiscard]] bool fits(std::int64_t bytes, BrokerId to) const {
        return bytes == 0 || usable_.at(to).bytes + bytes <= usable_.at(to).limit;
    }
    // The bytes that `from` has more than `to`, or 0 if they count as even.
    [[nodiscard]] std::int64_t excess(BrokerId from, BrokerId to) const {
        const std::int64_t gap = usable_.at(from).bytes - usable_.at(to).bytes;
        return gap > std::max(kNegligibleBytes, usable_.at(from).bytes / 10) ? gap : 0;
    }
    void lead(BrokerId id, std::int64_t change) {
        if (const auto found = usable_.find(id); found != usable_.end())
            found->second.leaders += change;
    }

    void replace(Item& item, std::size_t at, BrokerId to) {
        const BrokerId from = item.replicas[at];
        ++steps_;
        count(item, from, -1);
        count(item, to, 1);
        if (at == 0) {
            lead(from, -1);
            lead(to, 1);
        }
        item.replicas[at] = to;
    }
    void drop(Item& item, std::size_t at) {
        const auto where = item.replicas.begin() + static_cast<std::ptrdiff_t>(at);
        count(item, *where, -1);
        if (at == 0) lead(*where, -1);
        item.replicas.erase(where);
        if (at == 0 && !item.replicas.empty()) lead(item.replicas.front(), 1);
    }

    // Racks by number; a broker without one is a rack of its own.
    [[nodiscard]] std::int64_t rack_of(BrokerId id) const {
        const auto found = racks_.find(id);
        return found == racks_.end() ? -1 - std::int64_t{id.value} : found->second;
    }
    // Replicas of the partition in a rack, not counting the one at `except`.
    [[nodiscard]] std::int64_t in_rack(
        const Item& item, std::int64_t rack, std::size_t except = SIZE_MAX
    ) const {
        std::int64_t found = 0;
        for (std::size_t at = 0; at < item.replicas.size(); ++at)
            found += at != except && rack_of(item.replicas[at]) == rack ? 1 : 0;
        return found;
    }

    // Where the replica at `at` (or one more) goes best: the emptiest rack, then a broker that has
    // room, then the emptiest one: by bytes for a large replica, and otherwise by count.
    [[nodiscard]] BrokerId best_target(const Item& item, std::size_t at) const {
        BrokerId best = kNoBroker;
        std::tuple<std::int64_t, bool, std::int64_t, std::int64_t> best_cost;
        for (const auto& [id, load] : usable_) {
            if (contains(item.replicas, id)) continue;
            const std::tuple cost(
                in_rack(item, rack_of(id), at),
                !fits(item.bytes(), id),
                item.bytes() < kNegligibleBytes ? 0 : load.bytes,
                load.replicas
            );
            if (best != kNoBroker && cost >= best_cost) continue;
            best = id;
            best_cost = cost;
        }
        return best;
    }
    // What is dropped first: a replica out of sync, then one of the fullest rack and broker; the
    // leader last of all.
    [[nodiscard]] std::size_t worst_replica(const Item& item) const {
        std::size_t worst = 0;
        std::tuple<bool, bool, std::int64_t, std::int64_t> worst_cost;
        for (std::size_t at = 0; at < item.replicas.size(); ++at) {
            const BrokerId id = item.replicas[at];
            const auto load = usable_.find(id);
            const std::tuple cost(
                at != 0,
                !contains(item.partition->in_sync, id),
                in_rack(item, rack_of(id)),
                load == usable_.end() ? INT64_MAX : load->second.replicas
            );
            if (at != 0 && cost < worst_cost) continue;
            worst = at;
            worst_cost = cost;
        }
        return worst;
    }

    bool spread_once(Item& item) {
        for (std::size_t at = item.replicas.size(); at-- > 0;) {
            const std::int64_t here = in_rack(item, rack_of(item.replicas[at]));
            const BrokerId to = best_target(item, at);
            if (to == kNoBroker || in_rack(item, rack_of(to)) + 2 > here || !fits(item.bytes(), to))
                continue;
            replace(item, at, to);
            return true;
        }
        return false;
    }

    [[nodiscard]] std::vector<BrokerId> by_replicas() const {
        std::vector<BrokerId> ids;
        for (const auto& [id, load] : usable_) ids.push_back(id);
        std::ranges::sort(ids, {}, [this](BrokerId id) {
            return std::pair(usable_.at(id).replicas, id);
        });
        return ids;
    }
    bool level_once() {
        const auto ids = by_replicas();
        for (std::size_t full = ids.size(); full-- > 0;) {
            for (std::size_t empty = 0; empty < full; ++empty) {
                const BrokerId from = ids[full];
                const BrokerId to = ids[empty];
                if (usable_[from].replicas - usable_[to].replicas < 2) break;
                if (move_one(from, to)) return true;
            }
        }
        return false;
    }
    [[nodiscard]] static std::size_t index_of(const Item& item, BrokerId id) {
        return static_cast<std::size_t>(
            std::ranges::find(item.replicas, id) - item.replicas.begin()
        );
    }
    // A move must not make the partition's racks less even.
    [[nodiscard]] bool can_move(const Item& item, BrokerId from, BrokerId to) const {
        if (!item.movable || contains(item.replicas, to) || !contains(item.replicas, from))
            return false;
        return rack_of(from) == rack_of(to) ||
               in_rack(item, rack_of(to)) < in_rack(item, rack_of(from));
    }
    // The replica whose move evens out its topic most, then the bytes; a follower rather than a
    // leader.
    bool move_one(BrokerId from, BrokerId to) {
        const std::int64_t ideal =
            excess(from, to) / (usable_[from].replicas - usable_[to].replicas);
        Item* best = nullptr;
        std::size_t best_at = 0;
        std::tuple<std::int64_t, std::int64_t, bool> best_gain;
        for (Item& item : items_) {
            if (!can_move(item, from, to) || !fits(item.bytes(), to)) continue;
            const std::size_t at = index_of(item, from);
            const std::tuple gain(
                (*item.topic)[from] - (*item.topic)[to],
                -std::abs(item.bytes() - ideal) / kNegligibleBytes,
                at != 0
            );
            if (best != nullptr && gain <= best_gain) continue;
            best = &item;
            best_at = at;
            best_gain = gain;
        }
        if (best == nullptr) return false;
        replace(*best, best_at, to);
        return true;
    }

    bool level_bytes_once() {
        std::set<std::pair<std::int64_t, BrokerId>> by_bytes;
        for (const auto& [id, load] : usable_) by_bytes.emplace(load.bytes, id);
        for (auto full = by_bytes.rbegin(); full != by_bytes.rend(); ++full) {
            for (const auto& [bytes, to] : by_bytes)
                if (excess(full->second, to) > 0 && swap_one(full->second, to)) return true;
        }
        return false;
    }
    // Swaps a large replica for a small one, which keeps the counts even. The gap must shrink
    // noticeably, and by at least a fifth of the bytes that are copied.
    bool swap_one(BrokerId from, BrokerId to) {
        const std::int64_t gap = excess(from, to);
        const std::int64_t ideal = gap / 2;
        std::map<std::int64_t, Item*> returns;  // by size; null: nothing needs to move back
        if (usable_[from].replicas > usable_[to].replicas) returns.emplace(0, nullptr);
        for (Item& item : items_)
            if (can_move(item, to, from)) returns.emplace(item.bytes(), &item);
        Item* large = nullptr;
        Item* small = nullptr;
        std::int64_t best_gain = 0;
        for (Item& item : items_) {
            // Both replicas are on that disk until the swap is done.
            if (!can_move(item, from, to) || !fits(item.bytes(), to)) continue;
            auto other = returns.lower_bound(item.bytes() - ideal);
            if (other != returns.begin()) --other;
            for (int tried = 0; tried < 2 && other != returns.end(); ++tried, ++other) {
                const std::int64_t net = item.bytes() - other->first;
                const std::int64_t gain =
                    std::min(net, gap - net) - ((item.bytes() + other->first) / 10);
                if (gain <= best_gain || std::min(net, gap - net) < gap / 10'000) continue;
                best_gain = gain;
                large = &item;
                small = other->second;
            }
        }
        if (large == nullptr) return false;
        replace(*large, index_of(*large, from), to);
        if (small != nullptr) replace(*small, index_of(*small, to), from);
        return true;
    }

    // One leadership from the broker with most to one with at least two less, over a shortest chain
    // of partitions that can pass it on; false when there is none, which is the optimum.
    bool pass_leadership() {
        std::vector<BrokerId> ids;
        for (const auto& [id, load] : usable_) ids.push_back(id);
        std::ranges::sort(ids, {}, [this](BrokerId id) {
            return std::pair(-usable_.at(id).leaders, id);
        });
        for (const BrokerId from : ids) {
            if (pass_leadership_from(from)) return true;
        }
        return false;
    }
    bool pass_leadership_from(BrokerId from) {
        std::map<BrokerId, Item*> reached;  // by which partition a broker was reached
        std::map<BrokerId, BrokerId> before;
        std::deque<BrokerId> next{from};
        reached[from] = nullptr;
        while (!next.empty()) {
            const BrokerId at = next.front();
            next.pop_front();
            if (usable_[from].leaders - usable_[at].leaders >= 2) {
                for (BrokerId to = at; to != from; to = before[to]) prefer(*reached[to], to);
                ++steps_;
                return true;
            }
            for (Item& item : items_) {
                if (!item.movable || item.replicas.empty() || item.replicas.front() != at) continue;
                for (const BrokerId id : item.replicas) {
                    if (!usable_.contains(id) || reached.contains(id)) continue;
                    reached[id] = &item;
                    before[id] = at;
                    next.push_back(id);
                }
            }
        }
        return false;
    }
    void prefer(Item& item, BrokerId id) {
        lead(item.replicas.front(), -1);
        lead(id, 1);
        const auto found = std::ranges::find(item.replicas, id);
        std::rotate(item.replicas.begin(), found, found + 1);
    }

    [[nodiscard]] Status too_few(const Item& item) const {
        const std::size_t wanted = options_.replication.value_or(item.replicas.size());
        return fail(
            ErrorCode::kInvalidReplicationFactor,
            "partition " + item.partition->id.to_string() + " needs " + std::to_string(wanted) +
                " brokers, and only " + std::to_string(usable_.size()) + " can take replicas"
        );
    }

    [[nodiscard]] static Status too_large(const Item& item, BrokerId to) {
        return fail(
            ErrorCode::kNoSpace,
            "partition " + item.partition->id.to_string() + " (" +
                std::to_string(item.bytes() >> 20U) + " MiB) would fill broker " +
                std::to_string(to.value) +
                " to more than 90 %, and no other broker can take it; add disk space or a broker, "
                "shorten the retention, or reassign it by hand"
        );
    }

    const PlanOptions& options_;
    std::size_t steps_ = 0;
    std::map<std::string, TopicCounts> per_topic_;
    std::vector<Item> items_;
    std::map<BrokerId, Load> usable_;  // brokers that may get replicas
    std::map<BrokerId, std::int64_t> racks_;
};

}  // namespace

Result<Plan> plan_balance(
    const std::vector<Broker>& brokers,
    const std::vector<Partition>& partitions,
    const PlanOptions& options
) {
    Layout layout(brokers, partitions, options);
    SEALANE_CHECK(layout.leave_excluded());
    SEALANE_CHECK(layout.set_replication());
    layout.spread_over_racks();
    layout.level_replicas();
    layout.level_bytes();
    layout.level_leaders();
    return layout.plan();
}

Result<Plan> plan_drain(
    const std::vector<Broker>& brokers,
    const std::vector<Partition>& partitions,
    const PlanOptions& options
) {
    Layout layout(brokers, partitions, options);
    SEALANE_CHECK(layout.leave_excluded());
    return layout.plan();
}

}  // namespace sealane::placement
