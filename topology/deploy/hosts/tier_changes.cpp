#include "topology/deploy/hosts/tier_changes.hpp"

#include "common/base/text.hpp"
#include "common/base/tier_setting.hpp"
#include "common/client/topic_settings.hpp"
#include "common/identity/sha256.hpp"
#include "common/kafka/messages/broker_conditions.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/deploy/hosts/dropped_disks.hpp"
#include "topology/deploy/short_list.hpp"
#include "topology/links/cluster_access.hpp"

#include <array>

namespace sealane::topology {

using runtime::Task;

namespace {

// Only the digest of a secret is known, so the old file must be a run of the new one's lines.
bool has_lines_with_digest(std::string_view text, const std::string& digest) {
    std::vector<std::size_t> line_starts{0};
    for (std::size_t i = 0; i < text.size(); ++i)
        if (text[i] == '\n' || i + 1 == text.size()) line_starts.push_back(i + 1);
    for (const std::size_t begin : line_starts)
        for (const std::size_t end : line_starts)
            if (begin < end && identity::sha256_hex(text.substr(begin, end - begin)) == digest)
                return true;
    return false;
}

// Completes "could not read them". It is empty if the broker could.
std::string obstacle_to_reading(const PlannedProcess& one) {
    const std::string old_url = one.configured.value("sealane.tier.url");
    const std::string new_url = one.rendered.value("sealane.tier.url");
    if (one.trouble || one.is_retired || old_url.empty() || !one.has_data()) return {};
    if (new_url != old_url) return new_url.empty() ? "without a tier" : "from " + new_url;
    if (const std::string endpoint = one.rendered.value("sealane.tier.endpoint");
        endpoint != one.configured.value("sealane.tier.endpoint"))
        return "if " + (endpoint.empty() ? "the default endpoint" : endpoint) +
               " is another server";
    const std::string old_key = one.configured.value("sealane.tier.key.file");
    const std::string new_key = one.rendered.value("sealane.tier.key.file");
    if (old_key.empty() != new_key.empty())
        return old_key.empty() ? "with a key, since they are plain text" : "without their key";
    const auto old_file = one.there.files.find(old_key);
    const auto new_file = std::ranges::find(one.wanted, new_key, &WantedFile::path);
    if (old_file == one.there.files.end() || new_file == one.wanted.end() ||
        has_lines_with_digest(new_file->content, old_file->second.digest))
        return {};
    return "with the store's new key file, which lacks earlier lines; add a new key as its first "
           "line";
}

Task<Result<std::set<std::string>>> read_tiered_topics(
    runtime::World& world, const Topology& topology, const ProcessFacts& broker
) {
    SEALANE_CO_TRY(const auto disks, co_await describe_disks_of(world, topology, broker));
    for (const auto& condition : disks.conditions)
        if (condition.kind == kafka::condition::kLogOffline ||
            condition.kind == kafka::condition::kDiskOffline)
            co_return fail(ErrorCode::kKafkaStorageError, "some of its logs are offline");
    std::set<std::string> topics;
    for (const auto& directory : disks.results)
        for (const auto& topic : directory.topics)
            for (const auto& partition : topic.partitions)
                if (partition.tiered_bytes > 0) topics.insert(topic.name);
    co_return topics;
}

bool has_other_store(const PlannedProcess& one) {
    return std::ranges::any_of(
        std::array{"sealane.tier.url", "sealane.tier.endpoint"},
        [&one](const char* key) { return one.configured.value(key) != one.rendered.value(key); }
    );
}

Task<Result<std::set<std::string>>> read_uploading_topics(client::ClusterClient& cluster) {
    constexpr ResponseTimeout kTierSettingsTimeout{10s};
    const Instant deadline = cluster.world().now() + kTierSettingsTimeout;
    SEALANE_CO_CHECK(co_await cluster.refresh_all(deadline));
    const auto names = cluster.metadata().topic_names();
    std::vector<std::string> keys{kTierSetting, "remote.log.copy.disable"};
    SEALANE_CO_TRY(
        auto all,
        co_await client::read_topic_settings(
            cluster, std::vector(names.begin(), names.end()), keys, deadline
        )
    );
    std::set<std::string> topics;
    for (auto& [topic, settings] : all)
        if (enables_tier(settings[keys[0]].value) && settings[keys[1]].value != "true")
            topics.insert(topic);
    co_return topics;
}

// A copy lacks what is uploaded after it, and the newest catalogue is needed for all records. A
// cluster that cannot be asked may be down because of its old store, so it is not refused.
Task<std::string> refusal_of_move(
    runtime::World& world, const Topology& topology, const PlannedProcess& one
) {
    auto options = client_options(topology, *topology.find_cluster(one.process.cluster));
    if (!options || !has_other_store(one)) co_return "";
    client::ClusterClient cluster(world, *std::move(options));
    const auto uploading = co_await read_uploading_topics(cluster);
    co_await cluster.stop();
    if (!uploading || uploading->empty()) co_return "";
    co_return concat(
        one.name,
        " may still upload ",
        short_list(*uploading),
        " to its old tier, so a copy would be incomplete. Set remote.log.copy.disable=true for "
        "those topics, wait a minute, copy the objects again, and rerun the command"
    );
}

}  // namespace

std::string tier_refusal(const PlannedProcess& one, const Result<std::set<std::string>>& tiered) {
    const std::string obstacle = obstacle_to_reading(one);
    if (obstacle.empty() || (tiered && tiered->empty())) return {};
    return concat(
        one.name,
        tiered ? " keeps old records of " + short_list(*tiered)
               : " cannot be asked (" + tiered.error().detail() + "). It may keep old records",
        " in the tier ",
        one.configured.value("sealane.tier.url"),
        ", and could not read them ",
        obstacle,
        ". Keep the cluster's `tier`, and the store's address and keys. If the file's store and "
        "keys "
        "do give it all of its objects, pass --tier-moved=",
        one.process.cluster
    );
}

Task<void> check_tier_changes(
    runtime::World& world, DeploymentPlan& planned, const std::set<std::string>& moved
) {
    std::set<std::string> settled;
    for (std::size_t i = 0; i < planned.hosts.processes.size(); ++i) {
        const PlannedProcess& one = planned.hosts.processes[i];
        if (settled.contains(one.process.cluster) || obstacle_to_reading(one).empty()) continue;
        const ProcessFacts& broker = planned.situation.processes.at(i);
        const auto tiered = co_await read_tiered_topics(world, planned.topology, broker);
        std::string refusal = tier_refusal(one, tiered);
        const bool is_needed = !refusal.empty();
        if (is_needed && moved.contains(broker.cluster))
            refusal = co_await refusal_of_move(world, planned.topology, one);
        if (!refusal.empty()) planned.situation.conflicts.push_back(std::move(refusal));
        if (is_needed) settled.insert(one.process.cluster);
    }
}

}  // namespace sealane::topology
