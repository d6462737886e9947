// Intents against a model of one Kafka partition, which checks sequence numbers as Kafka does.
#include "common/failover/write_intents.hpp"

#include "common/base/rng.hpp"
#include "common/failover/carried_ranges.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <set>

namespace sealane::failover {
namespace {

constexpr ProducerId kLinkProducer{7};

std::int32_t sequence_after(std::int32_t sequence, std::int64_t count) {
    return static_cast<std::int32_t>((sequence + count) % (std::int64_t{1} << 31));
}

struct ModelBatch {
    TailBatch header;
    std::vector<std::int64_t> records;  // their source offsets
    bool is_first = false;              // of its round
};

class ModelPartition {
 public:
    void append(ModelBatch batch) {
        TailBatch& header = batch.header;
        if (header.producer == kLinkProducer && !accepts(header)) return;
        header.first = end_of(log.size());
        log.push_back(std::move(batch));
    }
    void replicate() { committed_ = log.size(); }
    // The new leader has some of the batches above the high watermark.
    void change_leader(Rng& rng) {
        log.resize(committed_ + rng.below(log.size() - committed_ + 1));
        replicate();
    }
    void forget_producer() {
        replicate();
        remembered_from_ = log.size();
    }
    void read_into(kafka::LinkPosition& position) const {
        std::vector<TailBatch> tail;
        for (std::size_t i = 0; i < committed_; ++i) tail.push_back(log[i].header);
        compare_tail(position, tail, high_watermark(), OtherProducers::kAllowed);
    }
    [[nodiscard]] Offset high_watermark() const { return end_of(committed_); }

    std::vector<ModelBatch> log;

 private:
    [[nodiscard]] Offset end_of(std::size_t batches) const {
        if (batches == 0) return Offset(0);
        return log[batches - 1].header.first + log[batches - 1].header.offsets;
    }
    [[nodiscard]] bool accepts(const TailBatch& next) const {
        for (std::size_t i = log.size(); i > remembered_from_; --i) {
            const TailBatch& last = log[i - 1].header;
            if (last.producer != kLinkProducer) continue;
            if (next.is_marker || next.epoch < last.epoch) return next.epoch >= last.epoch;
            const bool begins = next.epoch > last.epoch || last.is_marker;
            return next.sequence == (begins ? 0 : sequence_after(last.sequence, last.offsets));
        }
        return true;
    }

    std::size_t committed_ = 0;
    std::size_t remembered_from_ = 0;
};

// Every round is a new mirror's. The batches of earlier mirrors stay in flight.
class ModelLink {
 public:
    explicit ModelLink(std::uint64_t seed) : rng_(seed) {
        for (std::int64_t offset = 0; offset < 150; ++offset)
            if (rng_.below(8) != 0 || offset == 149) source_.insert(offset);
    }

    void run(bool compacts) {
        while (stored_.next < Offset(150)) {
            const std::uint64_t step = rng_.below(16);
            if (step < 3) begin_round();
            if (step >= 3 && step < 10) deliver();
            if (step == 10 || step == 11) target_.replicate();
            if (step == 12) target_.change_leader(rng_);
            if (step == 13)
                target_.append({{Offset(0), 1, ProducerId(99), ProducerEpoch(0), 0}, {}});
            if (step == 14 && compacts)
                source_.erase(std::min<std::int64_t>(148, stored_.next.value + rng_.between(0, 9)));
            if (step == 15 && in_flight_.empty()) target_.forget_producer();
            ASSERT_FALSE(stored_.is_in_doubt);
        }
        while (!in_flight_.empty()) deliver();
        check_log();
        if (!compacts) EXPECT_EQ(fences, 0);
    }

    int fences = 0;
    int continuations = 0;
    int wraps = 0;

 private:
    void deliver() {
        if (in_flight_.empty()) return;
        const auto connection = in_flight_.begin() + std::int64_t(rng_.below(in_flight_.size()));
        target_.append(connection->front());
        const bool is_first = connection->front().is_first;
        connection->pop_front();
        if (connection->empty() || rng_.below(6) == 0) {
            in_flight_.erase(connection);
        } else if (is_first) {
            target_.replicate();  // the mirror sends the rest after this acknowledgement
        }
    }

    void begin_round() {
        ++epoch_.value;
        target_.read_into(stored_);
        std::deque<ModelBatch> batches;
        std::vector<std::vector<kafka::CarriedRange>> ranges;
        kafka::WriteIntent wanted{
            kLinkProducer, epoch_, 0, 0, target_.high_watermark(), {}, {}, kNoLeaderEpoch, {}
        };
        auto record = source_.lower_bound(stored_.next.value);
        for (auto left = rng_.between(1, 4); left > 0 && record != source_.end(); --left) {
            batches.emplace_back();
            ranges.emplace_back();
            for (std::int64_t i = 0, n = rng_.between(1, 4); i < n && record != source_.end();
                 ++i) {
                ranges.back().push_back({Offset(*record), Offset(i), 1});
                batches.back().records.push_back(*record);
                wanted.next = Offset(*record++ + 1);
            }
        }
        if (batches.empty()) return;
        wanted.ranges = intended_ranges(ranges);
        if (target_.log.empty()) wanted.sequence = INT32_MAX - 2;
        const bool is_open = stored_.intent.is_open();
        const auto intent = is_open ? continued(stored_.intent, wanted) : wanted;
        if (!intent) {
            ++fences;
            target_.append({{Offset(0), 1, kLinkProducer, epoch_, -1, true}, {}});
            target_.replicate();
            return;
        }
        if (is_open) ++continuations;
        stored_.intent = *intent;
        std::int32_t sequence = intent->sequence;
        for (ModelBatch& batch : batches) {
            const std::int64_t count = std::ssize(batch.records);
            batch.header = {Offset(0), count, kLinkProducer, intent->epoch, sequence};
            sequence = sequence_after(sequence, count);
        }
        if (sequence < intent->sequence) ++wraps;
        batches.front().is_first = true;
        in_flight_.push_back(std::move(batches));
    }

    void check_log() const {
        std::vector<std::int64_t> copied;
        for (const ModelBatch& batch : target_.log) {
            Offset place = batch.header.first;
            for (const std::int64_t record : batch.records) {
                copied.push_back(record);
                EXPECT_LE(translated(stored_.ranges, Offset(record)).value(), place);
                place = place + 1;
            }
        }
        EXPECT_EQ(std::ranges::adjacent_find(copied, std::greater_equal{}), copied.end());
        EXPECT_TRUE(std::ranges::includes(copied, source_));
    }

    Rng rng_;
    std::set<std::int64_t> source_;
    ModelPartition target_;
    kafka::LinkPosition stored_;
    ProducerEpoch epoch_{0};
    std::vector<std::deque<ModelBatch>> in_flight_;
};

TEST(WriteIntents, StoreEachRecordOnceAndInOrder) {
    int fences = 0;
    int continuations = 0;
    int wraps = 0;
    for (std::uint64_t seed = 1; seed <= 500 && !HasFailure(); ++seed) {
        SCOPED_TRACE("seed " + std::to_string(seed));
        ModelLink link(seed);
        link.run(seed % 2 == 0);
        fences += link.fences;
        continuations += link.continuations;
        wraps += link.wraps;
    }
    EXPECT_GT(std::min({fences, continuations, wraps}), 25);
}

// Source offsets 100 to 105 are to follow the target's offset 10, with sequence numbers from 20.
kafka::LinkPosition with_six_intended() {
    kafka::LinkPosition position;
    position.next = Offset(100);
    position.ranges = {{Offset(90), Offset(0), 10}};
    position.intent = {
        kLinkProducer,
        ProducerEpoch(3),
        20,
        0,
        Offset(10),
        {{Offset(100), Offset(0), 6}},
        Offset(107),
        LeaderEpoch(4),
        {}
    };
    return position;
}

TailBatch intended_pair(std::int64_t offset, std::int32_t sequence) {
    return {Offset(offset), 2, kLinkProducer, ProducerEpoch(3), sequence};
}

kafka::LinkPosition after_tail(
    const std::vector<TailBatch>& tail,
    std::int64_t end,
    OtherProducers others = OtherProducers::kAllowed
) {
    kafka::LinkPosition position = with_six_intended();
    compare_tail(position, tail, Offset(end), others);
    return position;
}

TEST(WriteIntents, AreInDoubtIfAForgottenProducerHasSkippedOrRepeatedABatch) {
    for (const std::int32_t sequence : {20, 24}) {
        const auto position = after_tail({intended_pair(10, 20), intended_pair(12, sequence)}, 14);
        EXPECT_TRUE(position.is_in_doubt);
        EXPECT_EQ(position.next, Offset(102));
    }
}

TEST(WriteIntents, AreInDoubtOnlyIfTheTargetHasRemovedWhatFollowsTheirLastBatch) {
    EXPECT_FALSE(after_tail({}, 10).is_in_doubt);
    EXPECT_TRUE(after_tail({}, 16).is_in_doubt);
    EXPECT_TRUE(after_tail({intended_pair(10, 20)}, 14).is_in_doubt);
    const auto compacted = after_tail({intended_pair(14, 24)}, 16);
    EXPECT_FALSE(compacted.is_in_doubt || compacted.intent.is_open());
    EXPECT_EQ(compacted.next, Offset(107));
    EXPECT_EQ(compacted.last_epoch, LeaderEpoch(4));
}

TEST(WriteIntents, PassAnotherProducerOnlyAtAnAggregate) {
    const std::vector tail{intended_pair(10, 20), TailBatch{Offset(12), 1}, intended_pair(13, 22)};
    const auto aggregate = after_tail(tail, 15);
    EXPECT_EQ(aggregate.next, Offset(104));
    EXPECT_EQ(aggregate.others, Offset(12));
    const auto standby = after_tail(tail, 15, OtherProducers::kForbidden);
    EXPECT_EQ(standby.next, Offset(102));
    EXPECT_EQ(target_end(standby.ranges), Offset(12));
    EXPECT_FALSE(standby.intent.is_open());
}

TEST(WriteIntents, StaySmallForACompactedSource) {
    std::vector<std::vector<kafka::CarriedRange>> batches(2);
    for (std::int64_t i = 0; i < 10'000; ++i)
        batches[i < 5000 ? 0 : 1].push_back({Offset(2 * i), Offset(i % 5000), 1});
    kafka::LinkPosition position = with_six_intended();
    position.ranges.clear();
    position.intent.ranges = intended_ranges(batches);
    EXPECT_EQ(position.intent.ranges.size(), 4U);
    const std::vector<TailBatch> tail{{Offset(10), 5000, kLinkProducer, ProducerEpoch(3), 20}};
    compare_tail(position, tail, Offset(5010), OtherProducers::kAllowed);
    EXPECT_EQ(position.next, Offset(10'000));
    EXPECT_EQ(target_end(position.ranges), Offset(5010));
}

}  // namespace
}  // namespace sealane::failover
