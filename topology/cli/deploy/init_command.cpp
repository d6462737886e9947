// sealane topology init: a first topology file from host names.

#include "topology/base/suggested_command.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/name_value.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/question.hpp"
#include "topology/model/parse.hpp"
#include "topology/plan/starter_file.hpp"
#include "topology/rules/rules.hpp"

#include <filesystem>
#include <fstream>
#include <sstream>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr const char* kInitExample =
    "sealane topology init pair east=e1,e2,e3 west=w1,w2,w3 third=t1";
constexpr const char* kKubernetesExample =
    "sealane topology init pair east=3 west=3 third=1 --kubernetes";

std::vector<std::string> host_list(std::string text) {
    std::ranges::replace(text, ',', ' ');
    std::istringstream words(text);
    std::vector<std::string> hosts;
    for (std::string host; words >> host;) hosts.push_back(host);
    return hosts;
}

// Returns null after the last cluster that this kind has.
const char* role_to_ask_for(const Starter& starter) {
    const std::size_t known = starter.sites.size();
    const auto next_of = [known](const std::vector<const char*>& roles) {
        return known < roles.size() ? roles[known] : nullptr;
    };
    if (starter.kind == "pair")
        return next_of({"the primary", "the standby", "the witness (empty for a manual failover)"});
    if (starter.kind == "replica") return next_of({"the primary", "the standby"});
    if (starter.kind == "kafka") return next_of({"the source", "the target"});
    if (starter.kind == "cluster") return next_of({"the cluster"});
    if (starter.kind == "regions")
        return "the next cluster (the sites, two regions, the global cluster; empty to finish)";
    return starter.kind == "aggregate"
               ? "the next cluster (the last one is the target; empty to finish)"
               : nullptr;
}

Task<Status> ask_for_sites(CommandContext context, Starter& starter) {
    if (!can_ask())
        co_return fail(
            ErrorCode::kBadConfig, std::string("name the hosts, as in: ") + kInitExample
        );
    if (starter.kind.empty()) {
        SEALANE_CO_TRY(
            starter.kind,
            co_await ask_for_text(
                context,
                "What do you set up: pair, replica, aggregate, regions, kafka or cluster? [pair]"
            )
        );
        if (starter.kind.empty()) starter.kind = "pair";
    }
    while (const char* const role = role_to_ask_for(starter)) {
        SEALANE_CO_TRY(
            const std::string name,
            co_await ask_for_text(context, std::string("Name of ") + role + ":")
        );
        if (name.empty()) break;
        const bool may_be_kafka = starter.kind == "kafka" || starter.kind == "aggregate";
        SEALANE_CO_TRY(
            const std::string hosts,
            co_await ask_for_text(
                context,
                "Hosts of " + name + (may_be_kafka ? " (HOST:PORT for Apache Kafka):" : ":")
            )
        );
        StarterSite& site = starter.sites.emplace_back(StarterSite{name, host_list(hosts)});
        if (!site.is_kafka() || context.invocation.enabled("plaintext-kafka")) continue;
        SEALANE_CO_TRY(
            site.mirror_host, co_await ask_for_text(context, "Host for the mirror of " + name + ":")
        );
    }
    co_return Status{};
}

Task<Result<Starter>> read_starter(CommandContext context) {
    const Invocation& invocation = context.invocation;
    Starter starter{invocation.arguments.empty() ? "" : invocation.arguments.front()};
    for (std::size_t i = 1; i < invocation.arguments.size(); ++i) {
        SEALANE_CO_TRY(const auto site, parse_name_value(invocation.arguments[i]));
        starter.sites.push_back({site.first, host_list(site.second)});
    }
    starter.on_kubernetes = invocation.enabled("kubernetes");
    starter.dns_domain = invocation.text("dns-domain");
    if (starter.sites.empty() && starter.on_kubernetes)
        co_return fail(
            ErrorCode::kBadConfig, std::string("name the sites, as in: ") + kKubernetesExample
        );
    if (starter.sites.empty()) SEALANE_CO_CHECK(co_await ask_for_sites(context, starter));
    if (invocation.has("far-standby")) {
        SEALANE_CO_TRY(const auto site, parse_name_value(invocation.text("far-standby")));
        starter.sites.push_back({site.first, host_list(site.second)});
        starter.has_far_standby = true;
    }
    for (const std::string& text : invocation.list("mirror")) {
        SEALANE_CO_TRY(const auto mirror, parse_name_value(text));
        const auto site = std::ranges::find(starter.sites, mirror.first, &StarterSite::name);
        if (site == starter.sites.end() || !site->mirror_host.empty())
            co_return fail(
                ErrorCode::kBadConfig,
                "--mirror=" + text + ": name one of the clusters, and each only once"
            );
        site->mirror_host = mirror.second;
    }
    if (invocation.has("pair")) starter.pair = invocation.text("pair");
    if (invocation.has("topics")) {
        starter.topics = invocation.list("topics");
        if (std::ranges::all_of(starter.topics, [](const auto& name) { return name.empty(); }))
            co_return fail(
                ErrorCode::kBadConfig, "--topics is empty: name topics or patterns, or leave it out"
            );
    }
    starter.kafka_has_tls = !invocation.enabled("plaintext-kafka");
    co_return starter;
}

Task<Status> write_starter(CommandContext context) {
    const std::string file =
        context.invocation.has("to") ? context.invocation.text("to") : "topology.yaml";
    if (std::filesystem::exists(file))
        co_return fail(
            ErrorCode::kBadConfig, file + " exists and is kept; name another file with --to=FILE"
        );
    SEALANE_CO_TRY(const Starter starter, co_await read_starter(context));
    SEALANE_CO_TRY(const std::string text, starter_file(starter));
    SEALANE_CO_TRY(const Topology topology, parse_topology(text, file));
    const Findings findings = judge(topology);
    for (const Finding& finding : findings) note(to_string(finding, file));
    if (has_errors(findings)) co_return fail(ErrorCode::kBadConfig, file + " was not written");
    for (const Cluster& cluster : topology.clusters)
        if (cluster.brokers.size() == 2)
            note(
                "warning: " + cluster.name.value +
                " has two brokers; a cluster needs three to survive the loss of any one host"
            );
    std::ofstream out(file);
    out << text;
    out.close();
    if (!out) co_return fail(ErrorCode::kIo, "cannot write " + file);
    const SuggestedCommand deploy =
        starter.on_kubernetes ? SuggestedCommand{"topology render", {file}, {{"to", "releases"}}}
                              : SuggestedCommand{"topology apply", {file}};
    note(
        "Wrote " + file + ". Review it, and then run:\n  " +
        SuggestedCommand{"domain init", {file}}.text({}) + "\n  " + deploy.text({})
    );
    co_return Status{};
}

Task<ExitCode> init_topology(CommandContext context) {
    const Status written = co_await write_starter(context);
    co_return written ? ExitCode::kOk : refused(written.error());
}

}  // namespace

std::vector<CommandSpec> init_commands() {
    return {
        {.words = "topology init",
         .arguments = "[pair|replica|aggregate|regions|kafka|cluster] [NAME=HOSTS ...]",
         .summary = "Write a first topology.yaml from host names",
         .details = std::string(kInitExample) + "\n" + kKubernetesExample +
                    "\nA pair has a primary, a standby and optionally a witness, which makes it "
                    "synchronous with automatic\n"
                    "failover. `replica` takes a primary and a standby, and joins them with a "
                    "replica link in each\n"
                    "direction; you move the applications yourself. `aggregate` takes the sources "
                    "and then the target.\n"
                    "`kafka` is like `replica`, with Apache Kafka as the source or the target.\n"
                    "`regions` takes the sites, then two regions that each aggregate them all, and "
                    "a global cluster.\n"
                    "Hosts with ports are an existing Apache Kafka cluster, which needs --mirror. "
                    "Without hosts, the\n"
                    "command asks for them.",
         .flags =
             {"to",
              "pair",
              "far-standby",
              "topics",
              "mirror",
              "plaintext-kafka",
              "kubernetes",
              "dns-domain"},
         .arguments_max = 100,
         .body = init_topology}
    };
}

}  // namespace sealane::topology
