#include "topology/links/link_status.hpp"

#include "common/base/text.hpp"
#include "common/client/list_offsets.hpp"
#include "common/config/pair_logs.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/runtime/task_group.hpp"
#include "topology/base/text_format.hpp"
#include "topology/links/current_primary.hpp"
#include "topology/links/far_status.hpp"
#include "topology/links/hidden_topics.hpp"
#include "topology/links/kafka_standby.hpp"
#include "topology/links/link_fence.hpp"
#include "topology/links/link_lag.hpp"
#include "topology/links/link_lease.hpp"
#include "topology/links/link_rpo.hpp"
#include "topology/links/remote_status.hpp"
#include "topology/links/shrunk_copies.hpp"
#include "topology/links/written_side.hpp"
#include "topology/model/far_standby.hpp"
#include "topology/model/reverse_link.hpp"

#include <algorithm>
#include <set>

namespace sealane::topology {
namespace {

using runtime::Task;

// A pair's coordinator logs are not among its topics, but every switchover waits for them.
Task<Result<std::string>> stopped_by_pair_logs(
    client::ClusterClient& source,
    client::ClusterClient& target,
    const Link& link,
    const LinkStatus& status,
    Instant deadline
) {
    const std::set logs{
        config::pair_groups_log(link.pair), config::pair_transactions_log(link.pair)
    };
    SEALANE_CO_CHECK(co_await target.refresh(logs, deadline));
    for (const std::string& log : logs) {
        const client::TopicInfo* original = source.metadata().topic(log);
        const client::TopicInfo* copy = target.metadata().topic(log);
        if (original == nullptr || copy == nullptr || original->id == copy->id) continue;
        const auto bound =
            std::ranges::find(status.bound, log, &kafka::MirrorLinkTopic::source_topic);
        if (bound != status.bound.end() && bound->source_topic_id == original->id) continue;
        co_return log + ": not replicated, because " + link.to.value +
            " has another topic of that name. If " + link.from.value +
            " has the groups and transactions that you need, run: " +
            SuggestedCommand{"topic delete", {log}, {{"cluster", link.to.value}}}.text();
    }
    co_return "";
}

Task<Status> compare_pair_logs(
    client::ClusterClient& source,
    client::ClusterClient& target,
    const Link& link,
    LinkStatus& status,
    Instant deadline
) {
    SEALANE_CO_TRY(
        const std::string diverged,
        co_await find_diverged_partition(source, target, link, status, deadline)
    );
    const SuggestedCommand rejoin = suggested_rejoin(link);
    if (!diverged.empty())
        status.add({FindingKind::kLogsDiverged, "", diverged + ", run: " + rejoin.text(), rejoin});
    // The advice to delete a coordinator log is safe only if the topics are in order.
    if (status.verdict == LinkHealth::kBroken) co_return Status{};
    SEALANE_CO_TRY(
        std::string other_log, co_await stopped_by_pair_logs(source, target, link, status, deadline)
    );
    if (!other_log.empty()) status.add({FindingKind::kTopicExists, "", std::move(other_log)});
    co_return Status{};
}

// The source's topics that a Kafka standby has by itself. The link adopts one that has no records.
Task<Result<std::set<std::string>>> used_topics_at_kafka(
    client::ClusterClient& target,
    const LinkTopicFacts& facts,
    const LinkStatus& status,
    Instant deadline
) {
    std::set<std::string> unbound;
    for (const auto& [name, id] : facts.at_source) unbound.insert(name);
    for (const kafka::MirrorLinkTopic& bound : status.bound) unbound.erase(bound.source_topic);
    if (unbound.empty()) co_return unbound;
    SEALANE_CO_CHECK(co_await target.refresh(unbound, deadline));
    std::map<TopicPartition, client::StartAt> places;
    for (const std::string& name : unbound)
        if (const client::TopicInfo* const topic = target.metadata().topic(name);
            topic != nullptr && !status.may_be_own_salvage(name))
            for (const client::PartitionInfo& partition : topic->partitions)
                places.emplace(TopicPartition{name, partition.id}, client::StartAt::latest());
    std::set<std::string> used;
    for (const auto& [log, end] : co_await client::list_offsets(target, places, false, deadline))
        if (end && end->offset > Offset(0)) used.insert(log.topic);
    co_return used;
}

Task<Status> read_lag(
    client::ClusterClient& source,
    client::ClusterClient& target,
    const Link& link,
    bool reverse_link_exists,
    LinkStatus& status,
    Instant deadline
) {
    if (link.kind == LinkKind::kGroups) {
        status.lag_is_known = true;
        co_return Status{};
    }
    SEALANE_CO_TRY(auto topics, co_await carried_topics(source, link, deadline, status));
    std::erase_if(topics, [&status](const client::TopicInfo& topic) {
        return status.drilled.contains(topic.name);
    });
    SEALANE_CO_TRY(
        status.partitions, co_await read_partitions(source, target, link, topics, status, deadline)
    );
    if (reverse_link_exists)
        std::erase_if(status.partitions, [&](const LinkPartitionStatus& one) {
            const std::string& topic = one.source.topic;
            return status.may_be_own_salvage(topic) && target.metadata().topic(topic) != nullptr;
        });
    if (const Status shown = co_await check_not_hidden(source, link, status, topics, deadline);
        !shown) {
        if (shown.error().code() != ErrorCode::kTopicAuthorizationFailed) co_return shown;
        status.add({FindingKind::kTopicHidden, "", shown.error().detail()});
    }
    status.lag_is_known = !status.has(FindingKind::kTopicHidden);
    // After a promotion, the two clusters change their topics and logs independently.
    if (status.has_left_source()) co_return Status{};
    LinkTopicFacts facts{source.metadata().cluster_id()};
    for (const client::TopicInfo& topic : topics) {
        facts.at_source[topic.name] = topic.id;
        if (target.metadata().topic(topic.name) != nullptr) facts.at_target.insert(topic.name);
    }
    if (link.into_kafka && !status.bound.empty() && status.drilled.empty()) {
        SEALANE_CO_TRY(
            facts.at_target, co_await used_topics_at_kafka(target, facts, status, deadline)
        );
    }
    // A hidden topic must not be taken for a deleted one.
    if (status.has(FindingKind::kTopicHidden))
        for (const kafka::MirrorLinkTopic& bound : status.bound)
            if (is_hidden_by_acls(source, bound.source_topic))
                facts.at_source.emplace(bound.source_topic, bound.source_topic_id);
    judge_link_topics(link, facts, status);
    if (status.has(FindingKind::kSourceReplaced) || status.has(FindingKind::kSourceEmptied))
        co_return Status{};
    Status compared;
    if (status.state == LinkState::kRunning && !status.is_taken() && !link.pair.empty())
        compared = co_await compare_pair_logs(source, target, link, status, deadline);
    judge_link_offsets(link, status);
    co_return compared;
}

// A topic with records that the link has not begun to replicate; empty if there is none.
std::string unbound_with_records(const LinkStatus& status) {
    std::set<std::string_view> bound;
    for (const kafka::MirrorLinkTopic& topic : status.bound) bound.insert(topic.source_topic);
    for (const LinkPartitionStatus& one : status.partitions)
        if (one.lag() > 0 && !bound.contains(one.source.topic)) return one.source.topic;
    return "";
}

// Of two links between the same clusters one at most carries a topic.
Task<void> judge_way_back(
    ClusterPool& pool, const Link& link, LinkStatus& status, Instant deadline
) {
    const Link* there = reverse_link(pool.topology(), link);
    if (link.kind != LinkKind::kReplica || there == nullptr) co_return;
    const auto other = co_await link_state(pool, *there, deadline);
    if (!other || other->bound.empty()) co_return;
    const bool left = other->has_opened();
    if (left && !other->is_taken()) co_return;
    status.rests = true;
    status.partitions.clear();
    status.findings.clear();
    if (!left)
        co_return status.add({FindingKind::kIdle, "", "idle: the primary is " + link.to.value});
    const SuggestedCommand rejoin = suggested_rejoin(*there);
    status.add(
        {FindingKind::kTargetNotRejoined,
         "",
         link.to.value + " does not follow yet: " + rejoin.text(),
         rejoin}
    );
}

}  // namespace

namespace {

Task<void> find_stranded(
    ClusterPool& pool, const Link& link, LinkStatus& status, Instant deadline
) {
    // A pair's standby does not coordinate the pair's groups, so requests about them time out.
    if (const Link* const far = reversed_far_link(pool.topology(), link)) {
        const Link active = co_await written_side(pool, *far, deadline);
        if (active.from != link.to.value) co_return;
    }
    const auto source = pool.get(link.from.value);
    const auto target = pool.get(link.to.value);
    if (!source || !target) co_return;
    std::set<std::string> topics;
    for (const LinkPartitionStatus& one : status.partitions) topics.insert(one.source.topic);
    const auto renamed = [&](const std::string& group) {
        return group_name_at_target(pool.topology(), link, group);
    };
    auto found =
        co_await find_stranded_groups(**source, **target, std::move(topics), renamed, deadline);
    // Kafka's offsets differ from those of the other cluster.
    if (found && link.has_kafka())
        std::erase_if(*found, [](const StrandedGroup& group) { return !group.has_members; });
    if (found) status.stranded = *std::move(found);
}

// The link's target has been fenced by the link named `back`.
Task<std::string> failback_text(
    ClusterPool& pool, const Link& link, std::string back, Instant deadline
) {
    const std::string text =
        "clients write to " + link.from.value + " again, since link " + back + " has taken over";
    const Link* const reverse = pool.topology().find_link(back);
    if (reverse == nullptr || pool.silent(link.from.value) != nullptr) co_return text;
    const auto state = co_await link_state(pool, *reverse, deadline);
    if (!state) co_return text;
    if (state->switching_over) co_return "idle: link " + back + " is switching over";
    co_return text + "; " + link.to.value +
        " does not follow yet: " + suggested_rejoin(*reverse).text();
}

// Says which cluster is the primary if that has changed, or is changing.
Task<void> explain_authority(
    ClusterPool& pool, const Link& link, bool source_answers, LinkStatus& status, Instant deadline
) {
    const std::string& from = link.from.value;
    const std::string& to = link.to.value;
    if (status.role() == ClusterRole::kCatchingUp) {
        status.add(
            {FindingKind::kSwitchingOver,
             "",
             "switching over: producers at " + from + " are refused until " + to +
                 " has every record",
             takeover_command("switchover", link)}
        );
    } else if (status.is_abandoned()) {
        const SuggestedCommand rejoin = suggested_rejoin(link);
        status.add(
            {FindingKind::kTargetAbandoned,
             "",
             "clients write to " + from + " again, which has abandoned " + to + "; to let " + to +
                 " follow: " + rejoin.text(),
             rejoin}
        );
    } else if (status.role() == ClusterRole::kFenced) {
        std::string text = co_await failback_text(pool, link, fencing_link(status), deadline);
        status.add({FindingKind::kFailedBack, "", std::move(text)});
    } else if (status.is_taking_over() && link.lease) {
        status.add(
            {FindingKind::kFailingOver,
             "",
             "failing over: " + to + " waits for the lease to expire" +
                 (status.awaits_witness ? ", and for the consent of the witness" : "")}
        );
    } else if (status.is_taken()) {
        co_await look_at_fence(pool, link, source_answers, status, deadline);
    }
    if (status.is_taking_over()) {
        const std::string obstacle = co_await failover_obstacle(pool, link, status, deadline);
        if (!obstacle.empty())
            status.add({FindingKind::kFailoverBlocked, "", "failing over: " + obstacle});
    }
    if (source_answers && status.writes_at_target())
        co_await find_stranded(pool, link, status, deadline);
}

// After one of the clusters was rebuilt with empty disks, a link may faithfully copy a source that
// accepts no writes itself.
Task<void> check_source_is_primary(
    ClusterPool& pool, const Link& link, LinkStatus& status, Instant deadline
) {
    const Link* const reverse = reverse_link(pool.topology(), link);
    if (reverse == nullptr || status.bound.empty() || status.is_taken() || status.rests) co_return;
    // Between two waves, each cluster is the primary of some topics.
    if (link.has_kafka() && !status.drilled.empty()) co_return;
    const PairReports reports = co_await read_pair_reports(pool, link, deadline);
    if (!reports.source || !reports.target || current_primary(pool.topology(), link, reports))
        co_return;
    // A switchover may have begun, or just been aborted, since the link's state was read.
    const auto fence = std::ranges::find(
        reports.source->fences, link.name.value, &kafka::MirrorLinksResponse::Fence::link
    );
    const auto rebuilt = co_await rebuilt_cluster(pool, link, reports, deadline);
    const bool target_is_rebuilt =
        rebuilt ? *rebuilt == link.to.value
                : fence != reports.source->fences.end() && !fence->topics.empty();
    const auto has_moved = [&](const kafka::MirrorLinksResponse::Link& now) {
        const bool is_ours = now.name == link.name.value || now.name == reverse->name.value;
        return is_ours && (now.switching_over || kafka::is_changing_role(now.state));
    };
    if (std::ranges::any_of(reports.target->links, has_moved) ||
        std::ranges::any_of(reports.source->links, has_moved))
        co_return;
    const std::string& kept = target_is_rebuilt ? link.from.value : link.to.value;
    const SuggestedCommand fail_over =
        takeover_command("failover", target_is_rebuilt ? *reverse : link).with({{"force"}});
    status.add(
        {FindingKind::kNoPrimary,
         "",
         "neither " + link.from.value + " nor " + link.to.value + " accepts writes. If " +
             (target_is_rebuilt ? link.to.value : link.from.value) +
             " was rebuilt with empty disks, make " + kept + " the primary: " + fail_over.text(),
         fail_over}
    );
}

void explain_target(const Link& asked, const ActiveEnds& ends, LinkStatus& status) {
    if (ends.lacks_primary) {
        status.add(
            {FindingKind::kNoActiveTarget,
             "",
             "neither " + asked.to.value + " nor " + asked.or_to->value +
                 " is the primary: a switchover or failover has not ended, or `to` does not "
                 "name the original primary first"}
        );
    } else if (status.to != asked.to.value) {
        status.add({FindingKind::kNote, "", "writes to " + status.to + ", which is the primary"});
    }
}

Task<LinkStatus> status_of_ends(ClusterPool& pool, const Link& link, Instant deadline) {
    LinkStatus status;
    status.link = link.name.value;
    status.kind = link.kind;
    status.from = link.from.value;
    status.to = link.to.value;
    const auto target = pool.get(link.to.value);
    const auto source = pool.get(link.from.value);
    if (!target || !source) {
        status.add(
            {FindingKind::kCheckFailed,
             "",
             !target ? target.error().to_string() : source.error().to_string()}
        );
        co_return status;
    }
    if (pool.silent(link.to.value) != nullptr) {
        for (const std::string& name : {status.to, status.from})
            if (const Error* why = pool.silent(name))
                status.add(failed_request(pool, name, why->in(name).to_string()));
        co_return status;
    }
    const Status state = co_await read_link_state(**target, link, status, deadline);
    if (!state) {
        status.add(failed_request(pool, status.to, state.error().in(link.to.value).to_string()));
        co_return status;
    }
    if (link.standby || pool.topology().mirrors_of(pool.topology().domain_of(status.to)).size() > 1)
        status.mirrors = co_await link_mirrors(**target, link.name.value, deadline);
    co_await count_rights(**target, link, status, deadline);
    Status lag{};
    if (const Error* why = pool.silent(link.from.value)) lag = fail(*why);
    const bool is_pair = reverse_link(pool.topology(), link) != nullptr;
    if (lag) co_await add_reversed_topics(pool, link, status, deadline);
    if (lag) lag = co_await read_lag(**source, **target, link, is_pair, status, deadline);
    for (const LinkPartitionStatus& partition : status.partitions)
        if (partition.next != kNoOffset)
            status.expired += std::max<std::int64_t>(0, partition.source_start - partition.next);
    judge_link_state(status);
    const bool may_be_idle = (status.bound.empty() && (!status.rejoined || link.has_kafka())) ||
                             status.lacks_moved_topics();
    if (lag && status.state == LinkState::kRunning && may_be_idle)
        co_await judge_way_back(pool, link, status, deadline);
    if (lag && status.runs()) co_await check_source_is_primary(pool, link, status, deadline);
    const bool mirror_is_known =
        pool.mirrors().contains(std::string(pool.topology().domain_of(link.to.value)));
    if (lag && status.runs()) {
        // A mirror knows nothing of the lag of a topic that it does not see.
        const std::string unseen = unbound_with_records(status);
        if (!mirror_is_known || !unseen.empty()) co_await measure_rpo(pool, link, status, deadline);
        if (!unseen.empty() && status.lag_ms)
            status.add(
                {FindingKind::kTopicNotSeen,
                 "",
                 unseen + " is not replicated; check that the mirror has ACLs for it at " +
                     link.from.value}
            );
    }
    if (!lag)
        status.add(failed_request(pool, status.from, lag.error().in(status.from).to_string()));
    judge_skipped_records(status);
    co_await judge_kafka_standby(pool, link, status, deadline);
    co_await judge_copies(pool, link, find_trimmed_copy, status, deadline);
    co_await explain_authority(pool, link, lag.has_value(), status, deadline);
    co_return status;
}

}  // namespace

Task<LinkStatus> link_status(ClusterPool& pool, const Link& link, Instant deadline) {
    const ActiveEnds ends = co_await active_ends(pool, link, deadline);
    LinkStatus status = co_await status_of_ends(pool, ends.link, deadline);
    if (status.state != LinkState::kUnknown)
        co_await describe_remote_source(pool, status, deadline);
    explain_target(link, ends, status);
    co_await add_far_link_findings(pool, ends.link, status, deadline);
    if (!link.lease || status.is_taken() || status.rests) co_return status;
    const Link* there = reverse_link(pool.topology(), link);
    if (there != nullptr && status.state == LinkState::kUnknown &&
        pool.silent(link.from.value) == nullptr) {
        // The target cannot say that this is the way back; the source can, that it is a standby.
        const auto other = co_await link_state(pool, *there, deadline);
        const auto is_for = [&link](const auto& topic) {
            return link.topics.selects(topic.target_topic);
        };
        if (other && !other->has_opened() && std::ranges::any_of(other->bound, is_for))
            co_return status;
    }
    status.lease = co_await lease_status(pool, link, deadline);
    judge_link_lease(status);
    co_return status;
}

StatusFinding failed_request(
    const ClusterPool& pool, const std::string& cluster, std::string text
) {
    if (pool.silent(cluster) == nullptr)
        return {FindingKind::kCheckFailed, cluster, std::move(text)};
    return {
        pool.refusal(cluster) != nullptr ? FindingKind::kClusterRefuses
                                         : FindingKind::kClusterUnreachable,
        cluster,
        std::move(text)
    };
}

}  // namespace sealane::topology
