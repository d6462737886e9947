#include "tests/simulation/scenario/moves_plan.hpp"

#include "common/base/assert.hpp"
#include "tests/simulation/scenario/log_knobs.hpp"
#include "tests/simulation/scenario/programs.hpp"
#include "tests/simulation/scenario/topology_servers.hpp"
#include "topology/model/parse.hpp"

#include <utility>

namespace sealane::simulation {
namespace {

constexpr std::string_view kTopology = R"(version: 1
name: moves
domains: [{name: alpha}, {name: beta}, {name: region}]
clusters:
  - {name: alpha, domain: alpha, brokers: [{id: 1, listeners: [{name: plain, address: "alpha:9092", tls: none}]}]}
  - {name: beta, domain: beta, brokers: [{id: 1, listeners: [{name: plain, address: "beta:9092", tls: none}]}]}
  - {name: region, domain: region, brokers: [{id: 1, listeners: [{name: plain, address: "region:9092", tls: none}]}]}
links:
  - {from: alpha, to: beta, kind: replica, topics: ["logs.*", "notes.*"], groups: ["*"], detection: 1s}
  - {from: beta, to: alpha, kind: replica, topics: ["logs.*", "notes.*"], groups: ["*"], detection: 1s}
  - {from: [alpha, beta], to: region, kind: aggregate, topics: ["logs.*"]}
)";

broker::BrokerConfig broker_config(const std::string& host, Rng& rng) {
    broker::BrokerConfig config;
    config.node_id = BrokerId(1);
    config.log_dir = "/data";
    config.listeners = {{"plain", broker_at(host), broker_at(host), std::nullopt}};
    config.mirror_principals = {"User:ANONYMOUS"};
    config.offsets_topic_partitions = 1;
    config.transactions_topic_partitions = 1;
    config.topic_defaults.segment_bytes = rng.between(4, 64) * 1024;
    config.checkpoint_interval = std::chrono::milliseconds(rng.between(50, 5'000));
    shrink_log_limits(config);
    return config;
}

void add_leases(topology::Topology& topology, Rng& rng) {
    const Duration lease = std::chrono::seconds(rng.between(5, 10));
    const bool witnessed = rng.chance(1, 2);
    for (topology::Link& link : topology.links) {
        if (link.kind != topology::LinkKind::kReplica) continue;
        link.lease = lease;
        if (witnessed) link.witness = topology::Text{"region", {}};
    }
}

// Who writes, and who follows or is to follow.
struct Sides {
    std::string writer = "alpha";
    std::string standby = "beta";
    [[nodiscard]] std::string link() const { return writer + "->" + standby; }
};

}  // namespace

std::string to_string(const Move& move) {
    constexpr std::string_view kNames[] = {
        "switchover", "failover", "fail-back", "rejoin", "a topic is made at the target of"
    };
    return std::string(kNames[static_cast<std::size_t>(move.kind)]) + " " + move.link +
           (move.kills_source ? ", the source is killed" : "") +
           (move.cuts_source ? ", the source is cut off" : "");
}

MovesPlan draw_moves(Rng& rng, OnIsolation policy) {
    MovesPlan plan;
    auto parsed = topology::parse_topology(kTopology, std::string("moves.yaml"));
    SEALANE_ASSERT(parsed);
    plan.topology = *std::move(parsed);
    if (policy == OnIsolation::kStop) add_leases(plan.topology, rng);
    for (const std::string name : {"alpha", "beta", "region"}) {
        plan.servers.push_back({name, broker_program(broker_config(name, rng))});
        plan.servers.push_back({"m-" + name, mirror_program(rendered_mirror(plan.topology, name))});
    }
    const auto pause = [&rng] { return std::chrono::milliseconds(rng.between(200, 4'000)); };
    Sides sides;
    for (std::int64_t left = rng.between(1, 4); left > 0; --left) {
        const std::string link = sides.link();
        if (rng.chance(1, 2)) {
            plan.moves.push_back({Move::Kind::kSwitchover, link, pause()});
            std::swap(sides.writer, sides.standby);
        } else {
            plan.only_planned = false;
            const bool kills = rng.chance(2, 5);
            plan.moves.push_back(
                {Move::Kind::kFailover, link, pause(), kills, !kills && rng.chance(2, 3)}
            );
            // With leases that takes the operator's word that the other side is off.
            const bool comes_back = policy == OnIsolation::kWrite && rng.chance(1, 4);
            if (!comes_back && rng.chance(1, 3))
                plan.moves.push_back({Move::Kind::kNewTopic, link, pause()});
            plan.gives_up = plan.gives_up || comes_back;
            if (comes_back) plan.moves.push_back({Move::Kind::kFailBack, link, pause()});
            if (!comes_back) std::swap(sides.writer, sides.standby);
        }
        plan.moves.push_back({Move::Kind::kRejoin, link, pause()});
    }
    plan.writer = sides.writer;
    return plan;
}

}  // namespace sealane::simulation
