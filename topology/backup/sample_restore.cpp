#include "topology/backup/sample_restore.hpp"

#include "common/backup/log_producer.hpp"
#include "common/backup/log_reader.hpp"
#include "common/backup/restore.hpp"
#include "common/base/text.hpp"
#include "common/client/access_rights.hpp"
#include "common/client/admin.hpp"
#include "common/identity/sha256.hpp"
#include "common/link/record_stream.hpp"

namespace sealane::topology {

using runtime::Task;

namespace {

constexpr std::size_t kSampledTopics = 8;
constexpr std::size_t kSampledPartitions = 8;     // of each topic
constexpr std::int64_t kSampledBytes = 32 << 20;  // of each topic
constexpr std::size_t kGapsReported = 20;
constexpr Duration kSampleStepTimeout = 30s;

template <class Item>
void keep_random(std::vector<Item>& items, std::size_t count, Rng& rng) {
    count = std::min(count, items.size());
    for (std::size_t i = 0; i < count; ++i)
        std::swap(items[i], items[i + rng.below(items.size() - i)]);
    items.resize(count);
}

std::vector<std::size_t> partitions_with_records(const backup::SavedTopic& topic) {
    std::vector<std::size_t> indexes;
    for (std::size_t i = 0; i < topic.partitions.size(); ++i)
        if (topic.partitions[i].start < topic.partitions[i].end && !topic.partitions[i].is_offline)
            indexes.push_back(i);
    return indexes;
}

class SampleRestore {
 public:
    SampleRestore(client::ClusterClient& cluster, const backup::FoundPoint& found)
        : cluster_(cluster), admin_(cluster), found_(found) {}

    Task<Result<SampleReport>> run(
        backup::Archive& archive, bool has_new_offsets, backup::ByteProgress progress
    ) {
        for (const auto* const manifests : {&found_.lost_manifests, &found_.recovered_manifests})
            report_.findings.insert(report_.findings.end(), manifests->begin(), manifests->end());
        auto whole = backup::plan_restore(
            found_, {.with_groups = false, .with_acls = false, .has_new_offsets = has_new_offsets}
        );
        if (!whole) {
            if (found_.point.replicas.empty())
                report_.findings.emplace_back(
                    "the backup protects nothing: it has no topic but the drill's own"
                );
            co_return report_;
        }
        report_.topics_in_point = std::ssize(whole->topics);
        for (const backup::MissingRecords& missing : backup::missing_records(*whole))
            if (report_.findings.size() < kGapsReported)
                report_.findings.push_back("a restore would lack " + missing.text());
        for (const backup::PlannedTopic& topic : whole->topics)
            if (topic.saved.has_stale_settings && report_.findings.size() < kGapsReported)
                report_.findings.push_back(
                    "a restore may lack settings of " + topic.name +
                    "; grant the mirror DESCRIBE_CONFIGS on it"
                );
        if (!whole->check_no_gaps()) co_return report_;
        choose(*std::move(whole));
        if (plan_.topics.empty()) co_return report_;
        const Status restored = co_await restore(archive, std::move(progress));
        if (!restored && restored.error().code() == ErrorCode::kCorrupt) {
            report_.findings.push_back(restored.error().detail());
            co_return report_;
        }
        SEALANE_CO_CHECK(restored);
        for (const backup::PlannedTopic& topic : plan_.topics)
            SEALANE_CO_CHECK(co_await compare(topic));
        co_return report_;
    }

    Task<void> clean_up() {
        co_await discard_restore(cluster_, plan_.link);
        bool are_gone = true;
        for (const backup::PlannedTopic& topic : plan_.topics) {
            const Status deleted = co_await admin_.delete_topic(topic.name, soon());
            are_gone = are_gone &&
                       (deleted || deleted.error().code() == ErrorCode::kUnknownTopicOrPartition);
        }
        if (are_gone && !plan_.acls.empty())
            (void
            )co_await client::remove_acls(cluster_, {plan_.acls.begin(), plan_.acls.end()}, soon());
    }

 private:
    [[nodiscard]] Instant soon() const { return cluster_.world().now() + kSampleStepTimeout; }

    // A large partition is restored from a later offset.
    void choose(backup::RestorePlan whole) {
        runtime::World& world = cluster_.world();
        const std::string run = identity::hex_of(world.random_uuid().bytes).substr(0, 8);
        plan_ = std::move(whole);
        plan_.link += "-" + run;
        std::erase_if(plan_.topics, [](const backup::PlannedTopic& topic) {
            return partitions_with_records(topic.saved).empty();
        });
        keep_random(plan_.topics, kSampledTopics, world.rng());
        for (backup::PlannedTopic& topic : plan_.topics) {
            topic.name =
                concat(config::kBackupSamplePrefix, run, ".", &topic - plan_.topics.data());
            topic.settings = {
                {"cleanup.policy", "delete"}, {"retention.ms", "-1"}, {"retention.bytes", "-1"}
            };
            std::vector<std::size_t> indexes = partitions_with_records(topic.saved);
            keep_random(indexes, kSampledPartitions, world.rng());
            const auto all = std::exchange(topic.saved.partitions, {});
            for (const std::size_t index : indexes) {
                backup::SavedPartition& saved = topic.saved.partitions.emplace_back(all[index]);
                const std::int64_t shares =
                    1 + found_.logs.bytes_of(saved.log) * std::ssize(indexes) / kSampledBytes;
                saved.start =
                    saved.end - std::max<std::int64_t>(1, (saved.end - saved.start) / shares);
                originals_[saved.log] = {
                    topic.saved.name, PartitionId(static_cast<std::int32_t>(index))
                };
            }
        }
    }

    // Only the principals that may read a topic may read its sample.
    Task<Status> copy_acls() {
        using identity::ResourceType;
        const auto acls = co_await client::read_acls(cluster_, ResourceType::kTopic, soon());
        if (!acls && acls.error().code() == ErrorCode::kSecurityDisabled) co_return Status{};
        SEALANE_CO_CHECK(acls);
        for (const backup::PlannedTopic& topic : plan_.topics) {
            for (identity::AclEntry acl : *acls) {
                if (!backup::acl_applies_to(acl, ResourceType::kTopic, topic.saved.name)) continue;
                acl.pattern_type = identity::PatternType::kLiteral;
                acl.resource_name = topic.name;
                plan_.acls.insert(std::move(acl));
            }
        }
        co_return Status{};
    }

    Task<Status> restore(backup::Archive& archive, backup::ByteProgress progress) {
        if (plan_.choice.has_new_offsets)
            SEALANE_CO_CHECK(co_await backup::scan_records(archive, plan_, progress));
        SEALANE_CO_CHECK(plan_.check_no_gaps());
        SEALANE_CO_CHECK(co_await copy_acls());
        SEALANE_CO_CHECK(co_await backup::run_restore(archive, cluster_, plan_, progress));
        co_return Status{};
    }

    Task<Result<Offset>> offset_at(TopicPartition id, client::StartAt place) {
        SEALANE_CO_TRY(
            const auto listed, co_await client::list_offset(cluster_, std::move(id), place, soon())
        );
        co_return listed.offset;
    }

    Task<Status> compare(const backup::PlannedTopic& topic) {
        // The topic may have been deleted since the point.
        SEALANE_CO_CHECK(co_await cluster_.refresh_all(soon()));
        if (cluster_.metadata().topic(topic.saved.id) == nullptr) co_return Status{};
        report_.topics.push_back(topic.saved.name);
        std::int32_t index = 0;
        for (const backup::SavedPartition& saved : topic.saved.partitions) {
            const TopicPartition copy{topic.name, PartitionId(index++)};
            const TopicPartition& original = originals_.at(saved.log);
            SEALANE_CO_TRY(
                const Offset copy_start, co_await offset_at(copy, client::StartAt::earliest())
            );
            SEALANE_CO_TRY(
                const Offset copy_end, co_await offset_at(copy, client::StartAt::latest())
            );
            SEALANE_CO_TRY(
                const Offset start, co_await offset_at(original, client::StartAt::earliest())
            );
            client::RecordStream source(
                cluster_, original, std::clamp(start, saved.start, saved.end), saved.end
            );
            client::RecordStream restored(cluster_, copy, copy_start, copy_end);
            const bool is_thinned =
                start > saved.start ||
                backup::saved_setting(topic.saved, "cleanup.policy").contains("compact");
            const auto difference = co_await first_difference(source, restored, saved, is_thinned);
            co_await source.stop();
            co_await restored.stop();
            SEALANE_CO_CHECK(difference);
            if (*difference != kNoOffset)
                report_.findings.push_back(concat(
                    "the restored ",
                    original.to_string(),
                    " differs from the source at offset ",
                    difference->value,
                    "; to copy the source again, run `sealane backup renew`"
                ));
        }
        co_return Status{};
    }

    // `is_thinned`: retention or compaction may have removed records from the source since.
    Task<Result<Offset>> first_difference(
        client::RecordStream& source,
        client::RecordStream& restored,
        const backup::SavedPartition& saved,
        bool is_thinned
    ) {
        while (true) {
            SEALANE_CO_TRY(const auto wanted, co_await source.next(kSampleStepTimeout));
            if (!wanted) break;
            const Offset offset = wanted->record.offset;
            if (plan_.omissions_of(saved.log).omits(wanted->producer, offset)) continue;
            while (true) {
                SEALANE_CO_TRY(const auto got, co_await restored.next(kSampleStepTimeout));
                if (got && backup::has_same_content(got->record, wanted->record) &&
                    (plan_.choice.has_new_offsets || got->record.offset == offset))
                    break;
                if (!got || !is_thinned) co_return offset;
            }
            ++report_.records;
        }
        SEALANE_CO_TRY(const auto surplus, co_await restored.next(kSampleStepTimeout));
        co_return surplus && !is_thinned ? saved.end : kNoOffset;
    }

    client::ClusterClient& cluster_;
    client::Admin admin_;
    const backup::FoundPoint& found_;
    backup::RestorePlan plan_;
    std::map<Uuid, TopicPartition> originals_;  // by log
    SampleReport report_;
};

}  // namespace

Task<Result<SampleReport>> restore_sample(
    backup::Archive& archive,
    client::ClusterClient& cluster,
    const backup::FoundPoint& found,
    bool has_new_offsets,
    backup::ByteProgress progress
) {
    SampleRestore sample(cluster, found);
    auto report = co_await sample.run(archive, has_new_offsets, std::move(progress));
    co_await sample.clean_up();
    co_return report;
}

Task<void> discard_restore(client::ClusterClient& cluster, std::string link) {
    auto unfinished =
        co_await backup::unfinished_restores(cluster, cluster.world().now() + kSampleStepTimeout);
    if (!unfinished) co_return;
    std::erase_if(*unfinished, [&link](const auto& entry) { return entry.first != link; });
    (void)co_await backup::abort_restores(cluster, *std::move(unfinished));
}

}  // namespace sealane::topology
