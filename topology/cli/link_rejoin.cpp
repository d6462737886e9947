#include "topology/cli/link_rejoin.hpp"

#include "common/base/mutants.hpp"
#include "common/client/admin.hpp"
#include "common/link/fenced_ends.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/question.hpp"
#include "topology/cli/topology_source.hpp"
#include "topology/links/link_fence.hpp"
#include "topology/links/link_lease.hpp"
#include "topology/recovery/rejoin_steps.hpp"
#include "topology/recovery/salvage.hpp"

#include <algorithm>
#include <utility>

namespace sealane::topology {
namespace {

using runtime::Task;

// Whatever the old topic took is taken again.
constexpr std::int64_t kLargestRecord = 100 << 20U;

// Everything that the steps work with. `back` leads from the new writer to the old one.
struct Return {
    const CommandContext& context;
    ClusterPool& pool;
    const Link& link;
    const Link& back;
    client::ClusterClient& old_writer;
    client::ClusterClient& new_writer;
    LinkStatus moved;                            // the link that has failed over
    std::vector<kafka::MirrorLinkTopic> topics;  // as the way back is to fill them
    LinkEnds common;                             // where common history ends
    LinkEnds cuts;                               // what the old writer is cut to
    std::vector<SalvagePart> parts;
    bool planned = false;       // as the end of a switchover
    bool cuts_nothing = false;  // so that no group can stand behind a cut
};

void tell_result(const Return& home, const std::string& line) {
    if (home.context.invocation.json()) return note(line);
    print(line + "\n");
}

Task<Status> lower_groups(Return& home, Instant deadline) {
    if (home.cuts_nothing || SEALANE_MUTANT("groups-above-cut")) co_return Status{};
    SEALANE_CO_CHECK(co_await set_groups_back(home.old_writer, home.common, deadline));
    co_return Status{};
}

// A topic that the link has carried before holds what an earlier return has kept, and is closed
// now.
std::string kept_topic(const Return& home, const std::string& topic) {
    std::string name = "salvage." + topic;
    if (home.moved.binds(name)) name += "." + std::to_string(home.moved.authority_epoch);
    return name;
}

// What the way back does already.
enum class Stage : std::uint8_t { kRests, kCuts, kFollows };

Task<Result<Stage>> find_stage(Return& home, Instant deadline) {
    const std::string& old = home.link.from.value;
    if (!home.moved.closed.empty()) co_return Stage::kRests;
    if (!home.moved.taken_back_by.empty())
        co_return fail(
            ErrorCode::kInvalidRequest,
            "clients write to " + old + " again; to let " + home.link.to.value +
                " follow: sealane link rejoin '" + home.moved.taken_back_by + "'"
        );
    if (home.moved.state != "promoted" || !home.moved.is_taken() || home.moved.ends.empty())
        co_return fail(
            ErrorCode::kInvalidRequest,
            "link " + home.link.name.value + " is " + home.moved.state + ", but " + old +
                " has not been left by a switchover or failover"
        );
    SEALANE_CO_TRY(const LinkStatus back, co_await link_state(home.pool, home.back, deadline));
    if (back.state == "promoting") co_return Stage::kCuts;
    if (back.state == "promoted" || !fills_again(back.bound, home.moved)) co_return Stage::kRests;
    if (back.state == "running") co_return Stage::kFollows;
    co_return fail(
        ErrorCode::kInvalidRequest,
        old + " follows " + home.link.to.value + " already, but link " + home.back.name.value +
            " is " + back.state
    );
}

// The old writer acknowledges nothing any more, and no transaction is open in what it has.
Task<Result<LinkEnds>> close_old_writer(Return& home, Instant deadline) {
    std::string told = home.link.from.value + " is closed";
    if (home.moved.closed.empty()) told = co_await fence_source(home.pool, home.link, deadline);
    client::FencedTopics fenced{home.link.name.value, home.moved.authority_epoch, home.moved.bound};
    auto ends = co_await client::fenced_ends(home.old_writer, std::move(fenced), deadline);
    if (!ends) co_return fail(ends.error().in(told));
    co_return ends;
}

// Leaves out topics that the new writer has deleted, or that the way back is not for.
Task<Status> match_topics(Return& home, LinkEnds& there, Instant deadline) {
    client::Admin admin(home.new_writer);
    SEALANE_CO_TRY(const auto topics, co_await admin.list_topics(deadline));
    for (const kafka::MirrorLinkTopic& bound : home.moved.bound) {
        const auto has = [&bound](const kafka::MirrorLinkEnd& end) {
            return end.topic == bound.source_topic;
        };
        if (std::ranges::none_of(there, has)) continue;
        const auto now = std::ranges::find(topics, bound.target_topic, &client::TopicInfo::name);
        if (now != topics.end() && home.back.topics.selects(now->name)) {
            home.topics.push_back({now->name, now->id, bound.source_topic});
            continue;
        }
        std::erase_if(there, has);
        const std::string why = now == topics.end()
                                    ? home.link.to.value + " has deleted "
                                    : "link " + home.back.name.value + " does not carry ";
        note(why + bound.target_topic + "; " + home.link.from.value + " keeps it as it is");
    }
    if (!home.topics.empty()) co_return Status{};
    co_return fail(ErrorCode::kInvalidRequest, "no topic of the link is left that could follow");
}

// Into topics of their own at the old writer, each record once.
Task<Result<std::int64_t>> keep(Return& home, Instant deadline) {
    client::Admin admin(home.old_writer);
    SalvageWriter writer(home.old_writer, home.old_writer, "kept." + wreck_name(home.moved));
    if (home.parts.empty() || SEALANE_MUTANT("cut-before-kept")) co_return 0;
    SEALANE_CO_CHECK(co_await writer.join(deadline));
    std::int64_t records = 0;
    for (const SalvagePart& part : home.parts) {
        SEALANE_CO_TRY(
            const auto topic, co_await admin.describe_topic(part.partition.topic, deadline)
        );
        client::NewTopic kept;
        kept.name = kept_topic(home, topic.name);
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
            co_await writer.write(part, kept.name, deadline - home.context.world.now())
        );
        records += some;
    }
    co_return records;
}

std::string plan_text(const Return& home) {
    const std::string& old = home.link.from.value;
    const std::string& now = home.link.to.value;
    std::string text;
    std::int64_t offsets = 0;
    for (const SalvagePart& part : home.parts) {
        offsets += part.to - part.from;
        text += "  " + part.partition.to_string() + ": " + count_text(part.to - part.from) +
                " records, kept in " + kept_topic(home, part.partition.topic) + "\n";
    }
    if (offsets == 0) text = old + " has nothing that " + now + " never got.\n";
    return text + old + " is cut back to where " + now + " took over, and follows it over link " +
           home.back.name.value + ".";
}

Task<Status> look(Return& home, Instant deadline) {
    SEALANE_CO_TRY(LinkEnds there, co_await close_old_writer(home, deadline));
    SEALANE_CO_CHECK(co_await match_topics(home, there, deadline));
    home.common = common_ends(there, home.moved.ends);
    SEALANE_CO_TRY(
        home.cuts,
        co_await check_common_history(home.old_writer, home.new_writer, home.common, deadline)
    );
    constexpr auto kEnd = &kafka::MirrorLinkEnd::end_offset;
    home.cuts_nothing = std::ranges::equal(there, home.cuts, {}, kEnd, kEnd);
    SEALANE_CO_TRY(
        home.parts,
        co_await find_salvage(
            home.old_writer, home.new_writer, home.common, home.moved.bound, deadline
        )
    );
    co_return Status{};
}

// Cuts and follows. Groups are looked at again behind the cut: one may have come meanwhile.
Task<Result<ExitCode>> follow(Return& home, Instant deadline) {
    kafka::AlterMirrorLinkRequest request;
    request.link_name = home.back.name.value;
    request.operation = kafka::kLinkRejoin;
    request.topics = home.topics;
    request.ends = home.cuts;
    for (const kafka::MirrorLinkEnd& end : home.cuts) {
        const TopicPartition partition{end.topic, end.partition_index};
        SEALANE_CO_TRY(const auto leader, co_await home.new_writer.leader(partition, deadline));
        request.source_epoch = std::max(request.source_epoch, leader.epoch);
    }
    SEALANE_CO_CHECK(co_await alter_link(home.pool, home.back, std::move(request), deadline));
    SEALANE_CO_CHECK(co_await lower_groups(home, deadline));
    tell_result(
        home,
        home.link.from.value + " follows " + home.link.to.value + " over link " +
            home.back.name.value
    );
    co_return ExitCode::kOk;
}

Task<Result<ExitCode>> go(Return& home, Instant deadline) {
    SEALANE_CO_TRY(const Stage stage, co_await find_stage(home, deadline));
    if (stage == Stage::kFollows) {
        // With new disks it has begun to follow by itself.
        SEALANE_CO_CHECK(co_await resume_lease(home.pool, home.back, deadline));
        tell_result(home, home.link.from.value + " follows " + home.link.to.value + " already");
        co_return ExitCode::kOk;
    }
    // Everything was kept before the cut began.
    home.common = home.moved.ends;
    if (stage == Stage::kCuts) co_return co_await follow(home, deadline);
    SEALANE_CO_CHECK(co_await look(home, deadline));
    if (home.planned && !home.parts.empty())
        co_return fail(
            ErrorCode::kInvalidRequest, "it has records that " + home.link.to.value + " never got"
        );
    if (!home.planned) {
        note(plan_text(home));
        const auto end = co_await confirm(
            home.context,
            "Let " + home.link.from.value + " follow?",
            "sealane link rejoin '" + home.link.name.value + "' --yes"
        );
        if (end) co_return *end;
    }
    SEALANE_CO_TRY(const Instant limit, command_deadline(home.context));
    SEALANE_CO_CHECK(co_await lower_groups(home, limit));
    SEALANE_CO_TRY(const std::int64_t kept, co_await keep(home, limit));
    if (kept > 0) tell_result(home, count_text(kept) + " records kept");
    SEALANE_CO_CHECK(co_await resume_lease(home.pool, home.back, limit));
    co_return co_await follow(home, limit);
}

Task<Result<ExitCode>> run(
    CommandContext context, ClusterPool& pool, const Link& link, const Link& back, bool planned
) {
    SEALANE_CO_TRY(const Instant deadline, command_deadline(context));
    SEALANE_CO_TRY(client::ClusterClient* const old_writer, pool.get(link.from.value));
    SEALANE_CO_TRY(client::ClusterClient* const new_writer, pool.get(link.to.value));
    SEALANE_CO_TRY(LinkStatus moved, co_await link_state(pool, link, deadline));
    Return home{
        context,
        pool,
        link,
        back,
        *old_writer,
        *new_writer,
        std::move(moved),
        {},
        {},
        {},
        {},
        planned
    };
    co_return co_await go(home, deadline);
}

// The source went on without the target, which is now the old writer and follows over the link
// itself.
Task<Result<ExitCode>> run_closed(
    CommandContext context, ClusterPool& pool, const Link& link, LinkStatus moved
) {
    SEALANE_CO_TRY(const Instant deadline, command_deadline(context));
    SEALANE_CO_TRY(client::ClusterClient* const old_writer, pool.get(link.to.value));
    SEALANE_CO_TRY(client::ClusterClient* const new_writer, pool.get(link.from.value));
    Link there = link;
    std::swap(there.from, there.to);
    moved.bound = moved.closed;
    Return home{
        context, pool, there, link, *old_writer, *new_writer, std::move(moved), {}, {}, {}, {}
    };
    co_return co_await go(home, deadline);
}

Task<Result<ExitCode>> begin(
    CommandContext context, ClusterPool& pool, const Link& link, const Link* back
) {
    SEALANE_CO_TRY(const Instant deadline, command_deadline(context));
    SEALANE_CO_TRY(LinkStatus moved, co_await link_state(pool, link, deadline));
    if (!moved.closed.empty()) co_return co_await run_closed(context, pool, link, std::move(moved));
    const bool follows = !moved.is_taken() && moved.authority_epoch > 0 && !moved.bound.empty() &&
                         (moved.state == "running" || moved.state == "promoting");
    if (follows) {
        if (!context.invocation.json())
            print(link.to.value + " follows " + link.from.value + " already\n");
        co_return ExitCode::kOk;
    }
    if (back != nullptr) co_return co_await run(context, pool, link, *back, false);
    co_return fail(
        ErrorCode::kInvalidRequest,
        "the topology has no replica link from " + link.to.value + " back to " + link.from.value +
            "; add one, let the mirrors run it, and pause it"
    );
}

}  // namespace

Task<Status> follow_planned(
    CommandContext context, ClusterPool& pool, const Link& link, const Link& back
) {
    SEALANE_CO_CHECK(co_await run(context, pool, link, back, true));
    co_return Status{};
}

Task<ExitCode> rejoin(CommandContext context, const Topology& topology, const Link& link) {
    ClusterPool pool = open_pool(context, topology);
    const auto code = co_await begin(context, pool, link, way_back(topology, link));
    co_await pool.stop();
    if (!code) co_return refused(code.error());
    if (*code == ExitCode::kOk && context.invocation.json())
        print_json(boost::json::object{{"link", link.name.value}, {"follows", true}});
    co_return *code;
}

}  // namespace sealane::topology
