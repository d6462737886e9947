#pragma once
// What an operator can do about a takeover that is stuck, unheard of or lost. The status and the
// recovery commands share these texts.

#include "common/base/result.hpp"
#include "common/kafka/messages/pair_sync_state.hpp"
#include "topology/judge/link_findings.hpp"

namespace sealane::topology {

// The link's target has taken over, and its source has not heard of that.
[[nodiscard]] std::string unheard_takeover_text(const Link& link);
// Whether the target had taken over from the source and has lost that, with its disks.
[[nodiscard]] bool has_lost_successor(
    const kafka::WitnessAnswer& witness, const Link& link, const kafka::SyncState& source
);
[[nodiscard]] std::string lost_successor_text(const Link& link);
// What the failover to the link's target waits for, and how to override that.
[[nodiscard]] std::string awaited_consent_text(const Link& link);
// The target has taken over, and an offline log blocks the rejoin.
[[nodiscard]] std::string offline_log_advice(const Link& link);
// The reason for the loss verdict if the link's clusters hold unrelated data.
[[nodiscard]] std::string two_histories_reason(const Link& link);
// Why an old primary that the operator does not reach is not fenced. `refusal` may be null.
[[nodiscard]] std::string unfenced_text(
    const Topology& topology, const std::string& from, const Error* refusal
);

}  // namespace sealane::topology
