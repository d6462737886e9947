#include "broker/log/repair/set_aside.hpp"

#include "broker/log/segment/segment_name.hpp"
#include "common/base/text.hpp"

#include <algorithm>
#include <array>
#include <ranges>

namespace sealane::broker {

using runtime::Task;

namespace {
// In the order of SetAsideKind.
constexpr std::array<std::string_view, 3> kSetAsideSuffixes{
    kDamagedDirectorySuffix, "-diverged", "-lost"
};
constexpr std::string_view kSetAsideNote = "/set-aside-note";
constexpr std::uint64_t kMaxNoteBytes = 64U << 10U;
// Each line has an age in milliseconds, a blank, and the name of a directory.
constexpr const char* kAgesFile = "set-aside-ages";
constexpr std::uint64_t kMaxAgesBytes = 64U << 20U;
constexpr std::int64_t kMaxAgeMs = to_ms(24h) * 365 * 100;
}  // namespace

std::optional<SetAsideKind> set_aside_kind(std::string_view name) {
    for (std::size_t i = 0; i < kSetAsideSuffixes.size(); ++i) {
        if (name.ends_with(kSetAsideSuffixes[i])) return static_cast<SetAsideKind>(i);
    }
    return std::nullopt;
}

// A directory without a readable line has the age zero.
Task<SetAsideStore::Ages> SetAsideStore::read_ages() const {
    Ages ages;
    const auto file = co_await runtime::read_file(world_.files(), path(kAgesFile), kMaxAgesBytes);
    if (!file) co_return ages;
    for (const auto part : std::views::split(file->text(), '\n')) {
        const std::string_view line(part);
        const std::size_t blank = line.find(' ');
        const std::int64_t ms = parse_decimal(line.substr(0, blank)).value_or(-1);
        if (blank != std::string_view::npos && ms >= 0 && ms <= kMaxAgeMs)
            ages.emplace(line.substr(blank + 1), std::chrono::milliseconds(ms));
    }
    co_return ages;
}

Task<void> SetAsideStore::save_ages() {
    std::string text;
    for (const Entry& entry : entries_) {
        if (entry.since) text += concat(to_ms(world_.now() - *entry.since), " ", entry.name, "\n");
    }
    if (text.empty()) co_return;
    // After a failure, the records stay longer.
    (void)co_await runtime::write_file_atomically(
        world_.files(), path(kAgesFile), BufferSlice::copy_of(text)
    );
}

Task<void> SetAsideStore::load(std::string name) {
    const auto kind = set_aside_kind(name);
    if (!kind) co_return;
    const auto note = co_await runtime::read_file(
        world_.files(), concat(path(name), kSetAsideNote), kMaxNoteBytes
    );
    // Version 0.2 wrote no note, and left its damaged logs to the operator.
    if (!note && *kind == SetAsideKind::kDamaged) co_return;
    if (!ages_at_start_) ages_at_start_ = co_await read_ages();
    Entry entry{std::move(name), {*kind, "records"}, {}};
    const std::string_view text = note ? note->text() : "";
    if (const std::size_t line_end = text.find('\n'); line_end != std::string_view::npos) {
        entry.since = world_.now() + -(*ages_at_start_)[entry.name];
        const std::string_view rest = text.substr(line_end + 1);
        entry.reason.text = rest.substr(0, rest.find('\n'));
    }
    entries_.push_back(std::move(entry));
}

Task<Result<std::string>> SetAsideStore::move_in(TopicPartition partition, SetAsideReason reason) {
    return adopt(path(partition.to_string()), partition, std::move(reason));
}

Task<Status> SetAsideStore::save(TopicPartition partition, SetAsideReason reason, Write write) {
    auto& files = world_.files();
    // After a crash, the next start removes a directory of this name.
    const std::string draft =
        path(retired_directory_name(partition, world_.random_uuid(), kDeletedDirectorySuffix));
    SEALANE_CO_CHECK(co_await files.make_directories(draft));
    SegmentWriter writer(files, draft);
    Status written = co_await write(writer);
    if (written) written = co_await writer.finish();
    if (!written) {
        (void)co_await files.remove_tree(draft);
        co_return written;
    }
    SEALANE_CO_CHECK(co_await adopt(draft, std::move(partition), std::move(reason)));
    co_return Status{};
}

Task<Status> SetAsideStore::move_file_in(
    TopicPartition partition, SetAsideReason reason, std::string file
) {
    auto& files = world_.files();
    const std::string empty =
        path(retired_directory_name(partition, world_.random_uuid(), kDeletedDirectorySuffix));
    SEALANE_CO_CHECK(co_await files.make_directories(empty));
    SEALANE_CO_TRY(const auto kept, co_await adopt(empty, std::move(partition), std::move(reason)));
    SEALANE_CO_CHECK(co_await files.rename(file, kept + file.substr(file.rfind('/'))));
    co_return co_await files.sync_directory(kept);
}

Task<Status> SetAsideStore::note_loss(TopicPartition partition, const std::string& what) {
    const auto nothing = [](SegmentWriter&) -> Task<Status> { co_return Status{}; };
    return save(std::move(partition), {SetAsideKind::kLost, "a note that " + what}, nothing);
}

Task<Result<std::string>> SetAsideStore::adopt(
    std::string from, TopicPartition partition, SetAsideReason reason
) {
    auto& files = world_.files();
    const std::string name = retired_directory_name(
        partition, world_.random_uuid(), kSetAsideSuffixes.at(std::to_underlying(reason.kind))
    );
    SEALANE_CO_CHECK(co_await files.rename(std::move(from), path(name)));
    SEALANE_CO_CHECK(co_await files.sync_directory(root_));
    // A full disk must not keep a replica from continuing. Without the note, the records stay
    // longer.
    (void)co_await runtime::write_file_atomically(
        files,
        concat(path(name), kSetAsideNote),
        BufferSlice::copy_of(concat(world_.wall().ms, "\n", reason.text, "\n"))
    );
    world_.log("log").warning(
        "records set aside", {{"directory", path(name)}, {"reason", reason.text}}
    );
    entries_.push_back({name, std::move(reason), world_.now()});
    co_return path(name);
}

Task<void> SetAsideStore::expire(Duration retention) {
    const std::vector<Entry> known = entries_;
    for (const Entry& entry : known) {
        if (!entry.since || world_.now() - *entry.since < retention) continue;
        if (const Status removed = co_await world_.files().remove_tree(path(entry.name));
            !removed) {
            world_.log("log").warning(
                "cannot remove", {{"path", path(entry.name)}, {"cause", removed.error()}}
            );
            continue;
        }
        world_.log("log").info("set-aside records expired", {{"directory", path(entry.name)}});
    }
    co_await forget_removed();
}

Task<void> SetAsideStore::forget_removed() {
    const std::vector<Entry> known = entries_;
    for (const Entry& entry : known) {
        const auto listed = co_await world_.files().list(path(entry.name));
        if (listed || listed.error().code() != ErrorCode::kNotFound) continue;
        std::erase_if(entries_, [&entry](const Entry& one) { return one.name == entry.name; });
    }
}

}  // namespace sealane::broker
