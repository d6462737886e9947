#pragma once
// A data directory under test, with its world.

#include "broker/log/directory/log_store.hpp"
#include "tests/unit/broker/log/log_bench.hpp"

namespace sealane::broker {

inline Uuid numbered_id(std::uint8_t number) {
    Uuid uuid;
    uuid.bytes[0] = 1;
    uuid.bytes[15] = number;
    return uuid;
}

struct DirectoryBench {
    DirectoryBench() { config.path = "/data"; }
    ~DirectoryBench() { drop(); }
    Status open() {
        drop();
        store = std::make_unique<LogStore>(world, config, caches);
        directory = &store->directory();
        return world.run(directory->open(settings_of));
    }
    void drop() {
        world.drop_all();
        store.reset();
    }
    Result<PartitionLog*> create(int number) {
        return world.run(directory->create(
            {"topic", PartitionId(number)}, numbered_id(static_cast<std::uint8_t>(number)), {}
        ));
    }
    Status remove(const TopicPartition& partition) {
        const auto left = world.run(directory->remove_all({partition}));
        return left.empty() ? Status{} : Status(fail(left.at(partition)));
    }
    Result<AppendOutcome> append(int number, std::string_view text) {
        return world.run(directory->find({"topic", PartitionId(number)})
                             ->append(make_batch(text), LeaderEpoch(0), AppendOrigin::kClient));
    }
    FakeWorld world;
    LogDirectoryConfig config;
    LogSettingsOf settings_of = [](const TopicPartition&, const Uuid&) { return LogSettings{}; };
    LogCacheLimits caches;
    std::unique_ptr<LogStore> store;
    LogDirectory* directory = nullptr;
};

}  // namespace sealane::broker
