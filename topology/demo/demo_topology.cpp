#include "topology/demo/demo_topology.hpp"

#include "common/config/yaml.hpp"
#include "common/config/yaml_text.hpp"
#include "topology/demo/shipped_topology.hpp"

#include <algorithm>
#include <arpa/inet.h>
#include <cstdlib>
#include <filesystem>
#include <netinet/in.h>
#include <set>
#include <sys/socket.h>
#include <unistd.h>

namespace sealane::topology {
namespace {

using config::Node;
using config::scalar_node;
using config::set_entry;

// Whether a listener could be opened there now; `port` 0 asks the system for one, which is
// returned.
std::uint16_t usable_port(std::uint16_t port) {
    const int descriptor = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (descriptor < 0) return 0;
    const int yes = 1;
    setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    address.sin_port = htons(port);
    socklen_t length = sizeof address;
    auto* generic = reinterpret_cast<sockaddr*>(&address);
    const bool works =
        bind(descriptor, generic, length) == 0 && getsockname(descriptor, generic, &length) == 0;
    close(descriptor);
    return works ? ntohs(address.sin_port) : std::uint16_t{0};
}

class PortPlan {
 public:
    // `wanted` when it is free, else one that is as far from round, else any; never the same twice.
    Result<std::string> address(std::uint16_t wanted) {
        for (std::uint16_t step = 0; step < kSteps; ++step) {
            const auto ask = static_cast<std::uint16_t>(wanted + step * kStep);
            if (!taken_.contains(ask) && usable_port(ask) != 0) return take(ask);
        }
        while (true) {
            const std::uint16_t got = usable_port(0);
            if (got == 0) return fail(ErrorCode::kAddressInUse, "no free port on 127.0.0.1");
            if (!taken_.contains(got)) return take(got);
        }
    }

 private:
    static constexpr std::uint16_t kSteps = 9;
    static constexpr std::uint16_t kStep = 100;
    std::string take(std::uint16_t port) {
        taken_.insert(port);
        return "127.0.0.1:" + std::to_string(port);
    }
    std::set<std::uint16_t> taken_;
};

constexpr std::uint16_t kFirstPort = 19'092;
constexpr std::uint16_t kPortsBetweenClusters = 10'000;
// Brokers of several are killed and started again while clients knock: their ports lie below those
// that the system gives to outgoing connections, so that none takes a dead broker's port.
constexpr std::uint16_t kPortsBetweenSharedClusters = 1'000;
constexpr std::uint16_t kLastSharedPort = 30'000;

Node* child(Node& node, std::string_view key) {
    for (auto& entry : node.entries) {
        if (entry.key == key) return &entry.value;
    }
    return nullptr;
}

bool is_plain(const Node& listener) {
    const Node* security = listener.find("tls");
    return security != nullptr && security->scalar == "none";
}

Status drop_plain_listeners(Node& broker, const std::string& cluster) {
    Node* listeners = child(broker, "listeners");
    if (listeners == nullptr) return {};  // what a broker gets that names none is TLS
    std::erase_if(listeners->items, is_plain);
    if (!listeners->items.empty()) return {};
    return fail(
        ErrorCode::kBadConfig,
        "--tls-only: a broker of cluster " + cluster + " has no TLS listener; give it one"
    );
}

Status complete_broker(Node& broker, std::uint16_t first_port, PortPlan& ports) {
    std::uint16_t port = first_port;
    if (broker.find("listeners") == nullptr) {
        // The default listener is written out, because it needs an address too.
        Node listeners = config::sequence_node();
        set_entry(listeners.items.emplace_back(config::mapping_node()), "name", scalar_node("tls"));
        set_entry(broker, "listeners", std::move(listeners));
    }
    if (Node* listeners = child(broker, "listeners")) {
        for (Node& listener : listeners->items) {
            // Plain listeners get the round number, TLS the next, as people know it from Kafka.
            const bool plain = is_plain(listener);
            if (listener.find("address") != nullptr) continue;
            SEALANE_TRY(
                std::string address,
                ports.address(static_cast<std::uint16_t>(plain ? port : port + 1))
            );
            set_entry(listener, "address", scalar_node(std::move(address)));
        }
    }
    if (broker.find("admin") == nullptr) {
        SEALANE_TRY(std::string address, ports.address(static_cast<std::uint16_t>(port + 2)));
        set_entry(broker, "admin", scalar_node(std::move(address)));
    }
    return {};
}

// The pairs that a cluster is in.
std::vector<std::string> demo_pairs_of(const Node& tree, const std::string& cluster) {
    std::vector<std::string> names;
    const Node* pairs = tree.find("pairs");
    if (pairs == nullptr) return names;
    for (const Node& pair : pairs->items) {
        const Node* name = pair.find("name");
        const Node* clusters = pair.find("clusters");
        if (name == nullptr || clusters == nullptr) continue;
        const Node* far = pair.find("far_standby");
        if (std::ranges::count(clusters->items, cluster, &Node::scalar) > 0 ||
            (far != nullptr && far->scalar == cluster))
            names.push_back(name->scalar);
    }
    return names;
}

// A pair has one port for all brokers of a cluster, and here they share a machine.
Status add_pair_listeners(
    Node& broker, const std::vector<std::string>& pairs, std::uint16_t port, PortPlan& ports
) {
    if (pairs.empty() || broker.find("pair_listeners") != nullptr) return {};
    Node listeners = config::sequence_node();
    for (const std::string& pair : pairs) {
        Node& listener = listeners.items.emplace_back(config::mapping_node());
        SEALANE_TRY(std::string address, ports.address(port++));
        set_entry(listener, "pair", scalar_node(pair));
        set_entry(listener, "address", scalar_node(std::move(address)));
    }
    set_entry(broker, "pair_listeners", std::move(listeners));
    return {};
}

// The cluster's first port, behind that of the cluster before it.
std::uint16_t next_first_port(std::uint16_t before, bool shared) {
    if (shared) {
        const auto next = static_cast<std::uint16_t>(before + kPortsBetweenSharedClusters);
        return next > kLastSharedPort ? std::uint16_t{kFirstPort + 500} : next;
    }
    const auto next = static_cast<std::uint16_t>(
        before - before % 10'000 + kPortsBetweenClusters + kFirstPort % 10'000
    );
    return next > 50'000 ? std::uint16_t{kFirstPort + 100} : next;
}

// One broker of the file becomes `count`: ids count on from its own, racks a, b, c in turn.
void multiply_broker(Node& cluster, Node& brokers, std::int32_t count) {
    const Node model = brokers.items.front();
    const Node* id = model.find("id");
    const Node* place = cluster.find("datacenter");
    const int first = id == nullptr ? 1 : std::atoi(id->scalar.c_str());
    brokers.items.clear();
    for (std::int32_t i = 0; i < count; ++i) {
        Node broker = model;
        set_entry(broker, "id", scalar_node(std::to_string(first + i)));
        const std::string rack(1, static_cast<char>('a' + i % 3));
        if (count > 1 && model.find("rack") == nullptr) {
            set_entry(
                broker, "rack", scalar_node(place == nullptr ? rack : place->scalar + "-" + rack)
            );
        }
        brokers.items.push_back(std::move(broker));
    }
}

// The demo runs a broker on this machine for each of a cluster's `hosts`.
void replace_hosts(Node& cluster) {
    const Node* const hosts = cluster.find("hosts");
    if (hosts == nullptr || cluster.find("brokers") != nullptr) return;
    Node brokers = config::sequence_node();
    for (std::size_t id = 1; id <= hosts->items.size(); ++id)
        set_entry(
            brokers.items.emplace_back(config::mapping_node()),
            "id",
            scalar_node(std::to_string(id))
        );
    std::erase_if(cluster.entries, [](const auto& entry) { return entry.key == "hosts"; });
    set_entry(cluster, "brokers", std::move(brokers));
}

Status complete_cluster(
    const Node& tree,
    Node& cluster,
    const DemoHome& home,
    const DemoScale& scale,
    std::uint16_t& first_port,
    PortPlan& ports
) {
    replace_hosts(cluster);
    const Node* name = cluster.find("name");
    Node* brokers = child(cluster, "brokers");
    if (name == nullptr || brokers == nullptr) return {};
    if (scale.brokers > 0 && brokers->items.size() != 1) {
        return fail(
            ErrorCode::kBadConfig,
            "cluster " + name->scalar + " names its brokers itself; leave --brokers out"
        );
    }
    const std::vector<std::string> pairs = demo_pairs_of(tree, name->scalar);
    if (scale.brokers > 0) multiply_broker(cluster, *brokers, scale.brokers);
    const std::size_t count = brokers->items.size();
    std::uint16_t port = first_port;
    for (Node& broker : brokers->items) {
        if (scale.tls_only) SEALANE_CHECK(drop_plain_listeners(broker, name->scalar));
        SEALANE_CHECK(complete_broker(broker, port, ports));
        SEALANE_CHECK(add_pair_listeners(broker, pairs, static_cast<std::uint16_t>(port + 3), ports)
        );
        const Node* id = broker.find("id");
        if (broker.find("data_dir") == nullptr && id != nullptr) {
            const std::string directory = home.broker_directory(
                cluster.find("name")->scalar, std::atoi(id->scalar.c_str()), count
            );
            set_entry(broker, "data_dir", scalar_node(directory + "/data"));
        }
        port = static_cast<std::uint16_t>(port + 10);
    }
    // A new entry may move the others, so `name` and `brokers` are invalid afterwards.
    if (count > 1 && cluster.find("cluster_id") == nullptr && scale.new_id)
        set_entry(cluster, "cluster_id", scalar_node(scale.new_id().to_string()));
    first_port = next_first_port(first_port, count > 1);
    return {};
}

// The demo's copy of the file is in another folder than the one that these paths start from.
void resolve_password_files(Node& node, const std::filesystem::path& base) {
    if (Node* const path = child(node, "password_file"))
        *path = scalar_node((base / path->scalar).string());
    for (Node& item : node.items) resolve_password_files(item, base);
    for (auto& entry : node.entries) resolve_password_files(entry.value, base);
}

}  // namespace

std::string shipped_topology() {
    return kShippedTopology;
}

std::string tour_topology() {
    return kTourTopology;
}

std::string shipped_automatic_topology() {
    config::Problems problems("ops/demo/topology.yaml");
    Node tree = config::parse_yaml(kShippedTopology, problems);
    Node& pair = child(tree, "pairs")->items.front();
    set_entry(pair, "synchronous", *pair.find("topics"));
    set_entry(pair, "witness", scalar_node("seoul"));
    set_entry(pair, "failover", scalar_node("automatic"));
    set_entry(*child(pair, "objectives"), "rpo", scalar_node("0s"));
    set_entry(child(tree, "drills")->items.front(), "link", pair.find("links")->items.front());
    return config::to_yaml(tree);
}

std::string with_demo_backups(const std::string& shipped) {
    constexpr std::string_view kBackups = R"(
stores: [{name: vault}, {name: vault-tokyo}, {name: vault-shop}]
links:
  - {from: korea, to: vault, kind: backup, interval: 1s, keep: 1d, objectives: {rpo: 1m},
     topics: {include: ["*"], exclude: ["shop.*", "drill.shop.*"]}}
  - {from: tokyo, to: vault-tokyo, kind: backup, interval: 1s, keep: 1d, objectives: {rpo: 1m},
     topics: {include: ["*"], exclude: ["shop.*", "drill.shop.*"]}}
  - {from: shop, to: vault-shop, kind: backup, interval: 1s, keep: 1d, objectives: {rpo: 1m}, topics: ["*"]}
)";
    config::Problems problems("ops/demo/topology.yaml");
    Node tree = config::parse_yaml(shipped, problems);
    const Node backups = config::parse_yaml(kBackups, problems);
    for (const Node& link : backups.find("links")->items)
        child(tree, "links")->items.push_back(link);
    set_entry(tree, "stores", *backups.find("stores"));
    return config::to_yaml(tree);
}

std::string with_demo_tiers(const std::string& shipped) {
    config::Problems problems("ops/demo/topology.yaml");
    Node tree = config::parse_yaml(shipped, problems);
    if (tree.find("stores") == nullptr)
        set_entry(tree, "stores", *config::parse_yaml("stores: []", problems).find("stores"));
    for (Node& cluster : child(tree, "clusters")->items) {
        const std::string store = "tier-" + cluster.find("name")->scalar;
        set_entry(cluster, "tier", scalar_node(store));
        child(tree, "stores")->items.push_back(config::parse_yaml("name: " + store, problems));
    }
    return config::to_yaml(tree);
}

Result<std::string> complete_topology(
    const std::string& text,
    const std::string& file_name,
    const DemoHome& home,
    const DemoScale& scale
) {
    config::Problems problems(file_name);
    Node tree = config::parse_yaml(text, problems);
    if (!problems.empty()) return fail(ErrorCode::kBadConfig, problems.to_string());
    PortPlan ports;
    if (Node* clusters = child(tree, "clusters")) {
        std::uint16_t first_port = kFirstPort;
        for (Node& cluster : clusters->items)
            SEALANE_CHECK(complete_cluster(tree, cluster, home, scale, first_port, ports));
    }
    if (Node* domains = child(tree, "domains")) {
        for (Node& domain : domains->items) {
            const Node* name = domain.find("name");
            if (name == nullptr || domain.find("secrets") != nullptr) continue;
            set_entry(domain, "secrets", scalar_node(home.domain_directory(name->scalar)));
        }
    }
    if (Node* mirrors = child(tree, "mirrors")) {
        // All run here, and meet at sockets.
        for (Node& mirror : mirrors->items)
            std::erase_if(mirror.entries, [](const auto& entry) {
                return entry.key == "host" || entry.key == "address" || entry.key == "advertised";
            });
    }
    resolve_password_files(tree, std::filesystem::absolute(file_name).parent_path());
    Node paths = config::mapping_node();
    set_entry(paths, "data", scalar_node(home.directory()));
    set_entry(paths, "run", scalar_node(home.run_directory()));
    set_entry(tree, "paths", std::move(paths));
    return "# Made by sealane demo up from " + file_name +
           "; addresses and folders are of this machine.\n" + config::to_yaml(tree);
}

}  // namespace sealane::topology
