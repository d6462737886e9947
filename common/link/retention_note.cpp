#include "common/link/retention_note.hpp"

#include "common/config/scalar.hpp"

#include <algorithm>

namespace sealane::client {

RetentionNote RetentionNote::with_retention(config::Retention settings, WallTime now) const {
    const auto limit = [&settings](const char* key) {
        return config::parse_int(settings[key]).value_or(-1);
    };
    RetentionNote note = *this;
    note.kept_ms = limit("retention.bytes") >= 0 ? 0 : limit("retention.ms");
    if (note.kept_ms < 0 || !settings["cleanup.policy"].contains("delete"))
        note.kept_ms = INT64_MAX;
    if (note.kept_ms > kept_ms)
        note.expired_before = std::max(expired_before, WallTime{now.ms - kept_ms});
    return note;
}

kafka::LinkSettings RetentionNote::encode() const {
    return {
        {{"kept.ms", std::to_string(kept_ms)},
         {"expired.before", std::to_string(expired_before.ms)},
         {"written.size", written_size}}
    };
}

std::string retention_note_name(const std::string& source_topic) {
    return "retention/" + source_topic;
}

std::optional<RetentionNote> find_retention_note(
    const kafka::LinkNotes& notes, const std::string& source_topic
) {
    const auto found = notes.settings.find(retention_note_name(source_topic));
    if (found == notes.settings.end()) return std::nullopt;
    RetentionNote note;
    for (const auto& [name, value] : found->second.settings) {
        const std::int64_t number = config::parse_int(value).value_or(-1);
        if (name == "kept.ms" && number >= 0) note.kept_ms = number;
        if (name == "expired.before" && number >= 0) note.expired_before = WallTime{number};
        if (name == "written.size") note.written_size = value;
    }
    return note;
}

}  // namespace sealane::client
