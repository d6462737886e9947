#include "tests/simulation/deployments/options.hpp"

#include "common/base/assert.hpp"

#include <algorithm>

namespace sealane::simulation::deployments {

std::span<const Option> option_table() {
    constexpr bool kEditable = true;
    constexpr bool kNotIntoKafka = true;
    // clang-format off
    static const std::vector<Option> table{
        // The shape. Every site feeds every region, and every region feeds the global cluster.
        {"sites", {{"1"}, {"2"}, {"3"}}},
        {"regions", {{"1"}, {"2"}}},
        {"global", {{"no"}, {"yes"}}},
        {"groups-links", {{"no"}, {"yes"}}, "regions=2"},
        {"pair", {{"none"}, {"first-site"}, {"first-region"}, {"last-place"}}},
        {"pair-mode", {{"asynchronous"}, {"synchronous"}, {"automatic"}}, "pair"},
        // With "yes", the far standby is a place of its own that the pair does not name.
        {"far-standby", {{"no"}, {"yes"}, {"member"}}, "pair"},
        {"fleet", {{"no"}, {"yes"}}},
        {"intermittent", {{"no"}, {"yes"}}},
        {"east-brokers", {{"1"}, {"3"}}},
        {"east-mirrors", {{"1"}, {"2"}}},
        {"backup", {{"none"}, {"east"}, {"store1"}}},
        // store2 is like Apache Kafka, and so is the lake, which every site feeds.
        {"kafka-site", {{"no"}, {"yes"}}, "sites"},
        {"kafka-lake", {{"no"}, {"yes"}}},
        // The topic and its producers.
        {"cleanup", {{"delete"}, {"compact"}}},
        {"keys", {{"own"}, {"shared"}}, "sites"},
        {"transactions", {{"no"}, {"yes"}}},
        {"site-partitions", {{"1"}, {"3"}, {"mixed"}}},
        {"declared-partitions", {{"none"}, {"2"}, {"4"}}},
        {"schemas", {{"no"}, {"yes"}}},
        // The links from the sites. The filter is a rule of their crossings, and the mask their own.
        {"filter", {{"no"}, {"key"}, {"field"}}},
        {"mask", {{"no"}, {"keep"}, {"hash"}}},
        {"partitions", {{"same"},
                        {"spread", "partitions: spread", kNotIntoKafka},
                        {"spread-over-2", "partitions: spread, spread_over: 2", kNotIntoKafka}}, "", kEditable},
        {"dial", {{"target"}, {"source", "dial: source"}}, "", kEditable},
        {"nat", {{"no"}, {"yes"}}, "dial=source"},
        {"on-gap", {{"stop"}, {"ledger", "on_gap: ledger"}}, "", kEditable},
        {"naming", {{"same"},
                    {"target-topic", "target_topic: '{topic}.all'"},
                    {"rename", "rename: [{from: sales, to: sales.all}]"}}},
        {"topic-config", {{"default"},
                          {"relay-only", "topic_config: {override: {sealane.relay.only: true}}", kNotIntoKafka},
                          {"follow", "topic_config: {follow_retention: true}, alter_shared_topics: true"}}},
        {"line", {{"default"},
                  {"narrow", "bandwidth: 4KiB/s, connections: 1, queue_bytes: 1MiB"},
                  {"lingering", "linger: 500ms, compression: false"}}, "", kEditable},
        {"standby", {{"no"}, {"yes", "standby: true"}}, "", kEditable},
        // Every Sealane cluster keeps the topic in a bucket of its own. From here on, the options
        // are drawn after the events.
        {"tier", {{"no"}, {"yes"}}, "cleanup=delete"},
        // With "linked", the links from a site to the regions also replicate the site's group.
        {"share-groups", {{"no"}, {"yes"}, {"linked"}}},
        // Every Sealane cluster has the topic in sealane.topic.protected.
        {"protected", {{"no"}, {"yes"}}},
    };
    // clang-format on
    return table;
}

std::span<const Conflict> conflict_table() {
    static const std::vector<Conflict> table{
        {{"partitions=spread", "global=yes", "regions=2"}, "T057"},
        {{"partitions", "cleanup=compact", "declared-partitions"}, "T067"},
        {{"partitions", "share-groups=linked"}, "T067"},
        {{"dial=source", "pair=first-site"}, "T066"},
        {{"kafka-lake", "pair=first-site"}, "T032"},
        {{"groups-links", "pair=first-region"}, "T068"},
        {{"groups-links", "pair=last-place", "global=no"}, "T068"},
    };
    return table;
}

const Option* find_option(std::string_view name) {
    const auto found = std::ranges::find(option_table(), name, &Option::name);
    return found == option_table().end() ? nullptr : &*found;
}

bool is_allowed(const Choices& choices) {
    const auto holds = [&choices](std::string_view condition) { return choices.meets(condition); };
    for (const Option& option : option_table())
        if (!option.needs.empty() && choices.has(option.name) && !holds(option.needs)) return false;
    return std::ranges::none_of(conflict_table(), [&holds](const Conflict& conflict) {
        return std::ranges::all_of(conflict.conditions, holds);
    });
}

void Choices::set(std::string_view option, std::string_view value) {
    values_.erase(std::string(option));
    if (value != (*this)[option]) values_.emplace(option, value);
}

void Choices::set(std::string_view assignment) {
    const std::size_t equals = assignment.find('=');
    set(assignment.substr(0, equals), assignment.substr(equals + 1));
}

std::string_view Choices::operator[](std::string_view option) const {
    if (const auto chosen = values_.find(option); chosen != values_.end()) return chosen->second;
    const Option* const row = find_option(option);
    SEALANE_ASSERT(row != nullptr);
    return row->values.front().name;
}

int Choices::number(std::string_view option) const {
    return std::stoi(std::string((*this)[option]));
}

bool Choices::meets(std::string_view condition) const {
    const std::size_t equals = condition.find('=');
    if (equals == std::string_view::npos) return has(condition);
    return (*this)[condition.substr(0, equals)] == condition.substr(equals + 1);
}

}  // namespace sealane::simulation::deployments
