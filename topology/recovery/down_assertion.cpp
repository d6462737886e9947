#include "topology/recovery/down_assertion.hpp"

#include "topology/judge/failed_requests.hpp"

namespace sealane::topology {

runtime::Task<Result<FailoverOptions>> check_down_assertion(
    ClusterPool& pool,
    const Link& link,
    std::string lost,
    std::vector<std::string> down,
    Instant deadline
) {
    const std::set<std::string> named(down.begin(), down.end());
    const bool names_witness = link.witness && named.contains(link.witness->value);
    // A far standby usually takes over because both clusters of its pair are lost.
    const bool names_partner =
        lost == link.from.value && link.or_from && named.contains(link.or_from->value);
    if (!named.contains(lost) || named.size() != (names_witness || names_partner ? 2U : 1U))
        co_return fail(
            ErrorCode::kBadConfig,
            "this command continues without " + lost + ", so write --down=" + lost +
                (link.witness ? ", or --down=" + lost + "," + link.witness->value +
                                    " if the witness is off too"
                              : "")
        );
    co_await pool.call(named, deadline);
    for (const std::string& name : named)
        if (!pool.may_be_down(name))
            co_return fail(
                ErrorCode::kPolicyViolation,
                name + " responds" + refusal_remark(pool.refusal(name)) +
                    ", although --down names it. Nothing was changed; see: " +
                    SuggestedCommand{"status"}.text()
            );
    FailoverOptions options;
    // The partner of a lost primary may have taken over.
    options.force = link.far_pair.empty() || !link.or_from || names_partner;
    options.primary_is_down = true;
    options.other_side_is_off = !link.witness || names_witness || lost == link.to.value;
    co_return options;
}

}  // namespace sealane::topology
