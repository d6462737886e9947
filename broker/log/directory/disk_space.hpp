#pragma once
// DiskSpace: observes the disk of a data directory for its DiskBudget, and refuses the appends that
// the budget does not admit. It also counts changes of what is durable there, so that the data
// directory need not ask thousands of idle logs.

#include "broker/log/directory/disk_budget.hpp"
#include "common/base/ids.hpp"
#include "common/runtime/metrics.hpp"
#include "common/runtime/world.hpp"

#include <atomic>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

namespace sealane::broker {

class DiskSpace {
 public:
    DiskSpace(runtime::World& world, std::string path, std::int64_t reserve_bytes)
        : world_(world), path_(std::move(path)), budget_(reserve_bytes) {}

    // The fast path of an append. False: admit() decides.
    [[nodiscard]] bool take_allowance(std::uint64_t bytes) {
        const std::lock_guard guard(allowance_mutex_);
        return budget_.take_allowance(bytes);
    }
    // Observes the disk first. Fails with kNoSpace and the text of describe().
    [[nodiscard]] runtime::Task<Status> admit(std::uint64_t bytes, ReserveAccess access);
    // Keeps the last observation when the file system does not answer.
    [[nodiscard]] runtime::Task<void> observe();

    void note_journal_bytes(std::uint64_t bytes) { journal_bytes_ = bytes; }
    // A log has joined or left the directory. All logs count as changed then.
    void note_durable_change();
    // The log's durable offset has moved. `listed_in` is its own variable, which starts at 0.
    void note_durable_change(const TopicPartition& log, std::uint64_t& listed_in);
    // The logs that have changed since the last call. Empty: all of them may have.
    [[nodiscard]] std::optional<std::vector<TopicPartition>> take_changed_logs();
    [[nodiscard]] std::uint64_t durable_changes() const { return durable_changes_; }

    [[nodiscard]] const DiskBudget& budget() const { return budget_; }
    // The state and its figures, for people: "/data is full: 1.0 MiB of 16.0 MiB are free ...".
    [[nodiscard]] std::string describe() const;
    void collect(runtime::MetricSink& sink) const;

 private:
    runtime::World& world_;
    std::string path_;
    DiskBudget budget_;  // process-wide, except for its allowance
    std::mutex allowance_mutex_;
    std::atomic<std::uint64_t> durable_changes_ = 0;
    std::mutex changed_mutex_;
    std::optional<std::vector<TopicPartition>> changed_logs_;
    std::uint64_t list_number_ = 1;  // process-wide
    std::uint64_t journal_bytes_ = 0;
};

// "512 B", "1.5 MiB".
[[nodiscard]] std::string size_in_words(std::uint64_t bytes);

}  // namespace sealane::broker
