#include "broker/log/journal_marker.hpp"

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

runtime::Task<Status> remove_journal_markers(
    runtime::FileSystem& files, std::string log_directory
) {
    if (SEALANE_MUTANT("lasting-generation")) co_return Status{};
    SEALANE_CO_TRY(const auto entries, co_await files.list(log_directory));
    for (const runtime::DirectoryEntry& entry : entries) {
        if (parse_journal_marker(entry.name))
            SEALANE_CO_CHECK(co_await files.remove(log_directory + "/" + entry.name));
    }
    co_return co_await files.sync_directory(log_directory);
}

}  // namespace sealane::broker
