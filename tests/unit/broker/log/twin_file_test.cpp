#include "broker/log/directory/twin_file.hpp"

#include "tests/unit/broker/log/fake_world.hpp"

#include <gtest/gtest.h>

namespace sealane::broker {
namespace {

constexpr const char* kPath = "/data/twin";

std::string text_of(int number) {
    return "text " + std::to_string(number) + std::string(static_cast<std::size_t>(number), '.');
}

// Writes text 1, 2, ... until it fails; how many were acknowledged.
int write_some(FakeWorld& world, int count) {
    TwinFile file(world.files(), kPath);
    (void)world.run(file.read());
    for (int i = 1; i <= count; ++i) {
        if (!world.run(file.write(text_of(i)))) return i - 1;
    }
    return count;
}

TEST(TwinFile, GivesWhatWasWrittenLast) {
    FakeWorld world;
    ASSERT_TRUE(world.run(world.files().make_directories("/data")));
    EXPECT_EQ(
        world.run(TwinFile(world.files(), kPath).read()).error().code(), ErrorCode::kNotFound
    );
    for (const int count : {1, 2, 3, 8}) {
        ASSERT_EQ(write_some(world, count), count);
        EXPECT_EQ(world.run(TwinFile(world.files(), kPath).read()), text_of(count));
    }
}

TEST(TwinFile, WritesOverWhatIsThereAndGrowsWhenItMust) {
    FakeWorld world;
    ASSERT_TRUE(world.run(world.files().make_directories("/data")));
    TwinFile file(world.files(), kPath);
    ASSERT_TRUE(world.run(file.write("small")));
    const std::size_t size = world.files().content(kPath).size();
    ASSERT_TRUE(world.run(file.write("another")));
    EXPECT_EQ(world.files().content(kPath).size(), size);
    EXPECT_NE(world.files().content(kPath).find("small"), std::string::npos);
    const std::string large(3 * size, 'x');
    ASSERT_TRUE(world.run(file.write(large)));
    EXPECT_EQ(world.run(TwinFile(world.files(), kPath).read()), large);
}

TEST(TwinFile, KeepsTheLastAcknowledgedTextWhateverWriteOrSyncTheMachineStopsAt) {
    constexpr int kTexts = 6;
    FakeWorld whole;
    ASSERT_TRUE(whole.run(whole.files().make_directories("/data")));
    ASSERT_EQ(write_some(whole, kTexts), kTexts);
    for (std::uint64_t step = 2; step <= whole.files().steps(); ++step) {
        for (std::uint64_t seed = 0; seed < 8; ++seed) {
            FakeWorld world;
            Rng rng(seed);
            ASSERT_TRUE(world.run(world.files().make_directories("/data")));
            world.files().die_at(step);
            const int acknowledged = write_some(world, kTexts);
            world.files().crash(rng);
            const auto found = world.run(TwinFile(world.files(), kPath).read());
            if (acknowledged == 0 && !found) continue;
            ASSERT_TRUE(found) << "step " << step << ": " << found.error().to_string();
            EXPECT_TRUE(*found == text_of(acknowledged) || *found == text_of(acknowledged + 1))
                << "step " << step << ", acknowledged " << acknowledged << ", found " << *found;
        }
    }
}

TEST(TwinFile, GoesOnAfterAFailedWriteOrSync) {
    for (const char* kind : {"write", "sync"}) {
        FakeWorld world;
        ASSERT_TRUE(world.run(world.files().make_directories("/data")));
        TwinFile file(world.files(), kPath);
        ASSERT_TRUE(world.run(file.write("good")));
        world.files().fail_matching(kind, "twin", ErrorCode::kIo);
        EXPECT_FALSE(world.run(file.write("lost")));
        EXPECT_FALSE(world.run(file.write("lost too")));
        world.files().heal();
        ASSERT_TRUE(world.run(file.write("better")));
        EXPECT_EQ(world.run(TwinFile(world.files(), kPath).read()), "better");
    }
}

TEST(TwinFile, NamesAFileWithoutAWholeCopy) {
    FakeWorld world;
    ASSERT_TRUE(world.run(world.files().make_directories("/data")));
    ASSERT_EQ(write_some(world, 2), 2);
    std::string& bytes = world.files().content(kPath);
    bytes[bytes.size() / 2 + 3] = '7';  // the newer one
    EXPECT_EQ(world.run(TwinFile(world.files(), kPath).read()), text_of(1));
    bytes[3] = '7';
    const auto none = world.run(TwinFile(world.files(), kPath).read());
    ASSERT_FALSE(none);
    EXPECT_EQ(none.error().code(), ErrorCode::kCorrupt);
    bytes.clear();
    EXPECT_EQ(world.run(TwinFile(world.files(), kPath).read()).error().code(), ErrorCode::kCorrupt);
}

}  // namespace
}  // namespace sealane::broker
