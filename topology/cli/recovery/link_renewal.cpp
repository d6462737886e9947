#include "topology/cli/recovery/link_renewal.hpp"

#include "topology/cli/recovery/confirmed_plan.hpp"
#include "topology/cli/recovery/tunnels.hpp"
#include "topology/links/written_side.hpp"
#include "topology/recovery/renewal.hpp"
#include "topology/recovery/source_renewal.hpp"
#include "topology/report/link_report.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;

Task<Result<ExitCode>> report_renewal(
    const LinkSession& session, std::string success, const SourceRenewal* renewal = nullptr
) {
    SEALANE_CO_TRY(
        const LinkStatus status,
        co_await await_renewed_link(
            session.context.operation(), session.pool, session.link, renewal, session.deadline()
        )
    );
    if (status.verdict == LinkHealth::kPaused)
        success = "is paused; to continue, run: " + session.command("resume");
    session.tell("link " + session.name + " " + success);
    if (session.context.invocation.json()) print_json(link_status_json({status}));
    co_return ExitCode::kOk;
}

bool is_same_renewal(const SourceRenewal& confirmed, const SourceRenewal& now) {
    const auto decisions = [](SourceRenewal plan) {
        for (ResumePoint& point : plan.resumed) {
            if (point.goes_back()) point.before->next = kNoOffset;
            point.uncertain = std::min<std::int64_t>(point.uncertain, 1);
        }
        return renewal_text(plan);
    };
    return decisions(confirmed) == decisions(now);
}

Task<Result<ExitCode>> renew_aggregate(const LinkSession& session) {
    const auto& arguments = session.context.invocation.arguments;
    const auto topic = arguments.size() > 1 ? std::optional(arguments[1]) : std::nullopt;
    SuggestedCommand again{"link renew", arguments};
    if (session.context.invocation.enabled("yes")) again.flags.push_back({"yes"});
    if (!session.context.invocation.has("address-map"))
        SEALANE_CO_CHECK(
            co_await check_source_behind_nat(session.pool, session.link, again, session.deadline())
        );
    const auto make_plan = [&] {
        return plan_source_renewal(session.pool, session.link, topic, session.timeout);
    };
    SEALANE_CO_TRY(SourceRenewal plan, co_await make_plan());
    session.tell(
        renewal_text(plan) + (plan.changes_primary()
                                  ? plan.link.to.value + " keeps all its records."
                                  : "No position changes: " + plan.link.from.value +
                                        " shows no sign of a replacement or restore.")
    );
    const auto end = co_await confirm_plan<SourceRenewal>(
        session.context, "Renew link " + session.name + "?", plan, make_plan, is_same_renewal
    );
    if (end) co_return *end;
    SEALANE_CO_CHECK(co_await run_source_renewal(session.pool, plan, session.timeout));
    for (const std::string& standby : plan.outdated_standbys)
        SEALANE_CO_CHECK(co_await renew_standby(session.pool, plan, standby, session.deadline()));
    co_return co_await report_renewal(session, "is replicating", &plan);
}

}  // namespace

Task<Result<ExitCode>> renew_link(const LinkSession& session) {
    if (session.link.kind == LinkKind::kGroups)
        co_return fail(
            ErrorCode::kInvalidRequest,
            "a groups link accepts a replaced cluster by itself, and needs no renewal"
        );
    if (session.link.kind == LinkKind::kAggregate) co_return co_await renew_aggregate(session);
    if (session.context.invocation.arguments.size() < 2) {
        print_error(
            {ErrorCode::kBadConfig,
             "renewing a replica link deletes a copy, so name its topic: " +
                 session.command("renew") + " TOPIC"}
        );
        co_return ExitCode::kUsage;
    }
    const std::string& topic = session.context.invocation.arguments.at(1);
    const Link link = co_await written_side(session.pool, session.link, session.deadline());
    SEALANE_CO_TRY(
        OldCopy copy, co_await plan_renewal(session.pool, link, topic, session.deadline())
    );
    if (!session.context.invocation.enabled("yes")) {
        print_error(
            {ErrorCode::kBadConfig,
             "this gives up: " + given_up(link, copy) + "; to do it: " +
                 SuggestedCommand{"link renew", {session.name, topic}, {{"yes"}}}.text()}
        );
        co_return ExitCode::kUsage;
    }
    SEALANE_CO_CHECK(
        co_await run_renewal(session.pool, link, topic, std::move(copy), session.deadline())
    );
    co_return co_await report_renewal(session, "replicates the recreated topic " + topic + " now");
}

}  // namespace sealane::topology
