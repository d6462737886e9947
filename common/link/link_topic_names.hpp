#pragma once
// Tells the metadata topics of links from the journals of `sealane salvage produce`. Both have the
// prefix `__sealane_link.`, but a journal holds no positions.

#include "common/kafka/records/link_position.hpp"

namespace sealane::client {

[[nodiscard]] inline std::string salvage_journal_topic(std::string_view failover) {
    return kafka::positions_topic_of("salvage.produced." + std::string(failover));
}

[[nodiscard]] inline bool is_link_topic(std::string_view topic) {
    return topic.starts_with(kafka::positions_topic_of("")) &&
           !topic.starts_with(salvage_journal_topic(""));
}

}  // namespace sealane::client
