#include "broker/failover/standby_retention.hpp"

#include "broker/metadata/config_records.hpp"
#include "common/config/retention.hpp"
#include "common/kafka/codec/instantiate.hpp"

namespace sealane::broker {

// The initial values keep every record. They stand in for a stored record that does not decode.
struct StandbyDefaults {
    static constexpr kafka::MessageSchema kSchema{
        "SealaneStandbyDefaults", kafka::MessageKind::kData, -1, {0, 0}, 0
    };
    std::string policy = "delete";
    std::int64_t bytes = -1;
    std::int64_t ms = -1;
    std::int64_t tombstone_ms = INT64_MAX / 2;
    std::int64_t compaction_lag_ms = 0;
    std::int32_t message_bytes = 0;
    static void fields(auto& io, auto& m) {
        io.field("Policy", m.policy, kafka::Since{0});
        io.field("Bytes", m.bytes, kafka::Since{0});
        io.field("Ms", m.ms, kafka::Since{0});
        io.field("TombstoneMs", m.tombstone_ms, kafka::Since{0});
        io.field("CompactionLagMs", m.compaction_lag_ms, kafka::Since{0});
        io.field("MessageBytes", m.message_bytes, kafka::Since{0});
    }
    friend bool operator==(const StandbyDefaults&, const StandbyDefaults&) = default;
};

}  // namespace sealane::broker

template struct sealane::kafka::MessageCodec<sealane::broker::StandbyDefaults>;

namespace sealane::broker {
namespace {

constexpr std::int16_t kStandbyDefaultsVersion = 0;

StandbyDefaults retention_in(const TopicConfig& config) {
    std::string policy = config.cleanup_compact ? "compact" : "";
    if (config.cleanup_delete) policy += policy.empty() ? "delete" : ",delete";
    return {
        std::move(policy),
        config.retention_bytes,
        config.retention_ms,
        config.delete_retention_ms,
        config.min_compaction_lag_ms,
        config.max_message_bytes
    };
}

config::Retention retention_settings(const StandbyDefaults& defaults) {
    return {
        {"cleanup.policy", defaults.policy},
        {"retention.bytes", std::to_string(defaults.bytes)},
        {"retention.ms", std::to_string(defaults.ms)},
        {"delete.retention.ms", std::to_string(defaults.tombstone_ms)},
        {"min.compaction.lag.ms", std::to_string(defaults.compaction_lag_ms)},
        {"max.message.bytes", std::to_string(defaults.message_bytes)}
    };
}

std::optional<StandbyDefaults> remembered_defaults(const Image& image, const std::string& link) {
    const auto& entries = image.extensions(kStandbyRetentionFamily);
    const auto found = entries.find(link);
    if (found == entries.end()) return std::nullopt;
    return kafka::decode<StandbyDefaults>(found->second, kStandbyDefaultsVersion)
        .value_or(StandbyDefaults{});
}

// Gives the copy the earlier value of each lowered default that applies to it.
Records undo_lowered(
    const StandbyDefaults& earlier, const TopicState& copy, const TopicConfig& config
) {
    config::Retention asked = retention_settings(earlier);
    std::erase_if(asked, [&copy](const auto& one) { return copy.configs.contains(one.first); });
    Records records;
    for (const std::string& name :
         config::retention_shortfalls(asked, retention_settings(retention_in(config))))
        records.emplace_back(config_record(kTopicResource, copy.name, name, asked.at(name)));
    return records;
}

Records undo_lowered(const Image& image, const LinkState& link, const TopicConfig& defaults) {
    const auto earlier = remembered_defaults(image, link.name);
    if (!earlier || !link.follows_log_start) return {};
    Records records;
    for (const kafka::MirrorLinkTopic& bound : link.topics)
        if (const Image::TopicPtr copy = image.topic(bound.target_topic))
            for (MetadataRecord& one :
                 undo_lowered(*earlier, *copy, effective_config(defaults, copy->configs)))
                records.push_back(std::move(one));
    return records;
}

}  // namespace

Result<Records> record_default_retention(
    const Image& image, const LinkState* link, const TopicConfig& defaults
) {
    const StandbyDefaults now = retention_in(defaults);
    if (link == nullptr || kafka::has_opened(link->state) ||
        now == remembered_defaults(image, link->name))
        return Records{};
    Records records = undo_lowered(image, *link, defaults);
    SEALANE_TRY(BufferSlice value, kafka::encode(now, kStandbyDefaultsVersion));
    records.emplace_back(
        ExtensionRecord{std::string(kStandbyRetentionFamily), link->name, std::move(value)}
    );
    return records;
}

bool may_compact_copy(
    const Image& image, const std::string& link, const TopicState& copy, const TopicConfig& config
) {
    const auto earlier = remembered_defaults(image, link);
    return earlier ? undo_lowered(*earlier, copy, config).empty()
                   : copy.configs.contains("cleanup.policy");
}

Records keep_retention(const Image& image, const LinkState& link, const TopicConfig& defaults) {
    if (!remembered_defaults(image, link.name)) return {};
    Records records = undo_lowered(image, link, defaults);
    // As the primary, this cluster decides the retention itself.
    records.emplace_back(
        ExtensionRecord{std::string(kStandbyRetentionFamily), link.name, std::nullopt}
    );
    return records;
}

}  // namespace sealane::broker
