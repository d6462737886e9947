#include "topology/recovery/salvage_selection.hpp"

#include "common/config/pair_logs.hpp"

#include <algorithm>
#include <iterator>

namespace sealane::topology {

bool SalvageFilter::selects_topic(const std::string& topic) const {
    return topics.empty() ? !config::is_pair_log(topic) : topics.contains(topic);
}

bool SalvageFilter::selects(const TopicPartition& partition) const {
    return selects_topic(partition.topic) &&
           (partitions.empty() || partitions.contains(partition.partition));
}

bool SalvageFilter::selects(const kafka::Record& record) const {
    return (!from_offset || record.offset >= *from_offset) &&
           (!until_offset || record.offset < *until_offset) &&
           (!from_time || record.timestamp >= *from_time) &&
           (!until_time || record.timestamp < *until_time);
}

}  // namespace sealane::topology
