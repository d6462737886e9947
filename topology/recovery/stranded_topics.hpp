#pragma once
// The topics that an old primary has not rejoined yet, from what both clusters report. Pure.

#include "common/kafka/messages/mirror.hpp"

#include <optional>
#include <string>
#include <vector>

namespace sealane::topology {

struct StrandedTopics {
    bool at_target = false;  // the target was abandoned after it had taken over
    std::int32_t authority_epoch = 0;
    std::vector<kafka::MirrorLinkTopic> topics;
    // Where the logs diverged. A partition that is missing here never reached the other cluster.
    // Empty if that is not known.
    std::vector<kafka::MirrorLinkEnd> ends;
    bool others_rejoined = false;
};

// The report of a cluster that does not answer is empty. There is no result if the link has not
// failed over, or if all of its topics have rejoined.
[[nodiscard]] std::optional<StrandedTopics> stranded_topics(
    const std::string& link,
    const kafka::MirrorLinksResponse& source,
    const kafka::MirrorLinksResponse& target
);

}  // namespace sealane::topology
