// sealane console: the page for browsers.

#include "common/telemetry/admin_server.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/link_choice.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/topology_source.hpp"
#include "topology/console/console_guard.hpp"
#include "topology/console/console_pages.hpp"
#include "topology/deploy/certificates/domain_keys.hpp"

#include <boost/json/serialize.hpp>

#include <filesystem>

namespace sealane::topology {
namespace {

using runtime::Task;
using telemetry::HttpRequest;

constexpr Duration kLook = 100ms;
constexpr Duration kFileEvery = 2s;
// The page runs its own scripts and asks its own server, nothing else.
constexpr const char* kPolicy =
    "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; "
    "base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

// Where the console serves, and for whom.
struct Serving {
    telemetry::AdminOptions options;
    ConsoleGuard guard;
};

// A topology file goes before --bootstrap, which may come from the environment. With neither, and
// no demo, the cluster is the broker on this machine.
bool shows_one_cluster(const Invocation& invocation) {
    return invocation.arguments.empty() && !invocation.has("topology") && !has_topology(invocation);
}

// A topology without a file for the cluster at --bootstrap, whose brokers are discovered.
Result<Topology> bootstrap_topology(const Invocation& invocation, ConsoleContext& console) {
    SEALANE_TRY(ChosenCluster chosen, choose_cluster(invocation));
    have_little_patience(chosen.options);
    console.bootstrap = std::move(chosen.options);
    console.bootstrap_flags = {{"bootstrap", chosen.name}};
    for (const std::string& flag : with_access())
        if ((flag.starts_with("tls-") || flag.starts_with("sasl-")) && invocation.has(flag))
            console.bootstrap_flags.push_back({flag, invocation.text(flag)});
    Topology topology;
    topology.name.value = "Sealane";
    Cluster& cluster = topology.clusters.emplace_back();
    cluster.name.value = chosen.name.substr(0, chosen.name.find(','));
    cluster.kind = ClusterKind::kKafka;
    return topology;
}

Status log_in_by(const Topology& topology, const std::string& name, Serving& serving) {
    if (topology.file.empty())
        return fail(
            ErrorCode::kBadConfig, "--login needs the domains of a topology file: --topology=FILE"
        );
    const Domain* domain = topology.find_domain(name);
    if (domain == nullptr) return fail(ErrorCode::kBadConfig, "the topology has no domain " + name);
    const IdentityFiles own = role_identity(*domain, kConsoleRole);
    for (const std::string& file : {own.certificate, own.key})
        if (!std::filesystem::exists(file))
            return fail(
                ErrorCode::kBadConfig,
                "no " + file + "; issue it on this machine: sealane domain issue " + name + " " +
                    kConsoleRole
            );
    serving.options.tls = runtime::TlsIdentity{
        .domain = name,
        .ca_file = own.ca,
        .certificate_file = own.certificate,
        .key_file = own.key,
        // Whoever has none is told what is missing.
        .client_auth = runtime::TlsIdentity::ClientAuth::kRequested
    };
    auto& principals = serving.guard.principals.emplace();
    principals.insert(operator_identity(*domain).principal);
    principals.insert(domain->admins.begin(), domain->admins.end());
    serving.guard.viewers = std::set(domain->viewers.begin(), domain->viewers.end());
    return {};
}

Result<Serving> plan_serving(const CommandContext& context, const Topology& topology) {
    Serving serving;
    SEALANE_TRY(
        serving.options.address, runtime::Endpoint::parse(context.invocation.text("listen"))
    );
    serving.options.headers = {
        {"Content-Security-Policy", kPolicy},
        {"Referrer-Policy", "no-referrer"},
        {"Cross-Origin-Resource-Policy", "same-origin"}
    };
    serving.guard.key = context.world.random_uuid().to_string();
    std::string& origin = serving.guard.public_origin = context.invocation.text("public-url");
    if (origin.ends_with('/')) origin.pop_back();
    const bool is_origin = (origin.starts_with("https://") || origin.starts_with("http://")) &&
                           std::ranges::count(origin, '/') == 2;
    if (!origin.empty() && !is_origin)
        return fail(
            ErrorCode::kBadConfig, "--public-url has no path, as in https://console.example.com"
        );
    const std::string login = context.invocation.text("login");
    if (!login.empty()) {
        SEALANE_CHECK(log_in_by(topology, login, serving));
    } else if (!is_loopback(serving.options.address.host)) {
        return fail(
            ErrorCode::kBadConfig,
            "the console shows everything that the operator may see, so on any address but "
            "loopback it needs TLS and a login. --login=DOMAIN admits browsers that present that "
            "domain's operator certificate. Or keep it on loopback and open a tunnel from the "
            "other machine: ssh -L 9600:127.0.0.1:9600 HOST"
        );
    }
    return serving;
}

// Until Ctrl-C (nothing), or the file says something else.
Task<std::optional<Topology>> until_changed(
    CommandContext context, const Topology& topology, ConsolePages& pages
) {
    std::string known = read_text_file(topology.file).value_or("");
    Instant next = context.world.now() + kFileEvery;
    while (!context.interrupted()) {
        co_await context.world.sleep(kLook);
        if (context.world.now() < next) continue;
        next = context.world.now() + kFileEvery;
        auto text = read_text_file(topology.file);
        if (!text || *text == known) continue;
        known = *std::move(text);
        auto changed = load_topology(topology.file);
        if (changed) co_return *std::move(changed);
        note(
            "warning: the console keeps the previous topology, with its admins and viewers: " +
            changed.error().detail()
        );
        pages.note_mistake(changed.error());
    }
    co_return std::nullopt;
}

Task<ExitCode> console(CommandContext context) {
    ConsoleContext shown{context.operation(), demo_home(context.invocation)};
    auto topology = shows_one_cluster(context.invocation)
                        ? bootstrap_topology(context.invocation, shown)
                        : argument_topology(context);
    if (!topology) co_return refused(topology.error());
    auto serving = plan_serving(context, *topology);
    if (!serving) co_return refused(serving.error());
    const ConsoleGuard& guard = serving->guard;
    const telemetry::MetricRegistry no_metrics;
    bool announced = false;
    while (true) {
        ConsolePages pages(shown, *topology);
        // Causes and findings name commands too, which are pasted into other shells.
        set_command_place(pages.command_place());
        telemetry::AdminServer server(context.world, no_metrics, serving->options);
        server.set_guard([&guard](const HttpRequest& request, const runtime::Peer& peer) {
            return guard.refuse(request, peer);
        });
        pages.serve_on(server);
        // Who has logged in need not have seen what was printed.
        if (guard.principals)
            server.handle("/v1/key", [&guard](const HttpRequest&) {
                return telemetry::json_response(
                    boost::json::serialize(boost::json::object{{"key", guard.key}})
                );
            });
        const auto bound = co_await server.start();
        if (!bound) co_return refused(bound.error().in("--listen"));
        serving->options.address = *bound;
        pages.start();
        if (!announced) {
            print(
                (guard.principals ? "https://" : "http://") + bound->to_string() +
                "/#key=" + guard.key + "\n"
            );
            note("Press Ctrl-C to stop it.");
        }
        announced = true;
        auto changed = co_await until_changed(context, *topology, pages);
        co_await pages.stop();
        co_await server.stop();
        if (!changed) co_return ExitCode::kOk;
        *topology = *std::move(changed);
        if (!guard.principals) continue;
        if (const Status known = log_in_by(*topology, context.invocation.text("login"), *serving);
            !known)
            co_return refused(known.error().in("the changed topology no longer fits --login"));
    }
}

}  // namespace

std::vector<CommandSpec> console_commands() {
    return {
        {.words = "console",
         .arguments = "[FILE]",
         .summary = "Serve the web console, a live view of clusters and links",
         .details = "Shows replication lag, partitions, groups, records and drills to browsers on "
                    "this machine, as far\n"
                    "as the operator's certificates permit. The console can pause and resume a "
                    "link and start a\n"
                    "rehearsal, each confirmed by typing the link's name. It changes nothing else. "
                    "GET /v1/state\n"
                    "returns the overview as JSON. With --bootstrap and no topology file, it shows "
                    "one cluster.",
         .flags =
             {"topology",
              "listen",
              "login",
              "public-url",
              "bootstrap",
              "tls-ca",
              "tls-cert",
              "tls-key",
              "sasl-mechanism",
              "sasl-user",
              "sasl-secret-file",
              "sasl-service-name"},
         .arguments_min = 0,
         .arguments_max = 1,
         .body = console},
    };
}

}  // namespace sealane::topology
