#include "broker/log/checkpoint_text.hpp"

#include "broker/log/segment/segment_name.hpp"
#include "common/base/base64.hpp"
#include "common/base/crc32c.hpp"
#include "common/base/text.hpp"

#include <vector>

namespace sealane::broker {

namespace {

std::unexpected<Error> damaged(std::string_view what, std::size_t line) {
    return fail(
        ErrorCode::kCorrupt, std::string(what) + " is damaged at line " + std::to_string(line)
    );
}

// Takes the next line off `text`, without its LF; nothing at the end.
std::optional<std::string_view> next_line(std::string_view& text) {
    if (text.empty()) return std::nullopt;
    const auto end = text.find('\n');
    const std::string_view line = text.substr(0, end);
    text.remove_prefix(end == std::string_view::npos ? text.size() : end + 1);
    return line;
}

// The space-separated words of a line.
std::vector<std::string_view> words_of(std::string_view line) {
    std::vector<std::string_view> words;
    while (!line.empty()) {
        const auto end = line.find(' ');
        words.push_back(line.substr(0, end));
        line.remove_prefix(end == std::string_view::npos ? line.size() : end + 1);
    }
    return words;
}

// Reads version and count, then hands each entry's words to `take`, which says if they are good.
template <class Take>
Status decode_table(std::string_view what, std::string_view text, Take take) {
    if (next_line(text) != "0") return damaged(what, 1);
    const auto count_line = next_line(text);
    const auto count = count_line ? parse_decimal(*count_line) : std::nullopt;
    if (!count) return damaged(what, 2);
    std::size_t line_number = 3;
    for (std::int64_t i = 0; i < *count; ++i, ++line_number) {
        const auto line = next_line(text);
        if (!line || !take(words_of(*line))) return damaged(what, line_number);
    }
    if (!text.empty()) return damaged(what, line_number);
    return {};
}

// `value` of the line "<key><separator><value>"; nothing when the line is another.
std::optional<std::string_view> value_of(
    std::optional<std::string_view> line, std::string_view key_and_separator
) {
    if (!line || !line->starts_with(key_and_separator)) return std::nullopt;
    return line->substr(key_and_separator.size());
}

std::string checksum_line(std::string_view lines, const BoundsOwner& owner) {
    const std::string covered = concat(lines, owner.topic_id.to_string(), owner.partition.value);
    return "checksum: " + hex32(crc32c(as_bytes(covered))) + "\n";
}

std::optional<TierBounds> decode_tier_bounds(std::string_view& text) {
    const auto start_text = value_of(next_line(text), "tier_start: ");
    const auto commit_text = value_of(next_line(text), "tier_commit: ");
    if (!start_text || !commit_text) return std::nullopt;
    const auto start = parse_decimal(*start_text);
    auto commit = decode_base64(*commit_text);
    if (!start || !commit) return std::nullopt;
    return TierBounds{Offset(*start), *std::move(commit)};
}

std::string version_lines(const DirectoryIdentity& identity) {
    if (identity.has_tier)
        return std::string(
                   "# Do not edit: version=3 means that some records may be only in the "
                   "tier.\nversion=3\njournal="
               ) +
               (identity.has_journal ? "true" : "false");
    if (!identity.has_journal) return "version=1";
    return "# Do not edit: version=2 means that some records may be only in journal/, or in other "
           "data directories.\n"
           "# A clean stop of Sealane 0.4.0 or later with one data directory restores "
           "version=1.\nversion=2";
}

}  // namespace

std::string encode_offset_checkpoint(const OffsetCheckpoint& entries) {
    std::string text = "0\n" + std::to_string(entries.size()) + "\n";
    for (const auto& [at, offset] : entries) {
        text += at.topic + " " + std::to_string(at.partition.value) + " " +
                std::to_string(offset.value) + "\n";
    }
    return text;
}

Result<OffsetCheckpoint> decode_offset_checkpoint(std::string_view text) {
    OffsetCheckpoint entries;
    SEALANE_CHECK(decode_table("offset checkpoint", text, [&](const auto& words) {
        if (words.size() != 3 || words[0].empty()) return false;
        const auto partition = parse_decimal(words[1]);
        const auto offset = parse_decimal(words[2]);
        if (!partition || *partition > INT32_MAX || !offset) return false;
        const PartitionId id(static_cast<std::int32_t>(*partition));
        return entries.emplace(TopicPartition{std::string(words[0]), id}, Offset(*offset)).second;
    }));
    return entries;
}

std::string encode_epoch_checkpoint(const EpochCache& cache) {
    std::string text = "0\n" + std::to_string(cache.entries().size()) + "\n";
    for (const EpochStart& entry : cache.entries()) {
        text += std::to_string(entry.epoch.value) + " " + std::to_string(entry.start.value) + "\n";
    }
    return text;
}

Result<EpochCache> decode_epoch_checkpoint(std::string_view text) {
    std::vector<EpochStart> entries;
    SEALANE_CHECK(decode_table("leader epoch checkpoint", text, [&](const auto& words) {
        if (words.size() != 2) return false;
        const auto epoch = parse_decimal(words[0]);
        const auto start = parse_decimal(words[1]);
        if (!epoch || *epoch > INT32_MAX || !start) return false;
        entries.push_back({LeaderEpoch(static_cast<std::int32_t>(*epoch)), Offset(*start)});
        return true;
    }));
    auto cache = EpochCache::from(std::move(entries));
    if (!cache) return fail(ErrorCode::kCorrupt, "leader epoch checkpoint does not increase");
    return *std::move(cache);
}

std::string encode_partition_metadata(const PartitionMetadata& metadata) {
    std::string text = "version: 0\ntopic_id: " + metadata.topic_id.to_string() + "\n";
    if (!metadata.partition) return text;
    return concat(
        text, "partition: ", metadata.partition->value, "\ncreated_ms: ", metadata.created.ms, "\n"
    );
}

Result<PartitionMetadata> decode_partition_metadata(std::string_view text) {
    if (next_line(text) != "version: 0") return damaged("partition.metadata", 1);
    const auto value = value_of(next_line(text), "topic_id: ");
    const auto id = value ? Uuid::parse(*value) : std::nullopt;
    if (!id) return damaged("partition.metadata", 2);
    if (text.empty()) return PartitionMetadata{*id, std::nullopt};
    const auto partition = parse_decimal(value_of(next_line(text), "partition: ").value_or(""));
    if (!partition || *partition > INT32_MAX) return damaged("partition.metadata", 3);
    const auto created = parse_decimal(value_of(next_line(text), "created_ms: ").value_or(""));
    if (!created) return damaged("partition.metadata", 4);
    return PartitionMetadata{*id, PartitionId(static_cast<std::int32_t>(*partition)), {*created}};
}

std::string encode_log_bounds(const LogBounds& bounds, const BoundsOwner& owner) {
    std::string lines = bounds.tier ? "version: 1" : "version: 0";
    lines += "\nlog_start: " + std::to_string(bounds.local_start.value) +
             "\nrecovery_point_limit: " + std::to_string(bounds.recovery_point_limit.value) +
             "\nfirst_dirty: " + std::to_string(bounds.first_dirty.value) +
             "\nrewritten_to: " + std::to_string(bounds.rewritten_to.value) +
             "\npurged_to: " + std::to_string(bounds.purged_to.value) + "\n";
    if (bounds.tier)
        lines += "tier_start: " + std::to_string(bounds.tier->log_start.value) +
                 "\ntier_commit: " + base64(bounds.tier->commit) + "\n";
    return lines + checksum_line(lines, owner);
}

Result<LogBounds> decode_log_bounds(std::string_view text, const BoundsOwner& owner) {
    const std::string_view whole = text;
    const auto version = next_line(text);
    const bool has_tier = version == "version: 1";
    if (version != "version: 0" && !has_tier) return damaged("log-bounds", 1);
    const auto start_text = value_of(next_line(text), "log_start: ");
    const auto start = start_text ? parse_decimal(*start_text) : std::nullopt;
    if (!start) return damaged("log-bounds", 2);
    LogBounds bounds{.local_start = Offset(*start)};
    const auto limit_text = value_of(next_line(text), "recovery_point_limit: ");
    if (limit_text != "-1") {
        const auto limit = limit_text ? parse_decimal(*limit_text) : std::nullopt;
        if (!limit) return damaged("log-bounds", 3);
        bounds.recovery_point_limit = Offset(*limit);
    }
    if (text.empty() && !has_tier) return bounds;  // as it was before there was compaction
    const auto dirty_text = value_of(next_line(text), "first_dirty: ");
    const auto dirty = dirty_text ? parse_decimal(*dirty_text) : std::nullopt;
    if (!dirty) return damaged("log-bounds", 4);
    const auto rewritten_text = value_of(next_line(text), "rewritten_to: ");
    const auto rewritten = rewritten_text ? parse_decimal(*rewritten_text) : std::nullopt;
    if (!rewritten) return damaged("log-bounds", 5);
    bounds.first_dirty = Offset(*dirty);
    bounds.rewritten_to = Offset(*rewritten);
    if (text.empty() && !has_tier) return bounds;
    const auto purged_text = value_of(next_line(text), "purged_to: ");
    const auto purged = purged_text ? parse_decimal(*purged_text) : std::nullopt;
    if (!purged) return damaged("log-bounds", 6);
    bounds.purged_to = Offset(*purged);
    if (has_tier) {
        bounds.tier = decode_tier_bounds(text);
        if (!bounds.tier || bounds.tier->log_start > bounds.local_start)
            return damaged("log-bounds", 7);
    }
    // A flipped digit in the log start would make every replica delete records.
    if ((!text.empty() || has_tier) &&
        !text.starts_with(checksum_line(whole.substr(0, whole.size() - text.size()), owner)))
        return damaged("log-bounds", has_tier ? 9 : 7);
    return bounds;
}

std::string encode_directory_identity(const DirectoryIdentity& identity) {
    return version_lines(identity) + "\ncluster.id=" + identity.cluster_id.to_string() +
           "\nnode.id=" + std::to_string(identity.node_id.value) +
           "\ndirectory.id=" + identity.directory_id.to_string() + "\n";
}

Result<DirectoryIdentity> decode_directory_identity(std::string_view text) {
    std::map<std::string_view, std::string_view> values;
    while (const auto line = next_line(text)) {
        if (line->empty() || line->starts_with('#')) continue;
        const auto equals = line->find('=');
        if (equals == std::string_view::npos) continue;
        values[line->substr(0, equals)] = line->substr(equals + 1);
    }
    const bool has_tier = values["version"] == "3";
    const bool has_journal = has_tier ? values["journal"] != "false" : values["version"] == "2";
    if (values["version"] != "1" && !has_journal && !has_tier) {
        return fail(ErrorCode::kCorrupt, "meta.properties has no version=1, 2 or 3");
    }
    const auto cluster = Uuid::parse(values["cluster.id"]);
    const auto node = parse_decimal(values["node.id"]);
    const auto directory = Uuid::parse(values["directory.id"]);
    if (!cluster || !node || *node > INT32_MAX || !directory) {
        return fail(
            ErrorCode::kCorrupt, "meta.properties lacks a valid cluster.id, node.id or directory.id"
        );
    }
    return DirectoryIdentity{
        *cluster, BrokerId(static_cast<std::int32_t>(*node)), *directory, has_journal, has_tier
    };
}

std::string encode_clean_stop(std::int64_t broker_epoch, const Uuid& directory_id) {
    return "{\"version\":0,\"brokerEpoch\":" + std::to_string(broker_epoch) +
           ",\"directoryId\":\"" + directory_id.to_string() + "\"}\n";
}

std::optional<std::int64_t> decode_clean_stop(std::string_view text, const Uuid& directory_id) {
    constexpr std::string_view kBegin = "{\"version\":0,\"brokerEpoch\":";
    if (!text.starts_with(kBegin)) return std::nullopt;
    std::string_view number = text.substr(kBegin.size());
    number = number.substr(0, number.find_first_of(",}"));
    const bool never = number == "-1";
    const auto epoch = never ? std::optional<std::int64_t>(-1) : parse_decimal(number);
    if (!epoch || text != encode_clean_stop(*epoch, directory_id)) return std::nullopt;
    return epoch;
}

}  // namespace sealane::broker
