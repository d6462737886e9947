#include "broker/log/journal/journal_marker.hpp"

#include "common/base/mutants.hpp"

namespace sealane::broker {
namespace {
constexpr std::string_view kJournalMarkerPrefix = "journal-";
}  // namespace

std::string journal_marker_name(const Uuid& generation) {
    return std::string(kJournalMarkerPrefix) + generation.to_string();
}

std::optional<Uuid> parse_journal_marker(std::string_view name) {
    if (!name.starts_with(kJournalMarkerPrefix)) return std::nullopt;
    return Uuid::parse(name.substr(kJournalMarkerPrefix.size()));
}

runtime::Task<Result<std::vector<Uuid>>> list_journal_markers(
    runtime::FileSystem& files, std::string log_directory
) {
    SEALANE_CO_TRY(const auto entries, co_await files.list(std::move(log_directory)));
    std::vector<Uuid> generations;
    for (const runtime::DirectoryEntry& entry : entries)
        if (const auto id = parse_journal_marker(entry.name)) generations.push_back(*id);
    co_return generations;
}

runtime::Task<Status> remove_journal_markers(
    runtime::FileSystem& files, std::string log_directory
) {
    if (SEALANE_MUTANT("lasting-generation")) co_return Status{};
    SEALANE_CO_TRY(const auto generations, co_await list_journal_markers(files, log_directory));
    for (const Uuid& id : generations)
        SEALANE_CO_CHECK(co_await files.remove(log_directory + "/" + journal_marker_name(id)));
    co_return co_await files.sync_directory(log_directory);
}

}  // namespace sealane::broker
