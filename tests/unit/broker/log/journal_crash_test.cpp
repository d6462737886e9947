// Seeded lives of a data directory with a journal, which end in power cuts, kills and disk errors.
// Every durable record must survive, and no truncated or deleted one may return.

#include "common/base/text.hpp"
#include "tests/unit/broker/log/journal_bench.hpp"

namespace sealane::broker {
namespace {

class JournalLives : public JournalBench {
 public:
    explicit JournalLives(std::uint64_t seed) : rng_(seed) {
        config.journal_bytes = (64U << 10U) << rng_.below(3);
        config.checkpoint_interval = 700ms;
        settings_of = [bytes = 1000U << rng_.below(8)](const TopicPartition& id, const Uuid&) {
            LogSettings settings;
            settings.config.compacts = id == partition(kCompacted);
            settings.config.min_cleanable_dirty_ratio = 0;
            settings.config.segment_bytes = bytes;
            return settings;
        };
        // Syncs overtake each other.
        world.files().during_sync = [this](const std::string&) {
            return world.sleep(100us * rng_.between(1, 30));
        };
    }

    // Checks what the last life has left, and then works until the disk dies.
    void live(int operations) {
        if (!open() || world.files().dead()) return;
        for (int number = 0; number < kLogs && !world.files().dead(); ++number) check(number);
        if (next_error != 0)
            world.files().fail_at(world.files().steps() + next_error, ErrorCode::kIo);
        for (int i = 0; i < operations && !world.files().dead(); ++i) {
            operate(static_cast<int>(rng_.below(kLogs)));
            if (rng_.chance(3, 4)) wait(rng_.chance(1, 40) ? Duration(1500ms) : 2ms);
            for (const auto& [id, one] : directory->logs())
                if (!one->offline_cause()) expected_[id].durable = one->durable_offset();
        }
    }
    void cut_power() {
        drop();
        world.files().crash(rng_);
    }
    void kill() {
        drop();
        world.files().kill();
    }
    std::uint64_t next_error = 0;  // this operation of the next life fails

 private:
    static constexpr int kLogs = 3;
    static constexpr int kCompacted = 0;
    struct Expected {
        Values written;  // the records that the log may have
        Offset durable{0};
        Offset deleted_below{0};
    };

    void check(int number) {
        Expected& expected = expected_[partition(number)];
        if (directory->find(partition(number)) == nullptr) {
            ASSERT_EQ(expected.durable, Offset(0)) << number;
            return;
        }
        ASSERT_FALSE(log(number).offline_cause()) << log(number).offline_cause()->to_string();
        ASSERT_GE(log(number).end_offset().value, expected.durable.value) << number;
        ASSERT_LE(log(number).log_start_offset(), expected.deleted_below);
        const Values found = values(number);
        for (const auto& [offset, value] : found)
            ASSERT_TRUE(expected.written[offset] == value) << number << " at " << offset.value;
        if (number != kCompacted)
            ASSERT_EQ(std::ssize(found), log(number).end_offset() - log(number).log_start_offset());
        log(number).trust_to(log(number).end_offset());
        forget_above_end(number);
    }
    void forget_above_end(int number) {
        Values& written = expected_[partition(number)].written;
        written.erase(written.lower_bound(log(number).end_offset()), written.end());
    }

    void operate(int number) {
        const TopicPartition id = partition(number);
        if (directory->find(id) == nullptr) {
            (void)world.run(directory->reopen(id, settings_of(id, {})));
            if (world.run(directory->create(id, numbered_id(1), settings_of(id, {}))) &&
                !world.files().dead())
                check(number);
        } else if (rng_.chance(1, log(number).offline_cause() ? 3 : 100)) {
            world.run(directory->unload(id, Error(ErrorCode::kIo, "unloaded")));
        } else if (!log(number).offline_cause()) {
            change(number, log(number), expected_[id]);
        }
    }

    void change(int number, PartitionLog& one, Expected& expected) {
        const Offset end = one.end_offset();
        const Offset recent = std::max(one.log_start_offset(), end - rng_.between(1, 3));
        const std::uint64_t choice = rng_.below(100);
        if (choice < 12 && number == kCompacted) {
            const auto pace = [](std::uint64_t) -> runtime::Task<bool> { co_return true; };
            (void)world.run(one.clean({world.wall(), one.durable_offset(), 1U << 16U, pace}));
        } else if (choice < 5) {
            expected.durable = std::min(expected.durable, recent);
            if (world.run(one.truncate_to(recent))) forget_above_end(number);
        } else if (choice < 8) {
            expected.deleted_below = std::max(expected.deleted_below, recent);
            (void)world.run(one.delete_records(recent));
        } else if (choice < 10) {
            expected.durable = Offset(0);
            if (remove(partition(number))) expected = {};
        } else if (choice == 12) {
            LogConfig changed = one.config();
            changed.flush = changed.flush == FlushMode::kOs ? FlushMode::kSynced : FlushMode::kOs;
            one.set_config(changed);
        } else {
            const std::size_t size = choice < 20 ? 33'000 : 100 * rng_.below(3);
            const std::string value = concat(++appends_, std::string(size, 'x'));
            expected.written[end] = value + "#0";
            (void)append(number, value);
        }
    }

    Rng rng_;
    std::map<TopicPartition, Expected> expected_;
    int appends_ = 1000;
};

TEST(JournalCrash, ThePowerIsCutAtEveryStepOfALifeAndOfItsReplay) {
    for (std::uint64_t step = 1; !HasFailure(); ++step) {
        SCOPED_TRACE(step);
        JournalLives lives(3);
        lives.world.files().die_at(step);
        lives.live(60);
        const bool died = lives.world.files().dead();
        lives.cut_power();
        if (!died) lives.world.files().die_at(step);
        lives.live(10);
        if (!died) (void)lives.world.run(lives.directory->close());
        if (!died && !lives.world.files().dead()) break;
        lives.cut_power();
        lives.live(0);
    }
}

// --gtest_random_seed=N draws other lives.
TEST(JournalCrash, SeededLives) {
    constexpr std::uint64_t kLives = 200;
    const std::uint64_t first = kLives * static_cast<std::uint64_t>(GTEST_FLAG_GET(random_seed));
    for (std::uint64_t seed = first; seed < first + kLives && !HasFailure(); ++seed) {
        SCOPED_TRACE(seed);
        Rng rng(~seed);
        JournalLives lives(seed);
        for (int life = 0; life < 3; ++life) {
            const std::uint64_t steps = 1 + rng.below(rng.chance(1, 4) ? 30 : 500);
            lives.world.files().die_at(lives.world.files().steps() + steps);
            lives.next_error = rng.chance(1, 2) ? 1 + rng.below(steps) : 0;
            lives.live(120);
            // A sync that fails just before a kill leaves no trace for the next process.
            if (lives.next_error == 0 && rng.chance(1, 2)) {
                lives.kill();
            } else {
                lives.cut_power();
            }
        }
        lives.next_error = 0;
        ASSERT_TRUE(lives.open());
        lives.live(0);
    }
}

}  // namespace
}  // namespace sealane::broker
