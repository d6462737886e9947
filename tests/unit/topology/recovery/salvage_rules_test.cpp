#include "common/base/rng.hpp"
#include "topology/recovery/newer_values.hpp"
#include "topology/recovery/salvage.hpp"
#include "topology/recovery/salvage_journal.hpp"

#include <gtest/gtest.h>

namespace sealane::topology {
namespace {

using ValueVerdict = NewerValues::Verdict;

kafka::Record keyed(std::string_view key, std::int64_t offset, std::int64_t ms) {
    kafka::Record record = kafka::text_record(key, "value", WallTime{ms});
    record.offset = Offset(offset);
    return record;
}

TEST(OffsetSet, AgreesWithAPlainSet) {
    for (std::uint64_t seed = 1; seed <= 50; ++seed) {
        Rng rng(seed);
        OffsetSet set;
        std::set<std::int64_t> model;
        for (int i = 0; i < 20; ++i) {
            const std::int64_t from = rng.between(0, 90);
            const std::int64_t to = from + rng.between(0, 8);
            set.add(Offset(from), Offset(to));
            for (std::int64_t offset = from; offset < to; ++offset) model.insert(offset);
        }
        std::size_t starts = 0;
        for (std::int64_t offset = 0; offset < 100; ++offset) {
            EXPECT_EQ(set.contains(Offset(offset)), model.contains(offset)) << seed;
            if (model.contains(offset) && !model.contains(offset - 1)) ++starts;
        }
        EXPECT_EQ(set.ranges().size(), starts) << seed;
    }
}

// The verdict on a record of offset 10 and time 500, in a log that diverged at offset 8.
ValueVerdict verdict_after(std::optional<kafka::Record> latest, WallTime forgets_before = {}) {
    NewerValues values({Offset(8), forgets_before});
    EXPECT_TRUE(values.add_salvaged(keyed("k", 10, 500), false));
    if (latest) values.add_at_primary(*latest, NewerValues::Origin::kOther);
    return values.judge(keyed("k", 10, 500));
}

TEST(NewerValues, OnlyTheCommonHistoryIsOlder) {
    EXPECT_EQ(verdict_after(keyed("k", 7, 400)), ValueVerdict::kSafe);
    EXPECT_EQ(verdict_after(keyed("other", 9, 600)), ValueVerdict::kSafe);
    EXPECT_EQ(verdict_after(keyed("k", 8, 400)), ValueVerdict::kNewerValue);
    EXPECT_EQ(verdict_after(keyed("k", 0, 600)), ValueVerdict::kNewerValue) << "a recreated topic";
}

TEST(NewerValues, AnAbsentKeyMayHaveLostItsTombstone) {
    EXPECT_EQ(verdict_after(std::nullopt, WallTime{500}), ValueVerdict::kSafe);
    EXPECT_EQ(verdict_after(std::nullopt, WallTime{501}), ValueVerdict::kMaybeDeleted);
    EXPECT_EQ(verdict_after(keyed("k", 7, 400), WallTime{501}), ValueVerdict::kSafe);
}

TEST(NewerValues, AnOpenTransactionIsOlderThanWhatFollowedIt) {
    NewerValues values({Offset(8), {}});
    EXPECT_TRUE(values.add_salvaged(keyed("k", 5, 500), false));
    values.add_at_primary(keyed("k", 6, 500), NewerValues::Origin::kOther);
    EXPECT_EQ(values.judge(keyed("k", 5, 500)), ValueVerdict::kNewerValue);
}

TEST(SalvageJournal, ReadsItsEntriesAndRefusesOthers) {
    const SalvagedLog log{{"orders", PartitionId(3)}, "id"};
    OffsetSet offsets;
    offsets.add(Offset(4), Offset(6));
    offsets.add(Offset(9), Offset(10));
    const kafka::Record entry = salvage_journal_entry(log, offsets, {});
    EXPECT_EQ(
        entry.value->text(),
        R"({"topic":"orders","topic_id":"id","partition":3,"offsets":[[4,6],[9,10]]})"
    );
    SalvageJournal journal;
    EXPECT_TRUE(journal.apply(entry));
    EXPECT_EQ(journal.produced[log].ranges(), offsets.ranges());
    for (const char* text :
         {"",
          "[]",
          "{}",
          R"({"topic":"t","topic_id":"i","partition":1e99,"offsets":[]})",
          R"({"topic":"t","topic_id":"i","partition":0,"offsets":[[1]]})"})
        EXPECT_FALSE(journal.apply(kafka::text_record(std::nullopt, text))) << text;
}

TEST(KeptOrigin, IsTheLastHeaderOnly) {
    kafka::Record record = keyed("k", 0, 0);
    EXPECT_FALSE(take_kept_origin(record));
    add_kept_origin(record, {"a:b@1", Offset(7)});
    const kafka::Record once = record;
    add_kept_origin(record, {"b->a@3", Offset(9)});
    EXPECT_EQ(take_kept_origin(record)->offset, Offset(9));
    EXPECT_EQ(record, once);
    EXPECT_EQ(take_kept_origin(record)->failover, "a:b@1");
}

}  // namespace
}  // namespace sealane::topology
