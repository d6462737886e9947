// Goal: the invariants A to C of ShareWindow hold, and no job is skipped after a truncation.
// Method: seeded histories of workers, time, new leaders and truncations, beside a model that keeps
// one entry for each offset. In the end the workers accept everything, and every job must be done.

#include "broker/groups/share/share_snapshot.hpp"
#include "broker/queues/share_window.hpp"
#include "common/base/rng.hpp"

#include <gtest/gtest.h>

#include <algorithm>

namespace sealane::broker::queues {
namespace {

class WindowHistory {
 public:
    explicit WindowHistory(std::uint64_t seed) : rng_(seed) {}

    void step() {
        const kafka::ShareSnapshot before = window_.snapshot();
        const std::int64_t version = window_.version();
        const Holder holder(1 + rng_.below(3));
        const std::uint64_t choice = rng_.below(100);
        if (choice < 2) return load(choice == 0);
        if (choice < 15) {
            append();
        } else if (choice < 45) {
            fetch(holder);
        } else if (choice < 90) {
            acknowledge(holder);
        } else if (choice < 95) {
            window_.release(holder);
            give_back([holder](const Entry& one) { return one.holder == holder; });
        } else {
            now_ = now_ + std::chrono::seconds(rng_.between(1, 20));
            window_.expire(now_);
            give_back([this](const Entry& one) { return one.expires <= now_; });
        }
        EXPECT_TRUE(window_.snapshot() == before || window_.version() > version);
        compare();
    }

    void drain() {
        load(false);
        for (std::size_t round = 0; round <= entries_.size(); ++round) {
            fetch(Holder(1));
            for (std::size_t i = 0; i < entries_.size(); ++i) {
                if (entries_[i].holder == Holder()) continue;
                const Offset offset(static_cast<std::int64_t>(i));
                say(Holder(1), {offset, offset, AcknowledgeType::kAccept});
            }
            if (std::ranges::all_of(entries_, [](const Entry& one) {
                    return !one.is_job || one.is_done;
                }))
                return;
        }
        ADD_FAILURE() << "a job was never delivered";
    }

 private:
    struct Entry {
        bool is_job = false;
        bool is_done = false;
        int deliveries = 0;
        Holder holder = {};
        Instant expires = {};
    };
    Entry& at(Offset offset) { return entries_.at(static_cast<std::size_t>(offset.value)); }

    void append() {
        if (rng_.chance(1, 5)) entries_.resize(entries_.size() + rng_.below(40));
        const Offset first(std::ssize(entries_));
        const bool has_jobs = rng_.chance(4, 5);
        entries_.resize(entries_.size() + 1 + rng_.below(15), {has_jobs});
        log_.push_back({first, Offset(std::ssize(entries_) - 1), 100, has_jobs});
    }

    void fetch(Holder holder) {
        const std::optional<Offset> from = window_.next_offset();
        if (!from) return;
        const std::int64_t wanted = rng_.between(1, 20);
        Demand demand{holder, wanted, rng_.below(400), rng_.chance(1, 2)};
        const Acquisition acquired = window_.acquire(now_, *from, log_, demand);
        std::int64_t count = 0;
        Offset previous = kNoOffset;
        for (const Delivery& delivery : acquired.deliveries) {
            EXPECT_GT(delivery.first, std::exchange(previous, delivery.last));
            EXPECT_LT(delivery.last - window_.start(), limits_.max_locks);
            EXPECT_TRUE(std::ranges::any_of(acquired.batches, [&](std::size_t index) {
                return log_[index].first <= delivery.first && delivery.last <= log_[index].last;
            }));
            for (Offset offset = delivery.first; offset <= delivery.last; ++offset, ++count) {
                Entry& one = at(offset);
                EXPECT_TRUE(one.is_job && !one.is_done && one.holder == Holder()) << offset.value;
                one = {true, false, one.deliveries + 1, holder, now_ + limits_.lock};
                EXPECT_EQ(delivery.count, one.deliveries);
            }
        }
        EXPECT_TRUE(!demand.is_exact || count <= wanted);
    }

    void acknowledge(Holder holder) {
        const Offset first = window_.start() + rng_.between(0, window_.end() - window_.start());
        say(holder,
            {first,
             first + rng_.between(0, 2),
             AcknowledgeType{static_cast<std::int8_t>(rng_.between(1, 4))}});
    }

    void say(Holder holder, Acknowledgement said) {
        bool holds = said.last.value < std::ssize(entries_);
        for (Offset offset = said.first; holds && offset <= said.last; ++offset)
            holds = at(offset).holder == holder;
        EXPECT_EQ(window_.acknowledge(now_, holder, {&said, 1}).has_value(), holds);
        for (Offset offset = said.first; holds && offset <= said.last; ++offset) {
            Entry& one = at(offset);
            one.expires = now_ + limits_.lock;
            if (said.type == AcknowledgeType::kRenew) continue;
            one.holder = Holder();
            one.is_done =
                said.type != AcknowledgeType::kRelease || one.deliveries >= limits_.delivery_limit;
        }
    }

    void give_back(const auto& is_chosen) {
        for (Entry& one : entries_) {
            if (one.holder == Holder() || !is_chosen(one)) continue;
            one.holder = Holder();
            one.is_done = one.deliveries >= limits_.delivery_limit;
        }
    }

    // A new leader takes the snapshot, perhaps with a log that lacks its last batches.
    void load(bool truncates) {
        kafka::ShareSnapshot snapshot = window_.snapshot();
        if (truncates) {
            log_.resize(log_.size() - std::min<std::size_t>(log_.size(), rng_.below(8)));
            const Offset end = log_.empty() ? Offset(0) : log_.back().last + 1;
            entries_.resize(static_cast<std::size_t>(end.value));
            snapshot = groups::truncated(std::move(snapshot), end);
        }
        window_ = ShareWindow(snapshot, limits_);
        for (Entry& one : entries_)
            if (std::exchange(one.holder, Holder()) != Holder()) --one.deliveries;
        compare();
    }

    void compare() {
        const kafka::ShareSnapshot snapshot = window_.snapshot();
        EXPECT_TRUE(groups::is_well_formed(snapshot));
        EXPECT_LE(std::ssize(snapshot.ranges), limits_.max_locks + 1);
        std::vector<bool> settled(entries_.size());
        std::fill_n(settled.begin(), snapshot.start.value, true);
        for (const auto& range : snapshot.ranges)
            std::fill_n(
                settled.begin() + range.first.value, range.last - range.first + 1, range.is_settled
            );
        for (std::size_t i = 0; i < entries_.size(); ++i)
            if (entries_[i].is_job && entries_[i].is_done != settled[i]) FAIL() << "offset " << i;
    }

    Rng rng_;
    WindowLimits limits_{
        30s,
        static_cast<std::int32_t>(rng_.between(2, 5)),
        static_cast<std::int32_t>(rng_.between(3, 40))
    };
    ShareWindow window_{{Offset(0)}, limits_};
    std::vector<LogBatch> log_;
    std::vector<Entry> entries_;
    Instant now_;
};

TEST(ShareWindow, AgreesWithAModelOfEachOffset) {
    for (std::uint64_t seed = 1; seed <= 100 && !HasFailure(); ++seed) {
        SCOPED_TRACE(seed);
        WindowHistory history(seed);
        for (int i = 0; i < 400 && !HasFailure(); ++i) history.step();
        history.drain();
    }
}

}  // namespace
}  // namespace sealane::broker::queues
