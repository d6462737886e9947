#include "tests/simulation/deployments/layout.hpp"

#include "common/base/assert.hpp"
#include "common/base/text.hpp"

#include <algorithm>

namespace sealane::simulation::deployments {
namespace {

auto& place_with_cluster(auto& places, std::string_view cluster) {
    const auto found = std::ranges::find_if(places, [cluster](const Place& place) {
        return std::ranges::count(place.clusters, cluster) > 0;
    });
    SEALANE_ASSERT(found != places.end());
    return *found;
}

std::vector<std::string> numbered_hosts(const std::string& prefix, int count) {
    std::vector<std::string> hosts;
    for (int i = 1; i <= count; ++i) hosts.push_back(concat(prefix, i));
    return hosts;
}

}  // namespace

Layout::Layout(Choices chosen) : choices(std::move(chosen)) {
    for (int i = 0; i < choices.number("sites"); ++i) add_site();
    const auto add_aggregate = [this](std::string name, Tier tier, Tier below) -> Place& {
        return places.emplace_back(Place{
            std::move(name),
            tier,
            choices.has("naming") ? "sales.all" : "sales",
            choices.has("declared-partitions") ? choices.number("declared-partitions") : 0,
            names_in(below)
        });
    };
    Place& east = add_aggregate("east", Tier::kRegion, Tier::kSite);
    east.brokers = choices.number("east-brokers");
    east.mirrors = choices.number("east-mirrors");
    if (choices.has("regions")) add_aggregate("west", Tier::kRegion, Tier::kSite);
    if (choices.has("global")) add_aggregate("global", Tier::kGlobal, Tier::kRegion);
    Place& last = places.back();
    if (choices.has("kafka-site")) place_of("store2").is_kafka = true;
    if (choices.has("kafka-lake")) {
        Place& lake = add_aggregate("lake", Tier::kLake, Tier::kSite);
        lake.partitions = 0;
        lake.is_kafka = true;
    }
    if (!choices.has("pair")) return;
    Place& pair = choices["pair"] == "first-site"     ? places.front()
                  : choices["pair"] == "first-region" ? east
                                                      : last;
    pair.clusters.push_back(pair.name + "-b");
    if (choices["pair-mode"] == "automatic") places.push_back({"witness", Tier::kWitness});
    if (choices.meets("far-standby=member")) pair.clusters.emplace_back("far");
    if (choices.meets("far-standby=yes"))
        places.push_back({"far", Tier::kFarStandby, pair.topic, 0, {pair.name}});
}

Place& Layout::add_site() {
    const int number = static_cast<int>(names_in(Tier::kSite).size()) + 1;
    const std::string name = concat("store", number);
    for (Place& place : places)
        if (place.tier == Tier::kRegion || place.tier == Tier::kLake) place.sources.push_back(name);
    const int partitions =
        choices["site-partitions"] == "mixed" ? number + 1 : choices.number("site-partitions");
    return places.emplace_back(Place{name, Tier::kSite, "sales", partitions});
}

Place& Layout::place_of(std::string_view cluster) {
    return place_with_cluster(places, cluster);
}

const Place& Layout::place_of(std::string_view cluster) const {
    return place_with_cluster(places, cluster);
}

std::vector<std::string> Layout::names_in(Tier tier) const {
    std::vector<std::string> names;
    for (const Place& place : places)
        if (place.tier == tier) names.push_back(place.name);
    return names;
}

std::vector<std::string> Layout::clusters() const {
    std::vector<std::string> all;
    for (const Place& place : places) std::ranges::copy(place.clusters, std::back_inserter(all));
    return all;
}

const Place& Layout::original_of(const Place& place) const {
    return place.tier == Tier::kFarStandby ? place_of(place.sources.front()) : place;
}

std::string Layout::registry_host(const Place& place) const {
    return original_of(place).name + "-registry";
}

bool Layout::reaches(const std::string& site, const Place& place) const {
    return place.name == site || std::ranges::any_of(place.sources, [&](const std::string& source) {
               return reaches(site, place_of(source));
           });
}

std::vector<std::string> Layout::broker_hosts(const std::string& cluster) const {
    return numbered_hosts(cluster + "-", place_of(cluster).brokers);
}

std::vector<std::string> Layout::mirror_hosts(const std::string& cluster) const {
    return numbered_hosts(cluster + "-m", place_of(cluster).mirrors);
}

std::vector<std::string> Layout::hosts(const std::string& cluster) const {
    std::vector<std::string> all = broker_hosts(cluster);
    std::ranges::copy(mirror_hosts(cluster), std::back_inserter(all));
    return all;
}

bool Layout::has_tier(const std::string& cluster) const {
    const Place& place = place_of(cluster);
    return choices.has("tier") && !place.is_kafka && !place.topic.empty();
}

bool Layout::has_workers(const Place& place) const {
    return choices.has("share-groups") && !place.is_kafka &&
           (place.tier == Tier::kSite || place.is_aggregate());
}

std::map<std::string, std::string> Layout::topic_settings() const {
    if (!choices.has("cleanup")) return {};
    // The cleaner runs several times within a simulated run.
    return {
        {"cleanup.policy", "compact"},
        {"segment.ms", "5000"},
        {"min.cleanable.dirty.ratio", "0.1"},
        {"min.compaction.lag.ms", std::to_string(kCompactionLagMs)}
    };
}

}  // namespace sealane::simulation::deployments
