#include "tests/simulation/scenario/pair_face.hpp"

#include "topology/model/pair.hpp"

#include <fmt/format.h>

namespace sealane::simulation {

void PairFace::expect_same(
    const std::string& host, const std::string& fact, const std::string& value
) {
    const std::string& first = facts_.emplace(fact, value).first->second;
    if (first != value)
        report_.add(
            "two-faces", fmt::format("{} shows {} as {}, not {}", host, fact, value, first)
        );
}

void PairFace::saw(const std::string& host, const kafka::MetadataResponse& response) {
    expect_same(host, "the cluster ID", response.cluster_id.value_or(""));
    for (const auto& broker : response.brokers)
        expect_same(
            host,
            fmt::format("node {}", broker.node_id.value),
            fmt::format("{}:{}", broker.host, broker.port)
        );
    for (const auto& topic : response.topics) {
        if (topic.error_code != ErrorCode::kNone || !topic.name) continue;
        expect_same(host, "the ID of " + *topic.name, topic.topic_id.to_string());
        for (const auto& one : topic.partitions)
            saw_leader(host, {*topic.name, one.partition_index}, one.leader_id, one.leader_epoch);
    }
}

void PairFace::saw_leader(
    const std::string& host, const TopicPartition& partition, BrokerId leader, LeaderEpoch epoch
) {
    if (leader == kNoBroker || epoch == kNoLeaderEpoch) return;
    const auto side = static_cast<std::size_t>(leader.value / topology::kSecondClusterIdOffset);
    const Shown& first = epochs_[partition].emplace(epoch, Shown{side, host}).first->second;
    if (first.side == side) return;
    report_.add(
        "two-faces",
        fmt::format(
            "{} and {} show leader epoch {} of {} in different clusters",
            first.host,
            host,
            epoch.value,
            partition.to_string()
        )
    );
}

void PairFace::expect_newest(const kafka::MetadataResponse& response) {
    for (const auto& topic : response.topics) {
        for (const auto& one : topic.partitions) {
            const TopicPartition partition{topic.name.value_or(""), one.partition_index};
            const auto& shown = epochs_[partition];
            if (shown.empty() || shown.rbegin()->first <= one.leader_epoch) continue;
            report_.add(
                "two-faces",
                fmt::format(
                    "{} has shown leader epoch {} of {}, and the primary is at {}",
                    shown.rbegin()->second.host,
                    shown.rbegin()->first.value,
                    partition.to_string(),
                    one.leader_epoch.value
                )
            );
        }
    }
}

}  // namespace sealane::simulation
