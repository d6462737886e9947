#include "topology/cli/client_config_command.hpp"

#include "topology/cli/link_choice.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/pair_session.hpp"
#include "topology/model/pair.hpp"
#include "topology/plan/pair_client_config.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

namespace sealane::topology {
namespace {

using runtime::Task;

Result<ClientLibrary> chosen_client_library(const Invocation& invocation) {
    const std::string name = invocation.arguments.size() > 1 ? invocation.arguments[1] : "java";
    if (name == "java") return ClientLibrary::kJava;
    if (name == "librdkafka") return ClientLibrary::kLibrdkafka;
    return fail(ErrorCode::kBadConfig, "no settings for '" + name + "'; write java or librdkafka");
}

Task<ExitCode> print_pair_client_config(CommandContext context) {
    const auto topology = command_topology(context);
    if (!topology) co_return refused(topology.error());
    const auto& words = context.invocation.arguments;
    const auto pair = named_pair(*topology, words.front());
    if (!pair) co_return refused(pair.error());
    const auto library = chosen_client_library(context.invocation);
    if (!library) co_return refused(library.error());
    const std::string properties = pair_client_config(*topology, **pair, *library);
    if (context.invocation.json()) {
        boost::json::array dns;
        for (const DnsName& one : dns_names_of(*topology, **pair))
            dns.push_back(boost::json::object{
                {"name", one.name},
                {"hosts", boost::json::array(one.hosts.begin(), one.hosts.end())}
            });
        print_json(boost::json::object{
            {"bootstrap", pair_bootstrap(*topology, **pair)},
            {"properties", properties},
            {"dns", std::move(dns)}
        });
    } else {
        print(properties);
    }
    co_return ExitCode::kOk;
}

Task<ExitCode> print_cluster_client_config(CommandContext context) {
    const auto topology = command_topology(context);
    if (!topology) co_return refused(topology.error());
    const auto library = chosen_client_library(context.invocation);
    if (!library) co_return refused(library.error());
    const auto& words = context.invocation.arguments;
    const auto properties =
        cluster_client_config(*topology, words.front(), *library, words.size() > 2 ? words[2] : "");
    if (!properties) co_return refused(properties.error());
    if (context.invocation.json()) {
        print_json(boost::json::object{{"properties", *properties}});
    } else {
        print(*properties);
    }
    co_return ExitCode::kOk;
}

}  // namespace

CommandSpec pair_client_config_command() {
    return {
        .words = "pair client-config",
        .arguments = "PAIR [java|librdkafka]",
        .summary = "Print the settings that applications need for a pair",
        .details =
            "Prints a properties file with the addresses of both clusters, the TLS and SASL "
            "settings, and shorter\n"
            "timeouts. If the pair has `clients.names`, a comment lists the DNS records "
            "to create. Other libraries\n"
            "need only the addresses, the TLS files and the login.",
        .flags = {"topology"},
        .arguments_min = 1,
        .arguments_max = 2,
        .body = print_pair_client_config
    };
}

CommandSpec cluster_client_config_command() {
    return {
        .words = "cluster client-config",
        .arguments = "CLUSTER [java|librdkafka] [LISTENER]",
        .summary = "Print the settings that applications need for a cluster",
        .details =
            "It prefers a listener with SASL, then with TLS, and then one that the brokers do not "
            "use.",
        .flags = {"topology"},
        .arguments_min = 1,
        .arguments_max = 3,
        .body = print_cluster_client_config
    };
}

}  // namespace sealane::topology
