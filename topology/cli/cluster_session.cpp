#include "topology/cli/cluster_session.hpp"

#include "common/config/pair_logs.hpp"
#include "common/config/problems.hpp"
#include "common/config/scalar.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/cli/client_file.hpp"
#include "topology/cli/completion.hpp"
#include "topology/cli/environment.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/topology_source.hpp"
#include "topology/model/quorum.hpp"

#include <boost/algorithm/string/erase.hpp>

#include <algorithm>
#include <cstdlib>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr std::string_view kKafkaPort = "9092";
constexpr std::string_view kLocalBroker = "127.0.0.1:9092";
// A suggestion is not worth a long wait.
constexpr Duration kLookForNames = 2s;

Result<ChosenCluster> from_bootstrap(const Invocation& invocation) {
    ChosenCluster chosen;
    chosen.is_default = !invocation.has("bootstrap");
    chosen.name = chosen.is_default ? std::string(kLocalBroker) : invocation.text("bootstrap");
    chosen.access_flags = flags_to_repeat(
        invocation,
        {"tls-ca",
         "tls-cert",
         "tls-key",
         "sasl-mechanism",
         "sasl-user",
         "sasl-secret-file",
         "sasl-service-name",
         "command-config"}
    );
    chosen.access_flags.insert(chosen.access_flags.begin(), {"bootstrap", chosen.name});
    for (std::string address :
         chosen.is_default ? std::vector{chosen.name} : invocation.list("bootstrap")) {
        if (!address.contains(':') || address.ends_with(']'))
            address.append(":").append(kKafkaPort);
        SEALANE_TRY(chosen.options.bootstrap.emplace_back(), runtime::Endpoint::parse(address));
    }
    if (invocation.has("tls-ca") || invocation.has("tls-cert") || invocation.has("tls-key")) {
        if (!invocation.has("tls-ca")) {
            return fail(
                ErrorCode::kBadConfig, "TLS needs --tls-ca=FILE, the certificate authority to trust"
            );
        }
        runtime::TlsIdentity identity;
        identity.domain = "command line";
        identity.ca_file = invocation.text("tls-ca");
        identity.certificate_file = invocation.text("tls-cert");
        identity.key_file = invocation.text("tls-key");
        chosen.options.tls = identity;
    }
    SEALANE_TRY(chosen.options.sasl, sasl_options(invocation));
    return chosen;
}

Error which_cluster(const Topology& topology, const Invocation& invocation) {
    const std::string typed = invocation.text("cluster");
    std::vector<std::string_view> known;
    std::string names;
    for (const Cluster& cluster : topology.clusters) {
        known.push_back(cluster.name.value);
        names += (names.empty() ? "" : ", ") + cluster.name.value;
    }
    if (topology.find_pair(typed) != nullptr)
        return {
            ErrorCode::kBadConfig,
            typed + " is a pair; use --pair=" + typed +
                " for its topics and groups, or name one of " + names
        };
    if (!typed.empty())
        return {
            ErrorCode::kBadConfig,
            "no cluster '" + typed + "' in " + topology.file + "; " + config::suggest(typed, known)
        };
    std::string pairs;
    for (const Pair& pair : topology.pairs)
        pairs +=
            (pairs.empty()
                 ? "; for a pair's topics, groups and users, --pair=NAME (or SEALANE_PAIR), one of "
                 : ", ") +
            pair.name.value;
    if (invocation.words.starts_with("cluster ")) pairs.clear();
    return {
        ErrorCode::kBadConfig,
        "which cluster? --cluster=NAME (or SEALANE_CLUSTER), one of " + names + pairs +
            "; for another broker, -b HOST:PORT (or SEALANE_BOOTSTRAP)"
    };
}

bool has_listener_at(const Cluster& cluster, const std::vector<runtime::Endpoint>& endpoints) {
    const auto is_named = [&endpoints](const auto& address) {
        return std::ranges::any_of(endpoints, [&address](const runtime::Endpoint& endpoint) {
            return endpoint.host == address.host && endpoint.port == address.port;
        });
    };
    for (const Broker& broker : cluster.brokers)
        for (const Listener& listener : broker.listeners) {
            const auto& address = listener.advertised ? listener.advertised : listener.address;
            if (address && is_named(*address)) return true;
        }
    return std::ranges::any_of(cluster.bootstrap, is_named);
}

// --bootstrap overrides the flags that choose from a topology, and scripts rely on that. It is
// refused only where the command would certainly do something else than those flags say.
Status check_overridden_flags(const Invocation& invocation, const ChosenCluster& chosen) {
    const CommandFlags ignored = flags_to_repeat(invocation, {"topology", "cluster", "listener"});
    if (!invocation.has("bootstrap") || ignored.empty()) return {};
    const auto is_typed = [&ignored](std::string_view flag) {
        return std::ranges::find(ignored, flag, &CommandFlag::name) != ignored.end();
    };
    if (is_typed("listener") && invocation.text("listener") == "tls" && !chosen.options.tls)
        return fail(
            ErrorCode::kBadConfig,
            "with --bootstrap, --listener=tls does not turn on TLS; add --tls-ca=FILE"
        );
    const char* const variable = std::getenv("SEALANE_TOPOLOGY");
    const std::string file = variable != nullptr && !invocation.has("topology")
                                 ? variable
                                 : topology_file(invocation).value_or("");
    if (is_typed("cluster") && !file.empty()) {
        const auto topology = load_topology(file);
        const auto& addresses = chosen.options.bootstrap;
        const Cluster* const named =
            topology ? topology->find_cluster(invocation.text("cluster")) : nullptr;
        if (named != nullptr && !has_listener_at(*named, addresses))
            for (const Cluster& other : topology->clusters)
                if (has_listener_at(other, addresses))
                    return fail(
                        ErrorCode::kBadConfig,
                        "--bootstrap names cluster " + other.name.value + ", but --cluster names " +
                            named->name.value + "; remove one of the two flags"
                    );
    }
    note("warning: using " + chosen.name + "; --bootstrap overrides " + flags_text(ignored));
    return {};
}

// Without this, a command that was given no cluster would retry until its timeout.
Task<Status> check_local_broker(ClusterSession& session) {
    const Invocation& invocation = session.context.invocation;
    if (invocation.has("watch") || invocation.has("exit-when-healthy")) co_return Status{};
    const auto open = co_await session.cluster.any_connection(session.deadline);
    if (open) co_return Status{};
    co_return fail(
        open.error().code(),
        "no cluster was named, and the local broker does not answer (" + open.error().detail() +
            ").\nName a cluster with -b HOST:PORT, SEALANE_BOOTSTRAP or --topology=FILE, or start "
            "the demo: sealane demo up"
    );
}

// Adds "did you mean" to the error about a topic or group that does not exist.
Task<Error> with_nearest_name(ClusterSession& session, Error error) {
    const bool is_group = error.code() == ErrorCode::kGroupIdNotFound;
    if (!is_group && error.code() != ErrorCode::kUnknownTopicOrPartition) co_return error;
    const Invocation& invocation = session.context.invocation;
    std::vector<std::string> typed = invocation.list(is_group ? "group" : "topic");
    if (invocation.words.starts_with(is_group ? "group " : "topic "))
        typed.insert(typed.end(), invocation.arguments.begin(), invocation.arguments.end());
    auto names = co_await names_in_cluster(
        session.cluster, is_group ? "GROUP" : "TOPIC", session.context.world.now() + kLookForNames
    );
    // The user of a pair knows its groups without their prefix.
    if (const std::string prefix = pair_prefix(invocation); is_group && !prefix.empty()) {
        std::erase_if(names, [&](const std::string& name) { return !name.starts_with(prefix); });
        for (auto* const list : {&names, &typed})
            for (std::string& name : *list) boost::algorithm::erase_first(name, prefix);
        error = Error(error.code(), boost::algorithm::erase_all_copy(error.detail(), prefix));
    }
    for (const std::string& name : typed) {
        const std::string near = config::nearest(name, {names.begin(), names.end()});
        if (!near.empty() && near != name && error.detail().contains(name))
            co_return Error(error.code(), error.detail() + "; did you mean '" + near + "'?");
    }
    // Other producers create a missing topic, so their users expect that here too.
    if (invocation.words == "topic produce" && std::ranges::count(names, typed.front()) == 0)
        co_return Error(
            error.code(),
            error.detail() +
                "; to create it, run: " + session.line_of({"topic create", {typed.front()}})
        );
    co_return error;
}

}  // namespace

std::string pair_prefix(const Invocation& invocation) {
    return invocation.has("pair") ? config::PairKey{invocation.text("pair"), ""}.qualified() : "";
}

Result<std::optional<client::SaslOptions>> sasl_options(const Invocation& invocation) {
    const bool any = invocation.has("sasl-mechanism") || invocation.has("sasl-user") ||
                     invocation.has("sasl-secret-file");
    if (!any) return std::nullopt;
    const auto mechanism = identity::sasl_mechanism(invocation.text("sasl-mechanism"));
    if (!mechanism) {
        return fail(
            ErrorCode::kBadConfig,
            "--sasl-mechanism is PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER or GSSAPI"
        );
    }
    client::SaslOptions options;
    options.mechanism = *mechanism;
    options.user = invocation.text("sasl-user");
    options.secret_file = invocation.text("sasl-secret-file");
    if (invocation.has("sasl-service-name"))
        options.kerberos_service = invocation.text("sasl-service-name");
    if (mechanism == client::SaslMechanism::kGssapi) return options;
    const bool has_user = !options.user.empty();
    if (options.secret_file.empty() && invocation.has("command-config")) {
        SEALANE_TRY(options.secret, password_in_client_file(invocation.text("command-config")));
    }
    if ((options.secret_file.empty() && options.secret.empty()) ||
        has_user == (*mechanism == client::SaslMechanism::kOauthBearer)) {
        return fail(
            ErrorCode::kBadConfig,
            "SASL needs --sasl-secret-file, and also --sasl-user unless the mechanism is "
            "OAUTHBEARER"
        );
    }
    return options;
}

std::vector<std::string> with_access(std::vector<std::string> own) {
    for (const char* name :
         {"topology",
          "cluster",
          "listener",
          "bootstrap",
          "tls-ca",
          "tls-cert",
          "tls-key",
          "sasl-mechanism",
          "sasl-user",
          "sasl-secret-file",
          "sasl-service-name",
          "command-config"}) {
        own.emplace_back(name);
    }
    return own;
}

Result<ChosenCluster> choose_cluster(const Invocation& invocation) {
    if (!has_topology(invocation)) return from_bootstrap(invocation);
    const auto file = topology_file(invocation);
    if (!file)
        return fail(
            ErrorCode::kBadConfig,
            "--cluster and --listener need --topology=FILE; without one, name the brokers with -b "
            "HOST:PORT or SEALANE_BOOTSTRAP"
        );
    SEALANE_TRY(const Topology topology, load_topology(*file));
    const bool is_only = !invocation.has("cluster") && topology.clusters.size() == 1;
    const Cluster* const cluster =
        is_only ? &topology.clusters.front() : topology.find_cluster(invocation.text("cluster"));
    if (cluster == nullptr) return fail(which_cluster(topology, invocation));
    std::optional<ListenerSecurity> security;
    if (invocation.has("listener")) {
        const std::string wanted = invocation.text("listener");
        if (wanted != "plain" && wanted != "tls") {
            return fail(ErrorCode::kBadConfig, "--listener is plain or tls, not '" + wanted + "'");
        }
        security = wanted == "tls" ? ListenerSecurity::kTls : ListenerSecurity::kPlain;
    }
    SEALANE_TRY(auto options, client_options(topology, *cluster, security));
    CommandFlags access =
        flags_to_repeat(invocation, {"listener", invocation.has("topology") ? "topology" : "home"});
    access.insert(access.begin(), {"cluster", cluster->name.value});
    return ChosenCluster{
        cluster->name.value,
        std::move(options),
        std::move(access),
        declared_brokers(topology, cluster->name.value)
    };
}

bool has_topology(const Invocation& invocation) {
    if (invocation.has("bootstrap")) return false;
    return invocation.has("topology") || invocation.has("cluster") || invocation.has("listener") ||
           demo_home(invocation).exists();
}

Result<Instant> command_deadline(const CommandContext& context) {
    const auto span = config::parse_duration(context.invocation.text("timeout"));
    if (!span) return fail(span.error().in("--timeout"));
    return context.world.now() + *span;
}

Task<ExitCode> with_cluster(CommandContext context, ClusterBody body, Patience patience) {
    auto chosen = choose_cluster(context.invocation);
    if (chosen) {
        const Status agreed = check_overridden_flags(context.invocation, *chosen);
        if (!agreed) chosen = fail(agreed.error());
    }
    const auto deadline = command_deadline(context);
    if (!chosen || !deadline) {
        print_error(!chosen ? chosen.error() : deadline.error());
        co_return ExitCode::kUsage;
    }
    chosen->options.connect_timeout = ResponseTimeout(chosen->options.connect_timeout);
    if (patience == Patience::kLittle) have_little_patience(chosen->options);
    client::ClusterClient cluster(context.world, std::move(chosen->options));
    ClusterSession session{
        context,
        chosen->name,
        flags_text(chosen->access_flags),
        cluster,
        *deadline,
        chosen->access_flags,
        chosen->declared_brokers
    };
    Status answers{};
    if (chosen->is_default) answers = co_await check_local_broker(session);
    Result<ExitCode> code = ExitCode::kOk;
    if (!answers) code = fail(answers.error());
    if (answers) code = co_await body(session);
    if (!code) code = fail(co_await with_nearest_name(session, code.error()));
    co_await cluster.stop();
    if (code) co_return *code;
    print_error(code.error().in(chosen->name));
    co_return exit_code_for(code.error());
}

}  // namespace sealane::topology
