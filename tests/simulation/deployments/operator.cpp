#include "tests/simulation/deployments/operator.hpp"

#include "common/base/text.hpp"

#include <boost/json/serialize.hpp>

#include <algorithm>

namespace sealane::simulation::deployments {
namespace {

void accept_gaps(Deployment& deployment) {
    deployment.layout.choices.set("on-gap", "ledger");
    deployment.apply();
}

void empty_the_clones(Deployment& deployment) {
    for (const std::string& site : std::set(deployment.clones)) {
        deployment.destroy(site);
        deployment.bring_back(site);
    }
}

void declare_more_partitions(Deployment& deployment) {
    auto& places = deployment.layout.places;
    const int most = std::ranges::max(places, {}, &Place::partitions).partitions;
    for (Place& place : places)
        if (place.is_aggregate() && place.partitions != 0) place.partitions = most;
    deployment.apply();
}

void give_backup_new_store(Deployment& deployment) {
    ++deployment.layout.store_number;
    deployment.apply();
}

void route_to_site_mirrors(Deployment& deployment) {
    if (!std::exchange(deployment.layout.routes_to_site_mirrors, true))
        deployment.machines.reconnect_all();
}

// Producing the salvage would put old records behind newer ones, so the operator exports it.
void export_salvage(Deployment& deployment, const std::string& link) {
    // The command prints a line of JSON for each record.
    const Reply reply = deployment.shell.run("sealane salvage read " + link);
    if (!reply.succeeded()) return;
    deployment.exported_salvage +=
        reply.json.is_string() ? text_of(reply.json) : boost::json::serialize(reply.json);
    for (const Place& place : deployment.layout.places) {
        if (!deployment.layout.original_of(place).is_pair()) continue;
        for (const std::string& cluster : place.clusters) {
            const Reply list =
                deployment.shell.run("sealane topic list --cluster=" + cluster, kOnSite);
            if (!list.succeeded()) continue;
            for (const auto& topic : list.json.at("topics").as_array())
                if (const std::string name = text_of(topic.at("topic"));
                    name.starts_with("salvage."))
                    deployment.shell.run(
                        concat("sealane topic delete ", name, " --cluster=", cluster), kOnSite
                    );
        }
    }
}

void undo_placement_edit(Deployment& deployment) {
    deployment.layout.choices.set("partitions", deployment.earlier_placement);
    deployment.apply();
}

// The first remedy fails if the sites began with different counts, or if the global cluster has
// got some of them only after an edit.
void reunite_partitions(Deployment& deployment) {
    if (!deployment.has_lost_region)
        return deployment.report("false-alarm", "a link has stopped although no site has moved");
    Layout& layout = deployment.layout;
    const std::optional<Layout> first = std::exchange(deployment.first_layout, std::nullopt);
    if (first) {
        const int declared = first->place_of("east").partitions;
        layout.choices.set("partitions", first->choices["partitions"]);
        layout.spread_over = declared != 0 ? declared : first->place_of("store1").partitions;
        deployment.notes = "rebuilt east again";
        deployment.destroy("east");
        return deployment.bring_back("east");
    }
    deployment.delete_topic(layout.place_of("global"));
    deployment.notes = "deleted the topic at global";
    deployment.held.erase("global");
    deployment.apply();
}

// Of the copies that a recreated topic makes stale, only a far standby's must be deleted by hand.
void unprotect_far_standby(Deployment& deployment) {
    deployment.shell.run("sealane cluster config set --cluster=far sealane.topic.protected=nothing"
    );
}

// The operator acts on this warning although the status is OK.
constexpr std::string_view kMisplacementWarning = "would place them elsewhere";

// Advice that is no command, by the words with which the status or a refusal gives it.
struct ManualRemedy {
    std::string_view words;
    void (*perform)(Deployment&);
};
constexpr ManualRemedy kManualRemedies[] = {
    {"on_gap: ledger", accept_gaps},
    {"with its own data or empty data directories", empty_the_clones},
    {"raise `partitions` in the topology", declare_more_partitions},
    {"the source has spread it differently", reunite_partitions},
    {"give the link a new store", give_backup_new_store},
    {"give this machine a route", route_to_site_mirrors},
    {"protected from deletion", unprotect_far_standby},
    {kMisplacementWarning, undo_placement_edit},
};

// An asynchronous failover warns that it loses the records which are not replicated yet.
void accept_failover_loss(Deployment& deployment) {
    if (deployment.layout.choices.has("pair-mode") && !deployment.loses_side_of_far_link) return;
    deployment.has_lossy_failover = true;
    for (const Place& place : deployment.layout.places) {
        if (!place.is_pair()) continue;
        deployment.applications.give_up(
            place.name, SentRecord::Fate::kDestroyed, deployment.settled
        );
        deployment.queues.allow_recent_repeats(place.name);
    }
}

// A finding's text may end with a command, which follows these words.
std::string command_after(const std::string& words, const std::string& findings) {
    const std::size_t advice = findings.find(words + " sealane ");
    if (advice == std::string::npos) return "";
    const std::size_t start = findings.find("sealane", advice);
    return findings.substr(start, findings.find_first_of(";\n", start) - start);
}

void perform_remedies_in(Deployment& deployment, const std::string& text) {
    for (const ManualRemedy& remedy : kManualRemedies)
        if (text.contains(remedy.words)) remedy.perform(deployment);
}

void obey(Deployment& deployment, const ShownStatus& status) {
    perform_remedies_in(deployment, status.findings);
    if (status.command.empty()) return;
    if (status.command.contains(" apply")) return deployment.apply();
    if (status.command.contains(" salvage list "))
        return export_salvage(deployment, status.command.substr(status.command.rfind(' ') + 1));
    constexpr int kUsageError = 64;
    constexpr int kBadConfiguration = 78;
    const Reply reply = deployment.shell.run(status.command);
    if (!reply.succeeded()) perform_remedies_in(deployment, reply.summary());
    if (reply.exit_code == kUsageError || reply.exit_code == kBadConfiguration)
        deployment.report("bad-advice", status.command + ": " + reply.summary());
    if (reply.succeeded() && status.command.contains(" failover "))
        accept_failover_loss(deployment);
}

}  // namespace

ShownStatus read_status(Deployment& deployment) {
    const Reply reply = deployment.shell.run("sealane status");
    ShownStatus status;
    if (!reply.succeeded()) {
        deployment.report("refused", "sealane status: " + reply.summary());
        return status;
    }
    status.is_ok = reply.json.at("ok").as_bool();
    const boost::json::value& answer = reply.json.at("answer");
    status.command = text_of(answer.at("command"));
    for (const auto& place : answer.at("places").as_array())
        status.answers[text_of(place.at("name"))] = {
            text_of(place.at("writes")), text_of(place.at("protected"))
        };
    for (const auto& pair : reply.json.at("pairs").as_array())
        status.primaries[text_of(pair.at("pair"))] = text_of(pair.at("primary"));
    for (const auto& link : reply.json.at("links").as_array())
        if (link.at("kind") == "aggregate" && !link.at("lag").is_null() && link.at("lag") != 0)
            status.lags[text_of(link.at("link"))] = link.at("lag").as_int64();
    for (const auto& [list, name] : {std::pair("pairs", "pair"), std::pair("links", "link")})
        for (const auto& row : reply.json.at(list).as_array())
            for (const auto& finding : row.at("findings").as_array()) {
                status.findings += "\n    " + text_of(row.at(name)) + " [" +
                                   text_of(finding.at("code")) + "] " + text_of(finding.at("text"));
            }
    if (status.command.empty() && !status.is_ok)
        status.command = command_after("run:", status.findings);
    // The status cannot tell a recreated topic from a lost one, and offers a command for each.
    if (status.command.empty() && deployment.has_deleted_topic)
        status.command = command_after("to replicate it:", status.findings);
    deployment.machines.say((status.is_ok ? "OK" : "not OK") + status.findings);
    return status;
}

ShownStatus follow_advice(Deployment& deployment, Duration time) {
    const Instant limit = deployment.now() + time;
    for (Duration pause = 2s;; pause += 1s) {
        ShownStatus status = read_status(deployment);
        const bool is_settled = status.is_ok && status.command.empty() &&
                                !status.findings.contains(kMisplacementWarning);
        if (is_settled || deployment.now() >= limit || deployment.has_failed()) return status;
        obey(deployment, status);
        deployment.wait(pause);
    }
}

}  // namespace sealane::simulation::deployments
