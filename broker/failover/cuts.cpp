#include "broker/failover/cuts.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace sealane::broker {
namespace {

// `cuts` are those of one partition, the oldest first.
void add_cut(MirrorCuts& cuts, kafka::MirrorCut made) {
    constexpr std::size_t kMost = 8;
    std::erase_if(cuts, [&made](const kafka::MirrorCut& one) {
        return one.offset >= made.offset && one.last_epoch <= made.last_epoch;
    });
    cuts.push_back(std::move(made));
    if (cuts.size() <= kMost) return;
    // Of the two oldest one is left, which may send readers back further than they must.
    cuts[1].offset = std::min(cuts[1].offset, cuts[0].offset);
    cuts.erase(cuts.begin());
}

}  // namespace

void add_cuts(MirrorCuts& cuts, MirrorCuts made) {
    std::map<TopicPartition, MirrorCuts> by_partition;
    for (const kafka::MirrorCut& one : cuts)
        by_partition[{one.topic, one.partition_index}].push_back(one);
    for (kafka::MirrorCut& one : made) {
        MirrorCuts& own = by_partition[{one.topic, one.partition_index}];
        add_cut(own, std::move(one));
    }
    cuts.clear();
    for (auto& [partition, own] : by_partition) std::ranges::move(own, std::back_inserter(cuts));
}

}  // namespace sealane::broker
