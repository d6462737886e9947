#include "topology/cli/pair_session.hpp"

#include "topology/base/suggested_command.hpp"
#include "topology/cli/environment.hpp"
#include "topology/cli/link_choice.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/topology_source.hpp"
#include "topology/links/pair_identities.hpp"
#include "topology/links/pair_status.hpp"

#include <boost/json/object.hpp>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr std::size_t kMostImportedUsers = 1000;

// `session` applies to the pair's entries, and `primary` to the cluster's own.
using PairBody = std::function<
    Task<Result<ExitCode>>(ClusterSession& session, client::ClusterClient& primary, const Pair&)>;

Task<Result<ExitCode>> run_at_primary(
    const CommandContext& context, ClusterPool& pool, const Pair& pair, const PairBody& body
) {
    SEALANE_CO_TRY(const Instant deadline, command_deadline(context));
    const PairDirection now = co_await pair_direction(pool, pair, deadline);
    const std::string& name = pair.member(now.writer()).value;
    const std::string& standby = pair.member(now.far_writes ? now.primary : 1 - now.primary).value;
    if (const Error* silent = pool.silent(name)) co_return fail(silent->in("its primary " + name));
    SEALANE_CO_TRY(client::ClusterClient* const primary, pool.get(name));
    SEALANE_CO_CHECK(co_await standby_has_identities(*primary, pair, deadline));
    client::ClusterClient of_pair(context.world, for_pair_identities(primary->options(), pair));
    CommandFlags access = flags_to_repeat(context.invocation, {"topology", "home"});
    access.insert(access.begin(), {"pair", pair.name.value});
    ClusterSession session{
        context, "pair " + pair.name.value, flags_text(access), of_pair, deadline, access
    };
    const Result<ExitCode> code = co_await body(session, *primary, pair);
    co_await of_pair.stop();
    if (code && !(co_await standby_has_identities(*primary, pair, deadline)).value_or(false))
        note(
            "warning: " + standby +
            " has not confirmed the pair's latest users, ACLs and quotas. It gets them when it is "
            "connected, and a failover before that loses the changes; see: " +
            SuggestedCommand{"status", {pair.name.value}}.text()
        );
    co_return code;
}

Task<ExitCode> with_pair_identities(CommandContext context, std::string name, PairBody body) {
    const auto topology = command_topology(context);
    if (!topology) co_return refused(topology.error());
    const auto pair = named_pair(*topology, name);
    if (!pair) co_return refused(pair.error());
    ClusterPool pool = open_pool(context, *topology);
    const Result<ExitCode> code = co_await run_at_primary(context, pool, **pair, body);
    co_await pool.stop();
    co_return code ? *code : refused(code.error().in("pair " + name));
}

Task<Result<ExitCode>> import_into_pair(
    ClusterSession& session, client::ClusterClient& primary, const Pair& pair
) {
    const Invocation& invocation = session.context.invocation;
    const std::vector<std::string> users(
        invocation.arguments.begin() + 1, invocation.arguments.end()
    );
    SEALANE_CO_TRY(
        const ImportedIdentities imported,
        co_await import_identities(primary, session.cluster, pair, users, session.deadline)
    );
    if (invocation.json()) {
        print_json(boost::json::object{
            {"pair", pair.name.value},
            {"users", imported.users},
            {"acls", imported.acls},
            {"quotas", imported.quotas}
        });
    } else {
        print(
            "imported " + std::to_string(imported.users) + " SCRAM user(s), " +
            std::to_string(imported.acls) + " ACL(s) and " + std::to_string(imported.quotas) +
            " quota(s) into " + session.name + "\n"
        );
    }
    co_return ExitCode::kOk;
}

}  // namespace

Result<const Pair*> named_pair(const Topology& topology, const std::string& name) {
    if (const Pair* pair = topology.find_pair(name)) return pair;
    std::string names;
    for (const Pair& pair : topology.pairs) names += (names.empty() ? "" : ", ") + pair.name.value;
    return fail(
        ErrorCode::kBadConfig,
        "no pair '" + name + "'; the topology has " + (names.empty() ? "none" : names)
    );
}

Task<ExitCode> with_cluster_or_pair(CommandContext context, ClusterBody body) {
    const Invocation& invocation = context.invocation;
    if (!invocation.has("pair")) co_return co_await with_cluster(context, std::move(body));
    if (invocation.has("bootstrap"))
        co_return refused(
            {ErrorCode::kBadConfig,
             "--pair finds the primary in the topology; leave out --bootstrap"}
        );
    co_return co_await with_pair_identities(
        context,
        invocation.text("pair"),
        [&body](ClusterSession& session, client::ClusterClient&, const Pair&) {
            return body(session);
        }
    );
}

bool warn_if_pair_ignores_acls(const ClusterSession& session) {
    const Invocation& invocation = session.context.invocation;
    if (!invocation.has("pair")) return false;
    const auto topology = command_topology(session.context);
    const Pair* const pair = topology ? topology->find_pair(invocation.text("pair")) : nullptr;
    if (pair == nullptr || pair->acls) return false;
    note(
        "warning: the ACLs of pair " + pair->name.value +
        " have no effect until the topology file gives it `acls: true`; until then, those of its "
        "primary cluster apply"
    );
    return true;
}

CommandSpec pair_import_command() {
    return {
        .words = "pair import",
        .arguments = "PAIR USER ...",
        .summary = "Copy users of a pair's primary to the pair, with their ACLs and quotas",
        .details =
            "Applications then keep their passwords when they move to the pair's addresses. It "
            "copies the ACLs of\n"
            "these users and of User:* that concern the pair. Name a certificate by its subject, "
            "as in CN=app,O=shop.\n"
            "The copies are independent: later changes to the cluster's users do not reach the "
            "pair.",
        .flags = {"topology"},
        .arguments_min = 2,
        .arguments_max = kMostImportedUsers + 1,
        .body =
            [](CommandContext context) {
                return with_pair_identities(
                    context, context.invocation.arguments.front(), import_into_pair
                );
            }
    };
}

}  // namespace sealane::topology
