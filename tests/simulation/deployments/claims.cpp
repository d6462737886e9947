#include "tests/simulation/deployments/claims.hpp"

#include "common/base/text.hpp"
#include "tests/simulation/deployments/operator.hpp"
#include "tests/simulation/deployments/rule_model.hpp"

#include <algorithm>
#include <ranges>

namespace sealane::simulation::deployments {
namespace {

// A link notices a silent peer after 10 s, and an automatic failover takes a few more.
constexpr Duration kDetectionTime = 12s;
constexpr Duration kReactionTime = 8s;
constexpr Duration kRecoveryLimit = 90s;
// A healthy link has delivered a record or a commit by then.
constexpr Duration kDeliveryTime = 3s;
// "Protected: yes" allows a copy to be this far behind, which is the limit of the verdict LAGGING.
constexpr Duration kLagLimit = 10s;

// What `sealane topic origins` says about one aggregate.
struct Completeness {
    std::int64_t until_ms = 0;
    Admissions admitted;
    std::string warnings = {};  // they explain a wrong count
};

Reply ask_origins(Deployment& deployment, const Place& place, const std::string& flags = "") {
    return deployment.shell.run(
        concat("sealane topic origins ", place.topic, " --cluster=", place.name_in_file(), flags)
    );
}

Completeness completeness_in(const Layout& layout, const Reply& origins) {
    const auto number = [](const boost::json::value& row, const char* key) {
        return row.at(key).is_null() ? 0 : row.at(key).as_int64();
    };
    if (!origins.succeeded()) return {};
    Completeness claim{number(origins.json, "complete_until_ms"), {}};
    for (const auto& site : origins.json.at("sites").as_array())
        for (const Place& place : layout.places)
            if (const std::string name = text_of(site.at("site"));
                name == place.name || name == place.name_in_file())
                claim.admitted.losses[place.name] = {
                    number(site, "lost"), number(site, "lost") + number(site, "possibly_lost")
                };
    claim.admitted.has_uncounted_loss = !origins.json.at("other_clusters").as_array().empty();
    for (const auto& warning : origins.json.at("warnings").as_array())
        claim.warnings += "; " + text_of(warning);
    if (claim.warnings.contains("they are lost here")) claim.admitted.has_uncounted_loss = true;
    return claim;
}

void check_complete_until(Deployment& deployment) {
    std::map<std::string, Completeness> claims;
    for (const Place& place : deployment.layout.places)
        if (place.is_aggregate() && (place.is_pair() || deployment.machines.is_on(place.name)))
            claims[place.name] =
                completeness_in(deployment.layout, ask_origins(deployment, place, " --timeout=3s"));
    const Judge judge = deployment.applications.read_everything();
    for (const std::string& name : deployment.layout.names_in(Tier::kLake))
        if (const Place& lake = deployment.layout.place_of(name); judge.could_read(lake))
            deployment.report(judge.check_log(lake));
    for (const auto& [name, claim] : claims) {
        const Place& place = deployment.layout.place_of(name);
        if (!judge.could_read(place)) continue;
        deployment.report(judge.check_log(place));
        for (const auto& found : judge.check_complete(place, claim.admitted, claim.until_ms))
            deployment.report("false-complete", found.detail + claim.warnings);
    }
}

// Whether the site's partition of this number is one for which no aggregate has room.
bool is_surplus_partition(const Layout& layout, const Place& site, std::int32_t partition) {
    const auto is_fed = [&](const Place& place) {
        return place.is_aggregate() && layout.reaches(site.name, place);
    };
    const auto has_room = [&](const Place& place) {
        return is_fed(place) && (place.partitions == 0 || place.partitions > partition);
    };
    return !site.is_pair() && !layout.choices.has("partitions") &&
           std::ranges::any_of(layout.places, is_fed) &&
           std::ranges::none_of(layout.places, has_room);
}

// The site's last record that belongs at the aggregates, but has no room there.
const SentRecord* last_surplus_record(Deployment& deployment, const Place& site) {
    const Layout& layout = deployment.layout;
    for (const SentRecord& record : std::views::reverse(deployment.applications.ledger()))
        if (record.site == site.name && record.fate == SentRecord::Fate::kStored &&
            !record.is_aborted && is_surplus_partition(layout, site, record.partition) &&
            expected_at(layout, layout.place_of("east"), record.content))
            return &record;
    return nullptr;
}

// The number of clusters that have the site's last record, or its last surplus one.
int count_copies(Deployment& deployment, const Place& site) {
    const Ledger& ledger = deployment.applications.ledger();
    const SentRecord* last = last_surplus_record(deployment, site);
    if (last == nullptr)
        last = &*std::ranges::find(ledger.rbegin(), ledger.rend(), site.name, &SentRecord::site);
    // A filtered or masked copy does not replace the complete one at a pair's standby.
    const Choices& choices = deployment.layout.choices;
    const bool needs_original = site.is_pair() && (choices.has("filter") || choices.has("mask"));
    int copies = 0;
    for (const std::string& cluster : deployment.layout.clusters()) {
        Place alone = deployment.layout.place_of(cluster);
        if (!deployment.layout.reaches(site.name, alone)) continue;
        if (needs_original && deployment.layout.original_of(alone).name != site.name) continue;
        alone.clusters = {cluster};
        const auto content = deployment.applications.read(alone);
        if (content && ids_in(*content).contains(last->content.id) && ++copies == 2) break;
    }
    return copies;
}

// The sites write. An answer counts only if the status gives it both before and afterwards.
std::set<std::string> write_and_check_answers(Deployment& deployment, const ShownStatus& status) {
    std::set<std::string> failed = deployment.applications.write();
    deployment.wait(kDeliveryTime);
    for (const std::string& name : deployment.layout.names_in(Tier::kSite)) {
        const Place& site = deployment.layout.place_of(name);
        if (!status.answers.contains(site.name_in_file())) {
            deployment.report("false-writes", "the status has no answer for " + name);
            continue;
        }
        const ShownStatus::Answer& answer = status.answers.at(site.name_in_file());
        const auto check = [&](const char* kind, const std::string& said, bool is_true) {
            if (said == (is_true ? "no" : "yes") &&
                read_status(deployment).answers[site.name_in_file()] == answer)
                deployment.report(kind, "the status says '" + said + "' for " + name);
        };
        check("false-writes", answer.writes, !failed.contains(name));
        if (failed.contains(name)) continue;
        bool is_copied = count_copies(deployment, site) > 1;
        if (!is_copied && answer.protection == "yes") {
            deployment.wait(kLagLimit);
            is_copied = count_copies(deployment, site) > 1;
        }
        // A surplus partition is unprotected before its first record, and also if a lake has it.
        if (answer.protection == "no" &&
            is_surplus_partition(deployment.layout, site, site.partitions - 1))
            continue;
        check("false-protected", answer.protection, is_copied);
    }
    return failed;
}

ShownStatus recover(Deployment& deployment) {
    ShownStatus status = follow_advice(deployment, kRecoveryLimit);
    if (!deployment.applied) deployment.apply();  // its error says to rerun it
    if (!deployment.applied)
        deployment.report("failed-apply", deployment.applied.error().to_string());
    if (!status.is_ok || !status.command.empty())
        deployment.report("no-way-out", "the advice is '" + status.command + "'" + status.findings);
    return status;
}

enum class Operator : std::uint8_t { kWatches, kAway };

// Waits until every aggregate calls itself complete. The operator keeps watching, because a link
// may notice a fault only with the next record.
std::map<std::string, Admissions> await_completeness(
    Deployment& deployment, Operator who = Operator::kWatches
) {
    const Ledger& ledger = deployment.applications.ledger();
    const auto last_ms = std::ranges::max(ledger, {}, &SentRecord::acknowledged_ms).acknowledged_ms;
    std::map<std::string, Admissions> admitted;
    for (const Place& place : deployment.layout.places)
        for (int attempt = 1; place.is_aggregate() && !deployment.has_failed(); ++attempt) {
            const Reply reply = ask_origins(deployment, place);
            const Completeness claim = completeness_in(deployment.layout, reply);
            admitted[place.name] = claim.admitted;
            if (claim.until_ms > last_ms) break;
            if (attempt % 5 == 0 && who == Operator::kWatches) recover(deployment);
            if (attempt == 20) deployment.report("never-complete", reply.summary());
            deployment.wait(kDeliveryTime);
        }
    return admitted;
}

// Apache Kafka cannot call itself complete, so the lake gets as long as an OK link may be behind.
Judge read_when_lake_is_complete(Deployment& deployment) {
    for (const Instant limit = deployment.now() + kLagLimit;; deployment.wait(kDeliveryTime)) {
        Judge judge = deployment.applications.read_everything();
        if (!deployment.layout.choices.has("kafka-lake") || deployment.now() >= limit) return judge;
        const Place& lake = deployment.layout.place_of("lake");
        if (judge.could_read(lake) && judge.check_complete(lake, {}).empty()) return judge;
    }
}

// Without `spread_over`, only regions that began with one declared count spread a site alike.
void check_regions_alike(Deployment& deployment, const Judge& judge) {
    const Layout& layout = deployment.layout;
    if (layout.choices.has("regions") && layout.choices.has("declared-partitions") &&
        !deployment.has_lost_region && !deployment.has_failed())
        deployment.report(judge.check_placed_alike(layout.place_of("east"), layout.place_of("west"))
        );
}

void check_held(Deployment& deployment, const Judge& judge, const Place& place) {
    for (const RecordId id : deployment.held[place.name])
        if (const SentRecord& record = deployment.applications.ledger().at(id);
            !judge.covers(place, record))
            deployment.report("vanished", record.text() + " is no longer at " + place.name);
}

void check_place(
    Deployment& deployment, const Judge& judge, const Place& place, const Admissions& admitted
) {
    if (!judge.could_read(place)) return deployment.report("unreadable", place.name);
    deployment.report(judge.check_log(place));
    deployment.report(judge.check_complete(place, admitted));
    deployment.report(judge.check_placement(place, admitted));
    if (!place.is_aggregate() && place.tier != Tier::kLake) return;
    check_held(deployment, judge, place);
    deployment.held[place.name] = judge.ids_at(place);
}

// Empty if `link verify` finds all links equal.
std::string complaint_of_verify(Deployment& deployment) {
    const Reply reply = deployment.shell.run("sealane link verify");
    const bool is_complete = reply.succeeded() && !reply.json.as_object().contains("skipped_links");
    std::string complaint = is_complete ? "" : reply.summary();
    if (reply.succeeded() || (reply.json.is_object() && reply.json.as_object().contains("links")))
        for (const auto& link : reply.json.at("links").as_array())
            for (const auto& partition : link.at("partitions").as_array())
                if (partition.at("different") != 0 || partition.at("behind") != 0)
                    complaint = text_of(link.at("link")) + ": " +
                                Reply{reply.exit_code, partition}.summary();
    return complaint;
}

// A stated limit: the aggregate keeps a transaction whose commit the pair's new primary never got.
bool is_lost_commit(const Deployment& deployment, const std::string& complaint) {
    return deployment.has_lossy_failover && deployment.layout.choices.has("transactions") &&
           complaint.contains("a failover has aborted");
}

void check_verify(Deployment& deployment) {
    const bool differs = std::ranges::any_of(deployment.violations, [](const auto& one) {
        return one.kind == "not-carried" || one.kind == "doubled" || one.kind == "altered" ||
               one.kind == "leaked";
    });
    if (deployment.has_failed() && !differs) return;
    std::string complaint = complaint_of_verify(deployment);
    // Links also write control batches, and one of them may be on its way to a standby.
    if (complaint.contains("exit code 0")) {
        deployment.wait(kDeliveryTime);
        complaint = complaint_of_verify(deployment);
    }
    if (!differs && is_lost_commit(deployment, complaint)) return;
    if (differs == complaint.empty())
        deployment.report("false-verify", differs ? "it finds no difference" : complaint);
}

// No site writes, and every aggregate is complete. A link may still have control batches to pass.
void check_lags(Deployment& deployment, ShownStatus status) {
    if (deployment.has_failed()) return;
    for (const Instant limit = deployment.now() + kLagLimit;
         !status.lags.empty() && deployment.now() < limit;
         status = read_status(deployment))
        deployment.wait(kDeliveryTime);
    for (const auto& [link, lag] : status.lags)
        deployment.report("false-lag", concat(link, " shows a lag of ", lag));
}

void check_group(Deployment& deployment) {
    Applications& applications = deployment.applications;
    const Place& place = deployment.layout.place_of(applications.group_place());
    std::vector<RecordId> unread;
    for (const Instant limit = deployment.now() + 45s; deployment.now() < limit;) {
        // The cleaner may remove a record before the group gets to it.
        const auto content = applications.read(place);
        if (!content) return deployment.report("unreadable", place.name);
        unread = applications.group().unread(applications.ledger(), ids_in(*content));
        deployment.wait(kDeliveryTime);
        if (unread.empty()) return applications.group().note_commits(applications.ledger());
    }
    deployment.report(
        "skipped",
        concat("the group at ", place.name, " has skipped ", unread.size(), " records, first ") +
            applications.ledger()[unread.front()].text()
    );
}

void check_workers(Deployment& deployment, const Judge& judge) {
    if (deployment.has_failed()) return;
    // A new site gets its workers only now, when it no longer runs on another site's disk.
    deployment.queues.start_missing();
    deployment.report(deployment.queues.check(judge));
}

}  // namespace

void check_during_fault(Deployment& deployment) {
    deployment.wait(kDetectionTime);
    write_and_check_answers(deployment, follow_advice(deployment, kReactionTime));
    check_complete_until(deployment);
}

void check_quiet_moment(Deployment& deployment) {
    if (deployment.has_failed()) return;
    check_complete_until(deployment);
    const ShownStatus status = recover(deployment);
    if (deployment.has_failed()) return;
    for (const std::string& site : write_and_check_answers(deployment, status))
        deployment.report("failed-write", site + " refuses records, although the status is OK");
    std::map<std::string, Admissions> admitted = await_completeness(deployment);
    if (deployment.has_failed()) return;
    ShownStatus healthy = recover(deployment);
    // A link stores that it has passed a gap with its next record, or after 10 s without one. After
    // an outage, an attempt to reach the far standby may still have to time out.
    if (healthy.findings.contains("[records-skipped]") ||
        healthy.findings.contains("has no recent view of far")) {
        deployment.wait(kLagLimit);
        healthy = recover(deployment);
    }
    for (const auto& [name, answer] : healthy.answers)
        if (answer != ShownStatus::Answer{"yes", "yes"})
            deployment.report(
                "false-alarm", concat(name, ": ", answer.writes, ", ", answer.protection)
            );
    const bool splits_keys = healthy.findings.contains("equal keys");
    const Judge judge = read_when_lake_is_complete(deployment);
    for (const Place& place : deployment.layout.places) {
        admitted[place.name].splits_keys = splits_keys;
        if (!place.topic.empty()) check_place(deployment, judge, place, admitted[place.name]);
    }
    check_regions_alike(deployment, judge);
    check_verify(deployment);
    check_group(deployment);
    check_workers(deployment, judge);
    check_lags(deployment, healthy);
    deployment.has_deleted_topic = false;
    deployment.settled = deployment.applications.ledger().size();
}

void check_at_far_standby(Deployment& deployment) {
    if (deployment.has_failed()) return;
    deployment.wait(kDeliveryTime);
    const ShownStatus status = read_status(deployment);
    for (const std::string& site : write_and_check_answers(deployment, status))
        deployment.report("failed-write", site + " refuses records while far is the primary");
    std::map<std::string, Admissions> admitted = await_completeness(deployment, Operator::kAway);
    if (deployment.has_failed()) return;
    const bool splits_keys = read_status(deployment).findings.contains("equal keys");
    const Judge judge = read_when_lake_is_complete(deployment);
    for (const Place& place : deployment.layout.places) {
        admitted[place.name].splits_keys = splits_keys;
        if (!place.topic.empty()) check_place(deployment, judge, place, admitted[place.name]);
    }
    check_group(deployment);
    check_workers(deployment, judge);
    deployment.settled = deployment.applications.ledger().size();
}

void check_restored(Deployment& deployment, const Place& place) {
    const Judge judge = deployment.applications.read_everything();
    if (!judge.could_read(place)) return deployment.report("unreadable", place.name);
    deployment.report(judge.check_log(place));
    check_held(deployment, judge, place);
}

void check_salvaged(Deployment& deployment, const Place& pair, const std::set<RecordId>& stranded) {
    if (deployment.has_failed()) return;
    const Judge judge = deployment.applications.read_everything();
    if (!judge.could_read(pair)) return deployment.report("unreadable", pair.name);
    for (const RecordId id : stranded) {
        const SentRecord& record = deployment.applications.ledger().at(id);
        const bool is_saved =
            deployment.exported_salvage.contains(concat("\"timestamp\":", record.timestamp_ms, ",")
            );
        if (is_saved) deployment.notes = "salvaged";
        if (!is_saved && !judge.covers(pair, record))
            deployment.report("destroyed", record.text() + " is not at the pair or in its salvage");
    }
}

void check_rehearsal(Deployment& deployment, const Reply& rehearsal) {
    const auto is_of_group = [](const checker::Violation& one) {
        return one.kind == "skipped" || one.kind == "read-again";
    };
    if (rehearsal.succeeded() && std::ranges::any_of(deployment.violations, is_of_group))
        deployment.report("false-rehearsal", "it has passed");
    if (!rehearsal.succeeded() && !deployment.has_failed())
        deployment.report("false-rehearsal", "the move has worked after " + rehearsal.summary());
}

}  // namespace sealane::simulation::deployments
