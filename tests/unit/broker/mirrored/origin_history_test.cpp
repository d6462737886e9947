// The origin map of a log whose history is in files: crashes, damage, compaction and conversion.

#include "common/base/crc32c.hpp"
#include "common/base/endian.hpp"
#include "common/base/varint.hpp"
#include "tests/unit/broker/mirrored/aggregate_bench.hpp"

namespace sealane::broker {
namespace {

using testing::AggregateBench;

// One site is rare, so that searches have to pass blocks and segments without it.
std::string any_site(Rng& rng) {
    if (rng.chance(1, 60)) return "incheon";
    return rng.chance(1, 2) ? "seoul" : "busan";
}

void append_traffic(AggregateBench& bench, Rng& rng, int steps, bool with_forks = true) {
    for (int i = 0; i < steps; ++i) {
        const std::string site = any_site(rng);
        const std::int64_t next = bench.next_of(site).value;
        if (with_forks && next > 0 && rng.chance(1, 100)) {
            bench.fork(site, rng.between(1, std::min<std::int64_t>(next, 150)));
        } else if (next > 0 && rng.chance(1, 20)) {
            bench.produce_locally();
        } else if (rng.chance(1, 20)) {
            bench.mirror(site, {}, 2);
        } else {
            const std::vector keys(1 + rng.below(3), std::to_string(rng.below(4)));
            bench.mirror(site, keys, rng.chance(1, 5) ? 1 : 0);
        }
    }
}

void check_lookups(AggregateBench& bench, Rng& rng) {
    for (const std::string site : {"seoul", "busan", "incheon"}) {
        for (int i = 0; i < 4; ++i) {
            const Offset here(
                rng.between(bench.disk.log->log_start_offset().value, bench.end().value)
            );
            bench.check(site, Offset(rng.between(0, bench.next_of(site).value)), here);
        }
    }
    bench.check_runs();
}

void lose_power(AggregateBench& bench, Rng& rng) {
    bench.disk.drop();
    bench.disk.world.files().crash(rng);
    bench.disk.world.files().heal();
    const Status opened = bench.disk.open(bench.disk.point);
    ASSERT_TRUE(opened) << opened.error().to_string();
    bench.disk.log->trust_to(bench.end());
}

void damage_history_file(AggregateBench& bench, Rng& rng) {
    const auto paths = bench.files(".runs");
    if (paths.empty()) return;
    FakeFileSystem& files = bench.disk.world.files();
    const std::string& path = paths[rng.below(paths.size())];
    std::string& bytes = files.content(path);
    if (bytes.empty() || rng.chance(1, 4)) {
        ASSERT_TRUE(bench.disk.world.run(files.remove(path)));
    } else if (rng.chance(1, 3)) {
        bytes = files.content(paths[rng.below(paths.size())]);
    } else if (rng.chance(1, 2)) {
        bytes.resize(rng.below(bytes.size()));
    } else {
        ++bytes[rng.below(bytes.size())];
    }
}

std::size_t rebuilds(AggregateBench& bench) {
    return static_cast<std::size_t>(std::ranges::count_if(
        bench.disk.world.log_sink().warnings,
        [](const std::string& line) { return line.contains("rebuilding a history file"); }
    ));
}

TEST(OriginHistory, TranslatesExactlyThroughCrashesTruncationsRetentionAndDamage) {
    for (std::uint64_t seed = 1; seed <= 12 && !HasFailure(); ++seed) {
        SCOPED_TRACE("seed " + std::to_string(seed));
        Rng rng(seed);
        LogConfig config;
        config.segment_bytes = std::array{3'000U, 40'000U, 4'000'000U}[seed % 3];
        config.flush = FlushMode::kOs;
        const bool damages = seed % 2 == 0;
        AggregateBench bench(config);
        CleanBench& disk = bench.disk;
        for (int round = 0; round < 14 && !HasFailure(); ++round) {
            append_traffic(bench, rng, 80);
            if (rng.chance(2, 3)) disk.world.run(disk.log->snapshot());
            append_traffic(bench, rng, 80);
            const Offset start = disk.log->log_start_offset();
            const std::int64_t some = rng.between(0, (bench.end() - start) / 4);
            if (rng.chance(1, 3)) {
                ASSERT_NO_FATAL_FAILURE(lose_power(bench, rng));
            } else if (rng.chance(1, 3)) {
                ASSERT_TRUE(disk.world.run(disk.log->truncate_to(bench.end() - some)));
            } else if (rng.chance(1, 3)) {
                ASSERT_TRUE(disk.world.run(disk.log->delete_records(start + some)));
            }
            if (damages) damage_history_file(bench, rng);
            bench.trim_model();
            check_lookups(bench, rng);
        }
        EXPECT_EQ(rebuilds(bench) > 0, damages);
    }
}

TEST(OriginHistory, MemorySnapshotsAndSearchesDoNotGrowWithTheRuns) {
    AggregateBench bench({});
    for (const std::size_t runs : {1'000U, 10'000U}) {
        while (bench.records.size() < runs) bench.mirror("seoul", {"key"});
        bench.disk.world.settle();
        EXPECT_LE(bench.index.history()->recent().size(), 64U);
        EXPECT_LT(bench.index.snapshot(bench.end()).size(), 1200U);
        EXPECT_LT(bench.bytes_in(".runs"), 8 * runs);
        const std::uint64_t before = bench.disk.world.files().steps();
        EXPECT_EQ(
            bench.lookups().resume_at(testing::origin_of("seoul"), Offset(700)), Offset(1401)
        );
        EXPECT_LT(bench.disk.world.files().steps() - before, 12U);
    }
}

TEST(OriginHistory, KeepsItsEntriesInMemoryWhileTheFileCannotBeWritten) {
    Rng rng(1);
    AggregateBench bench({});
    append_traffic(bench, rng, 100);
    bench.disk.world.files().fail_matching("write", ".runs", ErrorCode::kNoSpace);
    append_traffic(bench, rng, 200);
    EXPECT_GT(bench.index.history()->recent().size(), 150U);
    check_lookups(bench, rng);
    bench.disk.world.files().heal();
    append_traffic(bench, rng, 400);
    EXPECT_LT(bench.index.history()->recent().size(), 100U);
    check_lookups(bench, rng);
}

// Also checks that a new replica derives the same positions from the compacted log.
void check_compacted(AggregateBench& bench) {
    const auto left = bench.disk.everything().value();
    std::erase_if(bench.records, [&left](const auto& one) {
        return !std::ranges::binary_search(left, one.first, {}, &KeyedRecord::offset);
    });
    bench.check_runs();
    OriginIndex copy;
    for (Offset at(0); at < bench.end();) {
        const LogReadOutcome read = bench.disk.read(at).value();
        const auto batches =
            kafka::split_batches(read.records.joined(), kafka::Truncation::kIsError);
        for (const auto& batch : *batches) copy.apply(batch.view(), AppendOrigin::kAsIs);
        at = read.next_offset;
    }
    EXPECT_EQ(copy.ignored_announcements(), 0U);
    for (const KnownOrigin& known : bench.index.map().origins())
        EXPECT_EQ(copy.map().position(known.origin).value().next, known.position.next);
    for (const auto& [target, record] : bench.records) {
        const auto source = testing::Lookups(copy.map()).to_source(target);
        ASSERT_EQ(source.has_value(), !record.site.empty());
        if (source) EXPECT_EQ(source->offset, record.source);
    }
}

TEST(OriginHistory, ACompactedAggregateFollowsItsKeys) {
    Rng rng(1);
    AggregateBench bench(compacted_log(20'000));
    bench.mirror("retired", {"0"});
    bench.mirror("retired", {"0"}, 40, kafka::kHoleInLedger);
    for (int i = 0; i < 50; ++i) bench.mirror("retired", {"0"});
    for (int round = 0; round < 20; ++round) {
        append_traffic(bench, rng, 60, false);
        ASSERT_TRUE(bench.disk.clean_all().value().finished);
        check_compacted(bench);
        EXPECT_LT(bench.bytes_in(".log") + bench.bytes_in(".runs"), 8'000U);
    }
    const auto runs = bench.lookups().runs_from(testing::origin_of("retired"), Offset(0));
    ASSERT_EQ(runs.size(), 3U) << "the first run, the one behind the loss, and the last";
    EXPECT_EQ(runs[1].run.hole_reason, kafka::kHoleInLedger);
}

TEST(OriginHistory, SurvivesAPowerLossDuringCompaction) {
    for (std::uint64_t seed = 1; seed <= 6 && !HasFailure(); ++seed) {
        SCOPED_TRACE("seed " + std::to_string(seed));
        Rng rng(seed);
        AggregateBench bench(compacted_log(8'000));
        FakeFileSystem& files = bench.disk.world.files();
        for (int round = 0; round < 20 && !HasFailure(); ++round) {
            append_traffic(bench, rng, 50);
            bench.disk.world.settle();
            ASSERT_TRUE(bench.disk.checkpoint());
            files.die_at(files.steps() + 1 + rng.below(400));
            (void)bench.disk.clean();
            ASSERT_NO_FATAL_FAILURE(lose_power(bench, rng));
            check_compacted(bench);
        }
        EXPECT_LT(bench.records.size(), 1000U);
    }
}

// The snapshot that version 0.3.0 takes of this log.
BufferSlice whole_map_snapshot(AggregateBench& bench) {
    ByteWriter out;
    const auto put = [&out](std::initializer_list<std::int64_t> numbers) {
        std::array<std::byte, kMaxVarlongBytes> room{};
        for (const std::int64_t number : numbers)
            out.append(ByteView(room.data(), write_uvarint(room.data(), zigzag(number))));
    };
    out.append_zeros(6);
    append_be(out, std::int64_t{-1});
    append_be(out, std::int32_t{0});
    const auto positions = bench.index.map().positions();
    put({std::ssize(positions)});
    for (const auto& [origin, position] : positions) {
        put({std::ssize(origin.cluster_id)});
        out.append(as_bytes(origin.cluster_id));
        out.append(std::as_bytes(std::span(origin.topic_id.bytes)));
        put({std::ssize(origin.topic_name)});
        out.append(as_bytes(origin.topic_name));
        const auto runs = bench.lookups().runs_from(origin, Offset(0));
        put({0, position.next.value, 0, position.target_end.value, std::ssize(runs)});
        OriginRun last{Offset(0), Offset(0)};
        for (const auto& [of, run] : runs) {
            put({run.source_base - last.source_end(), run.target_base - last.target_end()});
            put({run.count, run.hole_reason});
            if (run.hole_reason != kafka::kNoHole) put({run.source_base - run.hole_base});
            last = run;
        }
    }
    auto local = bench.records;
    std::erase_if(local, [](const auto& one) { return !one.second.site.empty(); });
    put({2, std::ssize(local)});
    Offset end(0);
    for (const auto& [target, record] : local) put({target - std::exchange(end, target + 1), 1});
    for (const auto& [origin, position] : positions) {
        const KnownOrigin* const known = bench.index.map().find(origin);
        put({known == nullptr ? position.target_end.value : known->began.value});
    }
    store_be(out.view().data() + 2, crc32c(out.view().subspan(6)));
    return std::move(out).freeze();
}

TEST(OriginHistory, ConvertsAWholeMapInPiecesAndSurvivesAPowerLossMeanwhile) {
    Rng rng(1);
    LogConfig config;
    config.segment_bytes = 1U << 20U;
    AggregateBench bench(config);
    append_traffic(bench, rng, 500);
    append_traffic(bench, rng, 9000, false);
    const BufferSlice whole = whole_map_snapshot(bench);
    ASSERT_GT(whole.size(), 32U << 10U);
    CleanBench& disk = bench.disk;
    FakeFileSystem& files = disk.world.files();
    ASSERT_TRUE(disk.checkpoint());
    const std::string name = disk.path(segment_file_name(bench.end(), "origins"));
    for (std::uint64_t step = 1; !HasFailure(); step += 7) {
        SCOPED_TRACE("step " + std::to_string(step));
        disk.drop();
        for (const char* suffix : {".runs", ".origins"})
            for (const auto& path : bench.files(suffix))
                ASSERT_TRUE(disk.world.run(files.remove(path)));
        ASSERT_TRUE(disk.world.run(runtime::write_file_atomically(files, name, whole)));
        files.die_at(files.steps() + step);
        const bool has_finished = disk.open(disk.point) && !files.dead();
        ASSERT_NO_FATAL_FAILURE(lose_power(bench, rng));
        EXPECT_LT(files.content(name).size(), 2000U);
        check_lookups(bench, rng);
        if (has_finished) break;
    }
    EXPECT_EQ(rebuilds(bench), 0U);
}

TEST(OriginHistory, ALogWithoutOriginsKeepsTheSnapshotThatEarlierVersionsRead) {
    AggregateBench bench({});
    EXPECT_EQ(bench.index.snapshot(Offset(0)), whole_map_snapshot(bench));
}

}  // namespace
}  // namespace sealane::broker
