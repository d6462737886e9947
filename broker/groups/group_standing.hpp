#pragma once
// How far a group has read, for who watches it.

#include "common/base/ids.hpp"

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace sealane::broker {

struct GroupStanding {
    std::string group_id;
    std::size_t members = 0;
    std::vector<std::pair<TopicPartition, Offset>> committed;  // ascending; or start offsets
};

using GroupTopics = std::map<std::string, std::set<std::string>>;  // by group

}  // namespace sealane::broker
