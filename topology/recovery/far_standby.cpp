#include "topology/recovery/far_standby.hpp"

#include "common/base/text.hpp"
#include "common/client/admin_cluster.hpp"
#include "common/kafka/messages/clients.hpp"
#include "common/runtime/at_once.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/judge/failed_requests.hpp"
#include "topology/judge/pair_findings.hpp"
#include "topology/links/far_status.hpp"
#include "topology/links/mirror_word.hpp"
#include "topology/links/written_side.hpp"
#include "topology/model/far_standby.hpp"
#include "topology/model/reverse_link.hpp"
#include "topology/recovery/fence.hpp"

namespace sealane::topology {

using runtime::Task;

namespace {

constexpr ResponseTimeout kBrokerVersionTimeout{3s};

// Returns the link as if it read the other cluster of its pair, or nothing if it has no pair.
std::optional<Link> from_other_cluster(const Topology& topology, Link far) {
    const Pair* const pair = source_pair_of(topology, far);
    if (pair == nullptr) return std::nullopt;
    far.or_from = far.from;
    far.from = pair->clusters.at(pair->clusters[0] == far.from.value ? 1 : 0);
    return far;
}

// The pair's own link that leads away from `far.from`.
Result<const Link*> link_within_pair(const Topology& topology, const Link& far) {
    const Pair* const pair = source_pair_of(topology, far);
    if (pair == nullptr)
        return fail(
            ErrorCode::kBadConfig,
            "link " + far.name.value + " selects no topic of its pair; run: " +
                SuggestedCommand{"topology validate"}.text()
        );
    return topology.find_link(pair->links.at(pair->clusters[0] == far.from.value ? 0 : 1).value);
}

// Returns whether the takeover needs the checks of a far standby. One that has begun needs none.
Task<Result<bool>> check_far_takeover(ClusterPool& pool, const Link& link, Instant deadline) {
    const Topology& topology = pool.topology();
    const Pair* const pair = source_pair_of(topology, link);
    if (pair == nullptr && far_link_of(topology, link) == nullptr) co_return false;
    SEALANE_CO_CHECK(co_await check_far_ends(pool, link, deadline));
    SEALANE_CO_TRY(const LinkStatus state, co_await link_state(pool, link, deadline));
    co_return !state.has_taken_over() && state.role() != ClusterRole::kCatchingUp;
}

Status check_reads_whole_pair(const Topology& topology, const Link& link) {
    const Pair* const pair = source_pair_of(topology, link);
    if (pair == nullptr || link.or_from) return {};
    const std::string& name = link.name.value;
    return fail(
        ErrorCode::kInvalidRequest,
        "link " + name + " would fence only " + link.from.value +
            ", and the other cluster of pair " + pair->name.value +
            " could accept writes too. Nothing was changed.\n" +
            (link.into_kafka
                 ? "Stop the pair's producers, and run: " +
                       link_command("failover", name, " --force")
                 : "Give the link from: " + pair->name.value + " and name: \"" + name +
                       "\", apply the topology to the hosts that are up, and rerun. Nothing is "
                       "copied again.")
    );
}

// Returns an empty text if every live broker of the cluster knows the fence of a far link.
Task<std::string> doubt_about_far_fence(ClusterPool& pool, std::string name) {
    const Instant deadline = pool.world().now() + kBrokerVersionTimeout;
    const auto cluster = pool.get(name);
    if (!cluster || pool.silent(name) != nullptr || !co_await (*cluster)->refresh({}, deadline))
        co_return "the version of " + name + " is unknown";
    client::ClusterAdmin admin(**cluster);
    std::map<BrokerId, std::string> doubts;
    const auto ask = [&](BrokerId broker) -> Task<void> {
        const auto versions = co_await admin.features(broker, deadline);
        if (versions && knows_far_fence(*versions)) co_return;
        doubts[broker] = concat(
            "broker ",
            broker.value,
            " of ",
            name,
            versions ? " runs an earlier version" : " does not report its version"
        );
    };
    co_await runtime::for_each_at_once<BrokerId>(
        pool.world(), (*cluster)->metadata().broker_ids(), ask
    );
    co_return doubts.empty() ? "" : doubts.begin()->second;
}

Task<std::string> doubt_about_pair_fence(ClusterPool& pool, const Link& link) {
    const Pair* const pair = source_pair_of(pool.topology(), link);
    if (pair == nullptr) co_return "";
    std::string text;
    for (const Text& cluster : pair->clusters) {
        const std::string doubt = co_await doubt_about_far_fence(pool, cluster.value);
        text += (text.empty() || doubt.empty() ? "" : ", and ") + doubt;
    }
    if (text.empty()) co_return text;
    co_return text + ". With brokers that predate far standbys, pair " + pair->name.value +
        " could accept writes beside " + link.to.value;
}

// Returns an empty text if the member has the pair's listener, and any users or ACLs that it needs.
Task<std::string> obstacle_for_applications(
    ClusterPool& pool, const Pair& pair, std::string member
) {
    const auto cluster = pool.get(member);
    if (!cluster) co_return cluster.error().to_string();
    const auto state = co_await (*cluster)->send_any(
        kafka::DescribePairRequest{pair.name.value}, pool.world().now() + kBrokerVersionTimeout
    );
    if (const auto fault = find_unusable_broker(state, member))
        co_return member + ": " + fault->text;
    const bool needs_set = pair.acls || (pair.sasl && pair.sasl->offers_scram());
    if (!needs_set || !state->identities_digest.empty()) co_return "";
    co_return member +
        " has never received the pair's users and ACLs. Those that you create there last until the "
        "failback";
}

// Refuses a switchover after which the applications would find no primary, or outdated ACLs.
Task<Status> check_member_serves(ClusterPool& pool, const Link& link, Instant deadline) {
    const Link* const far = far_link_of(pool.topology(), link);
    const auto asked = co_await ask_links(pool, std::vector(1, far), deadline);
    for (const FindingKind kind :
         {FindingKind::kNoListener, FindingKind::kNoContact, FindingKind::kStandbyIncomplete})
        if (const StatusFinding* const found = first_finding(asked.front().findings, kind))
            co_return fail(
                ErrorCode::kInvalidRequest, "nothing was changed, because " + found->text
            );
    co_return Status{};
}

}  // namespace

bool knows_far_fence(const kafka::ApiVersionsResponse& versions) {
    // DescribeClients came with the same release.
    return std::ranges::any_of(versions.api_keys, [](const auto& api) {
        return static_cast<kafka::ApiKey>(api.api_key) == kafka::kDescribeClientsApi;
    });
}

Task<std::vector<std::string>> far_takeover_notes(ClusterPool& pool, const Link& link) {
    std::vector<std::string> notes;
    const Link* const reversed = reversed_far_link(pool.topology(), link);
    const Pair* const pair =
        source_pair_of(pool.topology(), reversed != nullptr ? *reversed : link);
    if (pair == nullptr) co_return notes;
    if (pool.silent(link.from.value) != nullptr)
        notes.push_back(
            "No lease stops " +
            (link.or_from ? link.from.value + " or " + link.or_from->value : link.from.value) +
            ". A primary that still runs accepts writes until it hears of this takeover, and those "
            "records end in the salvage."
        );
    if (!link.far_pair.empty()) {
        const std::string obstacle = co_await obstacle_for_applications(pool, *pair, link.to.value);
        notes.push_back(
            obstacle.empty()
                ? "Applications follow by themselves. Consumers rejoin their groups at the last "
                  "replicated commit, and open transactions are aborted."
                : "warning: applications cannot follow yet, because " + obstacle + "."
        );
        co_return notes;
    }
    const std::string repoint = "Applications do not follow by themselves: point them to ";
    if (reversed != nullptr) {
        notes.push_back(repoint + "pair " + pair->name.value + " again.");
        co_return notes;
    }
    notes.push_back(
        repoint + link.to.value + ". The users, ACLs and quotas of pair " + pair->name.value +
        " are not replicated there; create them with --cluster=" + link.to.value + "."
    );
    if (const std::string doubt = co_await doubt_about_pair_fence(pool, link); !doubt.empty())
        notes.push_back("warning: " + doubt + ". Keep producers away from such brokers.");
    co_return notes;
}

Task<void> orient_far_link(
    ClusterPool& pool, Topology& topology, const Link& link, Instant deadline
) {
    const Link* const far = far_link_of(topology, link);
    if (far == nullptr) co_return;
    co_await pool.call({far->from.value, far->or_from->value}, deadline);
    const Link active = co_await written_side(pool, *far, deadline);
    for (Link& one : topology.links)
        if (&one == far && one.from.value != active.from.value) std::swap(one.from, *one.or_from);
}

Task<Status> check_far_ends(ClusterPool& pool, const Link& link, Instant deadline) {
    const Link* const far = far_link_of(pool.topology(), link);
    if (far == nullptr) co_return Status{};
    const Link active = co_await written_side(pool, *far, deadline);
    const std::string& primary = active.from.value;
    if (far->from != primary)
        co_return fail(
            ErrorCode::kInvalidRequest,
            primary + " has become the pair's primary. Nothing was changed; rerun the command"
        );
    if (far == &link || link.to == primary) co_return Status{};
    const Link* const back = reverse_link(pool.topology(), active);
    co_return fail(
        ErrorCode::kInvalidRequest,
        "the pair's primary is " + primary + ", not " + link.to.value + ". Nothing was changed. " +
            (back != nullptr ? "Use link '" + back->name.value + "'"
                             : "Name the pair as the target of link " + link.name.value) +
            ".\nIf the failback has ended, and only the rejoin is left: " +
            link_command("rejoin", far->name.value)
    );
}

Task<Status> check_far_switchover(ClusterPool& pool, const Link& link, Instant deadline) {
    SEALANE_CO_TRY(const bool is_far, co_await check_far_takeover(pool, link, deadline));
    if (!is_far) co_return Status{};
    SEALANE_CO_CHECK(check_reads_whole_pair(pool.topology(), link));
    SEALANE_CO_TRY(
        const Link* const inner,
        link_within_pair(pool.topology(), *far_link_of(pool.topology(), link))
    );
    const auto asked = co_await ask_links(pool, std::vector(1, inner), deadline);
    const LinkStatus& status = asked.front();
    if (status.verdict == LinkHealth::kOk && !status.rests && !status.is_taken()) {
        if (!link.far_pair.empty()) co_return co_await check_member_serves(pool, link, deadline);
        const std::string doubt = co_await doubt_about_pair_fence(pool, link);
        if (doubt.empty()) co_return Status{};
        co_return fail(
            ErrorCode::kInvalidRequest,
            doubt +
                ". Nothing was changed.\nRerun this command when every broker of the pair is "
                "upgraded and responds."
        );
    }
    co_return fail(
        ErrorCode::kInvalidRequest,
        "a switchover needs both clusters of pair " + inner->pair + ", but link " + status.link +
            " is " + status.verdict_and_cause() +
            ". Nothing was changed.\nRepair the pair, or stop the producers and run: " +
            takeover_command("failover", link).with({{"force"}}).text()
    );
}

Task<Status> check_far_failover(
    ClusterPool& pool, const Link& link, FailoverOptions options, Instant deadline
) {
    SEALANE_CO_TRY(const bool is_far, co_await check_far_takeover(pool, link, deadline));
    const auto other = from_other_cluster(pool.topology(), link);
    if (!is_far || !other || options.force) co_return Status{};
    if (!link.or_from) co_await pool.call({link.from.value, other->from.value}, deadline);
    if (pool.silent(link.from.value) == nullptr || pool.may_be_down(other->from.value))
        co_return Status{};
    SEALANE_CO_TRY(const Link* const inner, link_within_pair(pool.topology(), link));
    co_return fail(
        ErrorCode::kInvalidRequest,
        inner->to.value + " answers" + refusal_remark(pool.refusal(inner->to.value)) +
            ", so the pair can continue there: " + takeover_command("failover", *inner).text() +
            "\nTo give up the whole pair: " +
            takeover_command("failover", link).with({{"force"}}).text()
    );
}

Task<void> fence_pair_standby(
    ClusterPool& pool, const Link& link, FenceOutcome& outcome, Instant deadline
) {
    const auto other = from_other_cluster(pool.topology(), link);
    if (!other) co_return;
    FenceOutcome second = co_await fence_source(pool, *other, deadline);
    if (!second.fenced && !link.or_from)
        second.text = other->from.value +
                      " is NOT fenced, and no mirror of this link reaches it. When it is back, "
                      "keep producers away and rerun this command";
    outcome.fenced = outcome.fenced && second.fenced;
    outcome.text = second.text + ". " + outcome.text;
}

Task<void> release_pair_standby(ClusterPool& pool, const Link& link, Instant deadline) {
    const Link* const reversed = reversed_far_link(pool.topology(), link);
    const Link* const far = reversed != nullptr ? reversed : &link;
    const auto other = from_other_cluster(pool.topology(), *far);
    if (!other) co_return;
    // The broker that answers may not have heard yet that the primary has just lifted its fence.
    const Instant heard_by = std::min(deadline, pool.world().now() + 2s);
    auto at_primary = co_await read_far_fence(pool, *far, far->from.value, deadline);
    while (at_primary && !at_primary->topics.empty() && pool.world().now() < heard_by) {
        co_await pool.world().sleep(100ms);
        at_primary = co_await read_far_fence(pool, *far, far->from.value, deadline);
    }
    const auto at_standby = co_await read_far_fence(pool, *far, other->from.value, deadline);
    if (at_primary && at_standby && at_primary->topics.empty() &&
        at_primary->authority_epoch >= at_standby->authority_epoch)
        (void)co_await take_back(pool, *other, kEveryTakeover, deadline);
}

Task<Status> truncate_pair_standby(ClusterPool& pool, const RejoinPlan& plan, Instant deadline) {
    const Link* const far = reversed_far_link(pool.topology(), plan.back);
    if (far == nullptr || plan.cuts_nothing || plan.cuts.empty()) co_return Status{};
    SEALANE_CO_TRY(const Link* const inner, link_within_pair(pool.topology(), *far));
    const auto unfinished = [inner](const Error& why) {
        return Error(
            why.code(),
            inner->from.value + " has rejoined, but its standby " + inner->to.value +
                " was not truncated (" + why.to_string() +
                "). When it is up, run: " + suggested_rejoin(*inner).text()
        );
    };
    if (const Error* silent = pool.silent(inner->to.value)) co_return fail(unfinished(*silent));
    const auto state = co_await link_state(pool, *inner, deadline);
    if (!state) co_return fail(unfinished(state.error()));
    // The standby has only records of the primary, which has salvaged them.
    kafka::AlterMirrorLinkRequest request;
    request.link_name = inner->name.value;
    request.operation = kafka::kLinkTruncateCopies;
    request.expected_epoch = state->epoch;
    request.ends = plan.cuts;
    const auto done = co_await alter_link(pool, *inner, std::move(request), deadline);
    co_return done ? Status{} : fail(unfinished(done.error()));
}

}  // namespace sealane::topology
