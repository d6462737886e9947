#pragma once
// Sets and removes kafka::kUnfinishedRestore. Apache Kafka and older Sealane brokers lack that
// setting, so their topics stay unmarked.

#include "common/client/cluster_client.hpp"

#include <optional>
#include <string>

namespace sealane::backup {

// Without a value, it removes the mark. Returns false if the cluster lacks the setting.
[[nodiscard]] runtime::Task<Result<bool>> set_restore_mark(
    client::ClusterClient& target,
    std::string topic,
    std::optional<std::string> value,
    Instant deadline
);

// Makes every broker refuse the topic's producers, and then checks that no replica has a record.
// kTopicAlreadyExists: one has. The topic stays marked in either case.
[[nodiscard]] runtime::Task<Status> close_empty_topic(
    client::ClusterClient& target, std::string topic, Instant deadline
);

[[nodiscard]] Error has_got_records(const std::string& topic);

}  // namespace sealane::backup
