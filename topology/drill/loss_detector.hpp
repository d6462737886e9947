#pragma once
// Decides that a cluster is lost: asked again and again, it gave no answer for a whole detection
// time. One answer starts the time anew.

#include "common/client/cluster_client.hpp"

#include <functional>

namespace sealane::topology {

struct DetectionPlan {
    Duration silence = 3s;      // without an answer: lost
    Duration interval = 200ms;  // between questions
    Duration patience = 500ms;  // for one answer
};

// Whether any broker answers now, asked for about a second.
[[nodiscard]] runtime::Task<bool> answers(client::ClusterClient& cluster);

// Returns true after a whole detection time without an answer, and false at the first answer or
// when it is interrupted.
[[nodiscard]] runtime::Task<bool> stays_silent(
    client::ClusterClient& cluster, DetectionPlan plan, std::function<bool()> interrupted
);

}  // namespace sealane::topology
