#include "broker/failover/standby_retention.hpp"

#include "broker/metadata/config_records.hpp"
#include "common/config/retention.hpp"
#include "common/kafka/codec/instantiate.hpp"

namespace sealane::broker {

struct ComparedRetention {
    static constexpr kafka::MessageSchema kSchema{
        "SealaneComparedRetention", kafka::MessageKind::kData, -1, {0, 0}, 0
    };
    std::string policy = {};
    std::int64_t bytes = -1;
    std::int64_t ms = -1;
    std::int64_t shortened_ms = 0;  // the primary's `marked_ms` when it was first heard after that
    static void fields(auto& io, auto& m) {
        io.field("Policy", m.policy, kafka::Since{0});
        io.field("Bytes", m.bytes, kafka::Since{0});
        io.field("Ms", m.ms, kafka::Since{0});
        io.field("ShortenedMs", m.shortened_ms, kafka::Since{0});
    }
    friend bool operator==(const ComparedRetention&, const ComparedRetention&) = default;
};

}  // namespace sealane::broker

template struct sealane::kafka::MessageCodec<sealane::broker::ComparedRetention>;

namespace sealane::broker {
namespace {

constexpr std::int16_t kComparedRetentionVersion = 0;
constexpr std::int64_t kMirrorComparesWithinMs = 60'000;

ComparedRetention retention_in(const TopicConfig& config) {
    std::string policy = config.cleanup_compact ? "compact" : "";
    if (config.cleanup_delete) policy += policy.empty() ? "delete" : ",delete";
    return {std::move(policy), config.retention_bytes, config.retention_ms};
}

config::Retention retention_settings(const ComparedRetention& retention) {
    return {
        {"cleanup.policy", retention.policy},
        {"retention.bytes", std::to_string(retention.bytes)},
        {"retention.ms", std::to_string(retention.ms)}
    };
}

std::optional<ComparedRetention> compared_retention(const Image& image, const std::string& link) {
    const auto& entries = image.extensions(kStandbyRetentionFamily);
    const auto found = entries.find(link);
    if (found == entries.end()) return std::nullopt;
    const auto stored = kafka::decode<ComparedRetention>(found->second, kComparedRetentionVersion);
    return stored ? std::optional(*stored) : std::nullopt;
}

}  // namespace

Result<Records> record_default_retention(
    const Image& image,
    const std::string& link,
    const TopicConfig& defaults,
    const kafka::SyncState& primary
) {
    const auto before = compared_retention(image, link);
    ComparedRetention next = retention_in(defaults);
    if (before &&
        !config::retention_shortfalls(retention_settings(*before), retention_settings(next))
             .empty()) {
        ComparedRetention kept = *before;
        if (kept.shortened_ms == 0) kept.shortened_ms = primary.marked_ms;
        if (primary.marked_ms - kept.shortened_ms < kMirrorComparesWithinMs) next = std::move(kept);
    }
    if (next == before) return Records{};
    SEALANE_TRY(BufferSlice value, kafka::encode(next, kComparedRetentionVersion));
    return Records{ExtensionRecord{std::string(kStandbyRetentionFamily), link, std::move(value)}};
}

bool is_default_compaction_compared(const Image& image, const std::string& link) {
    const auto compared = compared_retention(image, link);
    return compared && compared->policy.contains("compact");
}

Records keep_retention(const Image& image, const LinkState& link, const TopicConfig& defaults) {
    const auto compared = compared_retention(image, link.name);
    if (!compared) return {};
    // As the primary, this cluster decides the retention itself.
    Records records{ExtensionRecord{std::string(kStandbyRetentionFamily), link.name, std::nullopt}};
    if (!link.follows_log_start) return records;
    for (const kafka::MirrorLinkTopic& bound : link.topics) {
        const Image::TopicPtr copy = image.topic(bound.target_topic);
        if (copy == nullptr) continue;
        const config::Retention now =
            retention_settings(retention_in(effective_config(defaults, copy->configs)));
        config::Retention asked = retention_settings(*compared);
        std::erase_if(asked, [&copy](const auto& one) {
            return copy->configs.contains(one.first);
        });
        for (const std::string& name : config::retention_shortfalls(asked, now))
            records.emplace_back(config_record(kTopicResource, copy->name, name, asked.at(name)));
    }
    return records;
}

}  // namespace sealane::broker
