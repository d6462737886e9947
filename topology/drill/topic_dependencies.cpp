#include "topology/drill/topic_dependencies.hpp"

#include "common/kafka/records/connect_offsets.hpp"
#include "topology/drill/readiness.hpp"

#include <algorithm>
#include <array>
#include <optional>

namespace sealane::topology {
namespace {

using Verdict = ReadinessCheck::Verdict;
using Checks = std::vector<ReadinessCheck>;
using NameList = std::vector<std::string>;

constexpr const char* kDependencies = "dependencies";
constexpr const char* kReplicateThem =
    "add these topics to the link, its reverse link and their crossings";

// Streams names its internal topics <application.id>-<name><suffix>, and the application id is the
// group id. The last two suffixes are those of foreign-key joins.
bool is_streams_topic(std::string_view topic) {
    constexpr std::array kSuffixes{
        "-changelog",
        "-repartition",
        "-subscription-registration-topic",
        "-subscription-response-topic"
    };
    const auto ends = [topic](std::string_view suffix) { return topic.ends_with(suffix); };
    return std::ranges::any_of(kSuffixes, ends) || topic.contains("-KTABLE-FK-JOIN-SUBSCRIPTION-");
}

// The longest group id wins: "orders-eu-counts-changelog" is of "orders-eu", not of "orders".
std::string streams_application_of(const std::string& topic, const PrimaryApplications& primary) {
    for (std::size_t dash = topic.rfind('-'); dash != std::string::npos && dash > 0;
         dash = topic.rfind('-', dash - 1))
        if (primary.groups.contains(topic.substr(0, dash))) return topic.substr(0, dash);
    return "";
}

bool reads_the_link(const PrimaryGroup& group, const PrimaryApplications& primary) {
    return std::ranges::any_of(group.topics, [&primary](const std::string& name) {
        const auto topic = primary.topics.find(name);
        return topic != primary.topics.end() && topic->second.of_this_link;
    });
}

void judge_streams(const std::string& standby, const PrimaryApplications& primary, Checks& checks) {
    std::map<std::string, NameList> missing;  // by application
    for (const auto& [name, topic] : primary.topics)
        if (!topic.replicated && is_streams_topic(name))
            missing[streams_application_of(name, primary)].push_back(name);
    for (const auto& [application, topics] : missing) {
        if (application.empty()) {
            checks.push_back(
                {kDependencies,
                 Verdict::kUnknown,
                 "no group owns these Streams topics, which are not replicated: " +
                     names_text(topics),
                 "if their application is to fail over, " + std::string(kReplicateThem)}
            );
            continue;
        }
        const PrimaryGroup& group = primary.groups.at(application);
        if (!reads_the_link(group, primary)) continue;
        checks.push_back(
            {kDependencies,
             group.replicated ? Verdict::kFailed : Verdict::kWarning,
             "Streams application " + application + " would lose its state at " + standby +
                 "; not replicated: " + names_text(topics),
             kReplicateThem}
        );
    }
}

void judge_inputs(const std::string& standby, const PrimaryApplications& primary, Checks& checks) {
    for (const auto& [name, group] : primary.groups) {
        if (!group.replicated || !reads_the_link(group, primary)) continue;
        NameList absent;
        NameList unrelated;
        for (const std::string& input : group.topics) {
            const auto topic = primary.topics.find(input);
            if (topic == primary.topics.end() || topic->second.replicated) continue;
            if (is_streams_topic(input) && streams_application_of(input, primary) == name) continue;
            (topic->second.at_standby ? unrelated : absent).push_back(input);
        }
        const std::string reads = "group " + name + " also reads ";
        if (!absent.empty())
            checks.push_back(
                {kDependencies,
                 Verdict::kFailed,
                 reads + names_text(absent) + ", which " + standby + " does not have",
                 kReplicateThem}
            );
        if (!unrelated.empty())
            checks.push_back(
                {kDependencies,
                 Verdict::kWarning,
                 reads + names_text(unrelated) + ", which " + standby +
                     " has, but not as a replica: its offsets there may differ",
                 kReplicateThem}
            );
    }
}

constexpr std::array<std::string_view, 3> kConnectRoles{"config", "offset", "status"};

// Connect's topics have whatever names the workers were given, but their keys have fixed forms.
std::optional<std::string_view> connect_role_of(
    const std::string& name, const PrimaryTopic& topic, bool has_workers
) {
    if (!topic.compacted || is_streams_topic(name)) return std::nullopt;
    const std::string& key = topic.first_key;
    for (const char* start : {"connector-", "session-key", "target-state-"})
        if (key.starts_with(start)) return "config";
    for (const char* start : {"status-connector-", "status-task-", "status-topic-"})
        if (key.starts_with(start)) return "status";
    if (kafka::is_connect_offset_key(key)) return "offset";
    if (!name.contains("connect") && (!has_workers || !key.empty())) return std::nullopt;
    for (const std::string_view role : kConnectRoles)
        if (name.contains(role)) return role;
    return std::nullopt;
}

void judge_connect(const std::string& standby, const PrimaryApplications& primary, Checks& checks) {
    NameList clusters;
    bool uses_the_link = false;
    for (const auto& [name, group] : primary.groups) {
        if (group.is_connect_cluster) clusters.push_back(name);
        // The group of a sink connector.
        if (name.starts_with("connect-") && reads_the_link(group, primary)) uses_the_link = true;
    }
    std::map<std::string_view, std::size_t> found;
    NameList missing;
    for (const auto& [name, topic] : primary.topics) {
        const auto role = connect_role_of(name, topic, !clusters.empty());
        if (!role) continue;
        ++found[*role];
        uses_the_link = uses_the_link || topic.of_this_link;
        if (!topic.replicated) missing.push_back(name + " (" + std::string(*role) + ")");
    }
    if (!missing.empty())
        checks.push_back(
            {kDependencies,
             uses_the_link ? Verdict::kFailed : Verdict::kWarning,
             "Kafka Connect would lose its connectors or their positions at " + standby +
                 "; not replicated: " + names_text(missing),
             kReplicateThem}
        );
    NameList unfound;
    for (const std::string_view role : kConnectRoles)
        if (found[role] < clusters.size()) unfound.push_back(std::string(role) + ".storage.topic");
    if (!unfound.empty())
        checks.push_back(
            {kDependencies,
             Verdict::kUnknown,
             "Connect cluster " + names_text(clusters) + ": cannot tell which topic is its " +
                 names_text(unfound),
             "look it up in the workers' configuration, and see that the link replicates it"}
        );
}

// The mirror holds connector positions back for the other topics, but not synchronous ones.
void judge_connect_order(const PrimaryApplications& primary, Checks& checks) {
    NameList offsets;
    NameList asynchronous;
    for (const auto& [name, topic] : primary.topics) {
        if (!topic.of_this_link) continue;
        const auto role = connect_role_of(name, topic, false);
        if (role == "offset" && topic.is_synchronous) offsets.push_back(name);
        if (!role && !topic.is_synchronous) asynchronous.push_back(name);
    }
    if (offsets.empty() || asynchronous.empty()) return;
    checks.push_back(
        {kDependencies,
         Verdict::kWarning,
         "Kafka Connect's " + names_text(offsets) +
             " is synchronous, so a failover can make source connectors skip records of these "
             "asynchronous topics: " +
             names_text(asynchronous),
         "if connectors write to them, add them to the pair's `synchronous`, or take the offset "
         "topic out of it"}
    );
}

}  // namespace

std::vector<ReadinessCheck> judge_dependencies(
    const std::string& standby, const PrimaryApplications& primary
) {
    Checks checks;
    judge_streams(standby, primary, checks);
    judge_inputs(standby, primary, checks);
    judge_connect(standby, primary, checks);
    judge_connect_order(primary, checks);
    if (checks.empty())
        checks.push_back(
            {kDependencies,
             Verdict::kOk,
             "no replicated group, Streams or Connect application needs a topic outside the links",
             ""}
        );
    return checks;
}

}  // namespace sealane::topology
