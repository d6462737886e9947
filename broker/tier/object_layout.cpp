#include "broker/tier/object_layout.hpp"

#include "broker/log/segment/segment_name.hpp"
#include "common/base/text.hpp"

#include <cctype>

namespace sealane::broker {

// A cluster ID is any text, and must not leave its folder.
std::string TierFolder::prefix_of_topic(std::string_view cluster_id, const Uuid& topic) {
    std::string name;
    for (const char letter : cluster_id) {
        const auto byte = static_cast<unsigned char>(letter);
        const bool is_plain =
            byte < 128 && (std::isalnum(byte) != 0 || letter == '-' || letter == '_');
        name += is_plain ? std::string(1, letter) : "=" + hex32(byte).substr(6);
    }
    return concat(name, "/", topic.to_string(), "/");
}

TierFolder::TierFolder(std::string_view cluster_id, const Uuid& topic, PartitionId number)
    : prefix(concat(prefix_of_topic(cluster_id, topic), number.value, "/")),
      topic_id(topic),
      partition(number) {}

std::string TierFolder::key_of(const TierObjectId& id, std::string_view kind) const {
    return concat(prefix, id.created_ms, "-", id.random.to_string(), ".", kind);
}

TierStream TierStream::of_batches(const TierFolder& folder, const TieredSegment& segment) {
    return {folder.key_of(segment.id, kLogSuffix), static_cast<std::uint64_t>(segment.bytes)};
}

TierStream TierStream::of_indexes(const TierFolder& folder, const TieredSegment& segment) {
    return {
        folder.key_of(segment.id, kIndexSuffix), static_cast<std::uint64_t>(segment.index_bytes)
    };
}

std::string TierStream::object_key(std::uint64_t envelope) const {
    return concat(key, ".", envelope / kEnvelopesInObject);
}

std::string TierStream::place_of(std::uint64_t envelope) const {
    return concat(object_key(envelope), "#", envelope % kEnvelopesInObject);
}

std::optional<TierObjectId> id_in_key(std::string_view key) {
    key.remove_prefix(key.rfind('/') + 1);
    const std::size_t dash = key.find('-');
    const std::size_t dot = key.find('.');
    if (dot == std::string_view::npos || dash > dot) return std::nullopt;
    const auto created = parse_decimal(key.substr(0, dash));
    const auto random = Uuid::parse(key.substr(dash + 1, dot - dash - 1));
    if (!created || !random) return std::nullopt;
    return TierObjectId{*created, *random};
}

ObjectTally::ObjectTally(std::span<const TieredSegment> segments, std::uint64_t envelope_overhead) {
    for (const TieredSegment& segment : segments)
        for (const std::int64_t bytes : {segment.bytes, segment.index_bytes}) {
            const auto content = static_cast<std::uint64_t>(bytes);
            sums_[segment.id].wanted += content + envelopes_for(content) * envelope_overhead;
        }
}

void ObjectTally::add(std::string_view key, std::uint64_t size) {
    const auto id = id_in_key(key);
    const auto sum = id ? sums_.find(*id) : sums_.end();
    // A folder may also hold the temporary file of a write, or a copy that a person has made.
    if (sum == sums_.end() || !parse_decimal(key.substr(key.rfind('.') + 1))) return;
    sum->second.listed += size;
}

bool ObjectTally::is_complete(const TieredSegment& segment) const {
    const Sum& sum = sums_.at(segment.id);
    return sum.listed == sum.wanted;
}

SweepPlan::SweepPlan(const TierCommit& current, WallTime cutoff)
    : current_(current), cutoff_(cutoff), kept_{current.catalogue} {}

void SweepPlan::keep(const Catalogue& catalogue) {
    for (const TieredSegment& segment : catalogue.segments) keep(segment.id);
}

bool SweepPlan::may_delete(std::string_view key) const {
    const auto id = id_in_key(key);
    return id && id->created_ms >= current_.since_ms && id->created_ms < cutoff_.ms &&
           !kept_.contains(*id);
}

std::optional<TierObjectId> SweepPlan::catalogue_at_cutoff(std::span<const std::string> keys
) const {
    std::optional<TierObjectId> newest;
    if (current_.catalogue.created_ms < cutoff_.ms) return newest;
    for (const std::string& key : keys)
        if (key.ends_with(kCatalogueKind) && may_delete(key))
            newest = std::max(newest, id_in_key(key));
    return newest;
}

}  // namespace sealane::broker
