#pragma once
// A data directory with a journal under test.

#include "tests/unit/broker/log/directory_bench.hpp"

namespace sealane::broker {

struct JournalBench : DirectoryBench {
    using Values = std::map<Offset, std::string>;

    JournalBench() { config.journal_bytes = 1U << 20U; }

    static TopicPartition partition(int number) { return {"topic", PartitionId(number)}; }
    [[nodiscard]] PartitionLog& log(int number) const {
        return *directory->find(partition(number));
    }
    void wait(Duration time) { world.run(world.sleep(time)); }
    // The readable records of a log.
    Values values(int number) {
        Values found;
        for (Offset at = log(number).log_start_offset(); at < log(number).end_offset();) {
            const auto got = world.run(log(number).read({at, 1U << 20U, log(number).end_offset()}));
            if (!got) ADD_FAILURE() << got.error().to_string();
            if (!got || got->records.empty()) break;
            const auto batches =
                kafka::split_batches(got->records.joined(), kafka::Truncation::kIsError).value();
            for (const auto& batch : batches) {
                const auto records = kafka::read_records(batch).value();
                for (const auto& record : records) found[record.offset] = record.value->text();
            }
            at = got->next_offset;
        }
        return found;
    }
    std::vector<std::string> paths_with(std::string_view part) {
        std::vector<std::string> paths = world.files().paths();
        std::erase_if(paths, [part](const std::string& path) { return !path.contains(part); });
        return paths;
    }
    std::vector<std::string> journal_files() { return paths_with("/data/journal/"); }
};

}  // namespace sealane::broker
