#include "tests/simulation/scenario/operations_plan.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

namespace sealane::simulation {
namespace {

using std::chrono::milliseconds;

// When a piece of work is done. It limits the kinds that make sense.
enum class WorkTime : std::uint8_t { kStandbyFollows, kPrimaryChanges, kStandbyAway };

class OperationsDrawing {
 public:
    explicit OperationsDrawing(std::uint64_t seed) : rng_(seed ^ 0x09e7a7105c3d1b4fULL) {}

    OperationsPlan draw(int brokers, bool faults) {
        plan_.teams = {"a"};
        if (rng_.chance(1, 3)) plan_.teams.emplace_back("b");
        plan_.brokers = rng_.chance(1, 5) ? 3 : 1;
        if (brokers != 0) plan_.brokers = brokers;
        plan_.has_region = rng_.chance(1, 3);
        plan_.has_edge = rng_.chance(1, 3);
        draw_clients();
        for (std::int64_t left = rng_.between(1, 3); left > 0; --left) draw_round();
        if (faults && rng_.chance(1, 2)) add_faults();
        return std::move(plan_);
    }

 private:
    template <class Choices>
    auto one_of(const Choices& choices) {
        return choices[rng_.below(choices.size())];
    }

    void draw_clients() {
        using enum OperationsClient::Kind;
        for (const std::string& team : plan_.teams) {
            plan_.clients.push_back({kWriter, team + ".writer"});
            if (rng_.chance(1, 2)) plan_.clients.push_back({kTransactional, team + ".txn"});
            if (rng_.chance(1, 2)) plan_.clients.push_back({kCompacting, team + ".keyed"});
            if (rng_.chance(1, 4)) plan_.clients.push_back({kStaysAtAlpha, team + ".at-alpha"});
            if (rng_.chance(1, 4)) plan_.clients.push_back({kStaysAtBeta, team + ".at-beta"});
            if (rng_.chance(1, 2)) plan_.clients.push_back({kGroup, team + ".readers"});
        }
        if (plan_.has_edge) plan_.clients.push_back({kEdgeWriter, "a.at-edge"});
    }

    void draw_round() {
        using enum Round::Kind;
        Round& round = plan_.rounds.emplace_back();
        round.kind = one_of(std::array{
            kSwitchover,
            kSwitchover,
            kSwitchover,
            kFailover,
            kFailover,
            kFailover,
            kFailover,
            kFailoverAndBack,
            kRehearsal,
            kProbeFailoverDrill,
            kSwitchoverDrill
        });
        round.teams = plan_.teams;
        if (rng_.chance(1, 2)) round.teams = {one_of(plan_.teams)};
        // Only the links of team a replicate the drills' topics.
        if (round.kind >= kRehearsal) round.teams = {"a"};
        const bool fails_over = round.kind == kFailover || round.kind == kFailoverAndBack;
        if (fails_over) {
            using enum Round::Outage;
            round.outage = one_of(
                std::array{Round::Outage::kNone, kBrokersKilled, kSiteKilled, kIsolated, kIsolated}
            );
            round.outage_lasts = milliseconds(rng_.between(3'000, 14'000));
        }
        round.before = draw_work(rng_.between(1, 4), WorkTime::kStandbyFollows);
        round.number = actions_++;
        round.during = draw_work(rng_.between(0, 1), WorkTime::kPrimaryChanges);
        round.after = draw_work(rng_.between(0, 3), WorkTime::kStandbyAway);
        if (fails_over) round.during_rejoin = draw_work(rng_.between(0, 1), WorkTime::kStandbyAway);
        round.trial_rejoins = rng_.chance(1, 2);
    }

    std::vector<Work> draw_work(std::int64_t count, WorkTime time) {
        std::vector<Work> all;
        while (std::ssize(all) < count) {
            Work work = draw_one();
            const bool deletes =
                work.kind == Work::Kind::kDelete || work.kind == Work::Kind::kRecreate;
            if (deletes && time == WorkTime::kPrimaryChanges) continue;
            if (work.kind == Work::Kind::kWriteToStandby && time != WorkTime::kStandbyFollows)
                continue;
            if (work.kind == Work::Kind::kCreate || work.kind == Work::Kind::kRecreate)
                created_.insert(work.topic);
            if (work.kind == Work::Kind::kDelete) created_.erase(work.topic);
            work.number = actions_++;
            work.pause = milliseconds(rng_.between(0, rng_.chance(1, 2) ? 100 : 1'500));
            all.push_back(std::move(work));
        }
        return all;
    }

    Work draw_one() {
        using enum Work::Kind;
        const std::string team = one_of(plan_.teams);
        const std::string passing = team + one_of(std::array{".one", ".two"});
        std::vector existing{log_topic(team), compacted_topic(team)};
        for (const std::string& topic : created_)
            if (team_of(topic) == team) existing.push_back(topic);
        Work work;
        work.kind = one_of(std::array{
            kCreate,
            kCreate,
            kGrow,
            kGrow,
            kDelete,
            kRecreate,
            kConfigure,
            kConfigure,
            kGrant,
            kRevoke,
            kRevoke,
            kResetGroup,
            kResetGroup,
            kWrite,
            kWriteToStandby
        });
        work.topic = one_of(existing);
        switch (work.kind) {
            case kCreate:
                work.topic = rng_.chance(1, 3) ? log_topic(team) + "2" : passing;
                work.value = rng_.between(1, 3);
                break;
            case kDelete:
                work.topic = passing;
                work.value = rng_.between(0, 1);
                break;
            case kRecreate:
                work.topic = passing;
                work.value = rng_.between(1, 3);
                break;
            case kConfigure:
                work.name = one_of(std::array{"retention.ms", "max.message.bytes"});
                work.value = rng_.between(0, 3) * 10'000'000;
                break;
            case kGrant:
            case kRevoke:
                work.topic = log_topic(team);
                work.name = one_of(std::array{"User:ann", "User:bob"});
                break;
            case kResetGroup:
                work.topic = log_topic(team);
                work.name = team + ".batch";
                work.value = rng_.between(0, 100);
                break;
            case kWriteToStandby:
                work.topic = team + ".stray";
                break;
            case kGrow:
            case kWrite:
                break;
        }
        return work;
    }

    void add_faults() {
        FaultTargets targets;
        for (const std::string cluster : {"alpha", "beta"}) {
            targets.servers.push_back("m-" + cluster);
            for (int id = 1; id <= plan_.brokers; ++id) {
                const std::string host = cluster + std::to_string(id);
                targets.servers.push_back(host);
                targets.links.emplace_back("m-" + cluster, host);
                targets.links.emplace_back(kOperatorHost, host);
            }
            targets.links.emplace_back("m-" + cluster, "m-" + other_side(cluster));
            if (plan_.has_region) targets.links.emplace_back("m-" + cluster, "m-region");
            if (plan_.has_edge) targets.links.emplace_back("m-" + cluster, "m-edge");
        }
        if (plan_.has_region) targets.servers.emplace_back("m-region");
        if (plan_.has_edge) targets.servers.emplace_back("m-edge");
        using enum FaultKind;
        const auto kinds = draw_kinds(rng_, {kCrash, kCutBoth, kReset, kSlowDisk, kSlowNetwork});
        std::size_t number = 0;
        for (Round& round : plan_.rounds)
            for (Fault& fault : draw_faults(rng_, {}, Instant{} + 8s, targets, kinds, 2'500))
                round.faults.emplace_back(number++, std::move(fault));
    }

    Rng rng_;
    OperationsPlan plan_;
    std::set<std::string> created_;
    std::size_t actions_ = 0;
};

std::string round_text(const Round& round) {
    constexpr std::string_view kKinds[] = {
        "nothing",
        "switchover",
        "failover",
        "failover and back",
        "rehearsal",
        "failover drill with probes",
        "switchover drill"
    };
    constexpr std::string_view kOutages[] = {
        "", "brokers killed", "brokers and mirror killed", "primary isolated"
    };
    std::string text = fmt::format(
        "{} of {}", kKinds[static_cast<std::size_t>(round.kind)], fmt::join(round.teams, " and ")
    );
    if (round.outage == Round::Outage::kNone) return text;
    return fmt::format(
        "{}, {} for {} ms",
        text,
        kOutages[static_cast<std::size_t>(round.outage)],
        to_ms(round.outage_lasts)
    );
}

}  // namespace

std::string cluster_entry(const std::string& name, int brokers) {
    std::string text = fmt::format(
        "  - name: {0}\n    domain: {0}\n    datacenter: {0}\n    options:\n"
        "      authorizer.class.name: org.apache.kafka.metadata.authorizer.StandardAuthorizer\n"
        "      allow.everyone.if.no.acl.found: true\n"
        "      offsets.topic.num.partitions: 1\n"
        "      transaction.state.log.num.partitions: 1\n"
        "      log.cleaner.backoff.ms: 1000\n"
        "    brokers:\n",
        name
    );
    for (int id = 1; id <= brokers; ++id)
        text += fmt::format(
            "      - {{id: {1}, listeners: [{{name: tls, address: '{0}{1}:9092'}}]}}\n", name, id
        );
    return text;
}

std::string to_string(const Work& work) {
    constexpr std::string_view kNames[] = {
        "create",
        "grow",
        "delete",
        "recreate",
        "configure",
        "grant",
        "revoke",
        "reset-group",
        "write",
        "write-to-standby"
    };
    return fmt::format(
        "{} {}{}{} ({})",
        kNames[static_cast<std::size_t>(work.kind)],
        work.topic,
        work.name.empty() ? "" : " ",
        work.name,
        work.value
    );
}

std::string OperationsPlan::topology_file() const {
    std::vector<std::string> sites{"alpha", "beta"};
    if (has_region) sites.emplace_back("region");
    if (has_edge) sites.emplace_back("edge");
    std::string domains;
    std::string datacenters;
    std::string clusters;
    std::string mirrors;
    for (const std::string& site : sites) {
        domains += fmt::format("  - {{name: {0}, admins: ['User:CN=mirror,O={0}']}}\n", site);
        datacenters += "  - {name: " + site + "}\n";
        clusters += cluster_entry(site, site == "alpha" || site == "beta" ? brokers : 1);
        mirrors += fmt::format(
            "  - {{domain: {0}, host: m-{0}, address: 'm-{0}:9400', admin: 'm-{0}:9745'}}\n", site
        );
    }
    std::string crossings;
    std::string links;
    const auto permit = [&crossings](const std::string& from, const std::string& to) {
        crossings += fmt::format(
            "  - {{from: {}, to: {}, topics: [a.*, b.*, drill.*], acls: true, why: test}}\n",
            from,
            to
        );
    };
    for (const std::string side : {"alpha", "beta"}) {
        permit(side, other_side(side));
        if (has_region) permit(side, "region");
        if (has_edge) permit("edge", side);
        for (const std::string& team : teams)
            links += fmt::format(
                "  - {{name: {0}, from: {1}, to: {2}, kind: replica, topics: [{3}.*{4}], "
                "groups: [{3}.*{4}], acls: true, detection: 1s}}\n",
                replica_link(team, side),
                side,
                other_side(side),
                team,
                team == "a" ? ", drill.*" : ""
            );
    }
    if (has_region)
        links += fmt::format(
            "  - {{from: [alpha, beta], to: region, kind: aggregate, topics: [{}*]}}\n",
            kRegionTopics
        );
    if (has_edge)
        links += fmt::format(
            "  - {{from: edge, to: [alpha, beta], kind: aggregate, topics: [{}]}}\n", kEdgeTopic
        );
    return "version: 1\nname: operations\ndomains:\n" + domains + "datacenters:\n" + datacenters +
           "clusters:\n" + clusters + "crossings:\n" + crossings + "links:\n" + links +
           "mirrors:\n" + mirrors;
}

void OperationsPlan::omit(const Omissions& omissions) {
    std::erase_if(clients, [&omissions](const OperationsClient& client) {
        return omissions.clients.contains(client.name);
    });
    for (Round& round : rounds) {
        for (auto* list : {&round.before, &round.during, &round.after, &round.during_rejoin})
            std::erase_if(*list, [&omissions](const Work& work) {
                return omissions.actions.contains(work.number);
            });
        std::erase_if(round.faults, [&omissions](const auto& numbered) {
            return omissions.faults.contains(numbered.first) ||
                   omissions.kinds.contains(std::string(name_of(numbered.second.kind)));
        });
        if (!omissions.actions.contains(round.number)) continue;
        round.kind = Round::Kind::kNone;
        round.outage = Round::Outage::kNone;
    }
}

std::vector<std::string> OperationsPlan::describe() const {
    std::vector<std::string> lines{fmt::format(
        "{} brokers a side, teams {}{}{}",
        brokers,
        fmt::join(teams, " and "),
        has_region ? ", aggregated into region" : "",
        has_edge ? ", fed by edge" : ""
    )};
    for (const OperationsClient& client : clients)
        lines.push_back(
            (client.kind == OperationsClient::Kind::kGroup ? "reader:" : "writer:") + client.name
        );
    const auto add = [&lines](const std::vector<Work>& list, std::string_view when) {
        for (const Work& work : list)
            lines.push_back(fmt::format("action:{} {}{}", work.number, when, to_string(work)));
    };
    for (const Round& round : rounds) {
        for (const auto& [number, fault] : round.faults)
            lines.push_back(
                fmt::format("fault:{} +{} ms {}", number, fault.at.ns / 1'000'000, to_string(fault))
            );
        add(round.before, "");
        if (round.kind != Round::Kind::kNone)
            lines.push_back(fmt::format("action:{} {}", round.number, round_text(round)));
        add(round.during, "meanwhile: ");
        add(round.after, "");
        add(round.during_rejoin, "during the rejoin: ");
        lines.emplace_back("quiet moment");
    }
    return lines;
}

OperationsPlan draw_operations(std::uint64_t seed, int brokers, bool faults) {
    return OperationsDrawing(seed).draw(brokers, faults);
}

}  // namespace sealane::simulation
