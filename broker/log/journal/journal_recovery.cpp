// The journal's entries for logs that are closed: after a crash, or after a log went offline. They
// stay until they are synced in their segments, or the log is given up.

#include "broker/log/journal/journal.hpp"
#include "broker/log/journal/journal_replay.hpp"
#include "common/base/mutants.hpp"

namespace sealane::broker {

using runtime::Task;

Task<Status> Journal::recover(
    std::vector<std::string> log_directories,
    const std::vector<runtime::DirectoryEntry>& data_directory
) {
    SEALANE_CO_TRY(const auto found, co_await files_.load(data_directory));
    if (found.empty()) co_return Status{};
    world_.log("log").info("replaying the journal", {{"bytes", files_.bytes()}});
    SEALANE_CO_TRY(
        const auto failed,
        co_await replay_journal(world_, found, std::move(log_directories), max_logs_)
    );
    for (const auto& [directory, failure] : failed)
        if (!failure.files.empty()) kept_.emplace(directory, failure.files);
    co_return Status{};
}

void Journal::keep(const std::string& log_directory, const JournalGeneration& generation) {
    if (SEALANE_MUTANT("offline-log-loses-entries")) return;
    for (const auto& [file, end] : generation.holds_) kept_[log_directory].push_back(file);
}

Task<Status> Journal::restore(std::string log_directory) {
    if (!kept_.contains(log_directory)) co_return Status{};
    // An opening is retried, and must not read the journal each time for a missing directory.
    SEALANE_CO_CHECK(co_await world_.files().list(log_directory));
    // Each replay has a whole file in memory.
    const auto turn = co_await restore_turns_.take();
    const auto kept = kept_.find(log_directory);
    if (kept == kept_.end()) co_return Status{};
    const std::vector<std::string> directories{log_directory};
    SEALANE_CO_TRY(
        const auto failed, co_await replay_journal(world_, kept->second, directories, 2)
    );
    if (!failed.empty()) co_return fail(failed.begin()->second.cause);
    forget(log_directory);
    co_return Status{};
}

Task<Status> Journal::close() {
    co_await tasks_.stop_and_join();
    current_.reset();
    open_file_.reset();
    std::vector<std::string> directories;
    for (const auto& [directory, files] : kept_) directories.push_back(directory);
    // Free files go first, because the replay may need their space.
    co_await files_.stop();
    Status restored;
    for (std::string& directory : directories)
        if (Status one = co_await restore(std::move(directory)); !one) restored = std::move(one);
    SEALANE_CO_CHECK(restored);
    co_return co_await files_.remove_all();
}

}  // namespace sealane::broker
