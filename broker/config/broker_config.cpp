#include "broker/config/broker_config.hpp"

#include "common/base/ids.hpp"

#include <algorithm>
#include <charconv>
#include <set>

namespace sealane::broker {

namespace {
bool lists(const std::vector<std::string>& principals, std::string_view principal) {
    return std::ranges::find(principals, principal) != principals.end();
}
}  // namespace

std::string QuorumVoter::to_string() const {
    return std::to_string(id.value) + "@" + endpoint.to_string();
}

Result<QuorumVoter> QuorumVoter::parse(std::string_view text) {
    const std::size_t at = text.find('@');
    const auto wrong = [text] {
        return fail(
            ErrorCode::kBadConfig, "'" + std::string(text) + "' is no voter: write id@host:port"
        );
    };
    if (at == std::string_view::npos) return wrong();
    QuorumVoter voter;
    const char* const end = text.data() + at;
    const auto read = std::from_chars(text.data(), end, voter.id.value);
    if (read.ec != std::errc{} || read.ptr != end || voter.id.value < 0) return wrong();
    auto endpoint = runtime::Endpoint::parse(text.substr(at + 1));
    if (!endpoint || endpoint->host.empty() || endpoint->port == 0) return wrong();
    voter.endpoint = *std::move(endpoint);
    return voter;
}

bool ClusterConfig::has(NodeRole role) const {
    return std::ranges::find(roles, role) != roles.end();
}

bool BrokerConfig::may_use_private_apis(std::string_view principal) const {
    return lists(super_users, principal) || lists(mirror_principals, principal) ||
           authorizer.is_viewer(principal);
}

bool BrokerConfig::may_act_as_broker(std::string_view principal) const {
    return lists(super_users, principal) || lists(cluster.broker_principals, principal);
}

const ListenerConfig& BrokerConfig::inter_broker_listener() const {
    auto found = std::ranges::find(listeners, cluster.inter_broker_listener, &ListenerConfig::name);
    if (found == listeners.end()) {
        found = std::ranges::find_if(listeners, [this](const ListenerConfig& listener) {
            return !is_controller_listener(listener.name);
        });
    }
    return found == listeners.end() ? listeners.front() : *found;
}

const ListenerConfig& BrokerConfig::quorum_listener() const {
    for (const std::string& name : cluster.controller_listeners) {
        const auto found = std::ranges::find(listeners, name, &ListenerConfig::name);
        if (found != listeners.end()) return *found;
    }
    return inter_broker_listener();
}

bool BrokerConfig::is_controller_listener(std::string_view name) const {
    return lists(cluster.controller_listeners, name);
}

bool BrokerConfig::is_node_listener(std::string_view name) const {
    return is_controller_listener(name) || name == inter_broker_listener().name;
}

std::int64_t ClusterConfig::follower_throttle() const {
    constexpr std::int64_t kBalancingRate = 50LL * 1024 * 1024;
    return replication_throttle_bytes == 0 && auto_balance ? kBalancingRate
                                                           : replication_throttle_bytes;
}

bool BrokerConfig::is_only_bootstrap_server() const {
    if (cluster.bootstrap_servers.size() != 1 || listeners.empty()) return false;
    const ListenerConfig& own = quorum_listener();
    return cluster.has(NodeRole::kController) &&
           cluster.bootstrap_servers.front() == own.advertised.value_or(own.address);
}

bool BrokerConfig::has_other_voters() const {
    if (cluster.voters.empty())
        return !cluster.bootstrap_servers.empty() && !is_only_bootstrap_server();
    return std::ranges::any_of(cluster.voters, [this](const QuorumVoter& voter) {
        return voter.id != node_id;
    });
}

namespace {

std::unexpected<Error> bad(std::string text) {
    return fail(ErrorCode::kBadConfig, std::move(text));
}

// Kafka generates 22 characters of base64, and takes any text.
bool is_cluster_id(std::string_view id) {
    constexpr std::size_t kLongest = 255;
    return id.size() <= kLongest &&
           std::ranges::all_of(id, [](char c) { return c > ' ' && c <= '~'; });
}

bool is_wildcard(const runtime::Endpoint& at) {
    return at.host == "0.0.0.0" || at.host == "::";
}

// Kafka writes listeners as NAME://host:port; here an address is host:port alone.
Status check_host(const std::string& what, const runtime::Endpoint& at) {
    const auto mark = at.host.find("://");
    if (mark != std::string::npos) {
        return bad(
            what + " is " + at.to_string() + ": write it without " + at.host.substr(0, mark + 3)
        );
    }
    if (at.host.find_first_of("/ ") == std::string::npos) return {};
    return bad(what + " is " + at.to_string() + ": '" + at.host + "' is no host");
}

// An address that others connect to.
Status check_reachable(const std::string& what, const runtime::Endpoint& at) {
    SEALANE_CHECK(check_host(what, at));
    if (is_wildcard(at)) {
        return bad(
            what + " is " + at.to_string() +
            ", which stands for every address of a machine: name the one to connect to"
        );
    }
    if (at.host.empty() || at.port == 0)
        return bad(what + " needs the host and port that clients connect to");
    return {};
}

Status check_voters(const BrokerConfig& config) {
    std::set<BrokerId> ids;
    for (const QuorumVoter& voter : config.cluster.voters) {
        if (!ids.insert(voter.id).second) {
            return bad(
                "controller.quorum.voters names node " + std::to_string(voter.id.value) + " twice"
            );
        }
        if (config.cluster.voters.size() == 1) continue;
        SEALANE_CHECK(check_reachable(
            "controller.quorum.voters: node " + std::to_string(voter.id.value), voter.endpoint
        ));
    }
    const bool votes = ids.contains(config.node_id);
    if (votes && !config.cluster.has(NodeRole::kController)) {
        return bad("this node is in controller.quorum.voters: add controller to process.roles");
    }
    const bool alone = votes && ids.size() == 1;
    if (config.cluster_id.empty() && !alone) {
        return bad(
            "cluster.id is needed with controller.quorum.voters: set the same id on every node "
            "(the one that Kafka takes from kafka-storage format or CLUSTER_ID)"
        );
    }
    return {};
}

Status check_bootstrap_servers(const BrokerConfig& config) {
    const std::string key = "controller.quorum.bootstrap.servers";
    if (!config.cluster.voters.empty() || !config.has_other_voters()) return {};
    std::set<runtime::Endpoint> seen;
    for (const runtime::Endpoint& server : config.cluster.bootstrap_servers) {
        SEALANE_CHECK(check_reachable("a server in " + key, server));
        if (server.host.contains('@'))
            return bad(key + " names " + server.to_string() + ": write host:port, without an id");
        if (!seen.insert(server).second)
            return bad(key + " names " + server.to_string() + " twice");
    }
    if (!config.cluster_id.empty()) return {};
    return bad("cluster.id is needed with " + key + ": set the same id on every node");
}

Status check_node_listeners(const BrokerConfig& config) {
    // A node that is only a controller names the inter-broker listener of the brokers.
    if (!config.cluster.has(NodeRole::kBroker)) return {};
    const std::string& name = config.cluster.inter_broker_listener;
    if (!name.empty() && config.inter_broker_listener().name != name) {
        return bad("inter.broker.listener.name is '" + name + "', which is no listener");
    }
    const std::string& chosen = config.inter_broker_listener().name;
    if (!config.is_controller_listener(chosen)) return {};
    return bad(
        "listener " + chosen +
        " is in controller.listener.names, so it serves no records: a broker needs another "
        "listener for clients and as inter.broker.listener.name"
    );
}

Status check_cluster(const BrokerConfig& config) {
    const ClusterConfig& cluster = config.cluster;
    if (cluster.roles.empty()) return bad("process.roles: name broker, controller, or both");
    if (!cluster.voters.empty()) SEALANE_CHECK(check_voters(config));
    SEALANE_CHECK(check_bootstrap_servers(config));
    if (!config.has_other_voters() && !cluster.has(NodeRole::kController)) {
        return bad(
            "a node without the role controller needs controller.quorum.voters or "
            "controller.quorum.bootstrap.servers"
        );
    }
    SEALANE_CHECK(check_node_listeners(config));
    SEALANE_CHECK(check_pairs(config));
    if (cluster.session_timeout < cluster.heartbeat_interval * 2) {
        return bad("broker.session.timeout.ms must be at least twice broker.heartbeat.interval.ms");
    }
    if (cluster.default_replication_factor == 0 || cluster.default_replication_factor < -1) {
        return bad("default.replication.factor must be -1 or at least 1");
    }
    return {};
}

Status check_sasl(const ListenerConfig& listener) {
    const SaslConfig& sasl = *listener.sasl;
    const auto wrong = [&listener](std::string text) {
        return bad("listener " + listener.name + ": sasl: " + std::move(text));
    };
    const auto offers = [&sasl](SaslMechanism mechanism) {
        return std::ranges::find(sasl.mechanisms, mechanism) != sasl.mechanisms.end();
    };
    if (sasl.mechanisms.empty()) return wrong("enabled.mechanisms needs at least one");
    if (std::set(sasl.mechanisms.begin(), sasl.mechanisms.end()).size() != sasl.mechanisms.size()) {
        return wrong("enabled.mechanisms names a mechanism twice");
    }
    const bool has_users =
        !sasl.plain_users_file.empty() || sasl.passwords.contains(SaslMechanism::kPlain);
    if (offers(SaslMechanism::kPlain) != has_users) {
        return wrong("PLAIN and plain.users.file go together: name both or neither");
    }
    if (offers(SaslMechanism::kOauthBearer) != sasl.oauth.has_value()) {
        return wrong("OAUTHBEARER and the section oauthbearer go together: write both or neither");
    }
    if (offers(SaslMechanism::kGssapi) != sasl.kerberos.has_value())
        return wrong("GSSAPI and the section kerberos go together: write both or neither");
    if (sasl.oauth && (sasl.oauth->jwks_file.empty() == sasl.oauth->jwks_url.empty() ||
                       sasl.oauth->issuer.empty() || sasl.oauth->audience.empty() ||
                       sasl.oauth->principal_claim.empty())) {
        return wrong("oauthbearer needs issuer, audience, and either jwks.file or jwks.url");
    }
    return {};
}

// Nodes prove who they are with certificates, unless server.properties gives them a login.
Status check_security(const BrokerConfig& config) {
    for (const ListenerConfig& listener : config.listeners) {
        if (listener.sasl) SEALANE_CHECK(check_sasl(listener));
    }
    const bool has_sasl = config.inter_broker_listener().sasl || config.quorum_listener().sasl;
    if (has_sasl && !config.cluster.to_brokers) {
        return bad(
            "the listener of the cluster's nodes (inter.broker.listener.name, or the first) cannot "
            "have sasl: nodes use certificates"
        );
    }
    if (!config.authorizer.enabled) return {};
    // A plain controller listener beside client listeners that all authenticate is usual in Kafka.
    const auto admits_anonymous_clients = [&config](const ListenerConfig& listener) {
        using Auth = runtime::TlsIdentity::ClientAuth;
        const bool asks =
            listener.sasl || (listener.tls && listener.tls->client_auth == Auth::kRequired);
        return !asks && !config.is_controller_listener(listener.name);
    };
    if (!config.cluster.controller_listeners.empty() &&
        std::ranges::none_of(config.listeners, admits_anonymous_clients))
        return {};
    for (const auto* list :
         {&config.super_users, &config.mirror_principals, &config.cluster.broker_principals}) {
        if (lists(*list, "User:ANONYMOUS")) {
            return bad(
                "with an authorizer User:ANONYMOUS must not be in super.users, broker.principals "
                "or "
                "mirror.principals: everybody on a plain listener is that"
            );
        }
    }
    return {};
}

Status check_listener(const ListenerConfig& listener) {
    const std::string name = "listener " + listener.name + ": ";
    if (!listener.address.is_unix() && listener.address.host.empty()) {
        return bad(name + "address needs a host, such as 0.0.0.0:9092");
    }
    SEALANE_CHECK(check_host(name + "address", listener.address));
    if (listener.advertised) return check_reachable(name + "advertised", *listener.advertised);
    if (is_wildcard(listener.address)) {
        return bad(
            name + "listens on every address; say with 'advertised' which one clients connect to"
        );
    }
    return {};
}

// The value and its bounds, which limit what single groups may be given.
struct Bounded {
    std::string_view what;  // "session.timeout"
    std::int32_t value;
    std::int32_t least;
    std::int32_t most;
};

Status check_bounded(const Bounded& each) {
    const std::string key = "group.consumer." + std::string(each.what) + ".ms";
    if (each.least <= each.value && each.value <= each.most) return {};
    return bad(
        key + " is " + std::to_string(each.value) + ", which is not between group.consumer.min." +
        std::string(each.what) + ".ms (" + std::to_string(each.least) +
        ") and group.consumer.max." + std::string(each.what) + ".ms (" + std::to_string(each.most) +
        ")"
    );
}

Status check_consumer_groups(const ConsumerGroupOptions& options) {
    SEALANE_CHECK(check_bounded(
        {"session.timeout",
         options.session_timeout_ms,
         options.min_session_timeout_ms,
         options.max_session_timeout_ms}
    ));
    SEALANE_CHECK(check_bounded(
        {"heartbeat.interval",
         options.heartbeat_interval_ms,
         options.min_heartbeat_interval_ms,
         options.max_heartbeat_interval_ms}
    ));
    if (options.heartbeat_interval_ms >= options.session_timeout_ms)
        return bad(
            "group.consumer.heartbeat.interval.ms must be less than "
            "group.consumer.session.timeout.ms, or every member is taken for dead"
        );
    if (options.assignors.empty())
        return bad("group.consumer.assignors needs at least one of uniform and range");
    std::set<std::string> names;
    for (const std::string& name : options.assignors) {
        if (name != "uniform" && name != "range")
            return bad(
                "group.consumer.assignors names '" + name + "'; there are uniform and range"
            );
        if (!names.insert(name).second)
            return bad("group.consumer.assignors names " + name + " twice");
    }
    return {};
}

std::string directory_prefix(std::string_view path) {
    std::string prefix;
    for (const char letter : std::string(path) + "/")
        if (letter != '/' || !prefix.ends_with('/')) prefix += letter;
    return prefix;
}

Status check_log_dirs(const BrokerConfig& config) {
    constexpr std::size_t kMostDirectories = 64;
    const std::vector<std::string> all = config.log_dirs();
    if (all.size() > kMostDirectories) return bad("log.dirs may name at most 64 directories");
    for (const std::string& one : all) {
        for (const std::string& other : all) {
            if (&one != &other && directory_prefix(other).starts_with(directory_prefix(one)))
                return bad(
                    "log.dirs names " + one + " and " + other +
                    ", which overlap: name one directory on each disk"
                );
        }
    }
    return {};
}

}  // namespace

bool is_same_directory(std::string_view one, std::string_view other) {
    return directory_prefix(one) == directory_prefix(other);
}

bool DisksConfig::is_cordoned(std::string_view path) const {
    return std::ranges::any_of(cordoned, [path](const std::string& one) {
        return one == "*" || is_same_directory(one, path);
    });
}

std::vector<std::string> BrokerConfig::log_dirs() const {
    return disks.log_dirs.empty() && !log_dir.empty() ? std::vector{log_dir} : disks.log_dirs;
}

Status resolve(BrokerConfig& config) {
    constexpr std::string_view kStandard =
        "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
    AuthorizerConfig& authorizer = config.authorizer;
    for (const std::string& viewer : authorizer.viewers)
        if (!viewer.starts_with("User:") || config.may_act_as_broker(viewer) ||
            lists(config.mirror_principals, viewer))
            return bad(
                "sealane.viewer.principals has '" + viewer +
                "': write User:NAME, and name no super user, broker or mirror"
            );
    const std::string& name = authorizer.class_name;
    authorizer.enabled = name == kStandard || name == "StandardAuthorizer";
    if (!authorizer.enabled && !name.empty()) {
        return bad(
            "authorizer.class.name '" + name + "' is not known here: write " +
            std::string(kStandard)
        );
    }
    if (authorizer.allow_without_acl && !authorizer.enabled) {
        config.ignored_keys.emplace_back("allow.everyone.if.no.acl.found");
    }
    SEALANE_TRY(config.principal_rules, identity::PrincipalRules::parse(config.principal_mapping));
    return {};
}

Status validate(const BrokerConfig& config) {
    if (config.node_id.value < 0) return bad("node.id must not be negative");
    if (config.log_dir.empty()) return bad("log.dir is needed: the directory of the data");
    SEALANE_CHECK(check_log_dirs(config));
    if (!is_cluster_id(config.cluster_id)) {
        return bad("cluster.id must be at most 255 printable ASCII characters without spaces");
    }
    if (config.listeners.empty()) return bad("listeners needs at least one");
    std::set<std::string> names;
    for (const ListenerConfig& listener : config.listeners) {
        if (listener.name.empty()) return bad("every listener needs a name");
        if (!names.insert(listener.name).second) {
            return bad("two listeners are named " + listener.name);
        }
        SEALANE_CHECK(check_listener(listener));
    }
    if (config.tls_protocols.empty()) return bad("ssl.enabled.protocols needs at least one");
    if (config.num_partitions < 1) return bad("num.partitions must be at least 1");
    const double ratio = config.topic_defaults.min_cleanable_dirty_ratio;
    if (!(ratio >= 0 && ratio <= 1)) {
        return bad("log.cleaner.min.cleanable.ratio must be from 0 to 1");
    }
    if (const Status fits = check_together(config.topic_defaults); !fits)
        return bad("defaults of topics: " + fits.error().detail());
    if (config.tier.is_required && !config.tier.has_store())
        return bad(
            "remote.log.storage.system.enable=true needs sealane.tier.url, because Kafka's storage "
            "plugins cannot run here"
        );
    SEALANE_CHECK(check_cluster(config));
    SEALANE_CHECK(check_security(config));
    SEALANE_CHECK(check_consumer_groups(config.group_consumer));
    for (const auto* list :
         {&config.super_users, &config.mirror_principals, &config.cluster.broker_principals}) {
        for (const std::string& principal : *list) {
            if (!principal.starts_with("User:")) {
                return bad("'" + principal + "' is no principal: write User:NAME");
            }
        }
    }
    return {};
}

}  // namespace sealane::broker
