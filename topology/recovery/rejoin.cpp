#include "topology/recovery/rejoin.hpp"

#include "common/base/mutants.hpp"
#include "common/client/admin.hpp"
#include "common/client/topic_settings.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/link/fenced_ends.hpp"
#include "topology/base/text_format.hpp"
#include "topology/links/link_fence.hpp"
#include "topology/model/reverse_link.hpp"
#include "topology/recovery/fence.hpp"
#include "topology/recovery/lease.hpp"
#include "topology/recovery/rejoin_acls.hpp"
#include "topology/recovery/rejoin_differences.hpp"

#include <algorithm>
#include <utility>

namespace sealane::topology {
namespace {

using runtime::Task;
using Stage = RejoinPlan::Stage;
using Action = RejoinTopic::Action;

struct RejoinClusters {
    ClusterPool& pool;
    client::ClusterClient& old_primary;
    client::ClusterClient& new_primary;
};

Result<RejoinClusters> clusters_of(ClusterPool& pool, const RejoinPlan& plan) {
    SEALANE_TRY(client::ClusterClient* const old_primary, pool.get(plan.link.from.value));
    SEALANE_TRY(client::ClusterClient* const new_primary, pool.get(plan.link.to.value));
    return RejoinClusters{pool, *old_primary, *new_primary};
}

Task<Status> lower_groups(const RejoinClusters& at, const RejoinPlan& plan, Instant deadline) {
    if (plan.cuts_nothing || SEALANE_MUTANT("groups-above-cut")) co_return Status{};
    co_return co_await set_groups_back(at.old_primary, plan.common, deadline);
}

client::SalvagedFailover failover_of(const RejoinPlan& plan) {
    return {plan.moved.link, plan.moved.authority_epoch, plan.moved.bound};
}

Task<Result<Stage>> find_stage(const RejoinClusters& at, RejoinPlan& plan, Instant deadline) {
    const std::string& old = plan.link.from.value;
    if (!plan.moved.closed.empty()) co_return Stage::kNotBegun;
    if (!plan.moved.taken_back_by.empty())
        co_return fail(
            ErrorCode::kInvalidRequest,
            "clients write to " + old + " again; to let " + plan.link.to.value +
                " follow: " + link_command("rejoin", plan.moved.taken_back_by)
        );
    if (plan.moved.state != LinkState::kPromoted || !plan.moved.is_taken() ||
        plan.moved.ends.empty())
        co_return fail(
            ErrorCode::kInvalidRequest,
            "link " + plan.link.name.value + " is " + std::string(name_of(plan.moved.state)) +
                ", but " + old + " has not been replaced as the primary by a switchover or failover"
        );
    SEALANE_CO_TRY(const LinkStatus back, co_await link_state(at.pool, plan.back, deadline));
    if (back.state == LinkState::kPromoting) co_return Stage::kTruncating;
    if (back.state == LinkState::kPromoted || !follows_again(back.bound, back.rejoined, plan.moved))
        co_return Stage::kNotBegun;
    if (back.state == LinkState::kRunning) co_return Stage::kFollows;
    co_return fail(
        ErrorCode::kInvalidRequest,
        old + " follows " + plan.link.to.value + " already, but link " + plan.back.name.value +
            " is " + std::string(name_of(back.state))
    );
}

// Fences the old primary, and returns the topics that are fenced there.
Task<Result<std::vector<kafka::MirrorLinkTopic>>> fence_old_primary(
    const RejoinClusters& at, const RejoinPlan& plan, Instant deadline
) {
    if (!plan.moved.closed.empty()) co_return plan.moved.closed;
    FenceOutcome fence = co_await fence_source(at.pool, plan.link, deadline);
    if (!fence.fenced) co_return fail(ErrorCode::kDeadlineExceeded, fence.text);
    if (fence.topics.empty()) co_return plan.moved.bound;
    co_return std::move(fence.topics);
}

Task<Result<TopicShapes>> topic_shapes(client::ClusterClient& cluster, Instant deadline) {
    client::Admin admin(cluster);
    SEALANE_CO_TRY(const auto topics, co_await admin.list_topics(deadline));
    TopicShapes shapes;
    for (const client::TopicInfo& topic : topics)
        shapes[topic.name] = {topic.id, static_cast<std::int32_t>(topic.partitions.size())};
    co_return shapes;
}

// Plans each topic, and returns where the old primary's logs end. By then it acknowledges nothing
// any more, and no transaction is open in them.
Task<Result<LinkEnds>> match_topics(const RejoinClusters& at, RejoinPlan& plan, Instant deadline) {
    SEALANE_CO_TRY(const auto fenced, co_await fence_old_primary(at, plan, deadline));
    client::FencedTopics asked{plan.link.name.value, plan.moved.authority_epoch, fenced};
    auto ends = co_await client::fenced_ends(at.old_primary, std::move(asked), deadline);
    if (!ends) co_return fail(ends.error().in(plan.link.from.value));
    TopicShapes at_old;
    for (const kafka::MirrorLinkEnd& end : *ends) ++at_old[end.topic].partitions;
    for (const kafka::MirrorLinkTopic& topic : fenced)
        if (at_old.contains(topic.source_topic))
            at_old[topic.source_topic].id = topic.source_topic_id;
    SEALANE_CO_TRY(const TopicShapes at_new, co_await topic_shapes(at.new_primary, deadline));
    plan.topics = plan_rejoin_topics(at_old, at_new, plan.shared, plan.back.topics);
    co_return ends;
}

Task<Status> create_at_new_primary(
    const RejoinClusters& at, const RejoinTopic& topic, Instant deadline
) {
    client::Admin old_admin(at.old_primary);
    client::ConfigResource resource;
    resource.name = topic.name;
    SEALANE_CO_TRY(const auto all, co_await old_admin.describe_configs(resource, deadline));
    std::vector<std::string> keys;
    // Replication throttles name brokers of the old primary.
    for (const auto& [key, entry] : all)
        if (!key.ends_with(".throttled.replicas")) keys.push_back(key);
    SEALANE_CO_TRY(
        auto settings,
        co_await client::read_topic_settings(at.old_primary, {topic.name}, keys, deadline)
    );
    client::NewTopic wanted{topic.name, topic.at_old.partitions, -1, {}};
    for (const auto& [key, setting] : settings[topic.name])
        if (setting.own) wanted.configs[key] = setting.value;
    client::Admin new_admin(at.new_primary);
    const Status created = co_await new_admin.create_topic(std::move(wanted), deadline);
    if (!created && created.error().code() == ErrorCode::kTopicAlreadyExists) co_return Status{};
    co_return created;
}

// The old primary may have taken over again while the operator read the plan.
Task<Status> check_still_fenced(
    const RejoinClusters& at, const RejoinPlan& plan, Instant deadline
) {
    kafka::MirrorLinksRequest request;
    request.link_name = plan.link.name.value;
    SEALANE_CO_TRY(const auto links, co_await at.old_primary.send_any(request, deadline));
    std::set<Uuid> fenced;
    for (const auto& fence : links.fences)
        for (const kafka::MirrorLinkTopic& topic : fence.topics)
            fenced.insert(topic.source_topic_id);
    for (const RejoinTopic& topic : plan.topics)
        if (topic.action != Action::kLeave && !fenced.contains(topic.at_old.id))
            co_return fail(
                ErrorCode::kInvalidRequest,
                topic.name + " is not fenced at " + plan.link.from.value +
                    ", so nothing is changed there; see: " + SuggestedCommand{"link status"}.text()
            );
    co_return Status{};
}

Task<Status> align_topic(const RejoinClusters& at, const RejoinTopic& topic, Instant deadline) {
    if (topic.grows_at_new()) {
        client::Admin admin(at.new_primary);
        const Status grown =
            co_await admin.create_partitions(topic.name, topic.at_old.partitions, deadline);
        const bool has_them = !grown && grown.error().code() == ErrorCode::kInvalidPartitions;
        co_return has_them ? Status{} : grown;
    }
    if (topic.action == Action::kCreate)
        SEALANE_CO_CHECK(co_await create_at_new_primary(at, topic, deadline));
    client::Admin admin(at.old_primary);
    const Status deleted = co_await admin.delete_topic(topic.name, deadline);
    const bool is_gone = !deleted && deleted.error().code() == ErrorCode::kUnknownTopicOrPartition;
    co_return is_gone ? Status{} : deleted;
}

// Runs after the salvage is kept. The reverse link then copies anew what is deleted here.
Task<Status> align_topics(const RejoinClusters& at, const RejoinPlan& plan, Instant deadline) {
    bool checked = false;
    for (const RejoinTopic& topic : plan.topics) {
        if (!topic.deletes_at_old() && !topic.grows_at_new()) continue;
        if (!std::exchange(checked, true))
            SEALANE_CO_CHECK(co_await check_still_fenced(at, plan, deadline));
        const Status aligned = co_await align_topic(at, topic, deadline);
        if (!aligned) co_return fail(aligned.error().in(topic.name));
    }
    co_return Status{};
}

std::int64_t offsets_to_salvage(const std::vector<SalvagePart>& parts) {
    std::int64_t offsets = 0;
    for (const SalvagePart& part : parts) offsets += part.to - part.from - part.refetched.size();
    return offsets;
}

Task<Status> look(const RejoinClusters& at, RejoinPlan& plan, Instant deadline) {
    SEALANE_CO_TRY(const LinkEnds there, co_await match_topics(at, plan, deadline));
    plan.common.clear();
    LinkEnds tails;
    LinkEnds truncated;
    std::vector<kafka::MirrorLinkTopic> salvaged;
    for (const RejoinTopic& topic : plan.topics) {
        // The tails of topics that do not rejoin are kept too: the link forgets where they begin.
        tails.insert(tails.end(), topic.common.begin(), topic.common.end());
        salvaged.push_back({topic.name, topic.at_old.id, topic.name});
        if (topic.action == Action::kLeave) continue;
        plan.common.insert(plan.common.end(), topic.common.begin(), topic.common.end());
        if (topic.action == Action::kTruncate)
            truncated.insert(truncated.end(), topic.common.begin(), topic.common.end());
    }
    SEALANE_CO_TRY(
        plan.cuts,
        co_await check_common_history(
            at.old_primary,
            client::digests_of(at.new_primary, deadline),
            std::move(truncated),
            deadline
        )
    );
    std::map<TopicPartition, Offset> ends;
    for (const kafka::MirrorLinkEnd& end : there)
        ends[{end.topic, end.partition_index}] = end.end_offset;
    plan.cuts_nothing = std::ranges::all_of(plan.cuts, [&ends](const kafka::MirrorLinkEnd& cut) {
        return ends[{cut.topic, cut.partition_index}] == cut.end_offset;
    });
    if (!plan.cuts_nothing)
        SEALANE_CO_CHECK(co_await idle_groups(at.old_primary, plan.common, deadline));
    SEALANE_CO_TRY(
        plan.parts, co_await find_salvage(at.old_primary, at.new_primary, tails, salvaged, deadline)
    );
    if (!plan.moved.closed.empty()) {
        const std::string takeover =
            plan.moved.link + "@" + std::to_string(plan.moved.authority_epoch - 1);
        SEALANE_CO_CHECK(co_await exclude_replayed(
            at.old_primary, takeover, plan.parts, deadline - at.pool.world().now()
        ));
    }
    plan.refetched = offsets_to_salvage(plan.parts);
    SEALANE_CO_CHECK(co_await exclude_refetched(at.pool, plan.link, plan.parts, deadline));
    plan.refetched -= offsets_to_salvage(plan.parts);
    co_return co_await client::drop_empty_tails(at.old_primary, plan.parts, deadline);
}

// Cuts and follows. Groups are looked at again behind the cut: one may have come meanwhile.
Task<Status> follow(const RejoinClusters& at, const RejoinPlan& plan, Instant deadline) {
    kafka::AlterMirrorLinkRequest request;
    request.link_name = plan.back.name.value;
    request.operation = kafka::kLinkRejoin;
    request.ends = plan.cuts;
    for (const RejoinTopic& topic : plan.topics) {
        if (topic.action != Action::kTruncate) continue;
        request.topics.push_back({topic.name, topic.at_new.id, topic.name});
        SEALANE_CO_TRY(
            const LeaderEpoch newest,
            co_await client::newest_leader_epoch(
                at.new_primary, topic.name, topic.at_new.partitions, deadline
            )
        );
        request.source_epoch = std::max(request.source_epoch, newest);
    }
    SEALANE_CO_CHECK(co_await alter_link(at.pool, plan.back, std::move(request), deadline));
    SEALANE_CO_CHECK(co_await lower_groups(at, plan, deadline));
    co_return Status{};
}

}  // namespace

Task<Result<RejoinPlan>> plan_rejoin(ClusterPool& pool, const Link& link, Instant deadline) {
    RejoinPlan plan;
    plan.link = link;
    plan.back = link;
    SEALANE_CO_TRY(plan.moved, co_await link_state(pool, link, deadline));
    // After a failover and one back, both links of the pair name the same rejoin. Only the link
    // whose target was abandoned knows where the clusters diverge.
    const Link* const reverse = reverse_link(pool.topology(), link);
    if (reverse != nullptr && plan.moved.writes_at_target()) {
        SEALANE_CO_TRY(const LinkStatus other, co_await link_state(pool, *reverse, deadline));
        if (!other.closed.empty()) co_return co_await plan_rejoin(pool, *reverse, deadline);
        SEALANE_CO_TRY(
            const bool abandoned,
            co_await fence_abandoned_target(pool, link, plan.moved.authority_epoch, deadline)
        );
        if (abandoned) {
            SEALANE_CO_TRY(plan.moved, co_await link_state(pool, link, deadline));
        }
    }
    // A pair's rejoin names the link to its primary, which has not moved if the primary has
    // abandoned the other cluster.
    if (reverse != nullptr && !link.pair.empty() && !plan.moved.is_taken() &&
        plan.moved.closed.empty() && pool.silent(link.from.value) == nullptr) {
        SEALANE_CO_TRY(const LinkStatus other, co_await link_state(pool, *reverse, deadline));
        if (!other.closed.empty()) co_return co_await plan_rejoin(pool, *reverse, deadline);
    }
    LinkStatus& moved = plan.moved;
    const bool target_follows =
        !moved.is_taken() && moved.authority_epoch > 0 &&
        (moved.rejoined || !moved.bound.empty()) &&
        (moved.state == LinkState::kRunning || moved.state == LinkState::kPromoting);
    plan.shared = shared_topics(moved.bound, moved.ends, !moved.closed.empty());
    if (!moved.closed.empty()) {
        // The source has continued without the target, which rejoins over the link itself.
        std::swap(plan.link.from, plan.link.to);
        moved.bound = moved.closed;
    } else if (target_follows) {
        std::swap(plan.link.from, plan.link.to);
        plan.stage = Stage::kFollows;
        co_return plan;
    } else if (reverse != nullptr) {
        plan.back = *reverse;
    } else {
        co_return fail(
            ErrorCode::kInvalidRequest,
            "the topology has no replica link from " + link.to.value + " back to " +
                link.from.value + "; add one with the same topics, apply the topology, and rerun"
        );
    }
    SEALANE_CO_TRY(const RejoinClusters at, clusters_of(pool, plan));
    SEALANE_CO_TRY(plan.stage, co_await find_stage(at, plan, deadline));
    plan.common = moved.ends;
    if (plan.stage == Stage::kNotBegun) SEALANE_CO_CHECK(co_await look(at, plan, deadline));
    co_return plan;
}

Task<void> add_differences(ClusterPool& pool, RejoinPlan& plan, Instant deadline) {
    std::set<std::string> shared;
    for (const RejoinTopic& topic : plan.topics)
        if (topic.action == Action::kTruncate) shared.insert(topic.name);
    auto found =
        co_await rejoin_differences(pool, plan.link, plan.back, std::move(shared), deadline);
    if (found) {
        plan.differences = *std::move(found);
    } else {
        plan.differences = {"settings and groups were not compared: " + found.error().to_string()};
    }
}

Task<Result<RejoinOutcome>> run_rejoin(
    ClusterPool& pool, const RejoinPlan& plan, Instant deadline
) {
    SEALANE_CO_TRY(const RejoinClusters at, clusters_of(pool, plan));
    RejoinOutcome outcome;
    if (plan.stage == Stage::kFollows) {
        // An old primary with new disks has begun to follow by itself, without a lease in force.
        if (plan.moved.is_taken())
            SEALANE_CO_CHECK(co_await resume_lease(pool, plan.back, deadline));
        co_return outcome;
    }
    if (plan.stage == Stage::kNotBegun) {
        if (!plan.cuts_nothing) SEALANE_CO_CHECK(co_await check_still_fenced(at, plan, deadline));
        SEALANE_CO_CHECK(co_await lower_groups(at, plan, deadline));
        // The salvage takes as long as its records need, which does not count against the timeout.
        const Duration timeout = deadline - pool.world().now();
        SEALANE_CO_TRY(
            outcome.salvaged,
            co_await client::keep_salvage(at.old_primary, failover_of(plan), plan.parts, timeout)
        );
        deadline = pool.world().now() + timeout;
        SEALANE_CO_CHECK(co_await align_topics(at, plan, deadline));
        if (const Link* outbound = reverse_link(pool.topology(), plan.back))
            SEALANE_CO_CHECK(co_await hand_over_acls(at.old_primary, *outbound, plan.back, deadline)
            );
        SEALANE_CO_CHECK(co_await resume_lease(pool, plan.back, deadline));
    }
    // Since the plan was made, compaction may have dropped common records in favour of newer ones
    // that are truncated now. Such a partition is copied whole.
    RejoinPlan current = plan;
    if (plan.stage == Stage::kNotBegun && !plan.cuts_nothing) {
        SEALANE_CO_TRY(
            current.cuts,
            co_await check_common_history(
                at.old_primary, client::digests_of(at.new_primary, deadline), plan.cuts, deadline
            )
        );
    }
    SEALANE_CO_CHECK(co_await follow(at, current, deadline));
    co_return outcome;
}

std::string rejoin_plan_text(const RejoinPlan& plan) {
    const std::string& old = plan.link.from.value;
    const std::string& now = plan.link.to.value;
    std::string text;
    std::int64_t offsets = 0;
    for (const SalvagePart& part : plan.parts) {
        const std::int64_t count = part.to - part.from - part.refetched.size();
        offsets += part.to - part.from;
        text += "  " + part.partition.to_string() + ": " + count_text(count) +
                " records, to be saved in " +
                failover_of(plan).salvage_topic_of(part.partition.topic) + "\n";
    }
    if (offsets == 0 && plan.refetched == 0)
        text = old + " has nothing that " + now + " never got.\n";
    if (offsets > 0)
        text +=
            "These counts include transaction markers and aborted records, which are not saved.\n"
            "A transaction that only " +
            old + " has committed is saved whole, so it may add more.\n";
    if (plan.refetched > 0)
        text +=
            count_text(plan.refetched) +
            " offsets came from aggregate links and are not saved, because those links fetch them "
            "again. Do not delete their topics at the sources before the links' lag is 0.\n";
    for (const RejoinTopic& topic : plan.topics)
        if (const std::string line = rejoin_topic_text(topic, plan.back); !line.empty())
            text += "  " + line + "\n";
    for (const std::string& line : plan.differences) text += "  " + line + "\n";
    if (plan.back.acls)
        text += "The ACLs of these topics and groups become those of " + now + ".\n";
    return text + old + " is truncated to where " + now + " took over, and follows it over link " +
           plan.back.name.value + ".";
}

Task<Status> rejoin_without_loss(ClusterPool& pool, const Link& link, Duration timeout) {
    SEALANE_CO_TRY(
        const RejoinPlan plan, co_await plan_rejoin(pool, link, pool.world().now() + timeout)
    );
    if (!plan.parts.empty())
        co_return fail(
            ErrorCode::kInvalidRequest, "it has records that " + link.to.value + " never got"
        );
    for (const RejoinTopic& topic : plan.topics)
        if (topic.action == Action::kDelete || topic.action == Action::kReplace)
            co_return fail(
                ErrorCode::kInvalidRequest,
                "deleting its copy of " + topic.name + " needs confirmation: " + link.to.value +
                    " no longer has that topic"
            );
    SEALANE_CO_CHECK(co_await run_rejoin(pool, plan, pool.world().now() + timeout));
    co_return Status{};
}

}  // namespace sealane::topology
