#pragma once
// A wave is the part of a link that `--topic` selects. It is described as a link named LINK/GLOBS,
// so switchover, promotion and rejoin apply to it. Its rejoin hands the topics to the reverse link,
// and a wave of that link rolls it back.

#include "topology/links/link_status.hpp"

namespace sealane::topology {

// `whole` has Apache Kafka at one end. A wave that has begun keeps its topics, even if more match
// now.
[[nodiscard]] runtime::Task<Result<Link>> find_wave(
    ClusterPool& pool, const Link& whole, std::vector<std::string> globs, Instant deadline
);

// Returns the part of `whole` that has the bound topics which `selects` accepts. Fails for none.
[[nodiscard]] Result<Link> part_of_link(
    const Link& whole,
    const LinkStatus& state,
    const std::function<bool(const std::string&)>& selects
);

// Warns of each group that also reads topics which stay at the source. Each begins a new line.
[[nodiscard]] runtime::Task<Result<std::string>> divided_groups(
    ClusterPool& pool, const Link& wave, const LinkStatus& whole, Instant deadline
);
// Lists the wave's topics, and those groups.
[[nodiscard]] runtime::Task<Result<std::string>> describe_wave(
    ClusterPool& pool, const Link& wave, Instant deadline
);

// Opens the topics at the target. If that fails before they are split off, the fence is lifted.
[[nodiscard]] runtime::Task<Result<kafka::AlterMirrorLinkResponse>> move_wave(
    ClusterPool& pool,
    const Link& wave,
    bool fences,
    std::function<bool()> interrupted,
    Instant deadline
);
[[nodiscard]] runtime::Task<Status> abort_wave(
    ClusterPool& pool, const Link& wave, Instant deadline
);

}  // namespace sealane::topology
