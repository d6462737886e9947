#include "topology/verify/link_verifier.hpp"

#include "common/base/tier_setting.hpp"
#include "common/client/admin.hpp"
#include "common/client/list_offsets.hpp"
#include "common/client/topic_settings.hpp"
#include "common/config/pair_logs.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/link/many_partitions.hpp"
#include "common/link/rejoin_steps.hpp"
#include "topology/links/earlier_expiry.hpp"
#include "topology/links/link_lag.hpp"
#include "topology/links/link_status.hpp"
#include "topology/links/link_topics.hpp"
#include "topology/links/placed_copies.hpp"
#include "topology/links/topic_roots.hpp"
#include "topology/model/internal_topics.hpp"
#include "topology/verify/compare_aggregate.hpp"
#include "topology/verify/compare_contents.hpp"
#include "topology/verify/compare_digests.hpp"
#include "topology/verify/compare_replica.hpp"
#include "topology/verify/deleted_records.hpp"
#include "topology/verify/repeated_records.hpp"
#include "topology/verify/rule_comparison.hpp"
#include "topology/verify/schema_comparison.hpp"
#include "topology/verify/time_window.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

namespace sealane::topology {
namespace {

using runtime::Task;

std::int64_t sum(
    const std::vector<PartitionVerdict>& partitions, std::int64_t PartitionVerdict::* member
) {
    std::int64_t total = 0;
    for (const PartitionVerdict& partition : partitions) total += partition.*member;
    return total;
}

using LogExtents = std::map<TopicPartition, LogExtent>;

Task<Result<LogExtents>> extents_of(
    client::ClusterClient& cluster,
    std::vector<TopicPartition> partitions,
    bool committed,
    Duration timeout
) {
    LogExtents extents;
    for (const bool at_end : {false, true}) {
        std::map<TopicPartition, client::StartAt> asked;
        for (const TopicPartition& partition : partitions)
            asked[partition] = at_end ? client::StartAt::latest() : client::StartAt::earliest();
        const auto listed = co_await client::list_offsets(
            cluster, std::move(asked), committed && at_end, cluster.world().now() + timeout
        );
        for (const auto& [partition, found] : listed) {
            if (!found) co_return fail(found.error());
            (at_end ? extents[partition].end : extents[partition].start) = found->offset;
        }
    }
    co_return extents;
}

// The settings that change how topics are compared. A topic whose configuration the caller may not
// read is compared as an ordinary one.
struct ComparedSettings {
    std::map<std::string, client::TopicSettings> by_topic;

    static Task<ComparedSettings> read(
        client::ClusterClient& cluster, std::vector<std::string> topics, Duration timeout
    ) {
        if (topics.empty()) co_return ComparedSettings{};
        const std::vector<std::string> keys{
            "cleanup.policy",
            "message.timestamp.type",
            kTierSetting,
            "retention.bytes",
            "retention.ms"
        };
        auto settings = co_await client::read_topic_settings(
            cluster, std::move(topics), keys, cluster.world().now() + timeout
        );
        co_return settings ? ComparedSettings{*std::move(settings)} : ComparedSettings{};
    }
    [[nodiscard]] bool compacts(const std::string& topic) const {
        return has(topic, "cleanup.policy", "compact");
    }
    [[nodiscard]] bool has_append_times(const std::string& topic) const {
        return has(topic, "message.timestamp.type", "LogAppendTime");
    }
    [[nodiscard]] bool is_tiered(const std::string& topic) const {
        const client::TopicSettings* const settings = of(topic);
        return settings != nullptr && settings->contains(kTierSetting) &&
               enables_tier(settings->at(kTierSetting).value);
    }
    [[nodiscard]] bool has(const std::string& topic, const char* key, const char* word) const {
        const client::TopicSettings* const settings = of(topic);
        if (settings == nullptr) return false;
        const auto found = settings->find(key);
        return found != settings->end() && found->second.value.contains(word);
    }
    [[nodiscard]] const client::TopicSettings* of(const std::string& topic) const {
        const auto found = by_topic.find(topic);
        return found == by_topic.end() ? nullptr : &found->second;
    }
};

bool wants_new_times(const Link& link) {
    const auto type = link.topic_policy.overrides.find("message.timestamp.type");
    return type != link.topic_policy.overrides.end() && type->second == "LogAppendTime";
}

// By source topic, of a link that reads from a pair.
Task<Result<std::map<std::string, kafka::MirrorOrigin>>> known_origins(
    client::ClusterClient& target, const Link& link, Instant deadline
) {
    std::map<std::string, kafka::MirrorOrigin> origins;
    if (!link.or_from) co_return origins;
    kafka::MirrorLinksRequest request;
    request.link_name = link.name.value;
    SEALANE_CO_TRY(const auto answer, co_await target.send_any(std::move(request), deadline));
    for (const auto& known : answer.links)
        for (const kafka::MirrorLinkTopic& topic : known.topics)
            origins[topic.source_topic] = {
                known.source_cluster_id, topic.source_topic_id, topic.source_topic, PartitionId(0)
            };
    co_return origins;
}

// Retention or compaction may take a record from one side while it is compared, and what supersedes
// it come after the side's end was looked up: what differs is looked at again, with the ends as
// they are then.
constexpr int kLooks = 3;
constexpr int kLooksForNewTopics = 4;
constexpr Duration kConfirmationTimeout = 1s;
// Reading proves more than digests do. Up to these limits it takes only a moment.
constexpr std::int64_t kSmallLinkBytes = 16 << 20;
constexpr std::size_t kSmallLinkPartitions = 64;  // that hold records

// One run over the partitions of one link.
class LinkVerification {
 public:
    LinkVerification(
        client::ClusterClient& source,
        client::ClusterClient& target,
        const Link& link,
        std::function<void(std::int64_t)> progress,
        Duration timeout,
        IdleTest is_idle,
        SchemaComparison* schemas,
        RuleComparison* rules
    )
        : source_(source),
          target_(target),
          link_(link),
          progress_(std::move(progress)),
          timeout_(timeout),
          test_idle_(std::move(is_idle)),
          schemas_(schemas),
          rules_(rules) {}

    Task<Result<LinkVerdict>> run(VerifyBy method, VerifiedTimes times) {
        // First: whatever is replicated meanwhile is behind it.
        SEALANE_CO_TRY(kept_, co_await positions_kept_by(target_, link_, deadline()));
        SEALANE_CO_TRY(const auto topics, co_await selected_topics());
        SEALANE_CO_CHECK(co_await list_partitions(topics));
        // The mirror may be about to create a new topic.
        const auto is_missing = [](const Job& job) { return !job.verdict.target_exists; };
        for (int i = 0; i < kLooksForNewTopics && std::ranges::any_of(jobs_, is_missing); ++i) {
            if (!co_await source_.pause(1s)) co_return fail(Error::stopped());
            jobs_.clear();
            SEALANE_CO_CHECK(co_await list_partitions(topics));
        }
        if (link_.kind == LinkKind::kAggregate && !kept_)
            SEALANE_CO_CHECK(co_await read_positions(topics));
        SEALANE_CO_CHECK(co_await check_tiers());
        SEALANE_CO_CHECK(co_await set_windows(times));
        // After the positions, because the mirror notes its rules before it appends.
        if (rules_ != nullptr) SEALANE_CO_CHECK(co_await rules_->load(target_, deadline()));
        if (schemas_ != nullptr)
            SEALANE_CO_CHECK(co_await schemas_->load(source_, target_, deadline()));
        std::vector<Job*> all;
        for (Job& job : jobs_) all.push_back(&job);
        SEALANE_CO_CHECK(co_await look_up_extents(std::move(all)));
        if (link_.kind == LinkKind::kReplica && method != VerifyBy::kRecords) {
            SEALANE_CO_CHECK(co_await compare_all_digests());
            if (method == VerifyBy::kSize && is_small())
                for (Job& job : jobs_) job.known = EqualBatches{};
        }
        // A compacted replica keeps all its keys in memory, so a long one is read alone.
        std::vector<Job*> together;
        std::vector<Job*> alone;
        for (Job& job : jobs_) {
            const bool keeps_keys = job.sides.compacted && link_.kind == LinkKind::kReplica;
            const bool is_long = job.offsets_to_read() > client::kShortReadOffsets;
            (keeps_keys && is_long ? alone : together).push_back(&job);
        }
        const auto offsets = [&](std::size_t i) { return together[i]->offsets_to_read(); };
        const auto verify_one = [&](std::size_t i) { return verify(*together[i]); };
        SEALANE_CO_CHECK(
            co_await client::for_each_read(source_.world(), together.size(), offsets, verify_one)
        );
        for (Job* job : alone) SEALANE_CO_CHECK(co_await verify(*job));
        if (link_.kind == LinkKind::kAggregate && !kept_ && times.is_everything())
            SEALANE_CO_CHECK(co_await add_duplicates());
        LinkVerdict verdict{link_.name.value, {}};
        for (Job& job : jobs_) verdict.partitions.push_back(std::move(job.verdict));
        verdict.times = times;
        verdict.gaps = co_await read_ledgered_gaps(target_, link_.name.value, deadline());
        co_return verdict;
    }

 private:
    struct Job {
        ComparedSides sides;
        PartitionVerdict verdict;
        std::optional<WallTime> required_since;
        Offset position{0};  // of an aggregate link into Sealane, before any end was looked up
        std::optional<EqualBatches> known = std::nullopt;  // by digests, within `sides`
        std::int64_t reported = 0;                         // its share of reported_
        bool is_tiered_at_source = false;
        bool is_tiered_at_target = false;
        std::vector<std::string> tier_problems = {};  // such a partition is not compared

        [[nodiscard]] std::int64_t offsets_to_read() const {
            if (known && known->covers(sides.common_extent())) return 0;
            return std::max(
                sides.source_extent.end - sides.source_extent.start,
                sides.target_extent.end - sides.target_extent.start
            );
        }
    };

    [[nodiscard]] Instant deadline() const { return source_.world().now() + timeout_; }

    [[nodiscard]] std::function<void(std::int64_t)> progress_of(Job& job) {
        return [this, &job](std::int64_t compared) {
            reported_ += compared - std::exchange(job.reported, compared);
            progress_(reported_);
        };
    }

    Task<Result<std::vector<client::TopicInfo>>> selected_topics() {
        client::Admin admin(source_);
        SEALANE_CO_TRY(auto topics, co_await admin.list_topics(deadline()));
        LinkStatus running;
        if (!link_.pair.empty())
            SEALANE_CO_CHECK(co_await read_link_state(target_, link_, running, deadline()));
        std::erase_if(topics, [this, &running](const client::TopicInfo& topic) {
            const bool is_selected = !topic.internal && !is_internal_to(link_, topic.name) &&
                                     running.covers(link_, topic.name);
            return !is_selected && !config::is_log_of_pair(topic.name, link_.pair);
        });
        SEALANE_CO_CHECK(co_await target_.refresh({}, deadline()));
        const std::string id = source_.metadata().cluster_id();
        if (!id.empty() && id == target_.metadata().cluster_id())
            co_return fail(
                ErrorCode::kBadConfig,
                "source and target are the same cluster, with the ID " + id +
                    "; check their addresses in the topology"
            );
        co_return topics;
    }

    Task<Status> list_partitions(std::vector<client::TopicInfo> topics) {
        SEALANE_CO_TRY(const auto origins, co_await known_origins(target_, link_, deadline()));
        std::vector<std::string> source_names;
        std::set<std::string> target_names;
        for (const client::TopicInfo& topic : topics) {
            source_names.push_back(topic.name);
            target_names.insert(target_topic_of(link_, topic.name));
        }
        if (!topics.empty()) SEALANE_CO_CHECK(co_await target_.refresh(target_names, deadline()));
        std::map<std::string, std::size_t> partitions_at_target;
        for (const std::string& name : target_names) {
            SEALANE_CO_TRY(partitions_at_target[name], co_await count_target_partitions(name));
        }
        const auto at_source = co_await ComparedSettings::read(source_, source_names, timeout_);
        const std::vector<std::string> distinct(target_names.begin(), target_names.end());
        const auto at_target = co_await ComparedSettings::read(target_, distinct, timeout_);
        const auto expiry = co_await EarlierExpiry::read(target_, link_, deadline());
        for (const client::TopicInfo& topic : topics) {
            const std::string name = target_topic_of(link_, topic.name);
            ComparedSides sides{source_, target_, {}, {}, timeout_};
            client::TopicSettings retention = excused_retention(
                link_.topic_policy.for_topic(name), at_source.of(topic.name), at_target.of(name)
            );
            auto since = required_since(link_, retention, source_.world().wall());
            if (since && at_target.of(name) != nullptr)
                since = std::max(*since, expiry.end(topic.name, *at_target.of(name)));
            sides.compacted = at_source.compacts(topic.name) ||
                              retention["cleanup.policy"].value.contains("compact");
            if (schemas_ != nullptr) schemas_->prepare(sides, topic.name);
            // Earlier versions copied that setting, so older records may have been stamped again.
            sides.stamps_times = kept_ && (at_target.has_append_times(name) ||
                                           at_source.has_append_times(topic.name));
            sides.wants_new_times = wants_new_times(link_);
            if (const auto known = origins.find(topic.name); known != origins.end())
                sides.origin = known->second;
            for (const client::PartitionInfo& partition : topic.partitions) {
                PartitionVerdict verdict;
                verdict.source = {topic.name, partition.id};
                verdict.target = {name, partition.id};
                verdict.target_exists =
                    std::cmp_less(partition.id.value, partitions_at_target[name]);
                Job& job = jobs_.emplace_back(sides, std::move(verdict), since);
                job.is_tiered_at_source = at_source.is_tiered(topic.name);
                job.is_tiered_at_target = job.verdict.target_exists && at_target.is_tiered(name);
            }
        }
        co_return Status{};
    }

    // A topic that the target lacks has none.
    Task<Result<std::size_t>> count_target_partitions(std::string name) {
        if (target_.metadata().topic(name) == nullptr &&
            target_.metadata().topic_error(name) == ErrorCode::kUnknownTopicOrPartition)
            co_return 0;
        SEALANE_CO_TRY(const auto topic, co_await target_.topic(name, deadline()));
        co_return topic.partitions.size();
    }

    Task<Status> read_positions(std::vector<client::TopicInfo> topics) {
        if (topics.empty()) co_return Status{};
        std::map<TopicPartition, Job*> by_source;
        for (Job& job : jobs_) by_source[job.verdict.source] = &job;
        LinkStatus into_sealane;
        for (client::TopicInfo& topic : topics) {
            const auto job = by_source.find({topic.name, PartitionId(0)});
            if (job == by_source.end()) continue;
            if (const auto& origin = job->second->sides.origin) {
                topic.id = origin->topic_id;
                into_sealane.source_cluster_id = origin->cluster_id;
            }
        }
        SEALANE_CO_TRY(
            const auto partitions,
            co_await read_partitions(source_, target_, link_, topics, into_sealane, deadline())
        );
        for (const LinkPartitionStatus& one : partitions)
            by_source.at(one.source)->position = one.next;
        std::set<std::string> copies;
        for (const Job& job : jobs_) copies.insert(job.verdict.target.topic);
        SEALANE_CO_TRY(
            const auto logs, co_await read_target_positions(target_, link_, copies, deadline())
        );
        for (const auto& [source, copy] : find_placed_copies(
                 link_,
                 source_.metadata().cluster_id(),
                 into_sealane.source_cluster_id,
                 topics,
                 logs
             ))
            if (by_source.contains(source))
                by_source.at(source)->verdict.target.partition = copy.partition;
        co_return Status{};
    }

    // Digests are equal without the tier's batches, and a read of those would only wait.
    Task<Status> check_tiers() {
        std::vector<TopicPartition> sources;
        std::vector<TopicPartition> targets;
        for (const Job& job : jobs_) {
            if (job.is_tiered_at_source) sources.push_back(job.verdict.source);
            if (job.is_tiered_at_target) targets.push_back(job.verdict.target);
        }
        SEALANE_CO_TRY(const auto at_source, co_await tier_problems(source_, std::move(sources)));
        SEALANE_CO_TRY(const auto at_target, co_await tier_problems(target_, std::move(targets)));
        for (Job& job : jobs_) {
            if (const auto found = at_source.find(job.verdict.source); found != at_source.end())
                job.tier_problems.push_back(link_.from.value + " " + found->second);
            if (const auto found = at_target.find(job.verdict.target); found != at_target.end())
                job.tier_problems.push_back(link_.to.value + " " + found->second);
        }
        co_return Status{};
    }

    // A cluster that does not serve this request gives no digests either, so its records are read.
    Task<Result<client::TierProblems>> tier_problems(
        client::ClusterClient& cluster, std::vector<TopicPartition> partitions
    ) {
        auto found = co_await client::check_tiers(cluster, std::move(partitions), timeout_);
        if (!found && (found.error().code() == ErrorCode::kUnsupportedVersion ||
                       found.error().code() == ErrorCode::kClusterAuthorizationFailed))
            found.emplace();
        co_return found;
    }

    Task<Status> set_windows(VerifiedTimes times) {
        std::vector<TopicPartition> sources;
        for (const Job& job : jobs_) sources.push_back(job.verdict.source);
        SEALANE_CO_TRY(
            const auto windows, co_await look_up_windows(source_, sources, times, deadline())
        );
        for (Job& job : jobs_) job.sides.window = windows.at(job.verdict.source);
        co_return Status{};
    }

    Task<Status> look_up_extents(std::vector<Job*> jobs) {
        std::vector<TopicPartition> sources;
        std::vector<TopicPartition> targets;
        for (const Job* job : jobs) {
            sources.push_back(job->verdict.source);
            if (job->verdict.target_exists) targets.push_back(job->verdict.target);
        }
        const bool committed = link_.kind != LinkKind::kReplica;
        // The target first: what the mirror copies meanwhile is then behind, never unexplained.
        SEALANE_CO_TRY(
            const auto at_target,
            co_await extents_of(target_, targets, committed && kept_, timeout_)
        );
        SEALANE_CO_TRY(
            const auto at_source, co_await extents_of(source_, sources, committed, timeout_)
        );
        for (Job* job : jobs) {
            job->sides.source_extent = at_source.at(job->verdict.source);
            job->sides.target_extent = job->verdict.target_exists
                                           ? at_target.at(job->verdict.target)
                                           : LogExtent{Offset(0), Offset(0)};
        }
        co_return Status{};
    }

    Task<Status> compare_all_digests() {
        const auto compare = [this](std::size_t i) -> Task<Status> {
            Job& job = jobs_[i];
            if (!job.tier_problems.empty()) co_return Status{};
            job.known = co_await compare_digests(
                job.sides, job.verdict.source, job.verdict.target, progress_of(job)
            );
            co_return Status{};
        };
        return client::for_each_index(
            source_.world(), jobs_.size(), client::kQueriesAtOnce, compare
        );
    }

    [[nodiscard]] bool is_small() const {
        std::int64_t bytes = 0;
        std::size_t partitions = 0;
        for (const Job& job : jobs_) {
            if (!job.known || job.known->count() == 0) continue;
            bytes += job.known->bytes;
            ++partitions;
        }
        return bytes <= kSmallLinkBytes && partitions <= kSmallLinkPartitions;
    }

    // A synchronous topic's records are visible at the standby before its primary has heard so.
    Task<Status> await_confirmation(Job& job) {
        if (link_.synchronous.include.empty()) co_return Status{};
        const Instant until = source_.world().now() + kConfirmationTimeout;
        Offset& end = job.sides.source_extent.end;
        while (end < job.sides.target_extent.end && source_.world().now() < until) {
            if (!co_await source_.pause(kConfirmationTimeout / 20))
                co_return fail(Error::stopped());
            SEALANE_CO_TRY(
                const auto listed,
                co_await client::list_offset(
                    source_, job.verdict.source, client::StartAt::latest(), deadline()
                )
            );
            end = listed.offset;
        }
        co_return Status{};
    }

    // The first partition that needs to know asks for all.
    Task<bool> is_idle() {
        if (const IdleTest test = std::exchange(test_idle_, nullptr)) {
            is_idle_.reset();
            is_idle_ = co_await test();
            idle_known_.notify_all();
        }
        while (!is_idle_) co_await idle_known_.wait_until(Instant::never());
        co_return *is_idle_;
    }

    Task<Status> look_at(Job& job, bool is_repeated) {
        const EqualBatches known = job.known.value_or(EqualBatches{});
        const auto progress = progress_of(job);
        // What has to be read is looked up again, because retention may have moved on.
        if (is_repeated || !job.known || !known.covers(job.sides.common_extent()))
            SEALANE_CO_CHECK(co_await look_up_extents(std::vector<Job*>(1, &job)));
        const bool is_replica = link_.kind == LinkKind::kReplica;
        if (is_replica && job.sides.target_extent.end > job.sides.source_extent.end) {
            job.sides.is_idle = co_await is_idle();
            if (!job.sides.is_idle) SEALANE_CO_CHECK(co_await await_confirmation(job));
        }
        const Offset complete_from = is_replica ? job.sides.source_extent.start : Offset(0);
        const bool began_later = !is_replica && link_.begin != "earliest";
        if (began_later || job.sides.target_extent.start > complete_from) {
            SEALANE_CO_TRY(
                job.sides.first_required,
                co_await first_required_offset(job.sides, job.verdict.source, job.required_since)
            );
        }
        if (is_replica) co_return co_await compare_replica(job.sides, known, job.verdict, progress);
        const auto* position =
            !kept_
                ? nullptr
                : kept_->position_of(
                      source_.metadata().cluster_id(), job.verdict.source, job.verdict.target.topic
                  );
        ComparedSides sides = job.sides;
        const bool has_begun =
            (position != nullptr ? position->next : job.position) > sides.source_extent.start;
        if (rules_ != nullptr)
            SEALANE_CO_CHECK(rules_->prepare(sides, job.verdict, has_begun, kept_.has_value()));
        if (!kept_)
            co_return co_await compare_aggregate(sides, job.position, job.verdict, progress);
        const bool is_standby = link_.into_kafka && !co_await is_idle();
        co_return co_await compare_contents(sides, position, is_standby, job.verdict, progress);
    }

    // Before it was rebuilt, a source that is an aggregate may have delivered its records to
    // another partition, or under another root. Each pair of partitions is equal then.
    Task<Status> add_duplicates() {
        std::map<std::string, std::vector<Job*>> by_topic;
        for (Job& job : jobs_)
            if (job.verdict.target_exists) by_topic[job.verdict.source.topic].push_back(&job);
        for (const auto& [topic, jobs] : by_topic) {
            const auto held =
                co_await read_topic_roots(target_, jobs.front()->verdict.target.topic, deadline());
            if (!held && held.error().code() == ErrorCode::kUnsupportedVersion) break;
            SEALANE_CO_CHECK(held);
            for (const SplitRoot& split : find_split_roots(*held))
                for (Job* job : jobs)
                    if (held->at(split.origin).begin()->first == job->verdict.target.partition)
                        job->verdict.differs(split.text, split.records);
            SEALANE_CO_CHECK(co_await add_repeated_records(jobs, *held));
        }
        co_return Status{};
    }

    // The jobs are those of one topic.
    Task<Status> add_repeated_records(const std::vector<Job*>& jobs, const TopicRoots& roots) {
        const auto& origin = jobs.front()->sides.origin;
        const std::string source_id = origin ? origin->cluster_id : source_.metadata().cluster_id();
        const std::string& topic = jobs.front()->verdict.target.topic;
        Result<std::vector<RepeatedRecords>> found;
        for (int i = 0; i < kLooks; ++i) {
            found = co_await find_repeated_records(target_, topic, roots, source_id, timeout_);
            if (found || found.error().code() != ErrorCode::kOffsetOutOfRange) break;
        }
        if (!found) co_return fail(found.error().in(topic));
        for (const RepeatedRecords& one : *found) {
            const auto job = std::ranges::find(jobs, one.partition, [](const Job* other) {
                return other->verdict.target.partition;
            });
            (job == jobs.end() ? jobs.front() : *job)->verdict.differs(one.text, one.records);
        }
        co_return Status{};
    }

    Task<Status> verify(Job& job) {
        for (const std::string& problem : job.tier_problems) job.verdict.differs(problem);
        if (!job.tier_problems.empty()) co_return Status{};
        const PartitionVerdict fresh = job.verdict;
        Status status;
        for (int i = 0; i < kLooks; ++i) {
            job.verdict = fresh;
            status = co_await look_at(job, i > 0);
            const bool has_expired =
                !status && status.error().code() == ErrorCode::kOffsetOutOfRange;
            if (status ? job.verdict.different == 0 : !has_expired) break;
        }
        if (!status) co_return fail(status.error().in(fresh.target.to_string()));
        if (!job.verdict.target_exists)
            job.verdict.differs("the target does not have this partition; see sealane status");
        progress_of(job)(job.verdict.compared);
        co_return Status{};
    }

    client::ClusterClient& source_;
    client::ClusterClient& target_;
    const Link& link_;
    std::function<void(std::int64_t)> progress_;
    Duration timeout_;
    IdleTest test_idle_;
    SchemaComparison* schemas_;
    RuleComparison* rules_;
    std::optional<bool> is_idle_ = false;  // empty while the test runs
    runtime::Event idle_known_{source_.world().waits()};
    std::optional<kafka::LinkPositions> kept_;
    std::vector<Job> jobs_;
    std::int64_t reported_ = 0;
};

}  // namespace

std::int64_t LinkVerdict::compared() const {
    return sum(partitions, &PartitionVerdict::compared);
}
std::int64_t LinkVerdict::by_digest() const {
    return sum(partitions, &PartitionVerdict::by_digest);
}
std::int64_t LinkVerdict::behind() const {
    return sum(partitions, &PartitionVerdict::behind);
}
std::int64_t LinkVerdict::different() const {
    return sum(partitions, &PartitionVerdict::different);
}

Task<Result<LinkVerdict>> verify_link(
    client::ClusterClient& source,
    client::ClusterClient& target,
    const Link& link,
    std::function<void(std::int64_t)> progress,
    Instant deadline,
    VerifyBy method,
    IdleTest is_idle,
    SchemaComparison* schemas,
    RuleComparison* rules,
    VerifiedTimes times
) {
    const Duration timeout = deadline - source.world().now();
    LinkVerification verification(
        source, target, link, std::move(progress), timeout, std::move(is_idle), schemas, rules
    );
    co_return co_await verification.run(method, times);
}

}  // namespace sealane::topology
