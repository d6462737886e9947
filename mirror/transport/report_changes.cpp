#include "mirror/transport/report_changes.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace sealane::mirror {
namespace {

std::size_t remembered_size(const Ends& ends) {
    return 2 * memory_of(ends);
}

// A topic is kept here, in the result, and in the reconciler, which also loops over its partitions.
std::size_t remembered_size(const Topics::Topic& topic) {
    constexpr std::size_t kPartitionBytes = 512;
    const auto partitions = static_cast<std::size_t>(std::max(topic.partition_count, 0));
    return 3 * memory_of(topic) + partitions * kPartitionBytes;
}

bool precedes(const Ends& one, const Ends& other) {
    return std::tie(one.topic, one.partition) < std::tie(other.topic, other.partition);
}

}  // namespace

Topics ReportEncoder::encode(Topics report) {
    auto before = std::exchange(topics_, {});
    for (Topics::Topic& topic : std::exchange(report.topics, {})) {
        const auto known = before.extract(topic.name);
        if (known.empty() || known.mapped() != topic) report.topics.push_back(topic);
        std::string name = topic.name;
        topics_.emplace(std::move(name), std::move(topic));
    }
    for (const auto& [name, topic] : before) report.removed.push_back(name);
    report.is_change = true;
    return report;
}

EndsChanges ReportEncoder::encode(BrokerId group, std::vector<Ends> report) {
    if (!std::ranges::is_sorted(report, precedes)) std::ranges::sort(report, precedes);
    EndsChanges frame;
    frame.group = group;
    std::vector<Ends>& before = ends_[group];
    auto old = before.begin();
    for (const Ends& now : report) {
        while (old != before.end() && precedes(*old, now)) frame.removed.push_back(*old++);
        const bool is_known = old != before.end() && !precedes(now, *old);
        if (!is_known || *old != now) frame.changed.push_back(now);
        if (is_known) ++old;
    }
    frame.removed.insert(frame.removed.end(), old, before.end());
    before = std::move(report);
    return frame;
}

Result<Topics> ReportDecoder::decode(Topics frame) {
    if (std::exchange(frame.is_change, false)) {
        for (const std::string& name : std::exchange(frame.removed, {})) topics_.erase(name);
        for (const Topics::Topic& topic : std::exchange(frame.topics, {}))
            topics_.insert_or_assign(topic.name, topic);
        for (const auto& [name, topic] : topics_) frame.topics.push_back(topic);
    }
    std::size_t bytes = 0;
    for (const Topics::Topic& topic : frame.topics) {
        bytes += remembered_size(topic);
        SEALANE_CHECK(check_peer_memory("topics", bytes, most_bytes_));
    }
    return frame;
}

Result<const ReportDecoder::GroupEnds*> ReportDecoder::decode(const EndsChanges& frame) {
    std::erase_if(ends_, [](const auto& entry) { return entry.second.empty(); });
    GroupEnds& group = ends_[frame.group];
    for (const Ends& one : frame.removed)
        if (group.erase({one.topic, one.partition}) > 0) ends_bytes_ -= remembered_size(one);
    for (const Ends& one : frame.changed) {
        if (group.insert_or_assign({one.topic, one.partition}, one).second)
            ends_bytes_ += remembered_size(one);
        SEALANE_CHECK(check_peer_memory("log ends", ends_bytes_, most_bytes_));
    }
    return &group;
}

}  // namespace sealane::mirror
