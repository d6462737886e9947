#include "topology/cli/topics/origins_command.hpp"

#include "common/identity/certificate_facts.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/link_choice.hpp"
#include "topology/cli/output.hpp"
#include "topology/links/topic_origins.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr Duration kOriginsPollEvery = 1s;
constexpr ResponseTimeout kOriginsReadTimeout{15s};

Result<WallTime> awaited_time(const std::string& text, WallTime now) {
    if (text == "now") return now;
    if (const auto time = config::parse_time(text)) return *time;
    return fail(
        ErrorCode::kBadConfig,
        "--wait-until is now, or a time such as 2026-12-01T00:00+09:00, not '" + text + "'"
    );
}

Task<Result<TopicOrigins>> read_chosen_origins(
    const Invocation& invocation, ClusterPool& pool, OriginDetail detail, Instant deadline
) {
    SEALANE_CO_TRY(
        TopicOrigins origins,
        co_await read_topic_origins(
            pool, invocation.text("cluster"), invocation.arguments.front(), detail, deadline
        )
    );
    for (const std::string& name : invocation.list("skip")) {
        if (std::ranges::count(origins.sites, name, &SiteProgress::site) == 0)
            co_return fail(
                ErrorCode::kBadConfig, "--skip: " + name + " is not a site of " + origins.topic
            );
        origins.skipped.insert(name);
    }
    if (std::ranges::all_of(origins.sites, [&origins](const SiteProgress& site) {
            return site.is_relay() || origins.skipped.contains(site.site);
        }))
        co_return fail(ErrorCode::kBadConfig, "--skip leaves no site");
    co_return origins;
}

// The first few of the sites that are not complete until `time`.
std::string late_sites_text(const TopicOrigins& origins, WallTime time) {
    constexpr std::int64_t kMostNamed = 5;
    std::string text;
    std::int64_t count = 0;
    for (const SiteProgress& site : origins.sites)
        if (site.until_ms < time.ms && !origins.skipped.contains(site.site) &&
            ++count <= kMostNamed)
            text += (text.empty() ? "" : ", ") + site.site;
    return count > kMostNamed ? text + " and " + count_text(count - kMostNamed) + " more" : text;
}

// Returns the last state when it is complete or the deadline has passed. Once the first read has
// succeeded, it outlasts outages of the cluster.
Task<Result<TopicOrigins>> await_completeness(
    const CommandContext& context, ClusterPool& pool, WallTime time, Instant deadline
) {
    const auto read = [&](OriginDetail detail) {
        return read_chosen_origins(
            context.invocation, pool, detail, context.world.now() + kOriginsReadTimeout
        );
    };
    auto origins = co_await read(OriginDetail::kCompleteness);
    // The links may be about to create the topic.
    const Instant grace = std::min(deadline, context.world.now() + kOriginsReadTimeout);
    while (!origins && origins.error().code() == ErrorCode::kUnknownTopicOrPartition &&
           context.world.now() < grace && !context.interrupted()) {
        co_await context.world.sleep(kOriginsPollEvery);
        origins = co_await read(OriginDetail::kCompleteness);
    }
    if (!origins) co_return origins;
    std::string shown;
    while (!context.interrupted()) {
        const bool is_over = context.world.now() >= deadline;
        if (is_over || (origins && origins->complete_until_ms() >= time.ms)) {
            origins = co_await read(OriginDetail::kAll);
            if (is_over || (origins && origins->complete_until_ms() >= time.ms)) co_return origins;
        }
        const std::string state = origins
                                      ? "waiting for " + late_sites_text(*origins, time) +
                                            "; to leave out a lost site or region, pass --skip=NAME"
                                      : "retrying: " + origins.error().to_string();
        if (std::exchange(shown, state) != state && !context.invocation.enabled("quiet"))
            note(state);
        co_await context.world.sleep(kOriginsPollEvery);
        origins = co_await read(OriginDetail::kCompleteness);
    }
    co_return fail(Error::stopped());
}

Task<Result<ExitCode>> report_origins(const CommandContext& context, ClusterPool& pool) {
    const Invocation& invocation = context.invocation;
    if (!invocation.has("cluster"))
        co_return fail(
            ErrorCode::kBadConfig, "name the cluster that has the aggregate topic with --cluster"
        );
    SEALANE_CO_TRY(const Instant deadline, command_deadline(context));
    WallTime time{kafka::kNeverComplete};
    TopicOrigins origins;
    if (invocation.has("wait-until")) {
        SEALANE_CO_TRY(time, awaited_time(invocation.text("wait-until"), context.world.wall()));
        time.ms = std::max<std::int64_t>(time.ms, 0);
        SEALANE_CO_TRY(
            origins,
            co_await await_completeness(
                context, pool, time, invocation.has("timeout") ? deadline : Instant::never()
            )
        );
    } else {
        SEALANE_CO_TRY(
            origins, co_await read_chosen_origins(invocation, pool, OriginDetail::kAll, deadline)
        );
    }
    if (invocation.json()) {
        print_json(topic_origins_json(origins));
    } else {
        print(topic_origins_text(origins, context.world.wall()));
    }
    if (origins.complete_until_ms() >= time.ms) co_return ExitCode::kOk;
    co_return fail(
        ErrorCode::kDeadlineExceeded,
        "not complete until " + identity::to_utc_text(time) + ": " +
            late_sites_text(origins, time) + "; wait longer, or leave a site out with --skip=SITE"
    );
}

Task<ExitCode> show_origins(CommandContext context) {
    const auto topology = command_topology(context);
    if (!topology) co_return refused(topology.error());
    ClusterPool pool(context.world, *topology);
    const auto code = co_await report_origins(context, pool);
    co_await pool.stop();
    if (context.interrupted()) co_return ExitCode::kInterrupted;
    co_return code ? *code : refused(code.error());
}

}  // namespace

CommandSpec origins_command() {
    return {
        .words = "topic origins",
        .arguments = "TOPIC",
        .summary = "Show what each site has delivered to a topic, and until when",
        .details =
            "sealane topic origins sales --cluster=hub --wait-until=2026-12-01T00:00Z "
            "--timeout=6h\n"
            "A site is complete until a time when all records that it had acknowledged by then "
            "have arrived,\n"
            "or are known to be lost or filtered. ARRIVED counts records. --wait-until waits "
            "for every site,\n"
            "without limit unless --timeout is given, and then exits with 4. A cluster on the way "
            "is a site too,\n"
            "unless its links set sealane.relay.only there.",
        .flags = {"topology", "cluster", "wait-until", "skip"},
        .arguments_min = 1,
        .arguments_max = 1,
        .body = show_origins
    };
}

}  // namespace sealane::topology
