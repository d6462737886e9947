#include "broker/log/journal/journal_files.hpp"

#include "broker/log/segment/segment_name.hpp"
#include "common/base/mutants.hpp"
#include "common/base/text.hpp"
#include "common/runtime/on_shard.hpp"
#include "common/runtime/resources.hpp"
#include "common/runtime/urgent_syncs.hpp"

#include <map>
#include <ranges>

namespace sealane::broker {

using runtime::Task;

namespace {

constexpr std::string_view kJournalFileSuffix = "journal";
constexpr std::string_view kReceiptSuffix = "-exists";
constexpr Duration kJournalRetryDelay = 5s;
// A commit waits behind one piece at most, which takes 2 ms at 125 MiB/s.
constexpr std::uint64_t kZeroedPiece = 256U << 10U;

bool has_hold(const JournalHold& pooled) {
    return pooled.use_count() > 1;
}

std::optional<Offset> journal_file_number(std::string_view name) {
    const auto parsed = parse_segment_file_name(name);
    if (!parsed || parsed->suffix != kJournalFileSuffix) return std::nullopt;
    return parsed->base;
}

Status unless_not_found(const Status& removed) {
    return !removed && removed.error().code() == ErrorCode::kNotFound ? Status{} : removed;
}

}  // namespace

JournalFiles::JournalFiles(runtime::World& world, DiskSpace& disk, JournalConfig config)
    : world_(world),
      disk_(disk),
      config_(std::move(config)),
      tasks_(world),
      asked_(world.waits()) {}

std::string JournalFiles::data_directory() const {
    return config_.directory.substr(0, config_.directory.rfind('/'));
}

std::string JournalFiles::receipt_of(const std::string& path) const {
    return concat(data_directory(), "/.", path.substr(path.rfind('/') + 1), kReceiptSuffix);
}

Task<Result<std::vector<JournalHold>>> JournalFiles::load(
    const std::vector<runtime::DirectoryEntry>& beside
) {
    std::map<Offset, std::optional<std::uint64_t>> sizes;
    for (const runtime::DirectoryEntry& entry : beside) {
        std::string_view name = entry.name;
        if (!name.starts_with('.') || !name.ends_with(kReceiptSuffix)) continue;
        name.remove_suffix(kReceiptSuffix.size());
        if (const auto number = journal_file_number(name.substr(1))) sizes.try_emplace(*number);
    }
    if (const auto entries = co_await world_.files().list(config_.directory)) {
        for (const runtime::DirectoryEntry& entry : *entries)
            if (const auto number = journal_file_number(entry.name)) sizes[*number] = entry.size;
    } else if (entries.error().code() != ErrorCode::kNotFound) {
        co_return fail(entries.error());
    }
    for (const auto& [number, size] : sizes) {
        const auto path = config_.directory + "/" + segment_file_name(number, kJournalFileSuffix);
        if (!size) missing_.push_back(path);
        files_.push_back(std::make_shared<JournalFile>(path, size.value_or(0), world_.now()));
        next_number_ = number.value + 1;
    }
    co_return files_;
}

void JournalFiles::start() {
    tasks_.on_stop([this] { asked_.notify_all(); });
    tasks_.spawn([this] { return maintain(); });
}

Task<void> JournalFiles::stop() {
    co_await tasks_.stop_and_join();
    give_up();
    co_await remove_expired();
}

// The newest free file is taken, so that the others expire when the traffic falls.
JournalHold JournalFiles::take() {
    const Instant now = world_.now();
    JournalHold taken;
    for (const JournalHold& file : files_ | std::views::reverse) {
        if (has_hold(file) || file->expires <= now) continue;
        taken = file;
        taken->expires = now + kJournalFileIdleTime;
        break;
    }
    if (now >= paused_until_ && next_journal_file_bytes(space()) != 0) {
        is_asked_ = true;
        asked_.notify_all();
    }
    return taken;
}

void JournalFiles::give_up() {
    for (const JournalHold& file : files_) file->expires = world_.now();
    paused_until_ = world_.now() + kJournalRetryDelay;
}

std::uint64_t JournalFiles::limit() const {
    return journal_limit(config_.max_bytes, disk_.budget().facts().total_bytes);
}

std::uint64_t JournalFiles::bytes() const {
    std::uint64_t total = 0;
    for (const JournalHold& file : files_) total += file->size;
    return total;
}

// Expired files do not count, so a log that stays offline does not starve the other logs.
JournalSpace JournalFiles::space() const {
    const Instant now = world_.now();
    JournalSpace space{.limit = limit()};
    for (const JournalHold& file : files_)
        if (file->expires > now) (has_hold(file) ? space.held : space.free) += file->size;
    return space;
}

Task<void> JournalFiles::maintain() {
    while (!tasks_.stopping()) {
        co_await remove_expired();
        const bool may_grow = is_asked_ && world_.now() >= paused_until_;
        const std::uint64_t size = may_grow ? next_journal_file_bytes(space()) : 0;
        if (tasks_.stopping()) break;
        if (size == 0) {
            is_asked_ = false;
            (void
            )co_await asked_.wait_until(files_.empty() ? Instant::never() : world_.now() + 60s);
        } else if (const Status created = co_await create(size); !created) {
            paused_until_ = world_.now() + kJournalRetryDelay;
            // A full disk and a lack of descriptors have reports of their own.
            if (runtime::is_shortage(created.error())) continue;
            world_.log("log").warning("cannot add a journal file", {{"cause", created.error()}});
        }
    }
}

Task<void> JournalFiles::remove_expired() {
    std::vector<std::string> expired;
    for (const JournalHold& file : files_)
        if (!has_hold(file) && file->expires <= world_.now()) expired.push_back(file->path);
    (void)co_await remove(std::move(expired));  // the next round tries again
    disk_.note_journal_bytes(bytes());
}

// The receipts go first, because one without its file means a loss.
Task<Status> JournalFiles::remove(std::vector<std::string> paths) {
    if (paths.empty()) co_return Status{};
    auto& fs = world_.files();
    for (const std::string& path : paths)
        SEALANE_CO_CHECK(unless_not_found(co_await fs.remove(receipt_of(path))));
    SEALANE_CO_CHECK(co_await fs.sync_directory(data_directory()));
    for (const std::string& path : paths) {
        SEALANE_CO_CHECK(unless_not_found(co_await fs.remove(path)));
        std::erase_if(files_, [&path](const JournalHold& file) { return file->path == path; });
    }
    co_return Status{};
}

Task<Status> JournalFiles::create(std::uint64_t size) {
    if (!disk_.take_allowance(size)) co_return fail(ErrorCode::kNoSpace, disk_.describe());
    auto& fs = world_.files();
    if (space().held == 0) {
        SEALANE_CO_CHECK(co_await config_.announce());
        SEALANE_CO_CHECK(co_await fs.make_directories(config_.directory));
        SEALANE_CO_CHECK(co_await fs.sync_directory(data_directory()));
    }
    const std::string path =
        config_.directory + "/" + segment_file_name(Offset(next_number_++), kJournalFileSuffix);
    SEALANE_CO_TRY(const auto file, co_await fs.open(path, runtime::OpenMode::kCreateExclusive));
    // It counts as expired until it is complete.
    files_.push_back(std::make_shared<JournalFile>(path, size, world_.now()));
    // Without this file, logs sync their segments, and it would wait behind all of them.
    runtime::make_syncs_urgent(*file);
    const auto fill = [&]() -> Task<Status> {
        const auto zeros = BufferSlice::copy_of(std::string(std::min(size, kZeroedPiece), '\0'));
        for (std::uint64_t at = 0; at < size && !tasks_.stopping(); at += zeros.size()) {
            SEALANE_CO_CHECK(co_await file->write_at(at, zeros));
            SEALANE_CO_CHECK(co_await file->sync());
        }
        co_return Status{};
    };
    SEALANE_CO_CHECK(co_await runtime::on_shard(world_, runtime::kFirstShard, fill));
    if (tasks_.stopping()) co_return Status{};
    if (!SEALANE_MUTANT("unsynced-journal-name")) {
        SEALANE_CO_CHECK(co_await fs.sync_directory(config_.directory));
        SEALANE_CO_CHECK(co_await fs.open(receipt_of(path), runtime::OpenMode::kCreate));
        SEALANE_CO_CHECK(co_await fs.sync_directory(data_directory()));
    }
    files_.back()->expires = world_.now() + kJournalFileIdleTime;
    co_return Status{};
}

Task<Status> JournalFiles::remove_all() {
    std::vector<std::string> paths;
    for (const JournalHold& file : files_) paths.push_back(file->path);
    SEALANE_CO_CHECK(co_await remove(std::move(paths)));
    co_return co_await world_.files().remove_tree(config_.directory);
}

}  // namespace sealane::broker
