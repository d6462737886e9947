#include "tests/simulation/scenario/continuity_plan.hpp"

#include <fmt/format.h>

namespace sealane::simulation {
namespace {

std::vector<PairRound::Kind> pair_round_kinds(Rng& rng, PairMode mode) {
    using enum PairRound::Kind;
    std::vector kinds{kNone, kSwitchover, kSiteSwitchover, kLoseStandby, kCutLine};
    kinds.push_back(rng.chance(1, 2) ? kRehearsal : kDrill);
    if (mode == PairMode::kAutomatic) kinds.push_back(kLoseWitness);
    // An asynchronous failover excuses losses, so half of those runs have none.
    if (mode != PairMode::kAsynchronous || rng.chance(1, 2))
        kinds.insert(kinds.end(), 4, kLosePrimary);
    return kinds;
}

PairRound draw_pair_round(Rng& rng, PairMode mode, const std::vector<PairRound::Kind>& kinds) {
    using std::chrono::milliseconds;
    PairRound round;
    round.kind = kinds[rng.below(kinds.size())];
    round.loss = static_cast<PairRound::Loss>(rng.below(4));
    round.lasts = milliseconds(rng.between(2'000, 25'000));
    // The others return at about the time when the standby takes over.
    if (mode == PairMode::kAutomatic && round.kind == PairRound::Kind::kLosePrimary &&
        rng.chance(2, 3)) {
        round.lasts = 40s;
        round.loss = static_cast<PairRound::Loss>(rng.below(8));
    }
    if (rng.chance(1, 3)) round.interrupted_after = milliseconds(rng.between(1, 1'500));
    return round;
}

void add_pair_faults(Rng& rng, ContinuityPlan& plan) {
    FaultTargets targets;
    for (const std::string& site : plan.sites()) {
        for (const std::string& host : plan.hosts_of(site)) {
            targets.servers.push_back(host);
            const bool is_mirror = host.starts_with("m-");
            if (!is_mirror) targets.links.emplace_back("m-" + site, host);
            if (!is_mirror) targets.links.emplace_back(kOperatorHost, host);
            for (const std::string& other : plan.sites())
                if (is_mirror && other != site) targets.links.emplace_back(host, "m-" + other);
        }
    }
    for (const std::string& client : plan.clients)
        targets.links.emplace_back(client, rng.chance(1, 2) ? "alpha1" : "beta1");
    using enum FaultKind;
    const auto kinds = draw_kinds(
        rng,
        {kCrash, kCutBoth, kCutOneWay, kReset, kSlowDisk, kSlowNetwork, kPause, kIsolate, kClockJump
        }
    );
    std::size_t number = 0;
    for (PairRound& round : plan.rounds) {
        // Drills leave their topics behind when a cluster does not answer.
        if (round.kind == PairRound::Kind::kRehearsal || round.kind == PairRound::Kind::kDrill)
            continue;
        if (round.kind != PairRound::Kind::kNone && rng.chance(1, 2)) continue;
        for (Fault& fault : draw_faults(rng, {}, Instant{} + 15s, targets, kinds, 2'000))
            round.faults.emplace_back(number++, std::move(fault));
    }
}

void omit_from_pair_plan(ContinuityPlan& plan, const Omissions& omissions) {
    for (const std::string& client : omissions.clients) plan.clients.erase(client);
    for (PairRound& round : plan.rounds) {
        std::erase_if(round.faults, [&omissions](const auto& numbered) {
            return omissions.faults.contains(numbered.first) ||
                   omissions.kinds.contains(std::string(name_of(numbered.second.kind)));
        });
        if (omissions.actions.contains(round.number)) round.kind = PairRound::Kind::kNone;
    }
}

ContinuityPlan draw_with_far(Rng& rng, std::uint64_t seed, const ScenarioOptions& options) {
    using enum PairRound::Kind;
    ContinuityPlan plan;
    plan.mode = static_cast<PairMode>(seed % 3);
    plan.has_far = true;
    plan.brokers = rng.chance(1, 8) ? 3 : 1;
    if (options.brokers != 0) plan.brokers = options.brokers;
    plan.clients = {"writer-0", "writer-1", rng.chance(1, 2) ? "txn-0" : "txn-1"};
    std::vector kinds{
        kSwitchover, kLosePrimary, kLosePrimary, kCutLine, kFarSwitchover, kFarSwitchover
    };
    // The rejoin after a failover needs the pair's groups to have no members.
    if (rng.chance(1, 3)) {
        kinds.insert(kinds.end(), 3, kFarFailover);
    } else {
        plan.clients.insert("member-0");
    }
    for (auto left = rng.between(2, 3); left > 0; --left) {
        plan.rounds.push_back(draw_pair_round(rng, plan.mode, kinds));
        plan.rounds.back().number = plan.rounds.size() - 1;
    }
    if (options.faults && rng.chance(1, 2)) add_pair_faults(rng, plan);
    omit_from_pair_plan(plan, Omissions::parse(options.without).value_or(Omissions{}));
    return plan;
}

ContinuityPlan draw_with_lost_services(std::uint64_t seed, const ScenarioOptions& options) {
    using enum NameServers::State;
    const std::vector<NameServers> outages{
        {{kSilent, kUp}}, {{kFailing, kUp}, 100ms}, {{kUp}, 5s}, {{kSilent, kSilent}}, {{kFailing}}
    };
    ContinuityPlan plan = draw_continuity(seed, PairMode::kAutomatic, options);
    Rng rng(seed);
    for (PairRound& round : plan.rounds) {
        // Each command is a new process, which needs one name server.
        const bool has_command = round.kind < PairRound::Kind::kLosePrimary;
        round.name_servers = outages[rng.next() % (has_command ? 2 : outages.size())];
    }
    return plan;
}

std::string name_servers_text(const NameServers& servers) {
    constexpr std::string_view kStates[] = {"up", "silent", "failing", "denying"};
    std::string text = fmt::format("name servers with a delay of {} ms:", to_ms(servers.delay));
    for (const auto state : servers.states)
        text += fmt::format(" {}", kStates[static_cast<std::size_t>(state)]);
    return text;
}

std::string pair_round_text(const PairRound& round) {
    constexpr std::string_view kKinds[] = {
        "nothing",
        "switchover",
        "site switchover",
        "rehearsal",
        "switchover drill",
        "the primary's site is",
        "the standby's site is",
        "the witness's site is",
        "the line between the two is cut",
        "the far standby is switched to",
        "the far standby takes over, cut off"
    };
    constexpr std::string_view kLosses[] = {
        "killed",
        "paused",
        "isolated",
        "isolated from all but the clients",
        "out of disk space",
        "on hung disks",
        "left with one broker",
        "flapping"
    };
    std::string text(kKinds[static_cast<std::size_t>(round.kind)]);
    if (round.kind >= PairRound::Kind::kLosePrimary && round.kind < PairRound::Kind::kCutLine)
        text += fmt::format(" {}", kLosses[static_cast<std::size_t>(round.loss)]);
    if (round.kind >= PairRound::Kind::kLosePrimary)
        text += fmt::format(" for {} ms", to_ms(round.lasts));
    return text;
}

std::string pair_entry(PairMode mode) {
    std::string text =
        "  - name: shop\n    clusters: [alpha, beta]\n    topics: [shop.*, drill.shop.*]\n"
        "    groups: [shop.*, drill.shop.*, g-*]\n    clients: {tls: none, ports: [9095, 9096]}\n"
        "    detection: 1s\n";
    if (mode != PairMode::kAsynchronous) text += "    synchronous: ['*']\n";
    if (mode == PairMode::kSynchronous) text += "    degrade_after: never\n";
    if (mode == PairMode::kAutomatic)
        text += fmt::format(
            "    witness: region\n    degrade_after: {}ms\n    failover: automatic\n",
            to_ms(kDegradeAfter)
        );
    return text;
}

}  // namespace

std::vector<std::string> ContinuityPlan::sites() const {
    std::vector<std::string> all{"alpha", "beta"};
    if (has_aggregate || mode == PairMode::kAutomatic) all.emplace_back("region");
    if (has_edge) all.emplace_back("edge");
    if (has_far) all.emplace_back("far");
    return all;
}

std::vector<std::string> ContinuityPlan::hosts_of(const std::string& site) const {
    std::vector<std::string> hosts{"m-" + site};
    const bool is_in_pair = site == "alpha" || site == "beta";
    for (int i = 2; is_in_pair && i <= mirrors; ++i)
        hosts.push_back("m-" + site + std::to_string(i));
    const int count = is_in_pair ? brokers : 1;
    for (int id = 1; id <= count; ++id) hosts.push_back(site + std::to_string(id));
    return hosts;
}

std::string ContinuityPlan::topology_file() const {
    std::string domains;
    std::string datacenters;
    std::string clusters;
    std::string processes;
    std::string crossings;
    for (const std::string& site : sites()) {
        const bool is_in_pair = site == "alpha" || site == "beta";
        domains += fmt::format("  - {{name: {0}, admins: ['User:CN=mirror,O={0}']}}\n", site);
        datacenters += "  - {name: " + site + "}\n";
        clusters += cluster_entry(site, is_in_pair ? brokers : 1);
        for (const std::string& host : hosts_of(site))
            if (host.starts_with("m-"))
                processes += fmt::format(
                    "  - {{domain: {0}, host: {1}, address: '{1}:9400', admin: '{1}:9745'}}\n",
                    site,
                    host
                );
        for (const std::string& to : sites())
            if (to != site && to != "edge" && site != "region")
                crossings +=
                    fmt::format("  - {{from: {}, to: {}, topics: ['*'], why: test}}\n", site, to);
    }
    std::string links;
    if (has_aggregate)
        links += fmt::format(
            "  - {{from: shop, to: region, kind: aggregate, topics: [{}]}}\n", kOrdersTopic
        );
    if (has_far)
        for (const std::string ends : {"name: dr, from: shop, to: far", "from: far, to: shop"})
            links += "  - {" + ends +
                     ", kind: replica, topics: [shop.*], groups: [shop.*, g-*], detection: 1s}\n";
    if (has_edge)
        links +=
            fmt::format("  - {{from: edge, to: shop, kind: aggregate, topics: [{}]}}\n", kFedTopic);
    for (const std::string side : {"alpha", "beta"})
        if (has_links)
            links += fmt::format(
                "  - {{name: {}, from: {}, to: {}, kind: replica, topics: [misc.*], detection: "
                "1s}}\n",
                replica_link("misc", side),
                side,
                other_side(side)
            );
    return "version: 1\nname: continuity\ndomains:\n" + domains + "datacenters:\n" + datacenters +
           "clusters:\n" + clusters + "crossings:\n" + crossings + "pairs:\n" + pair_entry(mode) +
           (links.empty() ? "" : "links:\n" + links) + "mirrors:\n" + processes;
}

std::vector<std::string> ContinuityPlan::describe() const {
    std::vector<std::string> lines{fmt::format(
        "{} brokers and {} mirrors a side{}{}{}",
        brokers,
        mirrors,
        has_aggregate ? ", aggregated into region" : "",
        has_edge ? ", fed by edge" : "",
        has_links ? ", two links beside the pair" : ""
    )};
    for (const std::string& client : clients)
        lines.push_back((client.starts_with("member") ? "reader:" : "writer:") + client);
    for (const PairRound& round : rounds) {
        if (round.name_servers) lines.push_back(name_servers_text(*round.name_servers));
        for (const auto& [number, fault] : round.faults)
            lines.push_back(
                fmt::format("fault:{} +{} ms {}", number, fault.at.ns / 1'000'000, to_string(fault))
            );
        if (round.kind != PairRound::Kind::kNone)
            lines.push_back(fmt::format("action:{} {}", round.number, pair_round_text(round)));
        lines.emplace_back("quiet moment");
    }
    return lines;
}

ContinuityPlan draw_continuity(std::uint64_t seed, PairMode mode, const ScenarioOptions& options) {
    Rng rng(seed ^ 0x5c1e77a0d3b2f649ULL);
    if (mode == PairMode::kWithFar) return draw_with_far(rng, seed, options);
    if (mode == PairMode::kLostServices) return draw_with_lost_services(seed, options);
    ContinuityPlan plan;
    plan.mode = mode;
    plan.brokers = rng.chance(1, 4) ? 3 : 1;
    if (options.brokers != 0) plan.brokers = options.brokers;
    if (mode != PairMode::kAsynchronous && rng.chance(1, 2)) plan.mirrors = seed % 3 == 0 ? 3 : 2;
    plan.has_aggregate = rng.chance(1, 3);
    plan.has_edge = rng.chance(1, 4);
    // Links never fail over by themselves.
    plan.has_links = rng.chance(1, 3) && mode != PairMode::kAutomatic;
    plan.clients = {"writer-0", "writer-1", "member-0"};
    for (const char* client : {"member-1", "txn-0", "txn-1"})
        if (rng.chance(2, 3)) plan.clients.insert(client);
    if (plan.has_edge) plan.clients.insert("at-edge");
    const auto kinds = pair_round_kinds(rng, mode);
    for (auto left = rng.between(2, 4); left > 0; --left) {
        plan.rounds.push_back(draw_pair_round(rng, mode, kinds));
        plan.rounds.back().number = plan.rounds.size() - 1;
    }
    if (options.faults && rng.chance(3, 4)) add_pair_faults(rng, plan);
    omit_from_pair_plan(plan, Omissions::parse(options.without).value_or(Omissions{}));
    return plan;
}

}  // namespace sealane::simulation
