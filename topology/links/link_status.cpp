#include "topology/links/link_status.hpp"

#include "common/base/text.hpp"
#include "common/config/drill_topic.hpp"
#include "common/config/log_start.hpp"
#include "common/config/name_scope.hpp"
#include "common/config/pair_logs.hpp"
#include "common/identity/certificate_facts.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/runtime/task_group.hpp"
#include "topology/base/text_format.hpp"
#include "topology/links/current_primary.hpp"
#include "topology/links/hidden_topics.hpp"
#include "topology/links/kafka_standby.hpp"
#include "topology/links/link_fence.hpp"
#include "topology/links/link_lag.hpp"
#include "topology/links/link_lease.hpp"
#include "topology/links/link_rpo.hpp"
#include "topology/links/shrunk_copies.hpp"
#include "topology/links/written_side.hpp"
#include "topology/model/reverse_link.hpp"

#include <algorithm>
#include <set>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr std::int64_t kLaggingRecords = 10'000;

SuggestedCommand rejoin_command(const Link& link) {
    return link.pair.empty() ? SuggestedCommand{"link rejoin", {link.name.value}}
                             : SuggestedCommand{"pair rejoin", {link.pair}};
}

// Makes the command the status's remedy, and returns it as text for the cause.
std::string remedy_text(LinkStatus& status, SuggestedCommand command) {
    status.remedy = std::move(command);
    return status.remedy->text();
}

std::string renewal_remedy(LinkStatus& status) {
    return "to continue and keep the records at " + status.to +
           ", run: " + remedy_text(status, {"link renew", {status.link}});
}

// The target of an aggregate link refuses another source. A pair has two cluster IDs, so only its
// topic IDs show that it was replaced.
std::string stopped_by_new_source(
    LinkStatus& status, const Link& link, const std::string& source_id
) {
    const std::string& known = status.source_cluster_id;
    if (known.empty() || known == source_id || link.or_from) return "";
    if (status.kept)
        for (const auto& [origin, position] : status.kept->positions)
            if (origin.cluster_id == source_id) return "";
    return "the bootstrap address of " + status.from + " leads to cluster " + source_id +
           ", but this link has replicated cluster " + known +
           "; correct the address, or, if the source was replaced, " + renewal_remedy(status);
}

// A mirror refuses a source that none of the link's positions in Apache Kafka belongs to.
std::string stopped_by_source_id(const LinkStatus& status, const std::string& source_id) {
    if (!status.kept || status.kept->positions.empty()) return "";
    for (const auto& [origin, position] : status.kept->positions)
        if (origin.cluster_id == source_id) return "";
    return "the bootstrap address of " + status.from + " leads to cluster " + source_id +
           ", but this link has replicated cluster " +
           status.kept->positions.begin()->first.cluster_id +
           "; correct the address, or, if the source was replaced, stop the mirror, delete the "
           "topic " +
           kafka::positions_topic_of(status.link) + " at " + status.to +
           " and start the mirror again";
}

// A mirror never goes on by itself where the source's topic is gone or another one. A deleted topic
// misses no record, so it is only a warning while the source still has other replicated topics.
std::string stopped_by_topics(
    LinkStatus& status, const Link& link, const std::vector<client::TopicInfo>& topics
) {
    std::vector<kafka::MirrorLinkTopic> deleted;
    bool others_flow = false;
    for (const auto& bound : status.bound) {
        if (!status.covers(link, bound.source_topic)) continue;
        const auto now = std::ranges::find(topics, bound.source_topic, &client::TopicInfo::name);
        if (now == topics.end()) {
            deleted.push_back(bound);
        } else if (now->id == bound.source_topic_id) {
            others_flow = true;
        } else if (link.kind == LinkKind::kAggregate) {
            return bound.source_topic + ": recreated at the source with a new topic id; " +
                   renewal_remedy(status);
        } else {
            return bound.source_topic +
                   ": recreated at the source with a new topic id; to replicate it: " +
                   remedy_text(status, {"link renew", {link.name.value, bound.source_topic}});
        }
    }
    const std::string how_to_save =
        config::follows_log_start(link.pair, link.topic_policy)
            ? "To salvage a lost topic: " + SuggestedCommand{"pair rejoin", {link.pair}}.text()
            : "Save its records first";
    for (const auto& bound : deleted) {
        std::string text =
            bound.source_topic + ": deleted at the source" +
            (link.pair.empty()
                 ? "; "
                 : ", or lost there in a restore from a snapshot, so " + link.to.value +
                       " may have the only copy. " + how_to_save + "; ");
        if (link.kind == LinkKind::kAggregate) {
            text += "restore any backup of it first; " + renewal_remedy(status);
        } else {
            text += "to delete the copy too: " +
                    remedy_text(
                        status, {"topic delete", {bound.target_topic}, {{"cluster", link.to.value}}}
                    );
        }
        if (!others_flow) return text;
        // After a failover the copy is the primary's topic.
        if (status.state != LinkState::kRunning) continue;
        status.deleted.push_back(bound.source_topic);
        status.warnings.push_back(std::move(text));
    }
    if (status.deleted.empty()) status.remedy.reset();
    return "";
}

// A source that has lost its disks looks as if all its topics had been deleted, and the advice for
// that would delete the only copies.
std::string lost_source_warning(
    LinkStatus& status, const Link& link, const std::vector<client::TopicInfo>& topics
) {
    std::set<Uuid> ids;
    for (const client::TopicInfo& topic : topics) ids.insert(topic.id);
    const bool has_any = std::ranges::any_of(status.bound, [&ids](const auto& bound) {
        return ids.contains(bound.source_topic_id);
    });
    if (has_any || link.kind != LinkKind::kReplica) return "";
    status.remedy.reset();
    return link.from.value + " has none of the replicated topics. If it has lost its data, keep " +
           "the copies with `" + link_command("failover", link.name.value, " --force") +
           "`. Otherwise, ";
}

// Nor does a replica link fill a topic that was there before it.
std::string stopped_by_target(
    const LinkStatus& status, const Link& link, const client::MetadataCache& target
) {
    if (link.kind != LinkKind::kReplica) return "";
    for (const auto& partition : status.partitions) {
        const std::string& topic = partition.source.topic;
        if (status.binds(topic) || target.topic(topic) == nullptr) continue;
        std::string cause =
            topic + ": not replicated, because the target already has a topic of that name";
        if (config::is_drill_topic(topic))
            cause += "; to end the drill that has left it, run: " +
                     drill_abort_command(link.name.value, link.pair).text();
        if (!link.pair.empty() && !config::is_drill_topic(topic))
            cause += "; to salvage its records and replace it, stop its clients and run: " +
                     rejoin_command(link).text();
        return cause;
    }
    return "";
}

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

// Nor where the source does not hold the offset that comes next.
std::string stopped_by_offsets(LinkStatus& status, const Link& link) {
    const bool stops_at_gaps =
        link.on_gap == OnGap::kStop && !config::follows_log_start(link.pair, link.topic_policy);
    for (const auto& partition : status.partitions) {
        const bool ahead = partition.next > partition.source_end;
        const bool behind = partition.next < partition.source_start && stops_at_gaps;
        if (!ahead && !behind) continue;
        status.remedy.reset();
        return partition.source.to_string() + ": " + (ahead ? "truncated" : "expired") +
               ", the source holds offsets " + std::to_string(partition.source_start.value) +
               " to " + std::to_string(partition.source_end.value - 1) +
               ", the target continues at " + std::to_string(partition.next.value) +
               (ahead && link.kind == LinkKind::kAggregate ? "; " + renewal_remedy(status) : "") +
               (behind ? "; to accept the loss and continue, set on_gap: ledger on the link" : "");
    }
    return "";
}

Task<Status> read_lag(
    client::ClusterClient& source,
    client::ClusterClient& target,
    const Link& link,
    bool reverse_link_exists,
    LinkStatus& status,
    Instant deadline
) {
    SEALANE_CO_TRY(auto topics, co_await carried_topics(source, link, deadline, status));
    std::erase_if(topics, [&status](const client::TopicInfo& topic) {
        return status.drilled.contains(topic.name);
    });
    SEALANE_CO_TRY(
        status.partitions, co_await read_partitions(source, target, link, topics, status, deadline)
    );
    // Each cluster of a pair may have a salvage of its own under the same name.
    if (reverse_link_exists)
        std::erase_if(status.partitions, [&](const LinkPartitionStatus& one) {
            const std::string& topic = one.source.topic;
            return config::is_cluster_local(topic) && !status.binds(topic) &&
                   target.metadata().topic(topic) != nullptr;
        });
    if (const Status shown = co_await check_not_hidden(source, link, status, topics, deadline);
        !shown) {
        if (shown.error().code() != ErrorCode::kTopicAuthorizationFailed) co_return shown;
        status.cause = shown.error().detail();
        co_return Status{};
    }
    status.lag_is_known = true;
    const std::string& source_id = source.metadata().cluster_id();
    status.cause = link.kind == LinkKind::kAggregate
                       ? stopped_by_new_source(status, link, source_id)
                       : stopped_by_source_id(status, source_id);
    if (!status.cause.empty()) co_return Status{};
    status.cause = stopped_by_topics(status, link, topics);
    if (!status.cause.empty()) status.cause.insert(0, lost_source_warning(status, link, topics));
    if (!status.cause.empty()) co_return Status{};
    status.cause = stopped_by_target(status, link, target.metadata());
    const bool follows = status.state == LinkState::kRunning && !status.is_taken();
    if (status.cause.empty() && follows && !link.pair.empty()) {
        SEALANE_CO_TRY(
            status.cause, co_await find_diverged_partition(source, target, link, status, deadline)
        );
        if (!status.cause.empty()) {
            status.cause += ", run: " + remedy_text(status, {"pair rejoin", {link.pair}});
            co_return Status{};
        }
    }
    if (status.cause.empty() && follows && !link.pair.empty()) {
        SEALANE_CO_TRY(
            status.cause, co_await stopped_by_pair_logs(source, target, link, status, deadline)
        );
    }
    if (!status.cause.empty()) status.remedy.reset();
    if (status.cause.empty()) status.cause = stopped_by_offsets(status, link);
    co_return Status{};
}

// A topic with records that the link has not begun to replicate; empty if there is none.
std::string unbound_with_records(const LinkStatus& status) {
    std::set<std::string_view> bound;
    for (const kafka::MirrorLinkTopic& topic : status.bound) bound.insert(topic.source_topic);
    for (const LinkPartitionStatus& one : status.partitions)
        if (one.lag() > 0 && !bound.contains(one.source.topic)) return one.source.topic;
    return "";
}

void judge_state(LinkStatus& status) {
    if (status.state == LinkState::kPaused) {
        status.verdict = LinkHealth::kPaused;
        status.remedy = SuggestedCommand{"link resume", {status.link}};
        if (!status.changed_by.empty())
            status.cause =
                "by " + status.changed_by + ", " + identity::to_utc_text(status.changed_at);
    } else if (status.state == LinkState::kPromoted || status.state == LinkState::kPromoting) {
        status.verdict = LinkHealth::kPromoted;
    } else if (status.state == LinkState::kAbsent) {
        status.verdict = LinkHealth::kStalled;
        status.cause = "the mirror has not registered it at the target";
    } else if (status.state == LinkState::kBroken || !status.cause.empty()) {
        status.verdict = LinkHealth::kBroken;
    } else {
        status.verdict = status.lag() > kLaggingRecords ? LinkHealth::kLagging : LinkHealth::kOk;
    }
}

// Of two links between the same clusters one at most carries a topic.
Task<void> judge_way_back(
    ClusterPool& pool, const Link& link, LinkStatus& status, Instant deadline
) {
    const Link* there = reverse_link(pool.topology(), link);
    if (link.kind != LinkKind::kReplica || there == nullptr) co_return;
    const auto other = co_await link_state(pool, *there, deadline);
    if (!other || other->bound.empty()) co_return;
    const bool left = other->state == LinkState::kPromoted;
    if (left && !other->is_taken()) co_return;
    status.rests = true;
    status.remedy.reset();
    status.partitions.clear();
    status.verdict = left ? LinkHealth::kPaused : LinkHealth::kOk;
    status.cause = left ? link.to.value +
                              " does not follow yet: " + remedy_text(status, rejoin_command(*there))
                        : "idle: the primary is " + link.to.value;
}

}  // namespace

std::int64_t LinkStatus::lag() const {
    std::int64_t total = 0;
    for (const auto& partition : partitions) total += std::max<std::int64_t>(0, partition.lag());
    return total;
}

std::string LinkStatus::verdict_and_cause() const {
    return std::string(name_of(verdict)) + (cause.empty() ? "" : ", " + cause);
}

bool LinkStatus::binds(const std::string& source_topic) const {
    return std::ranges::find(bound, source_topic, &kafka::MirrorLinkTopic::source_topic) !=
           bound.end();
}

bool LinkStatus::covers(const Link& declared, const std::string& source_topic) const {
    return declared.topics.selects(source_topic) ||
           (!declared.pair.empty() && !config::is_pair_log(source_topic) &&
            config::scope_covers(scope, source_topic));
}

bool LinkStatus::has_dropped(const std::string& source_topic) const {
    return !scope.empty() && !config::is_cluster_local(source_topic) &&
           !config::scope_covers(scope, source_topic) && binds(source_topic);
}

namespace {

Task<void> find_stranded(
    ClusterPool& pool, const Link& link, LinkStatus& status, Instant deadline
) {
    const auto source = pool.get(link.from.value);
    const auto target = pool.get(link.to.value);
    if (!source || !target) co_return;
    std::set<std::string> topics;
    for (const LinkPartitionStatus& one : status.partitions) topics.insert(one.source.topic);
    auto found = co_await find_stranded_groups(**source, **target, std::move(topics), deadline);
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
        " does not follow yet: " + rejoin_command(*reverse).text();
}

// Says which cluster is the primary if that has changed, or is changing.
Task<void> explain_authority(
    ClusterPool& pool, const Link& link, bool source_answers, LinkStatus& status, Instant deadline
) {
    if (status.switching_over || status.is_taken() || !status.taken_back_by.empty())
        status.remedy.reset();
    if (status.switching_over)
        status.cause = "switching over: producers at " + link.from.value + " are refused until " +
                       link.to.value + " has every record";
    else if (!status.closed.empty())
        status.cause = "clients write to " + link.from.value + " again, which has abandoned " +
                       link.to.value + "; to let " + link.to.value +
                       " follow: " + remedy_text(status, {"link rejoin", {link.name.value}});
    else if (!status.taken_back_by.empty())
        status.cause = co_await failback_text(pool, link, status.taken_back_by, deadline);
    else if (status.is_taking_over() && link.lease)
        status.cause = "failing over: " + link.to.value + " waits for the lease to expire" +
                       (status.awaits_witness ? ", and for the consent of the witness" : "");
    else if (status.is_taken())
        co_await look_at_fence(pool, link, source_answers, status, deadline);
    if (status.is_taking_over()) {
        const std::string obstacle = co_await failover_obstacle(pool, link, status, deadline);
        if (!obstacle.empty()) status.cause = "failing over: " + obstacle;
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
    status.verdict = LinkHealth::kBroken;
    status.cause = concat(
        "neither ",
        link.from.value,
        " nor ",
        link.to.value,
        " accepts writes. If ",
        target_is_rebuilt ? link.to.value : link.from.value,
        " was rebuilt with empty disks, make ",
        kept,
        " the primary: ",
        remedy_text(
            status,
            {"link failover",
             {target_is_rebuilt ? reverse->name.value : link.name.value},
             {{"force"}}}
        )
    );
}

void explain_target(const Link& asked, const ActiveEnds& ends, LinkStatus& status) {
    const bool runs = status.verdict == LinkHealth::kOk || status.verdict == LinkHealth::kLagging;
    if (ends.lacks_primary && runs) {
        status.verdict = LinkHealth::kStalled;
        status.cause = "neither " + asked.to.value + " nor " + asked.or_to->value +
                       " is the primary: a switchover or failover has not ended, or `to` does not "
                       "name the original primary first";
    } else if (status.cause.empty() && status.to != asked.to.value) {
        status.cause = "writes to " + status.to + ", which is the primary";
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
        status.cause = !target ? target.error().to_string() : source.error().to_string();
        co_return status;
    }
    if (const Error* why = pool.silent(link.to.value)) {
        status.cause = why->in(link.to.value).to_string();
        co_return status;
    }
    const Status state = co_await read_link_state(**target, link, status, deadline);
    if (!state) {
        status.cause = state.error().in(link.to.value).to_string();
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
    judge_state(status);
    const bool may_be_idle =
        (status.bound.empty() && (!status.rejoined || link.has_kafka())) || status.awaits_rejoin;
    if (lag && status.state == LinkState::kRunning && may_be_idle)
        co_await judge_way_back(pool, link, status, deadline);
    if (lag && (status.verdict == LinkHealth::kOk || status.verdict == LinkHealth::kLagging))
        co_await check_source_is_primary(pool, link, status, deadline);
    const bool mirror_is_known =
        pool.mirrors().contains(std::string(pool.topology().domain_of(link.to.value)));
    if (lag && status.verdict == LinkHealth::kOk) {
        // A mirror knows nothing of the lag of a topic that it does not see.
        const std::string unseen = unbound_with_records(status);
        if (!mirror_is_known || !unseen.empty()) co_await measure_rpo(pool, link, status, deadline);
        if (!unseen.empty() && status.lag_ms)
            status.cause = unseen +
                           " is not replicated; check that the mirror has ACLs for it at " +
                           link.from.value;
    }
    if (!lag) {
        status.cause = lag.error().in(link.from.value).to_string();
        if (status.verdict == LinkHealth::kOk) status.verdict = LinkHealth::kUnreachable;
    }
    if (status.cause.empty() && status.expired > 0)
        status.cause = count_text(status.expired) + " records expired in " + link.from.value +
                       " before they were replicated";
    co_await judge_kafka_standby(pool, link, status, deadline);
    co_await judge_copies(pool, link, find_trimmed_copy, status, deadline);
    co_await explain_authority(pool, link, lag.has_value(), status, deadline);
    co_return status;
}

}  // namespace

Task<LinkStatus> link_status(ClusterPool& pool, const Link& link, Instant deadline) {
    const ActiveEnds ends = co_await active_ends(pool, link, deadline);
    LinkStatus status = co_await status_of_ends(pool, ends.link, deadline);
    explain_target(link, ends, status);
    if (!link.lease || status.is_taken() || status.rests) co_return status;
    const Link* there = reverse_link(pool.topology(), link);
    if (there != nullptr && status.state == LinkState::kUnknown &&
        pool.silent(link.from.value) == nullptr) {
        // The target cannot say that this is the way back; the source can, that it is a standby.
        const auto other = co_await link_state(pool, *there, deadline);
        const auto is_for = [&link](const auto& topic) {
            return link.topics.selects(topic.target_topic);
        };
        if (other && other->state != LinkState::kPromoted &&
            std::ranges::any_of(other->bound, is_for))
            co_return status;
    }
    status.lease = co_await lease_status(pool, link, deadline);
    if (status.verdict == LinkHealth::kOk && status.lease->state != "held") {
        status.verdict = LinkHealth::kStalled;
        status.cause = status.lease->words;
        status.remedy = status.lease->remedy;
    }
    co_return status;
}

}  // namespace sealane::topology
