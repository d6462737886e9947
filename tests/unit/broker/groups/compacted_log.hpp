#pragma once
// What compaction makes of a coordinator's log (broker/log/cleaning/batch_cleaner.hpp), for
// deciders' tests.

#include "broker/groups/coordinator_core.hpp"

#include <gtest/gtest.h>

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace sealane::broker::groups {

// Below the first open transaction only the latest record of every key stays, and none of an
// aborted transaction. Markers stay.
inline std::vector<Effects> compacted(const std::vector<Effects>& log) {
    std::map<ProducerId, std::vector<std::size_t>> open;  // batches of open transactions
    std::set<std::size_t> aborted;
    for (std::size_t at = 0; at < log.size(); ++at) {
        if (log[at].producer) open[log[at].producer->id].push_back(at);
        if (!log[at].end) continue;
        const auto ended = open.extract(log[at].end->producer.id);
        if (ended && !log[at].end->commit)
            aborted.insert(ended.mapped().begin(), ended.mapped().end());
    }
    std::size_t bound = log.size();
    for (const auto& [producer, batches] : open) bound = std::min(bound, batches.front());

    const auto key_of = [](const CoordinatorRecord& record) {
        const auto encoded = encode_record(record);
        EXPECT_TRUE(encoded);
        return encoded ? std::string(encoded->key.text()) : std::string();
    };
    std::map<std::string, std::pair<std::size_t, std::size_t>> latest;
    for (std::size_t at = 0; at < bound; ++at) {
        for (std::size_t i = 0; i < log[at].records.size(); ++i)
            if (!aborted.contains(at)) latest[key_of(log[at].records[i])] = {at, i};
    }
    std::vector<Effects> left;
    for (std::size_t at = 0; at < log.size(); ++at) {
        Effects& batch = left.emplace_back();
        batch.producer = log[at].producer;
        batch.end = log[at].end;
        for (std::size_t i = 0; i < log[at].records.size(); ++i) {
            const CoordinatorRecord& record = log[at].records[i];
            const bool stays = at >= bound || (!aborted.contains(at) &&
                                               latest[key_of(record)] == std::pair(at, i));
            if (stays) batch.records.push_back(record);
        }
    }
    return left;
}

}  // namespace sealane::broker::groups
