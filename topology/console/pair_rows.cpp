#include "topology/console/pair_rows.hpp"

#include "common/base/text.hpp"
#include "topology/base/text_format.hpp"
#include "topology/judge/member_findings.hpp"
#include "topology/judge/standby_readiness.hpp"
#include "topology/model/far_standby.hpp"
#include "topology/model/graph.hpp"
#include "topology/model/reverse_link.hpp"

#include <set>

namespace sealane::topology {
namespace {

namespace json = boost::json;

std::string at_most_records(std::int64_t offsets) {
    return offsets == 1 ? "up to 1 record" : "up to " + count_text(offsets) + " records";
}

// Words the readiness of a pair that has a primary.
class PairRowWriter {
 public:
    PairRowWriter(const ShownPair& pair, const SeenPair& seen, std::size_t primary)
        : pair_(pair),
          seen_(seen),
          side_(primary),
          primary_(pair.clusters.at(primary)),
          standby_(pair.clusters.at(1 - primary)),
          outward_(seen.links.at(primary)),
          inward_(seen.links.at(1 - primary)),
          status_(
              seen.status != nullptr && seen.status->primary == primary_ ? seen.status : nullptr
          ) {}

    void fill(json::object& row, const OfferedCommands& commands) const {
        row["primary"] = primary_;
        row["standby"] = standby_;
        if (outward_ != nullptr) row["link"] = outward_->link;
        if (status_ != nullptr) fill_protection(row);
        if (seen_.far_writes) return;
        const StandbyReadiness readiness = judge_standby_readiness(
            {.primary_responds = seen_.answers.at(side_),
             .standby_responds = seen_.answers.at(1 - side_),
             .outward = outward_,
             .inward = inward_,
             .has_rejoined = seen_.has_rejoined,
             .is_pair = pair_.declared != nullptr,
             .pair = status_,
             // That step may be about the near clusters, or be the failback.
             .next = pair_.far_of != nullptr ? NextStep{} : seen_.next}
        );
        const auto [verdict, cause, if_lost] = words_for(readiness);
        row["verdict"] = verdict;
        row["cause"] = cause;
        row["if_primary_lost"] = if_lost;
        json::array& problems = row["problems"].as_array();
        // Beside a lost cluster or a change of roles, they are only symptoms.
        if (status_ != nullptr && readiness > StandbyReadiness::kMoving)
            for (const auto* texts : {&status_->problems, &status_->risks})
                problems.insert(problems.end(), texts->begin(), texts->end());
        if (pair_.far_of != nullptr && readiness > StandbyReadiness::kMoving &&
            seen_.links[0] != nullptr)
            for (const std::string& text : far_member_problems(*seen_.links[0]))
                problems.emplace_back(text);
        if (pair_.far_of != nullptr && readiness == StandbyReadiness::kReady && !problems.empty()) {
            row["verdict"] = "NOT_READY";
            row["cause"] = problems.front();
        } else if (readiness == StandbyReadiness::kReady && side_ != 0) {
            row["failback"] = commands.line(switchover());
        }
    }

 private:
    [[nodiscard]] SuggestedCommand switchover() const {
        if (pair_.declared != nullptr) return {"pair switchover", {pair_.name, standby_}};
        if (pair_.far_of != nullptr)
            return {"pair switchover", {pair_.far_of->name.value, standby_}};
        return {"link switchover", {outward_->link}};
    }

    // Whether the loss of the primary depends on more than the lag of the link.
    [[nodiscard]] bool is_guarded() const {
        return pair_.declared != nullptr &&
               (!pair_.declared->synchronous.include.empty() || pair_.declared->automatic_failover);
    }
    [[nodiscard]] std::string forecast_sentence() const {
        return (status_ != nullptr ? status_->if_lost : LossForecast{}).text + ".";
    }

    void fill_protection(json::object& row) const {
        const PairSync& sync = status_->sync;
        row["recovery"] = name_of(status_->if_lost.recovery);
        row["sync"] = json::object{
            {"state", name_of(sync.state)},
            {"added_latency_p99_ms",
             sync.added_latency_p99
                 ? json::value(static_cast<double>(sync.added_latency_p99->count()) / 1e6)
                 : json::value()}
        };
        if (const auto& hold = status_->hold)
            row["hold"] = json::object{
                {"since_ms", hold->since.ms}, {"by", hold->by}, {"reason", hold->reason}
            };
        if (const auto& last = status_->last_failover)
            row["last_failover"] = json::object{
                {"at_ms", last->at.ms}, {"automatic", last->automatic}, {"text", last->text}
            };
    }

    struct Words {
        std::string verdict;
        std::string cause;
        std::string if_primary_lost = "no standby can take over.";
    };

    [[nodiscard]] Words words_for(StandbyReadiness readiness) const {
        const std::string lost = "the primary " + primary_ + " does not answer";
        switch (readiness) {
            case StandbyReadiness::kAllLost:
                return {"PRIMARY_LOST", lost};
            case StandbyReadiness::kPrimaryLost:
                return {"PRIMARY_LOST", lost, cost_after_loss()};
            case StandbyReadiness::kFailedOver:
                return {
                    "FAILED_OVER",
                    concat(primary_, " has taken over; ", cause_without_remedy(*inward_)),
                    "no standby can take over until " + standby_ + " replicates " + primary_ + "."
                };
            case StandbyReadiness::kStandbyLost:
                return {"NOT_READY", "the standby " + standby_ + " does not answer"};
            case StandbyReadiness::kNoLink:
                return {"NOT_READY", "no link replicates " + primary_ + " to " + standby_};
            case StandbyReadiness::kMoving:
                return {"MOVING", outward_->cause, ""};
            case StandbyReadiness::kLinkNotOk:
                return {
                    "NOT_READY",
                    concat("link ", outward_->link, " is ", name_of(outward_->verdict)),
                    cost()
                };
            case StandbyReadiness::kJustMoved:
                return {"MOVING", primary_ + " has just become the primary", cost()};
            case StandbyReadiness::kHasProblem:
                return {"NOT_READY", status_->problems.front(), cost()};
            case StandbyReadiness::kAtRisk:
                return {"AT_RISK", risk(), cost()};
            case StandbyReadiness::kReady:
                break;
        }
        return {"READY", "", cost()};
    }

    [[nodiscard]] std::string risk() const {
        if (status_ != nullptr && !status_->risks.empty()) return status_->risks.front();
        return inward_ != nullptr && !inward_->runs() && outward_->cause.empty() ? inward_->cause
                                                                                 : outward_->cause;
    }
    [[nodiscard]] std::string cost() const {
        if (outward_->has(FindingKind::kPromoted)) return "no standby can take over.";
        return is_guarded() ? forecast_sentence() : loss_sentence() + " " + clients_sentence();
    }
    [[nodiscard]] std::string cost_after_loss() const {
        if (is_guarded()) return forecast_sentence();
        return concat(
            "a failover loses the records that ",
            standby_,
            " lacks. Their number is unknown",
            outward_->last_lag ? "; the last known lag is " + count_text(*outward_->last_lag) : "",
            ". ",
            clients_sentence()
        );
    }
    [[nodiscard]] std::string loss_sentence() const {
        const LinkStatus& link = *outward_;
        if (!link.lag_is_known) return "the lag is unknown, and so is what a failover would lose.";
        if (link.verdict != LinkHealth::kOk && link.verdict != LinkHealth::kLagging)
            return concat(
                "a failover loses ",
                link.lag() == 0 ? "" : at_most_records(link.lag()) + ", and ",
                "what is written until replication resumes."
            );
        if (link.lag() > 0) return "a failover loses " + at_most_records(link.lag()) + ".";
        return "a failover loses only the records that are in flight.";
    }
    [[nodiscard]] std::string clients_sentence() const {
        if (pair_.declared == nullptr && pair_.far_of == nullptr)
            return "You start the failover, and point the clients at " + standby_ + ".";
        const bool has_problems =
            pair_.far_of != nullptr
                ? seen_.links[0] != nullptr && !far_member_problems(*seen_.links[0]).empty()
                : status_ != nullptr && !status_->problems.empty();
        if (seen_.answers.at(side_) && has_problems)
            return "You start the failover, and clients might not follow it.";
        return "You start the failover, and clients follow it by themselves.";
    }

    const ShownPair& pair_;
    const SeenPair& seen_;
    std::size_t side_;
    const std::string& primary_;
    const std::string& standby_;
    const LinkStatus* outward_;  // from the primary to the standby
    const LinkStatus* inward_;
    const PairStatus* status_;  // null unless it is about this primary
};

// Consumers get no error at a fenced cluster, so only the operator can notice them.
void add_stranded_groups(const LinkStatus* link, json::array& problems) {
    if (link == nullptr || !link->stranded || link->stranded->empty()) return;
    const std::size_t others = link->stranded->size() - 1;
    problems.emplace_back(concat(
        "group ",
        link->stranded->front().name,
        others == 0 ? "" : concat(" (and ", others, " more)"),
        " still reads from ",
        link->from,
        ", which gets no new writes"
    ));
}

}  // namespace

std::vector<ShownPair> shown_pairs(const Topology& topology) {
    std::vector<ShownPair> pairs;
    for (const Pair& pair : topology.pairs)
        pairs.push_back(
            {pair.name.value,
             &pair,
             {pair.clusters[0].value, pair.clusters[1].value},
             {topology.find_link(pair.links[0].value), topology.find_link(pair.links[1].value)}}
        );
    std::set<const Link*> reverses;
    for (const Link& link : topology.links) {
        if (link.kind != LinkKind::kReplica || !link.pair.empty() || reverses.contains(&link) ||
            reversed_far_link(topology, link) != nullptr)
            continue;
        const Link* const reverse = reverse_link(topology, link);
        reverses.insert(reverse);
        // Links and pairs are named independently, and rows need distinct names.
        const bool is_taken = topology.find_pair(link.name.value) != nullptr;
        pairs.push_back(
            {link.name.value + (is_taken ? " (link)" : ""),
             nullptr,
             {link.from.value, link.to.value},
             {&link, reverse},
             topology.find_pair(link.far_pair)}
        );
    }
    return pairs;
}

json::object pair_row(
    const ShownPair& pair, const SeenPair* seen, const OfferedCommands& commands
) {
    json::array links;
    for (const Link* link : pair.links)
        if (link != nullptr) links.emplace_back(link->name.value);
    if (pair.far_of != nullptr)
        for (const Text& link : pair.far_of->far->failback_links)
            if (link != pair.links[1]->name.value) links.emplace_back(link.value);
    json::object row{
        {"name", pair.name},
        {"declared", pair.declared != nullptr},
        {"clusters", json::array(pair.clusters.begin(), pair.clusters.end())},
        {"links", std::move(links)},
        {"topics", describe(pair.links[0]->topics, kPatternsShown)},
        {"primary", nullptr},
        {"standby", nullptr},
        {"link", nullptr},
        {"verdict", nullptr},
        {"cause", ""},
        {"failback", ""},
        {"if_primary_lost", ""},
        {"problems", json::array()},
        {"witness", nullptr},
        {"far_standby", nullptr},
        {"far_of", nullptr},
        {"writer", nullptr},
        {"automatic", pair.declared != nullptr && pair.declared->automatic_failover},
        {"recovery", nullptr},
        {"sync", nullptr},
        {"hold", nullptr},
        {"last_failover", nullptr}
    };
    if (pair.declared != nullptr && pair.declared->witness)
        row["witness"] = pair.declared->witness->value;
    if (pair.declared != nullptr && pair.declared->far)
        row["far_standby"] = pair.declared->far->cluster.value;
    if (pair.far_of != nullptr) row["far_of"] = pair.far_of->name.value;
    put_next_step(row, seen == nullptr ? NextStep{} : seen->next, commands);
    if (seen == nullptr) return row;
    for (const LinkStatus* link : seen->links)
        add_stranded_groups(link, row["problems"].as_array());
    if (seen->primary) {
        PairRowWriter(pair, *seen, *seen->primary).fill(row, commands);
        row["writer"] = pair.clusters.at(*seen->primary);
    } else {
        row["verdict"] = "MOVING";
        row["cause"] =
            "neither " + pair.clusters[0] + " nor " + pair.clusters[1] + " accepts writes";
    }
    if (seen->far_writes) {
        const std::string& far = pair.declared->far->cluster.value;
        row["writer"] = far;
        row["verdict"] = "AT_FAR_STANDBY";
        row["cause"] = "applications write to the far standby " + far;
    }
    return row;
}

}  // namespace sealane::topology
