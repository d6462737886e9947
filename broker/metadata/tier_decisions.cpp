#include "broker/metadata/tier_decisions.hpp"

#include "broker/log/segment/segment_name.hpp"
#include "broker/metadata/feature_decisions.hpp"
#include "common/base/endian.hpp"
#include "common/base/text.hpp"

#include <algorithm>

namespace sealane::broker {
namespace {

constexpr std::string_view kDeletedTierFamily = "tier-deleted";
// Every image copies all records, and a commit rewrites a whole one.
constexpr std::int32_t kCommitsInRecord = 32;

std::string tier_record_name(const Uuid& topic, PartitionId partition) {
    return concat(topic.to_string(), "/", partition.value / kCommitsInRecord);
}

std::optional<Uuid> topic_of_tier_record(std::string_view name) {
    return Uuid::parse(name.substr(0, name.find('/')));
}

kafka::TierCommits decode_tier_commits(const BufferSlice& value) {
    return kafka::decode<kafka::TierCommits>(value, 0).value_or(kafka::TierCommits{});
}

kafka::TierCommits tier_commits_in(const Image& image, const std::string& name) {
    const Image::Extensions& all = image.extensions(kTierFamily);
    const auto found = all.find(name);
    return found == all.end() ? kafka::TierCommits{} : decode_tier_commits(found->second);
}

kafka::TierCommit& commit_of_partition(kafka::TierCommits& commits, PartitionId partition) {
    const auto index = static_cast<std::size_t>(partition.value % kCommitsInRecord);
    if (commits.partitions.size() <= index) commits.partitions.resize(index + 1);
    return commits.partitions[index];
}

Status check_local_limit(std::string_view unit, std::int64_t local, std::int64_t total) {
    if (local == -2 || total < 0 || (local >= 0 && local <= total)) return {};
    return fail(
        ErrorCode::kInvalidConfig,
        concat(
            "local.retention.",
            unit,
            " (",
            local,
            ") must not exceed retention.",
            unit,
            " (",
            total,
            ")"
        )
    );
}

Status check_brokers_have_tier(const Image& image) {
    for (const auto& [id, broker] : image.brokers()) {
        if (std::ranges::count(broker.features, kTierFeature, &BrokerState::Feature::name) > 0)
            continue;
        return fail(
            ErrorCode::kInvalidConfig,
            concat(
                "remote.storage.enable needs a tier at every broker, and broker ",
                id.value,
                " has none or is too old. Set the cluster's tier in the topology, or "
                "sealane.tier.url in the file of each broker"
            )
        );
    }
    return {};
}

bool has_tiered_records(const Image& image, std::string_view name) {
    const Image::TopicPtr topic = image.topic(name);
    for (std::int32_t i = 0; topic != nullptr && std::cmp_less(i, topic->partitions.size()); ++i)
        if (stored_tier_commit(image, topic->id, PartitionId(i)).has_segments()) return true;
    return false;
}

ErrorCode check_tier_leader(
    const Image& image, BrokerId sender, const kafka::CommitTierRequest::Partition& asked
) {
    const PartitionState* state = image.partition(asked.topic_id, asked.partition);
    if (state == nullptr) return ErrorCode::kUnknownTopicId;
    const bool leads = state->leader == sender && state->leader_epoch == asked.leader_epoch;
    return leads ? ErrorCode::kNone : ErrorCode::kFencedLeaderEpoch;
}

void note_deleted_tier(Records& records, const Image& image, const Uuid& topic, WallTime now) {
    const std::string prefix = topic.to_string() + "/";
    const Image::Extensions& all = image.extensions(kTierFamily);
    auto next = all.lower_bound(prefix);
    if (image.topic(topic) != nullptr || next == all.end() || !next->first.starts_with(prefix))
        return;
    for (; next != all.end() && next->first.starts_with(prefix); ++next)
        records.emplace_back(ExtensionRecord{std::string(kTierFamily), next->first, std::nullopt});
    ByteWriter time;
    append_be(time, now.ms);
    records.emplace_back(ExtensionRecord{
        std::string(kDeletedTierFamily), topic.to_string(), std::move(time).freeze()
    });
}

}  // namespace

Status check_tier_settings(
    const Image& image, std::string_view topic, const TopicConfig& before, const TopicConfig& after
) {
    const auto refuse = [](std::string why) {
        return fail(ErrorCode::kInvalidConfig, std::move(why));
    };
    if (!after.remote_storage) {
        if (before.remote_storage && !after.remote_delete_on_disable)
            return refuse(
                "turning remote.storage.enable off gives up every record that has been uploaded, "
                "also if some disks still have it. To confirm that, also set "
                "remote.log.delete.on.disable=true. To stop only the uploads, set "
                "remote.log.copy.disable=true instead"
            );
        // Compaction would remove tombstones, and the tier would bring the deleted keys back.
        if (after.cleanup_compact && !before.cleanup_compact && has_tiered_records(image, topic))
            return refuse(
                "the topic cannot be compacted while its tier has records. They are removed soon "
                "after remote.storage.enable=false and remote.log.delete.on.disable=true are set"
            );
        return {};
    }
    if (topic.starts_with("__"))
        return refuse("an internal topic cannot have remote.storage.enable");
    if (after.cleanup_compact)
        return refuse("a topic with remote.storage.enable cannot be compacted");
    SEALANE_CHECK(check_local_limit("ms", after.local_retention_ms, after.retention_ms));
    SEALANE_CHECK(check_local_limit("bytes", after.local_retention_bytes, after.retention_bytes));
    return before.remote_storage ? Status{} : check_brokers_have_tier(image);
}

kafka::TierCommit stored_tier_commit(const Image& image, const Uuid& topic, PartitionId partition) {
    if (image.extensions(kTierFamily).empty()) return {};
    kafka::TierCommits commits = tier_commits_in(image, tier_record_name(topic, partition));
    return commit_of_partition(commits, partition);
}

void visit_changed_tier_commits(
    const Image* before, const Image& after, const TierCommitVisitor& visit
) {
    const Image::Extensions none;
    const Image::Extensions& old = before == nullptr ? none : before->extensions(kTierFamily);
    for (const auto& [name, value] : after.extensions(kTierFamily)) {
        if (const auto known = old.find(name); known != old.end() && known->second == value)
            continue;
        const auto topic = topic_of_tier_record(name);
        const auto number = parse_decimal(name.substr(name.find('/') + 1));
        if (!topic || !number) continue;
        auto partition = static_cast<std::int32_t>(*number * kCommitsInRecord);
        for (const kafka::TierCommit& commit : decode_tier_commits(value).partitions)
            visit(*topic, PartitionId(partition++), commit);
    }
}

std::vector<Uuid> topics_with_leftover_commits(const Image& image) {
    std::vector<Uuid> topics;
    for (const auto& [name, value] : image.extensions(kTierFamily)) {
        const auto topic = topic_of_tier_record(name);
        if (topic && image.topic(*topic) == nullptr && (topics.empty() || topics.back() != *topic))
            topics.push_back(*topic);
    }
    return topics;
}

std::map<Uuid, WallTime> deleted_tiered_topics(const Image& image) {
    std::map<Uuid, WallTime> topics;
    for (const auto& [name, value] : image.extensions(kDeletedTierFamily)) {
        const auto topic = topic_of_tier_record(name);
        if (topic && value.size() == sizeof(std::int64_t) && image.topic(*topic) == nullptr)
            topics.emplace(*topic, WallTime{load_be<std::int64_t>(value.data())});
    }
    return topics;
}

TierDecision commit_tier(
    const Image& image, const kafka::CommitTierRequest& request, WallTime now
) {
    TierDecision decision;
    std::map<std::string, kafka::TierCommits> changed;
    for (const kafka::CommitTierRequest::Partition& asked : request.partitions) {
        ErrorCode& error = decision.response.partitions.emplace_back().error_code;
        error = check_tier_leader(image, request.broker_id, asked);
        if (error != ErrorCode::kNone) continue;
        const std::string name = tier_record_name(asked.topic_id, asked.partition);
        const auto known = changed.find(name);
        kafka::TierCommits commits =
            known == changed.end() ? tier_commits_in(image, name) : known->second;
        kafka::TierCommit& stored = commit_of_partition(commits, asked.partition);
        if (asked.commit.generation > stored.generation) {
            stored = asked.commit;
            changed.insert_or_assign(name, std::move(commits));
        } else if (asked.commit != stored) {
            error = ErrorCode::kInvalidUpdateVersion;
        }
    }
    for (const auto& [name, commits] : changed)
        decision.records.emplace_back(
            ExtensionRecord{std::string(kTierFamily), name, *kafka::encode(commits, 0)}
        );
    for (const Uuid& topic : request.deleted_topics)
        note_deleted_tier(decision.records, image, topic, now);
    for (const Uuid& topic : request.purged_topics)
        decision.records.emplace_back(
            ExtensionRecord{std::string(kDeletedTierFamily), topic.to_string(), std::nullopt}
        );
    return decision;
}

}  // namespace sealane::broker
