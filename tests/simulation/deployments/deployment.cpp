#include "tests/simulation/deployments/deployment.hpp"

#include "common/base/text.hpp"
#include "tests/simulation/deployments/topology_file.hpp"

#include <algorithm>

namespace sealane::simulation::deployments {
namespace {

std::string topic_command(const Place& place, const std::string& verb) {
    return concat("sealane topic ", verb, " ", place.topic, " ", place.as_flag());
}

void run_on_site(Deployment& deployment, const std::string& line) {
    const Instant limit = deployment.now() + 30s;
    for (; !deployment.has_failed(); deployment.wait(2s)) {
        const Reply reply = deployment.shell.run(line, kOnSite);
        if (reply.succeeded()) return;
        if (deployment.now() >= limit) deployment.report("refused", line + ": " + reply.summary());
    }
}

}  // namespace

void Deployment::apply() {
    const std::string file = topology_file(layout);
    shell.save_topology(file);
    machines.say("APPLY");
    applications.start_registries();
    applications.start_tiering();
    applied = machines.apply(file, shell.directory());
    if (applied) return;
    if (applied.error().code() == ErrorCode::kBadConfig)
        report("invalid-file", applied.error().detail());
    machines.say("the apply has failed: " + applied.error().to_string());
}

void Deployment::administer_topic(
    const Place& place, const std::string& verb, const std::string& flags
) {
    run_on_site(*this, topic_command(place, verb) + " " + flags);
}

void Deployment::delete_topic(const Place& place) {
    const bool is_protected = layout.choices.has("protected") && !place.is_kafka;
    const std::string configure = "sealane cluster config set " + place.as_flag();
    if (is_protected) {
        const Reply reply = shell.run(topic_command(place, "delete"), kOnSite);
        if (!reply.summary().contains("is protected"))
            report("unprotected", "the deletion at " + place.name + " gave " + reply.summary());
        run_on_site(*this, configure + " sealane.topic.protected=nothing");
    }
    has_deleted_topic = true;
    administer_topic(place, "delete", "");
    queues.restart_at(place.name, true);
    if (is_protected) run_on_site(*this, configure + " --unset=sealane.topic.protected");
}

void Deployment::create_topic(const Place& site) {
    std::string flags = concat("--if-not-exists --partitions=", site.partitions);
    for (const auto& [name, value] : layout.topic_settings())
        flags += concat(" --config=", name, "=", value);
    administer_topic(site, "create", flags);
}

void Deployment::destroy(const std::string& cluster) {
    machines.switch_off(cluster);
    for (const std::string& host : layout.hosts(cluster)) machines.disk(host).wipe();
    clones.erase(cluster);
    if (const Place& place = layout.place_of(cluster); !place.is_pair()) note_loss(place, 0);
}

void Deployment::note_loss(const Place& place, RecordId first) {
    const std::string& cluster = place.name;
    if (place.tier == Tier::kRegion) has_lost_region = true;
    applications.give_up(cluster, SentRecord::Fate::kDestroyed, first);
    std::erase_if(held[cluster], [first](RecordId id) { return id >= first; });
    queues.restart_at(cluster, first == 0);
    if (applications.group_place() != cluster) return;
    applications.group().forget_unsettled();
    // A running consumer would keep its position in the lost log, also with Kafka.
    applications.start_group(cluster);
    if (first == 0 && !layout.choices.has("groups-links")) applications.group() = {};
}

void Deployment::bring_back(const std::string& cluster) {
    machines.switch_on(cluster);
    apply();
    const Place& place = layout.place_of(cluster);
    if (place.tier == Tier::kSite && !place.is_pair()) create_topic(place);
}

void Deployment::report(const std::string& kind, const std::string& detail) {
    machines.say("VIOLATION " + kind + ": " + detail);
    if (std::ranges::count(violations, kind, &checker::Violation::kind) == 0)
        violations.push_back({kind, detail});
}

void Deployment::report(const Violations& found) {
    for (const auto& [kind, detail] : found) report(kind, detail);
}

}  // namespace sealane::simulation::deployments
