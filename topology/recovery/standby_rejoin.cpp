#include "topology/recovery/standby_rejoin.hpp"

#include "common/base/text.hpp"
#include "common/client/open_transactions.hpp"
#include "common/config/drill_topic.hpp"
#include "common/config/log_start.hpp"
#include "common/config/name_scope.hpp"
#include "common/config/pair_logs.hpp"
#include "common/kafka/messages/pair.hpp"
#include "common/link/common_ends.hpp"
#include "common/link/many_partitions.hpp"
#include "common/link/missing_records.hpp"
#include "common/link/rejoin_steps.hpp"
#include "topology/links/link_lag.hpp"
#include "topology/links/mirror_word.hpp"
#include "topology/model/far_standby.hpp"
#include "topology/model/internal_topics.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr Duration kStandbyLearnsOfDeletion = 3s;

class StandbyComparison {
 public:
    StandbyComparison(
        client::ClusterClient& primary,
        client::ClusterClient& standby,
        RejoinPlan& plan,
        Duration timeout
    )
        : primary_(primary), standby_(standby), plan_(plan), timeout_(timeout) {}

    Task<Status> run() {
        if (!is_far_link(plan_.back)) SEALANE_CO_CHECK(co_await plan_namesakes());
        if (plan_.topics.empty()) SEALANE_CO_CHECK(co_await compare_copies());
        if (plan_.common.empty()) co_return Status{};
        SEALANE_CO_CHECK(co_await client::idle_groups(standby_, plan_.common, deadline()));
        std::vector<kafka::MirrorLinkTopic> copies;
        copies.reserve(plan_.topics.size());
        for (const failover::RejoinTopic& topic : plan_.topics)
            copies.push_back({topic.name, topic.at_old.id, topic.name});
        SEALANE_CO_TRY(
            plan_.parts,
            co_await client::find_missing_records(
                standby_, connected_, plan_.common, std::move(copies), timeout_
            )
        );
        co_return co_await name_open_transactions();
    }

 private:
    [[nodiscard]] Instant deadline() const { return primary_.world().now() + timeout_; }

    // Topics that clients have created at a rebuilt standby, under names that the primary has.
    Task<Status> plan_namesakes() {
        client::ConnectedPrimary own(standby_);
        SEALANE_CO_TRY(auto namesakes, co_await own.topics(deadline()));
        SEALANE_CO_TRY(const auto originals, co_await connected_.topics(deadline()));
        std::erase_if(namesakes, [&](const auto& entry) {
            const auto& [name, shape] = entry;
            return config::is_reserved_topic(name) || is_internal_to(plan_.back, name) ||
                   config::is_drill_topic(name) || !plan_.moved.covers(plan_.back, name) ||
                   plan_.moved.binds(name) || !originals.contains(name) ||
                   originals.at(name).id == shape.id;
        });
        plan_.topics = failover::plan_rejoin_topics(
            namesakes, originals, {}, [](const std::string&) { return true; }
        );
        for (const failover::RejoinTopic& topic : plan_.topics)
            std::ranges::copy(topic.common, std::back_inserter(plan_.common));
        if (namesakes.empty()) co_return Status{};
        // A fenced topic is listed as the salvage of its failover already, and may be produced.
        SEALANE_CO_TRY(
            const auto report, co_await standby_.send_any(kafka::MirrorLinksRequest{}, deadline())
        );
        for (const auto& fence : report.fences)
            for (const kafka::MirrorLinkTopic& fenced : fence.topics)
                if (const auto found = namesakes.find(fenced.source_topic);
                    found != namesakes.end() && found->second.id == fenced.source_topic_id)
                    plan_.kept_as = client::SalvagedFailover{
                        fence.link, fence.authority_epoch, plan_.moved.bound
                    };
        co_return Status{};
    }

    Task<Status> compare_copies() {
        SEALANE_CO_CHECK(co_await compare_topics());
        SEALANE_CO_TRY(
            const StandbyLogs found,
            co_await read_standby_logs(primary_, standby_, plan_.back, plan_.moved, deadline())
        );
        const std::vector<StandbyLogs::value_type> logs(found.begin(), found.end());
        const auto compare = [&](std::size_t i) {
            return compare_log(logs[i].first, logs[i].second);
        };
        SEALANE_CO_CHECK(co_await client::for_each_index(
            primary_.world(), logs.size(), client::kShortReadsAtOnce, compare
        ));
        co_return Status{};
    }

    Task<Status> compare_topics() {
        client::ConnectedPrimary own(standby_);
        SEALANE_CO_TRY(auto copies, co_await own.topics(deadline()));
        SEALANE_CO_TRY(const auto originals, co_await connected_.topics(deadline()));
        failover::TopicShapes compared;
        std::vector<kafka::MirrorLinkTopic> lost;
        for (const kafka::MirrorLinkTopic& bound : plan_.moved.bound) {
            const std::string& name = bound.target_topic;
            if (!copies.contains(name)) continue;
            if (originals.contains(name) && originals.at(name).id == bound.source_topic_id) {
                compared[name] = copies[name];
                plan_.shared.try_emplace(name);
            } else if (config::is_pair_log(name)) {
                co_return fail(
                    ErrorCode::kInvalidRequest,
                    concat(
                        plan_.back.from.value,
                        " has lost ",
                        name,
                        ". Nothing was changed. First resolve what the status says of that topic: ",
                        SuggestedCommand{"status"}.text()
                    )
                );
            } else if (plan_.back.topics.selects(name)) {
                lost.push_back(bound);
            }
        }
        SEALANE_CO_CHECK(co_await leave_out_deleted(lost));
        for (const kafka::MirrorLinkTopic& bound : lost)
            compared[bound.target_topic] = copies[bound.target_topic];
        plan_.topics = failover::plan_rejoin_topics(
            compared, originals, plan_.shared, [](const std::string&) { return true; }
        );
        for (const failover::RejoinTopic& topic : plan_.topics)
            if (topic.deletes_at_old())
                std::ranges::copy(topic.common, std::back_inserter(plan_.common));
        co_return Status{};
    }

    // The mirror follows a deletion by itself, unless the standby is meant to keep its copies.
    Task<Status> leave_out_deleted(std::vector<kafka::MirrorLinkTopic>& lost) {
        if (!config::follows_log_start(plan_.back.common_pair(), plan_.back.topic_policy))
            lost.clear();
        if (lost.empty()) co_return Status{};
        co_await standby_.world().sleep(kStandbyLearnsOfDeletion);
        SEALANE_CO_TRY(
            const auto pair,
            co_await standby_.send_any(kafka::DescribePairRequest{plan_.back.pair}, deadline())
        );
        if (pair.route != kafka::kPairRedirects)
            co_return fail(
                ErrorCode::kBusy,
                plan_.back.to.value + " does not hear the primary; check the mirrors, and rerun"
            );
        LinkStatus now;
        SEALANE_CO_CHECK(co_await read_link_state(standby_, plan_.back, now, deadline()));
        std::erase_if(lost, [&](const kafka::MirrorLinkTopic& bound) {
            return std::ranges::count(pair.deleted_at_primary, bound.source_topic_id) > 0 ||
                   std::ranges::count(now.bound, bound) == 0;
        });
        co_return Status{};
    }

    // A copy that has lost its tier has no digests. Its leader epoch can still show that the
    // primary has all of it, unless the comparison has found a difference before it failed.
    static bool is_lost_prefix(const StandbyLog& log, Offset common_end, const Error& error) {
        return error.code() == ErrorCode::kKafkaStorageError && log.copy.is_damaged &&
               log.starts_late && common_end == log.copy.high_watermark && log.last_epoch &&
               log.last_epoch->epoch == log.copy.last_leader_epoch && !log.has_diverged();
    }

    Task<Status> compare_log(TopicPartition id, StandbyLog log) {
        kafka::MirrorLinkEnd end{id.topic, id.partition, Offset(0)};
        end.start_offset = Offset(0);
        if (log.has_original) {
            const Status compared = co_await find_common_end(log, end);
            if (!compared && !is_lost_prefix(log, end.end_offset, compared.error()))
                co_return compared;
            // The failure must not be the primary's, because the copy is about to be emptied.
            if (!compared)
                SEALANE_CO_CHECK(co_await client::read_digest(primary_, end, Offset(0), deadline())
                );
        }
        const bool is_truncated = !log.has_original || end.end_offset < log.copy.high_watermark;
        if (is_truncated) plan_.common.push_back(end);
        if (log.starts_late) end.start_offset = kafka::kCopyAgain;
        if (is_truncated || log.starts_late) plan_.cuts.push_back(std::move(end));
        co_return Status{};
    }

    Task<Status> find_common_end(const StandbyLog& log, kafka::MirrorLinkEnd& end) {
        end.end_offset = log.copy.high_watermark;
        SEALANE_CO_TRY(
            const auto original,
            co_await client::read_digest(primary_, end, end.end_offset, deadline())
        );
        SEALANE_CO_TRY(
            const auto copy, co_await client::read_digest(standby_, end, end.end_offset, deadline())
        );
        const client::EpochEnd epoch = log.last_epoch.value_or(client::EpochEnd{});
        // A leader that was just elected has more than it knows to be committed.
        if (epoch.end >= end.end_offset && original.high_watermark < end.end_offset)
            co_return Status{};
        end.end_offset =
            std::min(end.end_offset, epoch.end == kNoOffset ? original.high_watermark : epoch.end);
        SEALANE_CO_CHECK(co_await client::lower_to_common(standby_, connected_, end, timeout_));
        if (end.end_offset == log.copy.high_watermark && !log.has_diverged()) co_return Status{};
        // Records that cannot be compared count as common only if their leader epoch shows it.
        const bool is_compared =
            end.end_offset > std::max(original.rewritten_to, copy.rewritten_to);
        const bool ends_epoch =
            epoch.epoch == log.copy.last_leader_epoch && epoch.end == end.end_offset;
        if (end.end_offset <= original.log_start_offset || (!is_compared && !ends_epoch))
            end.end_offset = Offset(0);
        co_return Status{};
    }

    Task<Status> name_open_transactions() {
        std::set<TopicPartition> asked;
        for (const kafka::MirrorLinkEnd& end : plan_.common)
            if (!config::is_pair_log(end.topic)) asked.insert({end.topic, end.partition_index});
        SEALANE_CO_TRY(
            const auto open, co_await client::open_transactions(standby_, asked, deadline())
        );
        for (const auto& [id, stable] : open)
            plan_.differences.push_back(concat(
                id.to_string(),
                " has an open transaction at offset ",
                stable.value,
                ": later records are set aside instead of being salvaged; see afterwards: ",
                SuggestedCommand{"status", {plan_.back.to.value}}.text()
            ));
        co_return Status{};
    }

    client::ClusterClient& primary_;
    client::ClusterClient& standby_;
    client::ConnectedPrimary connected_{primary_};
    RejoinPlan& plan_;
    Duration timeout_;
};

}  // namespace

Task<Result<std::optional<RejoinPlan>>> plan_standby_rejoin(
    ClusterPool& pool, const Link& link, Duration timeout
) {
    const Instant deadline = pool.world().now() + timeout;
    if (pool.silent(link.from.value) != nullptr || pool.silent(link.to.value) != nullptr)
        co_return std::nullopt;
    SEALANE_CO_TRY(client::ClusterClient* const primary, pool.get(link.from.value));
    SEALANE_CO_TRY(client::ClusterClient* const standby, pool.get(link.to.value));
    const Pair* const source = is_far_link(link) ? source_pair_of(pool.topology(), link)
                                                 : pool.topology().find_pair(link.pair);
    if (source == nullptr) co_return std::nullopt;
    const auto pair =
        co_await primary->send_any(kafka::DescribePairRequest{source->name.value}, deadline);
    if (!pair || pair->error_code != ErrorCode::kNone || pair->route != kafka::kPairServes)
        co_return std::nullopt;
    std::vector<const Link*> links{&link};
    auto statuses = co_await ask_links(pool, std::move(links), deadline);
    RejoinPlan plan;
    plan.moved = std::move(statuses.front());
    if (plan.moved.state != LinkState::kRunning || plan.moved.is_taken() ||
        (!is_far_link(link) && !plan.moved.binds(config::pair_groups_log(link.pair))))
        co_return std::nullopt;
    plan.back = plan.link = link;
    std::swap(plan.link.from, plan.link.to);
    if (plan.moved.verdict == LinkHealth::kBroken || !plan.moved.deleted.empty()) {
        StandbyComparison comparison(*primary, *standby, plan, timeout);
        SEALANE_CO_CHECK(co_await comparison.run());
    }
    plan.cuts_nothing = plan.common.empty();
    if (plan.cuts_nothing && plan.cuts.empty()) plan.stage = RejoinPlan::Stage::kFollows;
    co_return plan;
}

}  // namespace sealane::topology
