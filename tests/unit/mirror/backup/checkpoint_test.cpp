// Checkpoints save requests, and change no result.

#include "common/identity/sha256.hpp"
#include "mirror/backup/checkpoint_writer.hpp"
#include "tests/unit/mirror/backup/backup_bench.hpp"

namespace sealane::mirror::testing {
namespace {

// Counts requests as S3 does, whose listings have pages of 1,000 keys.
class CountingStore final : public store::Store {
 public:
    Task<Status> create(std::string key, BufferSlice bytes) override {
        ++requests;
        co_return objects.emplace(key, bytes).second ? Status{} : fail(ErrorCode::kAlreadyExists);
    }
    Task<Result<BufferSlice>> read(
        store::StoredObject object, std::optional<store::ByteRange> range
    ) override {
        ++requests;
        const auto found = objects.find(object.key);
        if (found == objects.end()) co_return fail(ErrorCode::kNotFound);
        co_return range ? found->second.slice(range->first, range->count) : found->second;
    }
    Task<Status> for_each_object(std::string prefix, ObjectVisitor visit) override {
        int listed = 0;
        for (auto at = objects.lower_bound(prefix);
             at != objects.end() && at->first.starts_with(prefix);
             ++at, ++listed)
            visit({at->first, "1", at->second.size()});
        requests += 1 + listed / 1000;
        co_return Status{};
    }
    Task<Status> remove(store::StoredObject object) override {
        objects.erase(object.key);
        co_return Status{};
    }

    std::map<std::string, BufferSlice> objects;
    int requests = 0;
};

// Continues generation 1. Each point has a pack of the topic `busy`, which no test reads.
void append_busy_points(
    runtime::World& world, CountingStore& bucket, std::int64_t first, std::int64_t end
) {
    const std::string last = backup::manifest_key(1, first - 1);
    auto manifest = must(kafka::decode<backup::Manifest>(
        must(backup::open_envelope(bucket.objects.at(last), last, {})), 0
    ));
    manifest.previous = backup::envelope_digest(bucket.objects.at(last));
    manifest.copy_of_previous = {};
    manifest.has_point = true;
    const Uuid log = world.random_uuid();
    for (std::int64_t number = first; number < end; ++number) {
        const std::string pack =
            backup::packs_prefix(1) + identity::hex_of(world.random_uuid().bytes);
        bucket.objects[pack] = BufferSlice::copy_of("x");
        manifest.sections = {{pack, 0, 1, {}, {{log, Offset(number), Offset(number + 1), 1}}}};
        manifest.point = {};
        manifest.point.topics = {{"busy", log, 1, {}, {{log, Offset(first), Offset(number + 1)}}}};
        manifest.last_point_ms += 10'000;
        const std::string key = backup::manifest_key(1, number);
        const auto sealed =
            must(backup::seal_envelope(must(kafka::encode(manifest, 0)).view(), key, {}, {}, false)
            );
        bucket.objects[key] = sealed;
        manifest.previous = backup::envelope_digest(sealed);
    }
}

void expect_small_restore_after(std::int64_t points, int most_requests) {
    BackupBench b;
    b.link().store.key.clear();
    b.play([&]() -> Task<void> {
        co_await b.create(kLive, "log", 1);
        must(co_await b.produce(kLive, kLog0, "a", 10));
        co_await b.backed_up();
        auto owned = std::make_unique<CountingStore>();
        CountingStore& bucket = *owned;
        backup::Archive archive(b.world(), std::move(owned), {});
        for (const std::string& key : b.bucket.keys(""))
            bucket.objects[key] = BufferSlice::copy_of(*b.bucket.current(key));
        const std::int64_t first = std::ssize(b.bucket.keys("log/"));
        append_busy_points(b.world(), bucket, first, first + points);
        const runtime::TaskGroup tasks(b.world());
        // The last writer finds nothing to do.
        for (const std::int64_t stored : {points / 3, first + points, first + points}) {
            CheckpointWriter restarted(tasks, 1);
            bucket.requests = 0;
            must(co_await restarted.catch_up(archive, stored));
        }
        EXPECT_LT(std::exchange(bucket.requests, 0), most_requests);
        const auto found = must(co_await backup::find_point(archive, std::nullopt));
        const backup::SavedPartition& busy = found.point.topics.at("busy").partitions.at(0);
        EXPECT_EQ(busy.end - busy.start, points);
        EXPECT_EQ(found.logs.bytes_of(busy.log), points);
        EXPECT_TRUE(found.logs.gaps_in(busy).empty());
        const auto plan = must(backup::plan_restore(found, {{"log"}}));
        const auto keep_going = [](std::int64_t) { return Status{}; };
        must(co_await backup::run_restore(archive, b.cluster(kSpare), plan, keep_going));
        EXPECT_EQ(co_await b.records(kSpare, kLog0), co_await b.records(kLive, kLog0));
        EXPECT_LT(bucket.requests, most_requests);
        ::testing::Test::RecordProperty("requests", bucket.requests);
    });
}

TEST(Checkpoints, ASmallRestoreAfterADayTakesFewRequests) {
    expect_small_restore_after(8'640, 100);
}

TEST(Checkpoints, ASmallRestoreAfterTenDaysTakesFewRequests) {
    expect_small_restore_after(86'400, 300);
}

// Writes 100 points of `log`, and records of `rare` at three of them. The mirror restarts once.
Task<void> write_three_checkpoints(BackupBench& b) {
    client::Admin admin(b.cluster(kLive));
    for (const char* const topic : {"log", "rare", "gone"}) co_await b.create(kLive, topic, 1);
    for (int i = 0; i < 100; ++i) {
        must(co_await b.produce(kLive, kLog0, "a", 1));
        if (i % 40 == 5) must(co_await b.produce(kLive, {"rare", PartitionId(0)}, "r", 1));
        if (i == 40) must(co_await admin.delete_topic("gone", b.soon()));
        if (i == 70) co_await b.restart_mirror();
        co_await b.sleep(1100ms);
    }
    co_await b.backed_up();
    co_await b.set_running(b.mirror(), false);
    for (const std::int64_t first : {0, 32, 64})
        EXPECT_TRUE(b.bucket.current(backup::checkpoint_key(1, {first, 32})));
}

Task<void> expect_same_without_checkpoints(BackupBench& b, WallTime time) {
    const auto archive = b.archive();
    const auto with =
        must(co_await backup::find_point(*archive, time, backup::LostManifests::kAccept));
    archive->set_options({.uses_checkpoints = false});
    const auto without =
        must(co_await backup::find_point(*archive, time, backup::LostManifests::kAccept));
    const auto facts = [](const backup::FoundPoint& found) {
        std::string logs;
        for (const auto& [name, topic] : found.point.topics) {
            logs += concat(" ", name, " ", found.logs.bytes_of(topic.partitions.at(0).log));
            for (const backup::OffsetGap& gap : found.logs.gaps_in(topic.partitions.at(0)))
                logs += concat(" ", gap.from.value, "-", gap.to.value, " ", gap.cause);
        }
        return std::tuple(
            found.manifest,
            found.point.time.ms,
            found.current_as_of.ms,
            found.interval_ms,
            found.lost_manifests,
            found.history_damage,
            logs
        );
    };
    EXPECT_EQ(facts(with), facts(without));
    EXPECT_TRUE(with.point.changes_since(nullptr) == without.point.changes_since(nullptr));
    EXPECT_TRUE(with.history.saved() == without.history.saved());
}

TEST(Checkpoints, GiveTheSamePointsAndGapsAsTheManifests) {
    BackupBench b;
    b.play([&]() -> Task<void> {
        co_await write_three_checkpoints(b);
        const backup::ArchiveReport report = co_await b.verify();
        EXPECT_TRUE(report.generations.at(0).problems.empty());
        for (std::size_t i = 56; i < 68; ++i)
            co_await expect_same_without_checkpoints(b, report.points.at(i));
        const WallTime newest = b.world().wall();
        co_await expect_same_without_checkpoints(b, newest);
        const auto intact = b.bucket.objects;
        for (const std::int64_t first : {10, 30, 31, 32, 80}) {
            for (const std::int64_t lost : {first, first + 1}) {
                b.bucket.objects.erase(backup::manifest_key(1, lost));
                co_await expect_same_without_checkpoints(b, newest);
            }
            b.bucket.objects = intact;
        }
        for (int i = 0; i < 3; ++i) {
            b.bucket.objects.erase(b.bucket.keys("data/").front());
            co_await expect_same_without_checkpoints(b, newest);
        }
    });
}

TEST(Checkpoints, NoSingleManifestOrCheckpointIsNeeded) {
    BackupBench b;
    b.play([&]() -> Task<void> {
        co_await write_three_checkpoints(b);
        const auto intact = b.bucket.objects;
        int copies = 0;
        const auto restore_rare = [&]() -> Task<void> {
            const TopicPartition copy{concat("copy", ++copies), PartitionId(0)};
            must(co_await b.restore(kSpare, std::nullopt, {{"rare"}, copy.topic}));
            EXPECT_EQ((co_await b.records(kSpare, copy)).size(), 3U);
        };
        b.bucket.reads.clear();
        co_await restore_rare();
        const auto reads = b.bucket.reads;
        EXPECT_LT(reads.size(), 40U);
        for (const auto& [key, count] : reads) {
            if (!key.starts_with("log/") || key > backup::manifest_key(1, 96)) continue;
            SCOPED_TRACE(key);
            b.bucket.objects[key].begin()->second->at(40) ^= 1;
            co_await restore_rare();
            EXPECT_THAT(
                (co_await b.verify()).generations.at(0).problems.at(0).detail(), HasSubstr(key)
            );
            b.bucket.objects.erase(key);
            co_await restore_rare();
            b.bucket.objects = intact;
        }
    });
}

TEST(Checkpoints, AreAddedToAnOlderBackupAndComparedByVerify) {
    BackupBench b;
    b.play([&]() -> Task<void> {
        co_await write_three_checkpoints(b);
        std::erase_if(b.bucket.objects, [](const auto& one) { return one.first.contains('-'); });
        must(co_await b.restore(kSpare, std::nullopt));
        EXPECT_EQ((co_await b.records(kSpare, kLog0)).size(), 100U);
        co_await b.set_running(b.mirror(), true);
        const backup::ManifestRange range{64, 32};
        const std::string key = backup::checkpoint_key(1, range);
        EXPECT_TRUE(co_await b.eventually([&] { return b.bucket.current(key) != nullptr; }));
        const backup::GenerationReport report = (co_await b.verify()).generations.at(0);
        EXPECT_TRUE(report.problems.empty());

        const auto archive = b.archive();
        auto wrong = must(co_await archive->read_checkpoint(report.generation, range));
        wrong.point.removed_topics.emplace_back("rare");
        b.bucket.objects.erase(key);
        must(co_await archive->write_checkpoint(1, range, wrong));
        EXPECT_THAT(
            (co_await b.verify()).generations.at(0).problems.at(0).detail(),
            HasSubstr(key + " contradicts")
        );
        co_await b.set_running(b.mirror(), false);
        must(co_await archive->remove(1));
        EXPECT_THAT(b.bucket.keys("log/"), ::testing::IsEmpty());
    });
}

}  // namespace
}  // namespace sealane::mirror::testing
