#include "topology/cli/cluster/pair_setting_forms.hpp"

#include "common/config/pair_settings.hpp"
#include "topology/cli/link_choice.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/pair_session.hpp"
#include "topology/cli/topology_source.hpp"
#include "topology/judge/failed_requests.hpp"
#include "topology/links/pair_status.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;

enum class SettingSites : std::uint8_t { kPrimary, kBoth };

// The standbys come first, so that a change which they refuse does not reach the clients.
Task<Result<std::vector<std::string>>> responding_sites(
    CommandContext context, SettingSites wanted
) {
    for (const char* flag : {"bootstrap", "broker"})
        if (context.invocation.has(flag))
            co_return fail(
                ErrorCode::kBadConfig,
                std::string("--") + flag + " is for one cluster; leave it out, or leave out --pair"
            );
    SEALANE_CO_TRY(const Topology topology, command_topology(context));
    SEALANE_CO_TRY(const Instant deadline, command_deadline(context));
    SEALANE_CO_TRY(const Pair* const pair, named_pair(topology, context.invocation.text("pair")));
    ClusterPool pool = open_pool(context, topology);
    const Text& primary = pair->member((co_await pair_direction(pool, *pair, deadline)).writer());
    std::vector<std::string> sites;
    for (const Text& member : pair->members())
        if (wanted == SettingSites::kBoth && member != primary.value) sites.push_back(member.value);
    sites.push_back(primary.value);
    if (pair->far && wanted == SettingSites::kBoth)
        co_await pool.call({pair->far->cluster.value}, deadline);
    std::optional<Error> error;
    for (const std::string& site : sites)
        if (const Error* silent = pool.silent(site))
            error = Error(
                silent->code(),
                site + " " + failed_contact_text(*silent) +
                    ", so nothing was done: " + silent->detail() +
                    "; to use only the other cluster, replace --pair by --cluster"
            );
    co_await pool.stop();
    if (error) co_return fail(*std::move(error));
    co_return sites;
}

Task<ExitCode> run_at_sites(CommandContext context, CommandBody body, SettingSites wanted) {
    const auto sites = co_await responding_sites(context, wanted);
    if (!sites) co_return refused(sites.error());
    Invocation invocation = context.invocation;
    for (const std::string& site : *sites) {
        invocation.flags["cluster"] = {site};
        const ExitCode code =
            co_await body({context.world, invocation, context.interrupted, context.commit});
        if (code == ExitCode::kOk) continue;
        if (site != sites->front())
            note(sites->front() + " has the change, but " + site + " may not; rerun the command");
        co_return code;
    }
    co_return ExitCode::kOk;
}

CommandSpec with_setting_sites(CommandSpec command, SettingSites wanted) {
    command.flags.emplace_back("pair");
    command.body = [plain = command.body, wanted](CommandContext context) {
        return context.invocation.has("pair") ? run_at_sites(context, plain, wanted)
                                              : plain(context);
    };
    return command;
}

}  // namespace

CommandSpec reading_at_primary(CommandSpec command) {
    return with_setting_sites(std::move(command), SettingSites::kPrimary);
}

CommandSpec changing_both_clusters(CommandSpec command) {
    return with_setting_sites(std::move(command), SettingSites::kBoth);
}

void note_one_sided_change(const ClusterSession& session, const std::vector<std::string>& names) {
    const Invocation& invocation = session.context.invocation;
    if (invocation.has("pair") || invocation.has("broker") || !has_topology(invocation) ||
        std::ranges::none_of(names, config::is_pair_broker_setting))
        return;
    const auto topology = command_topology(session.context);
    if (!topology) return;
    for (const Pair& pair : topology->pairs)
        if (const auto side = pair.index_of(session.name))
            note(
                (pair.far
                     ? "the other members of the pair were not changed; to change all"
                     : pair.clusters.at(1 - *side).value +
                           ", the other cluster of the pair, was not changed; to change both") +
                ", replace --cluster by --pair=" + pair.name.value
            );
}

}  // namespace sealane::topology
