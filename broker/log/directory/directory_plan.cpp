#include "broker/log/directory/directory_plan.hpp"

#include <algorithm>
#include <ranges>

namespace sealane::broker {

namespace {

using FoundDirectories = std::vector<FoundDirectory>;

bool was_metadata_directory(const FoundDirectory& one) {
    return !one.list.empty() && one.list.front().id == one.id;
}

Status put_metadata_first(FoundDirectories& found) {
    auto chosen = std::ranges::find_if(found, was_metadata_directory);
    if (chosen == found.end()) chosen = std::ranges::find_if(found, &FoundDirectory::has_metadata);
    if (chosen != found.end()) {
        std::rotate(found.begin(), chosen, chosen + 1);
        // A metadata.log.dir that was set later has no use.
        std::erase_if(found, [first = found.front().path](const FoundDirectory& one) {
            return !one.takes_replicas && one.path != first;
        });
        return {};
    }
    FoundDirectory& first = found.front();
    for (const FoundDirectory& one : found) {
        if (one.list.empty()) continue;
        if (!first.accepts_loss) {
            return fail(
                ErrorCode::kBadConfig,
                "the metadata log was in " + one.list.front().path +
                    ", which is empty, unreadable or no longer configured. Mount that disk and "
                    "keep it in log.dirs. If it is lost, create the file " +
                    first.path +
                    "/accept-loss: the node then copies the metadata and that disk's replicas from "
                    "the other nodes. If " +
                    one.path + " is left from another node, empty it instead"
            );
        }
        first.list = DirectoryList(one.list.begin() + 1, one.list.end());
        break;
    }
    return {};
}

void note_absent_directory(FoundDirectories& found, const KnownDirectory& known) {
    const auto place = std::ranges::find(found, known.path, &FoundDirectory::path);
    if (place != found.end() && place->id.is_zero()) {
        if (place->accepts_loss) return;
        place->id = known.id;
        place->is_lost = known.id.is_zero();
        if (!place->failure)
            place->failure = Error(
                ErrorCode::kLogDirNotFound,
                "it is empty, so its disk is not mounted or is a new one"
            );
    } else if (!known.id.is_zero()) {
        const char* const cause = place == found.end()
                                      ? "its disk is no longer in log.dirs"
                                      : "another disk of this broker is mounted in its place, such "
                                        "as the one that it replaced";
        found.push_back(
            {.path = known.path,
             .takes_replicas = false,
             .id = known.id,
             .failure = Error(ErrorCode::kLogDirNotFound, cause)}
        );
    }
}

}  // namespace

std::string encode_directory_list(const DirectoryList& list) {
    std::string text;
    for (const auto& [id, path] : list) text += id.to_string() + " " + path + "\n";
    return text;
}

Result<DirectoryList> decode_directory_list(std::string_view text) {
    DirectoryList list;
    for (const auto part : std::views::split(text, '\n')) {
        const std::string_view line(part.begin(), part.end());
        if (line.empty()) continue;
        const std::size_t space = line.find(' ');
        const auto id = Uuid::parse(line.substr(0, space));
        if (!id || space == std::string_view::npos)
            return fail(ErrorCode::kCorrupt, "expected a directory ID and a path in each line");
        list.push_back({*id, std::string(line.substr(space + 1))});
    }
    return list;
}

Result<FoundDirectories> plan_directories(FoundDirectories found) {
    for (const FoundDirectory& one : found) {
        const FoundDirectory& first = *std::ranges::find(found, one.id, &FoundDirectory::id);
        if (one.id.is_zero() || &first == &one) continue;
        return fail(
            ErrorCode::kBadConfig,
            first.path + " and " + one.path +
                " have the same directory ID, so one is a copy or another mount of the other: "
                "remove one from log.dirs"
        );
    }
    SEALANE_CHECK(put_metadata_first(found));
    const auto keeper =
        std::ranges::find_if(found, [](const auto& one) { return !one.list.empty(); });
    for (const KnownDirectory& known : keeper == found.end() ? DirectoryList() : keeper->list) {
        if (known.id.is_zero() || std::ranges::count(found, known.id, &FoundDirectory::id) == 0)
            note_absent_directory(found, known);
    }
    if (found.front().failure) return fail(*found.front().failure);
    return found;
}

}  // namespace sealane::broker
