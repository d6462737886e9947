// sealane events: the audit logs of all clusters as one timeline.

#include "common/base/text.hpp"
#include "common/config/pair_logs.hpp"
#include "common/config/scalar.hpp"
#include "common/runtime/task_group.hpp"
#include "topology/audit/timeline.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/environment.hpp"
#include "topology/cli/link_choice.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/pair_session.hpp"
#include "topology/cli/time_flag.hpp"
#include "topology/cli/topology_source.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr std::int64_t kMostEventsShown = 100'000;

bool is_side_of(const Pair& pair, const std::string& cluster) {
    return pair.index_of(cluster).has_value();
}

// Changes to a whole cluster, such as its settings and ACLs, concern each of its pairs.
bool concerns_pair(const Pair& pair, const std::string& cluster, const audit::Event& event) {
    if (!event.pair.empty()) return event.pair == pair.name.value;
    const std::string kind = event.action.substr(0, event.action.find('.'));
    if (kind == "link" || kind == "pair" || kind == "witness" || kind == "drill") {
        const std::string name = event.resource.substr(0, event.resource.find('/'));
        const auto has = [&name](const std::array<Text, 2>& links) {
            return std::ranges::count(links, name, &Text::value) > 0;
        };
        return name == pair.name.value || has(pair.links) ||
               (pair.far && (pair.far->link == name || has(pair.far->failback_links)));
    }
    if (!is_side_of(pair, cluster)) return kind == "audit";
    if (kind == "group")
        return event.resource.starts_with(config::PairKey{pair.name.value, ""}.qualified());
    // The resource of topic.replace is a restore.
    return kind != "topic" || event.action == "topic.replace" ||
           pair.topics.selects(event.resource);
}

Result<std::optional<Pair>> pair_of_events(const CommandContext& context) {
    if (!context.invocation.has("pair")) return std::nullopt;
    if (context.invocation.has("bootstrap"))
        return fail(
            ErrorCode::kBadConfig,
            "--pair finds its clusters in the topology; leave out --bootstrap"
        );
    SEALANE_TRY(const Topology topology, command_topology(context));
    SEALANE_TRY(const Pair* const pair, named_pair(topology, context.invocation.text("pair")));
    return *pair;
}

Result<Timeline::Filter> event_filter(const CommandContext& context) {
    const Invocation& invocation = context.invocation;
    Timeline::Filter filter;
    if (!invocation.arguments.empty()) filter.text = invocation.arguments.front();
    const std::int64_t last = invocation.has("last") ? invocation.number("last") : kMostEventsShown;
    if (last < 1 || last > kMostEventsShown)
        return fail(ErrorCode::kBadConfig, concat("--last is 1 to ", kMostEventsShown));
    filter.newest = static_cast<std::size_t>(last);
    SEALANE_TRY(const auto since, past_time_flag(context, "since"));
    if (since) filter.since = *since;
    return filter;
}

std::string timeline_text(const Timeline& timeline) {
    Table table({"TIME", "CLUSTER", "ACTION", "RESULT", "BY", "FROM", "WHAT"});
    for (const auto& [cluster, event] : timeline.entries())
        table.row(event_columns(cluster, event));
    return table.text();
}

ExitCode print_timeline(const Invocation& invocation, const Timeline& timeline) {
    if (invocation.json()) {
        print_json(timeline.json());
    } else {
        print(timeline_text(timeline));
    }
    if (timeline.is_truncated() && !invocation.has("last"))
        note(concat(
            "warning: only the newest ",
            kMostEventsShown,
            " events are shown; export all with: sealane topic consume __sealane_audit --exit"
        ));
    for (const auto& [cluster, why] : timeline.gaps()) {
        // Unless a period or a check was asked for, a gap that has ended is only history.
        const audit::Event* const closed = timeline.closed_gap(cluster);
        if (closed != nullptr && !invocation.has("since") && !invocation.enabled("exit-code")) {
            note(
                "The log of " + cluster + " has had no gap since " + utc_text(closed->time) + " (" +
                closed->details + ")."
            );
        } else {
            note("warning: events of " + cluster + " may be missing: " + why);
        }
    }
    if (timeline.gaps().empty()) return ExitCode::kOk;
    if (!timeline.has_read_any()) return ExitCode::kUnreachable;
    return invocation.enabled("exit-code") ? ExitCode::kUnhealthy : ExitCode::kOk;
}

Task<void> read_events_of(
    ClusterPool& pool, std::string name, Timeline& timeline, Duration timeout
) {
    co_await pool.call({name}, pool.world().now() + timeout);
    if (const Error* why = pool.silent(name))
        co_return timeline.set_unreadable(name, why->to_string());
    co_await timeline.read(name, **pool.get(name), timeout);
}

Task<ExitCode> show_events(CommandContext context) {
    auto filter = event_filter(context);
    const auto deadline = command_deadline(context);
    if (!filter || !deadline) co_return refused(!filter ? filter.error() : deadline.error());
    const Duration timeout = *deadline - context.world.now();
    const auto chosen = pair_of_events(context);
    if (!chosen) co_return refused(chosen.error());
    const std::optional<Pair>& pair = *chosen;
    if (pair) filter->selects = std::bind_front(concerns_pair, *pair);
    Timeline timeline(*filter);
    // SEALANE_CLUSTER must not hide the other sites.
    if (!has_topology(context.invocation) ||
        !flags_to_repeat(context.invocation, {"cluster"}).empty())
        co_return co_await with_cluster(
            context,
            [&](ClusterSession& session) -> Task<Result<ExitCode>> {
                co_await timeline.read(session.name, session.cluster, timeout);
                co_return print_timeline(context.invocation, timeline);
            }
        );
    const auto topology = command_topology(context);
    if (!topology) co_return refused(topology.error());
    ClusterPool pool = open_pool(context, *topology);
    runtime::TaskGroup reads(context.world);
    for (const Cluster& cluster : topology->clusters) {
        const std::string& name = cluster.name.value;
        if (pair && !is_side_of(*pair, name) && (!pair->witness || pair->witness->value != name))
            continue;
        if (cluster.kind == ClusterKind::kKafka) {
            note(cluster.name.value + " is Apache Kafka, which has no audit log");
            continue;
        }
        reads.spawn([&] { return read_events_of(pool, cluster.name.value, timeline, timeout); });
    }
    co_await reads.join();
    co_await pool.stop();
    co_return print_timeline(context.invocation, timeline);
}

}  // namespace

std::vector<CommandSpec> events_commands() {
    return {
        {.words = "events",
         .arguments = "[TEXT]",
         .summary = "Show who changed what, from the audit logs of all clusters",
         .details = "sealane events failover --since=24h\n"
                    "TEXT selects the events that contain it, and `*` in it matches any text. A "
                    "warning names each cluster whose "
                    "log may be incomplete.\n--pair leaves out the topics, groups and links that "
                    "do not belong to the pair.",
         .flags = with_access({"pair", "since", "last", "exit-code"}),
         .arguments_max = 1,
         .body = show_events}
    };
}

}  // namespace sealane::topology
