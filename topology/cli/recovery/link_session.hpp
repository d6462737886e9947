#pragma once
// LinkSession: what a recovery command for one link works with.

#include "topology/cli/cluster_session.hpp"
#include "topology/cli/output.hpp"
#include "topology/judge/next_step.hpp"
#include "topology/links/cluster_pool.hpp"

namespace sealane::topology {

struct LinkSession {
    CommandContext context;
    ClusterPool& pool;
    const std::string& name;  // as it was typed
    const Link& link;
    Duration timeout;
    FailoverOptions overrides = {};  // that --down stands for

    // Each step gets the whole timeout, because the operator may have thought about a prompt.
    [[nodiscard]] Instant deadline() const { return context.world.now() + timeout; }
    [[nodiscard]] FailoverOptions options() const {
        return {
            overrides.force || context.invocation.enabled("force"),
            overrides.other_side_is_off || context.invocation.enabled("other-side-is-off"),
            context.invocation.enabled("was-waived"),
            overrides.primary_is_down
        };
    }
    [[nodiscard]] std::string command(const std::string& verb, CommandFlags flags = {}) const {
        if (!link.wave_of.empty())
            for (const std::string& glob : context.invocation.list("topic"))
                flags.push_back({"topic", glob});
        return SuggestedCommand{"link " + verb, {name}, std::move(flags)}.text();
    }
    // A result for people: on stdout, unless that holds JSON.
    void tell(const std::string& line) const {
        if (context.invocation.json()) return note(line);
        print(line + "\n");
    }
};

}  // namespace sealane::topology
