// Sites, two regions and a global partition, joined by the mirror's splitter and the broker's plan.

#include "broker/mirrored/root_lookup.hpp"
#include "broker/mirrored/root_plan.hpp"
#include "common/kafka/records/record_reader.hpp"
#include "mirror/link/run_splitter.hpp"
#include "tests/unit/broker/mirrored/aggregate_bench.hpp"

namespace sealane::broker::testing {
namespace {

struct Tier {
    explicit Tier(const std::string& name) : self(origin_of(name)) {}

    [[nodiscard]] Offset end() const { return log.empty() ? Offset(0) : log.back()->next_offset(); }
    // One batch, with a record for each letter. Later letters have later timestamps.
    void produce_batch(std::string_view letters) {
        kafka::BatchOptions options;
        options.base_offset = end();
        options.leader_epoch = epoch;
        kafka::RecordBatchBuilder builder(options);
        for (const char letter : letters) {
            const std::string text(1, letter);
            ASSERT_TRUE(builder.add(kafka::text_record(text, text, WallTime{letter})));
        }
        add(std::move(builder).build().value());
    }
    void produce(std::string_view letters) {
        for (const char& letter : letters) produce_batch({&letter, 1});
    }
    void add(const kafka::RecordBatch& batch) {
        log.push_back(batch);
        index.apply(batch.view(), AppendOrigin::kAsIs);
    }
    void lose_from(std::int64_t offset) {
        std::erase_if(log, [=](const auto& one) { return one->base_offset().value >= offset; });
    }
    [[nodiscard]] std::string text(Offset from = Offset(0)) const {
        std::string all;
        for (const auto& batch : log) {
            if (batch->is_control()) continue;
            const auto records = kafka::read_records(batch).value();
            for (const kafka::Record& record : records)
                if (record.offset >= from) all += record.value->text();
        }
        return all;
    }
    [[nodiscard]] const kafka::RootState& root(const Tier& site) const {
        return *index.roots().find(site.self);
    }

    // The index restarts from its snapshot after each batch. False: the link must wait.
    bool append(const kafka::MirrorAppendRequest::Partition& asked) {
        const auto may_skip = [this](const kafka::RootState&, Offset) {
            return waits ? fail(ErrorCode::kBusy) : Status{};
        };
        const RootPlan plan = plan_by_roots(index.roots(), asked, {is_compacted, may_skip}).value();
        if (defers && plan.only_passes_duplicates()) return true;
        if (plan.append.runs.empty()) return plan.rest.has_value();
        const auto batches = assigned(append_bytes_of(asked.origin, plan.append.runs), end());
        std::vector<kafka::RecordBatchView> views;
        views.reserve(batches.size());
        for (const auto& batch : batches) views.push_back(batch.view());
        const auto admitted = index.admit(views, AppendOrigin::kCoordinator);
        EXPECT_TRUE(admitted && !*admitted);
        for (const auto& batch : batches) {
            add(batch);
            EXPECT_EQ(index.ignored_announcements(), 0U);
            EXPECT_TRUE(index.load(index.snapshot(end())));
        }
        return plan.rest.has_value();
    }
    // Replicates all that the source has. What it has deleted is a ledgered gap.
    bool pull(const Tier& source, bool relays = true) {
        const auto next =
            index.map().position(source.self).transform([](const auto& at) { return at.next; });
        mirror::RunSplitter::Rules rules{mirror::LinkKind::kAggregate, self.cluster_id, true};
        rules.relays = relays;
        mirror::RunSplitter splitter(rules, next, std::max(source.start, next.value_or(Offset(0))));
        auto split = splitter.split(joined(source.log), {});
        EXPECT_FALSE(split.stop);
        kafka::MirrorAppendRequest::Partition asked{PartitionId(0), source.self, {}};
        for (const mirror::SourceRun& run : split.runs)
            asked.runs.push_back(
                {run.expected,
                 run.base,
                 run.hole_reason,
                 run.origin_chain,
                 run.records,
                 run.last_epoch,
                 Offset(0),
                 run.root}
            );
        return asked.runs.empty() || append(asked);
    }
    // A run without records, as for a fork of the source or for its transaction markers.
    void move_to(const Tier& source, std::int64_t offset, std::int8_t reason) {
        const Offset next = index.map().position(source.self)->next;
        append(
            {PartitionId(0), source.self, {{next, Offset(offset), reason, {}, {}, LeaderEpoch(0)}}}
        );
    }
    // What a reader that has read the sibling below `offset` reads here.
    [[nodiscard]] std::string unread_after(
        const Tier& sibling, Offset offset, Offset here = Offset(0)
    ) const {
        kafka::RootReader reader{{}, here};
        sibling.index.map().history().scan_recent(
            root_positions_at(sibling.index.roots(), offset, reader.positions)
        );
        Offset unread = end();
        index.map().history().scan_recent(
            first_unread_of_roots(index.map(), index.roots(), self, reader, unread)
        );
        return text(unread);
    }

    kafka::MirrorOrigin self;
    OriginIndex index;
    std::vector<kafka::RecordBatch> log;
    Offset start{0};
    LeaderEpoch epoch{0};
    bool defers = false;
    bool waits = false;
    bool is_compacted = false;
};

class Tiers : public ::testing::Test {
 public:
    // The east lacks "cd" of "abcdef", and the west has everything.
    void lose_the_middle_at_east() {
        seoul.produce("ab");
        east.pull(seoul);
        seoul.produce("cdef");
        west.pull(seoul);
        seoul.start = Offset(4);
        east.pull(seoul);
    }
    // The site replaces "cd" of "abcd" with "xy". Compaction removes "bcd" and its announcement.
    void fork_and_compact_in_both_regions() {
        global.is_compacted = true;
        for (const std::string_view letters : {"a", "bcd"}) {
            seoul.produce(letters);
            for (Tier* region : {&east, &west}) region->pull(seoul);
        }
        seoul.lose_from(2);
        seoul.epoch = LeaderEpoch(1);
        seoul.produce("xy");
        for (Tier* region : {&east, &west}) {
            region->move_to(seoul, 2, kafka::kForked);
            region->pull(seoul);
            region->log.erase(region->log.begin() + 2, region->log.begin() + 6);
        }
    }
    // The site loses "bc" of "abc". The west has compacted them away, so its report of the fork
    // moves nothing. The east then delivers only an announcement of their offsets.
    void pass_lost_offsets_after_the_first_report() {
        seoul.produce("a");
        for (Tier* region : {&east, &west}) region->pull(seoul);
        seoul.produce("bc");
        west.pull(seoul);
        seoul.lose_from(1);
        west.move_to(seoul, 1, kafka::kForked);
        west.log.erase(west.log.begin() + 2, west.log.begin() + 5);
        east.move_to(seoul, 3, kafka::kHoleControlBatches);
        global.pull(west);
        global.pull(east);
    }

    Tier seoul{"seoul"};
    Tier busan{"busan"};
    Tier east{"east"};
    Tier west{"west"};
    Tier global{"global"};
};

TEST_F(Tiers, EachRecordArrivesOnceWhateverThePathAndTheRuns) {
    seoul.produce("ab");
    busan.produce("12");
    east.pull(seoul);
    east.produce("X");
    global.pull(east);
    seoul.produce("cd");
    west.pull(busan);
    west.pull(seoul);
    global.pull(west);
    seoul.produce("e");
    global.pull(seoul);
    for (Tier rebuilt("east again"); Tier * region : {&east, &rebuilt}) {
        region->pull(seoul);
        region->pull(busan);
        global.pull(*region);
        EXPECT_EQ(global.index.map().position(region->self)->next, region->end());
    }
    Tier archive("archive");
    archive.pull(global);
    archive.pull(east);
    EXPECT_EQ(global.text(), "abX12cde");
    EXPECT_EQ(archive.text(), global.text());
    EXPECT_EQ(archive.root(seoul).arrived, 5);
}

TEST_F(Tiers, OnlyMereDuplicatesMayBeDeferred) {
    global.defers = true;
    const auto announcements_for = [this](const char* letter, Tier& first, Tier& second) {
        seoul.produce(letter);
        const Offset before = global.end();
        for (Tier* region : {&first, &second}) {
            region->pull(seoul);
            global.pull(*region);
        }
        return global.end() - before - 1;
    };
    EXPECT_GT(announcements_for("a", east, west), 1) << "the second path must become known";
    EXPECT_EQ(announcements_for("b", east, west), 1);
    EXPECT_EQ(announcements_for("c", east, west), 1);
    EXPECT_EQ(announcements_for("d", west, east), 1);
    EXPECT_EQ(global.text(), "abcd");
}

TEST_F(Tiers, APathThatLacksRecordsWaitsForTheOther) {
    lose_the_middle_at_east();
    global.waits = true;
    EXPECT_FALSE(global.pull(east));
    EXPECT_EQ(global.text(), "ab");
    EXPECT_TRUE(global.pull(west) && global.pull(east));
    EXPECT_EQ(global.text(), "abcdef");
    EXPECT_TRUE(global.root(seoul).gaps.empty());
}

TEST_F(Tiers, ARegionThatWasRestoredUnnoticedSkipsNothing) {
    global.waits = true;
    Tier restored("east");
    seoul.produce("a");
    east.pull(seoul);
    restored.pull(seoul);
    busan.produce("12");
    east.pull(busan);
    global.pull(east);
    for (const std::string_view letters : {"bc", "d"}) {
        seoul.produce(letters);
        restored.pull(seoul);
    }
    EXPECT_FALSE(global.pull(restored));
    west.pull(seoul);
    EXPECT_TRUE(global.pull(west) && global.pull(restored));
    EXPECT_EQ(global.text(), "a12bcd");
}

TEST_F(Tiers, RelayedRecordsAreNoGapBetweenARegionsOwn) {
    Tier archive("archive");
    archive.waits = true;
    for (const std::string_view letters : {"Xa", "Yb", "Zc"}) {
        east.produce(letters.substr(0, 1));
        seoul.produce(letters.substr(1));
        east.pull(seoul);
        global.pull(east);
        if (letters == "Yb") global.move_to(east, east.end().value, kafka::kRestated);
        EXPECT_TRUE(archive.pull(global));
    }
    EXPECT_EQ(archive.text(), "XaYbZc");
    EXPECT_TRUE(archive.root(east).gaps.empty());
}

TEST_F(Tiers, AGapTravelsWithItsRootAndIsFilledLater) {
    lose_the_middle_at_east();
    Tier archive("archive");
    global.pull(east);
    archive.pull(global);
    EXPECT_EQ(archive.root(seoul).missing(kafka::kHoleInLedger), 2);
    global.pull(west);
    archive.pull(global);
    EXPECT_EQ(archive.text(), "abefcd");
    EXPECT_TRUE(archive.root(seoul).gaps.empty());
    EXPECT_EQ(west.unread_after(global, global.log[5]->next_offset()), "cdef");
}

TEST_F(Tiers, ALateRecordDoesNotReplaceANewerValue) {
    lose_the_middle_at_east();
    global.is_compacted = true;
    global.pull(east);
    global.pull(west);
    EXPECT_EQ(global.text(), "abefcdef");
}

TEST_F(Tiers, WhatARegionHasDeletedUnreadIsAGapOfItsRoots) {
    for (const std::string_view letters : {"a", "bc", "d"}) {
        east.start = east.end();
        seoul.produce(letters);
        east.pull(seoul);
        if (letters != "bc") global.pull(east);
    }
    EXPECT_EQ(global.root(seoul).missing(kafka::kHoleInLedger), 2);
}

TEST_F(Tiers, PathsMayHaveDifferentPartsOfABatch) {
    seoul.produce_batch("abcd");
    west.pull(seoul);
    seoul.start = Offset(2);
    east.pull(seoul);
    global.pull(east);
    global.pull(west);
    EXPECT_EQ(global.text(), "cdab");
}

TEST_F(Tiers, MarkersAndCompactionAreNoGaps) {
    global.waits = true;
    for (const std::string_view letters : {"ab", "c", "de"}) {
        seoul.produce(letters);
        east.pull(seoul);
    }
    east.move_to(seoul, 7, kafka::kHoleControlBatches);
    // Only "d" stays, and the announcements of the first and the last run.
    for (const std::size_t at : {0U, 5U}) {
        const auto cleaned = east.index.when_cleaned(east.log[at], east.log[at]->next_offset() + 2);
        east.log[at] = kafka::RecordBatch::parse(cleaned->bytes).value();
    }
    east.log = {east.log[0], east.log[5], east.log[6], east.log[8]};
    EXPECT_TRUE(global.pull(east));
    EXPECT_EQ(global.text(), "d");
    EXPECT_EQ(global.root(seoul).next, Offset(7));
    EXPECT_TRUE(global.root(seoul).gaps.empty());
}

TEST_F(Tiers, RecordsOfAnEarlierMirrorAreRepeatedRatherThanDropped) {
    for (const bool relays : {false, true}) {
        seoul.produce(relays ? "cd" : "ab");
        east.pull(seoul);
        global.pull(east, relays);
    }
    EXPECT_EQ(global.root(seoul).missing(kafka::kHoleInLedger), 0);
    west.pull(seoul);
    global.pull(west);
    EXPECT_EQ(global.text(), "abcdab");
}

// The site loses "cd", and then writes "xyz". The bits of `variant` choose the circumstances.
void expect_new_branch_once(unsigned variant) {
    const auto has = [variant](unsigned bit) { return (variant >> bit & 1U) != 0; };
    const bool west_had_lost = has(0), global_had_lost = has(1), has_new_epoch = has(2);
    Tier site("site"), east("east"), west("west"), global("global");
    site.produce("ab");
    west.pull(site);
    site.produce("cd");
    east.pull(site);
    if (west_had_lost) west.pull(site);
    if (global_had_lost) global.pull(east);
    site.lose_from(2);
    if (has_new_epoch) site.epoch = LeaderEpoch(1);
    east.move_to(site, 2, kafka::kForked);
    if (west_had_lost) west.move_to(site, 2, kafka::kForked);
    for (const std::string_view letters : {"x", "yz"}) {
        site.produce(letters);
        for (Tier* region : {has(3) ? &east : &west, has(3) ? &west : &east}) {
            region->pull(site);
            global.pull(*region);
        }
    }
    std::string expected = "abcdxyz";
    // Without a new epoch, nothing shows that "c" is not the stored "x".
    if (!west_had_lost && !global_had_lost && !has(3))
        expected = has_new_epoch ? "abxcdyz" : "abxdxyz";
    EXPECT_EQ(global.text(), expected) << variant;
}

TEST_F(Tiers, ASiteThatForksLosesNoNewRecord) {
    for (unsigned variant = 0; variant < 16; ++variant) expect_new_branch_once(variant);
}

// The site loses its last three records twice, and writes `between` in between. A region that the
// global cluster has not read yet then delivers the whole history.
void expect_history_once(const std::string& between) {
    Tier site("site"), east("east"), refilled("west"), global("global");
    for (const std::string& letters : {std::string("abcde"), between + "uvw"}) {
        site.produce(letters);
        east.pull(site);
        global.pull(east);
        site.lose_from(site.end().value - 3);
        site.epoch = LeaderEpoch(site.epoch.value + 1);
        east.move_to(site, site.end().value, kafka::kForked);
    }
    site.produce("xy");
    east.pull(site);
    global.pull(east);
    refilled.pull(east);
    site.produce("z");
    refilled.pull(site);
    global.pull(refilled);
    EXPECT_EQ(refilled.text(), "abcde" + between + "uvwxyz");
    EXPECT_EQ(global.text(), refilled.text());
}

TEST_F(Tiers, ANewPathRepeatsNoRecordOfEarlierForks) {
    for (const char* between : {"m", "mn", "mno", "mnop"}) expect_history_once(between);
}

// The limit that the manual states. The three tests after it show why the second report must count.
TEST_F(Tiers, AForkWhoseLostRecordsWereCompactedAwayRepeatsTheNewOnes) {
    fork_and_compact_in_both_regions();
    global.pull(west);
    global.pull(east);
    EXPECT_EQ(global.text(), "axyxy");
}

TEST_F(Tiers, ASecondForkAtTheOffsetOfACompactedOneLosesNothing) {
    fork_and_compact_in_both_regions();
    global.pull(west);
    global.pull(east);
    seoul.lose_from(2);
    seoul.produce("PQ");  // neither the epoch nor the timestamps show the fork
    east.move_to(seoul, 2, kafka::kForked);
    east.pull(seoul);
    global.pull(east);
    EXPECT_TRUE(global.text().ends_with("PQ")) << global.text();
}

TEST_F(Tiers, AForkThatMovedNothingDoesNotHideOneThatMust) {
    pass_lost_offsets_after_the_first_report();
    east.move_to(seoul, 1, kafka::kForked);
    global.pull(east);
    seoul.produce("XY");
    east.pull(seoul);
    global.pull(east);
    EXPECT_EQ(global.text(), "aXY");
}

TEST_F(Tiers, ASecondReportBringsTheNewRecordsThatLookedLikeDuplicates) {
    pass_lost_offsets_after_the_first_report();
    seoul.produce("XYZ");
    west.pull(seoul);
    global.pull(west);
    east.move_to(seoul, 1, kafka::kForked);
    east.pull(seoul);
    global.pull(east);
    EXPECT_TRUE(global.text().ends_with("XYZ")) << global.text();
}

TEST_F(Tiers, AReaderResumesAtASiblingWithItsFirstUnreadRecord) {
    seoul.produce("ab");
    busan.produce("12");
    east.pull(seoul);
    east.pull(busan);
    west.pull(busan);
    west.pull(seoul);
    global.pull(west);
    EXPECT_EQ(global.unread_after(east, Offset(3)), "12ab");
    EXPECT_EQ(global.unread_after(east, Offset(5)), "2ab");
    EXPECT_EQ(global.unread_after(east, east.end()), "");
    EXPECT_EQ(east.unread_after(global, Offset(5)), "b12");
}

TEST_F(Tiers, AReaderHasNotReadWhatItsRegionLacks) {
    lose_the_middle_at_east();
    EXPECT_EQ(west.unread_after(east, east.end()), "cdef");
    EXPECT_EQ(west.unread_after(east, east.end(), Offset(5)), "");
}

TEST_F(Tiers, ANewReplicaLearnsTheRootsFromARestatement) {
    lose_the_middle_at_east();
    global.pull(east);
    const kafka::MirrorAppendRequest::Partition restated{
        PartitionId(0), east.self, {{east.end(), east.end(), kafka::kRestated, {}, {}}}
    };
    const auto bytes =
        aggregate_bytes({restated, WallTime{5}, 1000, global.index.roots().offered_by(east.self)});
    Tier replica("global");
    replica.add(assigned(bytes->joined(), global.end()).front());
    replica.pull(west);
    EXPECT_EQ(replica.text(), "cd");
}

TEST_F(Tiers, RelayedRunsAndGapsLeaveTheSnapshotSmall) {
    AggregateBench bench({});
    constexpr std::int64_t kRuns = 600;
    for (std::int64_t i = 0; i < kRuns; ++i) {
        auto run = run_of(Offset(i), {1});
        run.root = {seoul.self, Offset(2 * i), Offset((2 * i) + 1), kafka::kHoleInLedger};
        for (const auto& batch : assigned(append_bytes_of(east.self, {run}), bench.end()))
            ASSERT_TRUE(bench.disk.world.run(
                bench.disk.log->append_as_is(batch.bytes(), OffsetGaps::kRefused)
            ));
    }
    std::vector<kafka::RootPosition> positions;
    const HistoryScan scan = root_positions_at(bench.index.roots(), Offset(20), positions);
    ASSERT_TRUE(bench.disk.world.run(bench.disk.log->scan_history(bench.index, scan)));
    EXPECT_EQ(positions.at(0).offset, Offset(21));
    EXPECT_EQ(bench.lookups().resume_at_origin(east.self, Offset(20)), Offset(10));
    EXPECT_EQ(bench.index.roots().find(seoul.self)->missing(kafka::kHoleInLedger), kRuns);
    EXPECT_LT(bench.index.snapshot(bench.end()).size(), 2500U);
}

TEST_F(Tiers, ALinkWaitsOnlyForOneThatCanHelp) {
    PathWaits waits;
    Instant now;
    const auto must_wait = [&](const PathWaits::Skip& skip, bool has_offered = true) {
        const PathWaits::OtherPath other{skip.link == "east" ? "west" : "east", has_offered};
        return waits.awaited_link(skip, {&other, 1}, global.index.roots(), now).has_value();
    };
    const PathWaits::Skip skip{"east", seoul.self, Offset(9)};
    EXPECT_TRUE(must_wait(skip, false));
    now = now + PathWaits::kGrace;
    EXPECT_FALSE(must_wait(skip, false));
    EXPECT_FALSE(must_wait({"east", seoul.self, Offset(9), true}));
    EXPECT_TRUE(must_wait(skip));
    EXPECT_FALSE(must_wait({"west", seoul.self, Offset(5)}));
    EXPECT_TRUE(must_wait(skip)) << "the west has more of the root";
    EXPECT_FALSE(must_wait({"west", busan.self, Offset(5)})) << "both would wait for ever";
}

}  // namespace
}  // namespace sealane::broker::testing
