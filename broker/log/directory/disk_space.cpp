#include "broker/log/directory/disk_space.hpp"

#include "common/runtime/on_shard.hpp"
#include "common/runtime/resources.hpp"

#include <array>

namespace sealane::broker {

using runtime::Task;

namespace {

std::string time_in_words(std::chrono::seconds time) {
    using namespace std::chrono;
    if (time < minutes(2)) return std::to_string(time.count()) + " s";
    if (time < hours(2)) return std::to_string(duration_cast<minutes>(time).count()) + " min";
    if (time < days(2)) return std::to_string(duration_cast<hours>(time).count()) + " h";
    return std::to_string(time / days(1)) + " days";
}

Task<std::optional<DiskFacts>> read_disk_facts(runtime::FileSystem& files, std::string path) {
    DiskFacts facts;
    if (runtime::Resources* resources = runtime::resources_of(files)) {
        const auto volume = co_await resources->volume_state(path);
        if (!volume) co_return std::nullopt;
        facts.total_inodes = volume->total_inodes;
        facts.free_inodes = volume->free_inodes;
        facts.read_only = volume->read_only;
    }
    const auto total = co_await files.total_bytes(path);
    const auto free = co_await files.free_bytes(path);
    if (!total || !free) co_return std::nullopt;
    facts.total_bytes = *total;
    facts.free_bytes = *free;
    co_return facts;
}

}  // namespace

std::string size_in_words(std::uint64_t bytes) {
    constexpr std::uint64_t kStep = 1024;
    constexpr std::array kUnits{"KiB", "MiB", "GiB", "TiB", "PiB"};
    if (bytes < kStep) return std::to_string(bytes) + " B";
    std::size_t unit = 0;
    for (; bytes >= kStep * kStep && unit + 1 < kUnits.size(); ++unit) bytes /= kStep;
    const std::uint64_t tenths = bytes * 10 / kStep;
    return std::to_string(tenths / 10) + "." + std::to_string(tenths % 10) + " " + kUnits.at(unit);
}

Task<void> DiskSpace::observe() {
    const auto found = co_await read_disk_facts(world_.files(), path_);
    if (!found) co_return;
    DiskFacts facts = *found;
    facts.journal_bytes = journal_bytes_;
    co_await runtime::on_every_shard(world_, [&]() -> Task<void> {
        co_return budget_.observe(world_.now(), facts);
    });
}

Task<Status> DiskSpace::admit(std::uint64_t bytes, ReserveAccess access) {
    // Producers keep retrying on a full disk. While its state stays the same, a copy of the budget
    // can refuse them, and the other shards need not pause.
    const auto is_still_refused = [this](const DiskFacts& facts) {
        const std::lock_guard guard(allowance_mutex_);
        DiskBudget trial = budget_;
        trial.observe(world_.now(), facts);
        return trial.state() == budget_.state() && trial.state() != DiskState::kWritable;
    };
    if (access == ReserveAccess::kNone && budget_.state() != DiskState::kWritable &&
        !runtime::holds_shard(runtime::kEveryShard)) {
        const auto facts = co_await read_disk_facts(world_.files(), path_);
        if (facts && is_still_refused(*facts)) co_return fail(ErrorCode::kNoSpace, describe());
    }
    co_return co_await runtime::on_every_shard(world_, [this, bytes, access]() -> Task<Status> {
        if (access != ReserveAccess::kAll) co_await observe();
        if (budget_.admit(bytes, access)) co_return Status{};
        co_return fail(ErrorCode::kNoSpace, describe());
    });
}

std::string DiskSpace::describe() const {
    const DiskFacts& facts = budget_.facts();
    const std::string bytes =
        size_in_words(facts.free_bytes) + " of " + size_in_words(facts.total_bytes) + " are free";
    const std::string inodes = std::to_string(facts.free_inodes) + " of " +
                               std::to_string(facts.total_inodes) + " inodes are free";
    switch (budget_.state()) {
        case DiskState::kReadOnly:
            return "the disk of " + path_ + " is read-only";
        case DiskState::kFull:
            return "the disk of " + path_ + " is full: " + bytes +
                   "; writes resume when the free space is " +
                   size_in_words(budget_.resume_bytes());
        case DiskState::kOutOfInodes:
            return "the disk of " + path_ + " has no space for more files: " + inodes +
                   "; writes resume at " + std::to_string(2 * budget_.reserve_inodes());
        case DiskState::kWritable:
            break;
    }
    std::string text = "on the disk of " + path_ + ", " + bytes;
    if (facts.free_inodes < facts.total_inodes / 2) text += " and " + inodes;
    if (const auto left = budget_.time_until_full())
        text += "; at the current rate it is full in " + time_in_words(*left);
    return text;
}

void DiskSpace::note_durable_change() {
    ++durable_changes_;
    const std::lock_guard guard(changed_mutex_);
    changed_logs_.reset();
}

void DiskSpace::note_durable_change(const TopicPartition& log, std::uint64_t& listed_in) {
    ++durable_changes_;
    if (std::exchange(listed_in, list_number_) == list_number_) return;
    const std::lock_guard guard(changed_mutex_);
    if (changed_logs_) changed_logs_->push_back(log);
}

std::optional<std::vector<TopicPartition>> DiskSpace::take_changed_logs() {
    SEALANE_ASSERT(runtime::holds_shard(runtime::kEveryShard));
    ++list_number_;
    const std::lock_guard guard(changed_mutex_);
    return std::exchange(changed_logs_, std::vector<TopicPartition>{});
}

void DiskSpace::collect(runtime::MetricSink& sink) const {
    const auto gauge = [&sink](std::string_view name, std::string_view help, auto value) {
        sink.gauge(name, help, static_cast<double>(value));
    };
    const DiskFacts& facts = budget_.facts();
    if (facts.total_bytes != 0) {
        gauge("sealane_disk_size_bytes", "Size of the data directory's disk.", facts.total_bytes);
        gauge(
            "sealane_disk_available_bytes",
            "Free bytes above the reserve.",
            budget_.available_bytes()
        );
    }
    if (facts.total_inodes != 0)
        gauge("sealane_disk_free_inodes", "Free inodes of the disk.", facts.free_inodes);
    if (const auto left = budget_.time_until_full()) {
        gauge(
            "sealane_disk_until_full_seconds",
            "Time until the reserve is reached, at the rate of the last 30 minutes.",
            left->count()
        );
    }
    gauge("sealane_disk_filling", "1 when the disk will be full soon.", budget_.is_filling());
    gauge(
        "sealane_disk_writable",
        "0 when the disk is full, out of inodes or read-only.",
        budget_.state() == DiskState::kWritable
    );
}

}  // namespace sealane::broker
