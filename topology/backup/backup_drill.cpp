#include "topology/backup/backup_drill.hpp"

#include "common/backup/log_reader.hpp"
#include "common/backup/restore.hpp"
#include "common/base/text.hpp"
#include "common/client/admin.hpp"
#include "common/client/transactional_producer.hpp"
#include "common/identity/sha256.hpp"
#include "common/kafka/records/record_batch_builder.hpp"
#include "common/link/record_stream.hpp"

#include <ranges>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr std::int32_t kBackupProbePartitions = 2;
constexpr int kBackupProbeTransactions = 20;

class BackupDrill {
 public:
    BackupDrill(
        OperationContext context,
        backup::Archive& archive,
        client::ClusterClient& cluster,
        ProgressSink& progress
    )
        : context_(std::move(context)),
          world_(context_.world),
          archive_(archive),
          cluster_(cluster),
          admin_(cluster),
          progress_(progress),
          name_(concat(
              config::kBackupDrillPrefix, identity::hex_of(world_.random_uuid().bytes).substr(0, 8)
          )),
          producer_(cluster, "sealane-backup-drill", 10min) {}

    Task<Result<BackupDrillReport>> run(Duration wait) {
        report_.topic = name_;
        const auto links = co_await backup::links_of_target(cluster_, soon());
        if (!links && links.error().code() != ErrorCode::kUnsupportedVersion)
            co_return fail(links.error());
        has_new_offsets_ = !links;
        if (has_new_offsets_)
            progress_.done(
                "the cluster does not offer you the mirror API, so this drill restores with new "
                "offsets"
            );
        SEALANE_CO_CHECK(co_await cluster_.refresh_all(soon()));
        for (const std::string& topic : cluster_.metadata().topic_names())
            if (topic.starts_with(config::kBackupDrillPrefix)) report_.leftovers.push_back(topic);
        SEALANE_CO_CHECK(co_await find_chain_ends());
        SEALANE_CO_CHECK(
            co_await admin_.create_topic({name_, kBackupProbePartitions, -1, {}}, soon())
        );
        // Apache Kafka announces a leader before it serves, and a transaction retries nothing.
        SEALANE_CO_CHECK(co_await backup::existing_topics(cluster_, {name_}, soon()));
        SEALANE_CO_CHECK(co_await write_probes());
        const Instant committed = world_.now();
        progress_.update("waiting for a restore point with the probes");
        SEALANE_CO_TRY(report_.point, co_await wait_for_probes(committed + wait));
        report_.rpo = world_.now() - committed;

        // The open transaction commits only now, after the point.
        SEALANE_CO_CHECK(co_await write("garbage"));
        SEALANE_CO_CHECK(co_await producer_.commit(soon()));
        SEALANE_CO_CHECK(co_await wait_for_probes(world_.now() + wait));
        SEALANE_CO_CHECK(co_await admin_.delete_topic(name_, soon()));
        progress_.done("wrote garbage to " + name_ + " and deleted it");

        const Status checked = co_await restore_and_compare();
        if (!checked && checked.error().code() != ErrorCode::kCorrupt)
            co_return fail(checked.error());
        if (!checked) report_.findings.push_back(checked.error().detail());
        co_return report_;
    }

    // Also after a failure, as far as the cluster allows.
    Task<void> clean_up() {
        (void)co_await producer_.begin_anew(soon());
        co_await discard_restore(cluster_, plan_.link);
        (void)co_await admin_.delete_group(name_, soon());
        for (const std::string& topic : {name_, name_ + ".restored"})
            (void)co_await admin_.delete_topic(topic, soon());
    }

 private:
    [[nodiscard]] Instant soon() const { return world_.now() + 30s; }

    Task<Status> restore_and_compare() {
        const Instant begun = world_.now();
        SEALANE_CO_TRY(
            const backup::FoundPoint found, co_await backup::find_point(archive_, report_.point)
        );
        has_group_ = found.point.groups.contains(name_);
        report_.known_topics = {found.point.replicas.begin(), found.point.replicas.end()};
        for (const auto& [name, topic] : found.point.topics) report_.known_topics.insert(name);
        SEALANE_CO_TRY(
            plan_,
            backup::plan_restore(
                found,
                {.topics = {name_},
                 .rename = "{topic}.restored",
                 .with_acls = false,
                 .has_new_offsets = has_new_offsets_}
            )
        );
        const auto until_interrupted = [this](std::int64_t) {
            return context_.interrupted() ? fail(Error::stopped()) : Status{};
        };
        if (has_new_offsets_)
            SEALANE_CO_CHECK(co_await backup::scan_records(archive_, plan_, until_interrupted));
        SEALANE_CO_TRY(
            report_.findings,
            co_await backup::run_restore(archive_, cluster_, plan_, until_interrupted)
        );
        report_.rto = world_.now() - begun;
        for (std::int32_t i = 0; i < kBackupProbePartitions; ++i)
            SEALANE_CO_CHECK(co_await compare(PartitionId(i)));
        progress_.update("restoring a sample of the topics");
        SEALANE_CO_TRY(
            report_.sample,
            co_await restore_sample(archive_, cluster_, found, has_new_offsets_, until_interrupted)
        );
        progress_.done("checked a sample of the topics");
        const std::vector<std::string>& more = report_.sample.findings;
        report_.findings.insert(report_.findings.end(), more.begin(), more.end());
        co_return Status{};
    }

    // One record for each partition, in the open transaction.
    Task<Status> write(std::string value) {
        kafka::RecordBatchBuilder builder({});
        (void)builder.add(world_.wall(), std::nullopt, as_bytes(value));
        SEALANE_CO_TRY(const kafka::RecordBatch batch, std::move(builder).build());
        std::vector<client::TransactionalProducer::Batches> parts;
        for (std::int32_t i = 0; i < kBackupProbePartitions; ++i)
            parts.push_back({{name_, PartitionId(i)}, {batch.bytes()}});
        SEALANE_CO_TRY(const auto written, co_await producer_.write(parts, soon()));
        for (std::size_t i = 0; i < written.size(); ++i) {
            if (written[i].error) co_return fail(*written[i].error);
            last_written_[parts[i].partition.partition] = written[i].offsets.front();
        }
        co_return Status{};
    }

    Task<Status> write_probes() {
        SEALANE_CO_CHECK(co_await producer_.begin_anew(soon()));
        for (int i = 0; i < kBackupProbeTransactions; ++i) {
            const std::string value = concat("probe ", i);
            SEALANE_CO_CHECK(co_await write(value));
            SEALANE_CO_CHECK(co_await producer_.commit(soon()));
            for (const auto& [partition, offset] : last_written_)
                committed_[partition][has_new_offsets_ ? Offset(i) : offset] = value;
            report_.records += kBackupProbePartitions;
        }
        std::map<TopicPartition, client::CommittedOffset> offsets;
        for (const auto& [partition, offset] : last_written_)
            offsets[{name_, partition}].offset = offset;
        SEALANE_CO_CHECK(co_await client::commit_offsets(cluster_, name_, offsets, {}, soon()));
        co_return co_await write("open at the point");
    }

    // The last two generations may be growing, and the next one may begin.
    Task<Status> find_chain_ends() {
        SEALANE_CO_TRY(const auto all, co_await archive_.generations());
        for (const backup::Generation& one : all | std::views::reverse | std::views::take(2))
            next_manifests_[one.number] = one.last_manifest() + 1;
        next_manifests_[all.empty() ? 1 : all.back().number + 1] = 0;
        co_return Status{};
    }

    // Reads only new manifests, because walking a whole chain can take minutes.
    Task<Result<std::optional<WallTime>>> new_point_with_probes() {
        for (auto& [generation, number] : next_manifests_) {
            auto manifest = co_await archive_.read_manifest(generation, number);
            for (; manifest; manifest = co_await archive_.read_manifest(generation, number)) {
                ++number;
                next_manifests_.try_emplace(generation + 1, 0);
                backup::RestorePoint changed;
                changed.advance(*manifest);
                if (has_last_written(changed)) co_return changed.time;
            }
            if (manifest.error().code() != ErrorCode::kNotFound) co_return fail(manifest.error());
        }
        co_return std::nullopt;
    }

    // Returns the time of a point that has the last record that was written.
    Task<Result<WallTime>> wait_for_probes(Instant deadline) {
        while (true) {
            SEALANE_CO_TRY(const auto found, co_await new_point_with_probes());
            if (found) co_return *found;
            if (context_.interrupted()) co_return fail(Error::stopped());
            if (world_.now() >= deadline)
                co_return fail(
                    ErrorCode::kDeadlineExceeded,
                    "no restore point has the probes of " + name_ + "; see: sealane status"
                );
            co_await world_.sleep(250ms);
        }
    }
    [[nodiscard]] bool has_last_written(const backup::RestorePoint& point) const {
        const auto topic = point.topics.find(name_);
        if (topic == point.topics.end()) return false;
        std::int32_t index = 0;
        for (const backup::SavedPartition& partition : topic->second.partitions)
            if (partition.end <= last_written_.at(PartitionId(index++))) return false;
        return true;
    }

    Task<Status> compare(PartitionId partition) {
        const TopicPartition id{plan_.topics.front().name, partition};
        SEALANE_CO_TRY(
            const auto end,
            co_await client::list_offset(cluster_, id, client::StartAt::latest(), soon(), true)
        );
        std::map<Offset, std::string> restored;
        client::RecordStream stream(
            cluster_, id, Offset(0), end.offset, client::Isolation::kReadCommitted
        );
        auto next = co_await stream.next(soon());
        for (; next && *next; next = co_await stream.next(soon()))
            restored[(*next)->record.offset] = (*next)->record.value.value_or(BufferSlice()).text();
        co_await stream.stop();
        SEALANE_CO_CHECK(next);
        const std::map<Offset, std::string>& wanted = committed_.at(partition);
        if (restored != wanted)
            report_.findings.push_back(concat(
                id.to_string(),
                " has ",
                restored.size(),
                " committed records that are not the ",
                wanted.size(),
                " probes at their offsets"
            ));
        // The link's patterns may leave the probes' group out.
        if (!has_group_) co_return Status{};
        SEALANE_CO_TRY(
            auto offsets, co_await client::fetch_committed(cluster_, name_, std::nullopt, soon())
        );
        if (offsets[id].offset != wanted.rbegin()->first)
            report_.findings.push_back(concat(
                "the probes' group is at offset ", offsets[id].offset.value, " of ", id.to_string()
            ));
        co_return Status{};
    }

    OperationContext context_;
    runtime::World& world_;
    backup::Archive& archive_;
    client::ClusterClient& cluster_;
    client::Admin admin_;
    ProgressSink& progress_;
    std::string name_;  // of the topic and the group
    client::TransactionalProducer producer_;
    std::map<PartitionId, Offset> last_written_;
    std::map<PartitionId, std::map<Offset, std::string>> committed_;
    std::map<std::int64_t, std::int64_t> next_manifests_;  // by generation
    bool has_group_ = false;
    bool has_new_offsets_ = false;  // the cluster lacks the mirror API
    backup::RestorePlan plan_;
    BackupDrillReport report_;
};

}  // namespace

Task<Result<BackupDrillReport>> run_backup_drill(
    OperationContext context,
    backup::Archive& archive,
    client::ClusterClient& cluster,
    Duration wait,
    ProgressSink& progress
) {
    BackupDrill drill(std::move(context), archive, cluster, progress);
    auto report = co_await drill.run(wait);
    co_await drill.clean_up();
    if (!report && (report.error().code() == ErrorCode::kProducerFenced ||
                    report.error().code() == ErrorCode::kInvalidProducerEpoch))
        co_return fail(
            report.error().code(),
            "another backup drill has taken over this one's producer; run one drill at a time"
        );
    co_return report;
}

Task<Result<std::vector<std::string>>> backup_drill_warnings(
    backup::Archive& archive, const BackupDrillReport& drill, std::optional<Duration> keep
) {
    std::vector<std::string> warnings;
    SEALANE_CO_TRY(const auto history, co_await backup::inspect_archive(archive, nullptr, keep));
    for (const backup::GenerationReport& one : history.generations)
        if (!one.problems.empty() && one.generation.last_point < drill.point)
            warnings.push_back(
                "earlier restore points are damaged (" + one.problems.front().detail() +
                "); `sealane backup verify` shows what is lost"
            );
    for (const std::string& topic : drill.leftovers)
        warnings.push_back(
            "another drill has left the topic " + topic +
            "; delete it unless that drill is still running"
        );
    co_return warnings;
}

}  // namespace sealane::topology
