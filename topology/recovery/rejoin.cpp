#include "topology/recovery/rejoin.hpp"

#include "common/base/mutants.hpp"
#include "common/client/admin.hpp"
#include "common/link/fenced_ends.hpp"
#include "topology/base/text_format.hpp"
#include "topology/links/link_fence.hpp"
#include "topology/recovery/fence.hpp"
#include "topology/recovery/lease.hpp"

#include <algorithm>
#include <utility>

namespace sealane::topology {
namespace {

using runtime::Task;
using Stage = RejoinPlan::Stage;

// Whatever the old topic took is taken again.
constexpr std::int64_t kLargestRecord = 100 << 20U;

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
    SEALANE_CO_CHECK(co_await set_groups_back(at.old_primary, at.new_primary, plan.common, deadline)
    );
    co_return Status{};
}

// A topic that the link has carried before holds what an earlier return has kept, and is closed
// now.
std::string kept_topic(const RejoinPlan& plan, const std::string& topic) {
    std::string name = "salvage." + topic;
    if (plan.moved.binds(name)) name += "." + std::to_string(plan.moved.authority_epoch);
    return name;
}

Task<Result<Stage>> find_stage(const RejoinClusters& at, RejoinPlan& plan, Instant deadline) {
    const std::string& old = plan.link.from.value;
    if (!plan.moved.closed.empty()) co_return Stage::kNotBegun;
    if (!plan.moved.taken_back_by.empty())
        co_return fail(
            ErrorCode::kInvalidRequest,
            "clients write to " + old + " again; to let " + plan.link.to.value +
                " follow: sealane link rejoin '" + plan.moved.taken_back_by + "'"
        );
    if (plan.moved.state != LinkState::kPromoted || !plan.moved.is_taken() ||
        plan.moved.ends.empty())
        co_return fail(
            ErrorCode::kInvalidRequest,
            "link " + plan.link.name.value + " is " + std::string(name_of(plan.moved.state)) +
                ", but " + old + " has not been left by a switchover or failover"
        );
    SEALANE_CO_TRY(const LinkStatus back, co_await link_state(at.pool, plan.back, deadline));
    if (back.state == LinkState::kPromoting) co_return Stage::kTruncating;
    if (back.state == LinkState::kPromoted || !fills_again(back.bound, plan.moved))
        co_return Stage::kNotBegun;
    if (back.state == LinkState::kRunning) co_return Stage::kFollows;
    co_return fail(
        ErrorCode::kInvalidRequest,
        old + " follows " + plan.link.to.value + " already, but link " + plan.back.name.value +
            " is " + std::string(name_of(back.state))
    );
}

// The old writer acknowledges nothing any more, and no transaction is open in what it has.
Task<Result<LinkEnds>> close_old_primary(
    const RejoinClusters& at, RejoinPlan& plan, Instant deadline
) {
    std::string told = plan.link.from.value + " is closed";
    if (plan.moved.closed.empty())
        told = (co_await fence_source(at.pool, plan.link, deadline)).text;
    client::FencedTopics fenced{plan.link.name.value, plan.moved.authority_epoch, plan.moved.bound};
    auto ends = co_await client::fenced_ends(at.old_primary, std::move(fenced), deadline);
    if (!ends) co_return fail(ends.error().in(told));
    co_return ends;
}

// Leaves out topics that the new writer has deleted, or that the way back is not for.
Task<Status> match_topics(
    const RejoinClusters& at, RejoinPlan& plan, LinkEnds& there, Instant deadline
) {
    client::Admin admin(at.new_primary);
    SEALANE_CO_TRY(const auto topics, co_await admin.list_topics(deadline));
    for (const kafka::MirrorLinkTopic& bound : plan.moved.bound) {
        const auto has = [&bound](const kafka::MirrorLinkEnd& end) {
            return end.topic == bound.source_topic;
        };
        if (std::ranges::none_of(there, has)) continue;
        const auto now = std::ranges::find(topics, bound.target_topic, &client::TopicInfo::name);
        if (now != topics.end() && plan.back.topics.selects(now->name)) {
            plan.topics.push_back({now->name, now->id, bound.source_topic});
            continue;
        }
        std::erase_if(there, has);
        const std::string why = now == topics.end()
                                    ? plan.link.to.value + " has deleted "
                                    : "link " + plan.back.name.value + " does not carry ";
        plan.notes.push_back(
            why + bound.target_topic + "; " + plan.link.from.value + " keeps it as it is"
        );
    }
    if (!plan.topics.empty()) co_return Status{};
    co_return fail(ErrorCode::kInvalidRequest, "no topic of the link is left that could follow");
}

// Into topics of their own at the old writer, each record once.
Task<Result<std::int64_t>> keep(
    const RejoinClusters& at, const RejoinPlan& plan, Instant deadline
) {
    client::Admin admin(at.old_primary);
    SalvageKeeper writer(at.old_primary, wreck_name(plan.moved));
    if (plan.parts.empty() || SEALANE_MUTANT("cut-before-kept")) co_return 0;
    SEALANE_CO_CHECK(co_await writer.join(deadline));
    std::int64_t records = 0;
    for (const SalvagePart& part : plan.parts) {
        SEALANE_CO_TRY(
            const auto topic, co_await admin.describe_topic(part.partition.topic, deadline)
        );
        client::NewTopic kept;
        kept.name = kept_topic(plan, topic.name);
        kept.partitions = static_cast<std::int32_t>(topic.partitions.size());
        kept.configs = {
            {"cleanup.policy", "delete"},
            {"retention.ms", "-1"},
            {"retention.bytes", "-1"},
            {"max.message.bytes", std::to_string(kLargestRecord)},
            {"segment.bytes", std::to_string(2 * kLargestRecord)}
        };
        const Status made = co_await admin.create_topic(kept, deadline);
        if (!made && made.error().code() != ErrorCode::kTopicAlreadyExists)
            co_return fail(made.error().in(kept.name));
        SEALANE_CO_TRY(
            const std::int64_t some,
            co_await writer.write(part, kept.name, deadline - at.pool.world().now())
        );
        records += some;
    }
    co_return records;
}

Task<Status> look(const RejoinClusters& at, RejoinPlan& plan, Instant deadline) {
    SEALANE_CO_TRY(LinkEnds there, co_await close_old_primary(at, plan, deadline));
    // The tails of topics that do not rejoin are kept too: the link forgets where they begin.
    const LinkEnds tails = common_ends(there, plan.moved.ends);
    SEALANE_CO_CHECK(co_await match_topics(at, plan, there, deadline));
    plan.common = common_ends(there, plan.moved.ends);
    SEALANE_CO_TRY(
        plan.cuts,
        co_await check_common_history(at.old_primary, at.new_primary, plan.common, deadline)
    );
    constexpr auto kEnd = &kafka::MirrorLinkEnd::end_offset;
    plan.cuts_nothing = std::ranges::equal(there, plan.cuts, {}, kEnd, kEnd);
    if (!plan.cuts_nothing)
        SEALANE_CO_CHECK(
            co_await check_no_readers(at.old_primary, at.new_primary, plan.common, deadline)
        );
    SEALANE_CO_TRY(
        plan.parts,
        co_await find_salvage(at.old_primary, at.new_primary, tails, plan.moved.bound, deadline)
    );
    if (plan.moved.closed.empty()) co_return Status{};
    const std::string takeover =
        plan.moved.link + "@" + std::to_string(plan.moved.authority_epoch - 1);
    SEALANE_CO_CHECK(co_await exclude_replayed(
        at.old_primary, takeover, plan.parts, deadline - at.pool.world().now()
    ));
    co_return Status{};
}

// Cuts and follows. Groups are looked at again behind the cut: one may have come meanwhile.
Task<Status> follow(const RejoinClusters& at, const RejoinPlan& plan, Instant deadline) {
    kafka::AlterMirrorLinkRequest request;
    request.link_name = plan.back.name.value;
    request.operation = kafka::kLinkRejoin;
    request.topics = plan.topics;
    request.ends = plan.cuts;
    for (const kafka::MirrorLinkEnd& end : plan.cuts) {
        const TopicPartition partition{end.topic, end.partition_index};
        SEALANE_CO_TRY(const auto leader, co_await at.new_primary.leader(partition, deadline));
        request.source_epoch = std::max(request.source_epoch, leader.epoch);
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
    LinkStatus& moved = plan.moved;
    const bool target_follows =
        !moved.is_taken() && moved.authority_epoch > 0 && !moved.bound.empty() &&
        (moved.state == LinkState::kRunning || moved.state == LinkState::kPromoting);
    if (!moved.closed.empty()) {
        // The source has continued without the target, which rejoins over the link itself.
        std::swap(plan.link.from, plan.link.to);
        moved.bound = moved.closed;
    } else if (target_follows) {
        std::swap(plan.link.from, plan.link.to);
        plan.stage = Stage::kFollows;
        co_return plan;
    } else if (const Link* back = way_back(pool.topology(), link)) {
        plan.back = *back;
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
        SEALANE_CO_CHECK(co_await lower_groups(at, plan, deadline));
        SEALANE_CO_TRY(outcome.salvaged, co_await keep(at, plan, deadline));
        SEALANE_CO_CHECK(co_await resume_lease(pool, plan.back, deadline));
    }
    SEALANE_CO_CHECK(co_await follow(at, plan, deadline));
    co_return outcome;
}

std::string rejoin_plan_text(const RejoinPlan& plan) {
    const std::string& old = plan.link.from.value;
    const std::string& now = plan.link.to.value;
    std::string text;
    std::int64_t offsets = 0;
    for (const SalvagePart& part : plan.parts) {
        offsets += part.to - part.from;
        text += "  " + part.partition.to_string() + ": " + count_text(part.to - part.from) +
                " records, kept in " + kept_topic(plan, part.partition.topic) + "\n";
    }
    if (offsets == 0) text = old + " has nothing that " + now + " never got.\n";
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
    SEALANE_CO_CHECK(co_await run_rejoin(pool, plan, pool.world().now() + timeout));
    co_return Status{};
}

}  // namespace sealane::topology
