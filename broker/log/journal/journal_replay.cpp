#include "broker/log/journal/journal_replay.hpp"

#include "broker/log/journal/journal_block.hpp"
#include "broker/log/journal/journal_marker.hpp"
#include "broker/log/segment/file_cache.hpp"
#include "broker/log/segment/segment_name.hpp"
#include "common/base/mutants.hpp"
#include "common/runtime/at_once.hpp"
#include "common/runtime/resources.hpp"

#include <ranges>
#include <set>

namespace sealane::broker {

using runtime::Task;

namespace {

class JournalReplay {
 public:
    JournalReplay(runtime::World& world, std::size_t max_open_files)
        : world_(world),
          cache_(world.files(), max_open_files),
          at_once_(std::clamp<std::size_t>(max_open_files / 2, 1, 256)) {}

    Task<void> find_markers(std::vector<std::string> directories) {
        return runtime::for_each_at_once<std::string>(
            world_, std::move(directories), std::bind_front(&JournalReplay::list_log, this)
        );
    }

    [[nodiscard]] bool has_work() const { return !logs_.empty() || !failed_.empty(); }

    Task<void> apply(JournalHold file, std::vector<JournalEntry> entries) {
        std::set<std::string> owners;
        bool has_unowned = false;
        std::ranges::sort(entries, {}, [](const JournalEntry& entry) {
            return std::tie(entry.generation, entry.place.segment, entry.place.position);
        });
        for (auto next = entries.begin(); next != entries.end();) {
            const JournalEntry& first = *next;
            BufferChain run;
            do {
                run.append(next++->bytes);
            } while (next != entries.end() && continues(first, run.size(), *next));
            // A directory that was copied under another partition's name has the marker too.
            const auto [from, to] = logs_.equal_range(first.generation);
            has_unowned = has_unowned || from == to;
            for (const auto& [generation, directory] : std::ranges::subrange(from, to)) {
                owners.insert(directory);
                if (failed_.contains(directory)) continue;
                note(directory, co_await restore(directory, first.place, run));
            }
        }
        if (has_unowned) owners.insert(unlisted_.begin(), unlisted_.end());
        for (const std::string& directory : owners) files_of_[directory].push_back(file);
    }

    Task<std::map<std::string, FailedReplay>> finish() {
        std::vector<Target*> written;
        for (auto& [path, target] : targets_)
            if (target.is_written && !SEALANE_MUTANT("unsynced-replay")) written.push_back(&target);
        const auto sync = [this](Target* target) -> Task<void> {
            const auto file = co_await open(*target);
            if (!file) co_return note(target->directory, fail(file.error()));
            note(target->directory, co_await (*file)->sync());
        };
        co_await runtime::for_each_at_once<Target*>(world_, written, sync, at_once_);
        for (auto& [directory, failure] : failed_) failure.files = files_of_[directory];
        co_return failed_;
    }

 private:
    struct Target {
        std::string directory;
        std::string path;
        std::optional<std::uint64_t> size_before;
        bool is_written = false;
        CachedFile file;
    };

    static bool continues(const JournalEntry& first, std::size_t bytes, const JournalEntry& next) {
        SegmentPlace expected = first.place;
        expected.position += static_cast<std::uint32_t>(bytes);
        return next.generation == first.generation && next.place == expected;
    }

    void note(const std::string& directory, const Status& done) {
        if (!done)
            failed_.emplace(directory, FailedReplay{done.error().in("replaying the journal")});
    }

    Task<void> list_log(std::string directory) {
        const auto generations = co_await list_journal_markers(world_.files(), directory);
        if (!generations) {
            unlisted_.push_back(directory);
            co_return note(directory, fail(generations.error()));
        }
        for (const Uuid& generation : *generations) logs_.emplace(generation, directory);
    }

    Task<Result<std::shared_ptr<runtime::File>>> open(Target& target) {
        using enum runtime::OpenMode;
        const auto mode = SEALANE_MUTANT("replay-creates-segments") ? kCreate : kReadWrite;
        return cache_.use(target.file, target.path, mode);
    }

    Task<Status> restore(const std::string& directory, SegmentPlace place, BufferChain bytes) {
        const std::string path = directory + "/" + segment_file_name(place.segment, kLogSuffix);
        Target& target = targets_[path];
        target.directory = directory;
        target.path = path;
        const auto file = co_await open(target);
        if (!file && file.error().code() != ErrorCode::kNotFound) co_return fail(file.error());
        if (file && !target.size_before) {
            SEALANE_CO_TRY(target.size_before, (*file)->size());
        }
        if (judge_replay(target.size_before, place.needed_size) != ReplayCase::kRestored)
            co_return Status{};
        SEALANE_CO_CHECK(file);
        target.is_written = true;
        // Bytes that are already there are written too: after a failed sync, they count as clean.
        const Status written = co_await (*file)->write_at(place.position, bytes);
        if (written || !runtime::is_shortage(written.error())) co_return written;
        // A file system that copies on write refuses even that when it is full.
        const auto stored = co_await (*file)->read_at(place.position, bytes.size());
        co_return stored == bytes.joined() ? Status{} : written;
    }

    runtime::World& world_;
    FileCache cache_;
    std::size_t at_once_;
    std::multimap<Uuid, std::string> logs_;
    std::vector<std::string> unlisted_;  // any entry without a marker may belong to these logs
    std::map<std::string, std::vector<JournalHold>> files_of_;
    std::map<std::string, Target> targets_;
    std::map<std::string, FailedReplay> failed_;
};

}  // namespace

Task<Result<std::map<std::string, FailedReplay>>> replay_journal(
    runtime::World& world,
    std::vector<JournalHold> journal,
    std::vector<std::string> log_directories,
    std::size_t max_open_files
) {
    JournalReplay replay(world, max_open_files);
    co_await replay.find_markers(std::move(log_directories));
    for (const JournalHold& file : journal) {
        if (!replay.has_work()) break;
        const auto bytes =
            co_await runtime::read_file(world.files(), file->path, kLargestJournalFile);
        if (bytes) {
            co_await replay.apply(file, read_journal_entries(*bytes));
        } else if (bytes.error().code() != ErrorCode::kNotFound) {
            co_return fail(
                bytes.error().code(),
                "cannot read the journal: " + bytes.error().detail() +
                    ". It may have the only copy of this broker's last writes. If " + file->path +
                    " stays unreadable, move it out of the data directory and start the broker "
                    "again. Replicas that then lack records are reported as damaged, and repaired "
                    "from other brokers"
            );
        }
        co_await world.waits().give_way();
    }
    co_return co_await replay.finish();
}

}  // namespace sealane::broker
