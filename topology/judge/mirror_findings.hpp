#pragma once
// Chooses the mirrors' reports that count for a link, so that a mirror that is down or stuck is
// named even while nothing lags.

#include "topology/judge/inquiry.hpp"

namespace sealane::topology {

// For a target whose mirror has no admin address, and stores its report there.
void judge_stored_report(Inquiry& inquiry, const Link& link, LinkStatus& status);
// For the mirrors with an admin address. `link` is as the topology declares it.
void judge_served_reports(Inquiry& inquiry, const Link& link, LinkStatus& status);

// Whether the target's mirror has an admin address, and does not report how old the lag is. A
// link's new leader knows that only when it has read the first records.
[[nodiscard]] bool lacks_age_of_lag(Inquiry& inquiry, const LinkStatus& status);

// The lag of a backup link is the age of its newest restore point.
[[nodiscard]] LinkStatus judge_backup(Inquiry& inquiry, const BackupLink& link);
// The same from the report of the mirror at `address`, which is empty if there is none.
[[nodiscard]] LinkStatus judge_backup_report(
    const Topology& topology,
    const BackupLink& link,
    const std::string& address,
    const Result<std::vector<SideReport>>& sides
);

// "10.0.0.1 is active, 10.0.0.2 is on standby"
[[nodiscard]] std::string mirrors_text(const std::vector<LinkMirror>& mirrors);

// The undecodable record at which the partition has stopped. It is empty unless the target's mirror
// reports one, which it does for only one partition of each topic.
[[nodiscard]] std::optional<Offset> find_undecodable_offset(
    Inquiry& inquiry, const Link& link, const TopicPartition& source
);

}  // namespace sealane::topology
