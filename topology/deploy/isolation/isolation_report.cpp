#include "topology/deploy/isolation/isolation_report.hpp"

#include "common/base/text.hpp"
#include "topology/base/text_format.hpp"

#include <boost/json/array.hpp>

#include <algorithm>
#include <array>
#include <tuple>

namespace sealane::topology {
namespace {

struct IsolationResultNames {
    IsolationResult result;
    std::string_view name;
    std::string_view json_key;
    std::string_view words;
};
constexpr std::array<IsolationResultNames, 7> kIsolationResults{{
    {IsolationResult::kRefused, "REFUSED", "refused", "refused"},
    {IsolationResult::kAllowed, "ALLOWED", "allowed", "allowed to their own links"},
    {IsolationResult::kAccepted, "ACCEPTED", "accepted", "accepted"},
    {IsolationResult::kBehindNat, "BEHIND_NAT", "behind_nat", "behind NAT and not tried"},
    {IsolationResult::kUnreachable, "UNREACHABLE", "unreachable", "unreachable"},
    {IsolationResult::kUnknown, "UNKNOWN", "unknown", "unknown"},
    {IsolationResult::kNotTried, "NOT_TRIED", "not_tried", "not tried"},
}};

std::string isolation_name(IsolationResult result) {
    return std::string(
        std::ranges::find(kIsolationResults, result, &IsolationResultNames::result)->name
    );
}

std::string isolation_name(IsolationVerdict verdict) {
    if (verdict == IsolationVerdict::kIsolated) return "ISOLATED";
    return verdict == IsolationVerdict::kNotIsolated ? "NOT_ISOLATED" : "INCOMPLETE";
}

std::int64_t attempts_with(const std::vector<IsolationAttempt>& attempts, IsolationResult result) {
    return std::ranges::count(attempts, result, &IsolationAttempt::result);
}

// Joins the credentials of one domain that fared alike at one target. Refusals lose their details.
std::vector<IsolationAttempt> isolation_rows(std::vector<IsolationAttempt> attempts) {
    std::vector<IsolationAttempt> rows;
    const auto key = [](const IsolationAttempt& one) {
        return std::tie(one.from_domain, one.target, one.address, one.result, one.detail);
    };
    std::size_t first_of_target = 0;
    for (IsolationAttempt& one : attempts) {
        if (one.result == IsolationResult::kRefused) one.detail.clear();
        if (!rows.empty() && rows.back().target != one.target) first_of_target = rows.size();
        std::size_t at = first_of_target;
        while (at < rows.size() && key(rows[at]) != key(one)) ++at;
        if (at < rows.size()) {
            rows[at].credential += ", " + one.credential;
        } else {
            rows.push_back(std::move(one));
        }
    }
    return rows;
}

}  // namespace

IsolationVerdict isolation_verdict(const std::vector<IsolationAttempt>& attempts) {
    if (attempts_with(attempts, IsolationResult::kAccepted) > 0)
        return IsolationVerdict::kNotIsolated;
    const std::int64_t refused = attempts_with(attempts, IsolationResult::kRefused);
    const bool complete = refused + attempts_with(attempts, IsolationResult::kAllowed) +
                              attempts_with(attempts, IsolationResult::kBehindNat) ==
                          std::ssize(attempts);
    return complete && refused > 0 ? IsolationVerdict::kIsolated : IsolationVerdict::kIncomplete;
}

std::string isolation_text(const std::vector<IsolationAttempt>& attempts) {
    const std::string verdict = isolation_name(isolation_verdict(attempts));
    if (attempts.empty())
        return verdict + ": the topology names no listener or link port of another domain\n";
    Table table({"TARGET", "ADDRESS", "FROM DOMAIN", "CREDENTIALS", "RESULT", "DETAIL"});
    for (const IsolationAttempt& row : isolation_rows(attempts))
        table.row(
            {row.target,
             row.address.empty() ? "-" : row.address,
             row.from_domain.empty() ? "any" : row.from_domain,
             row.credential,
             isolation_name(row.result),
             row.detail}
        );
    std::string counts;
    for (const IsolationResultNames& names : kIsolationResults)
        if (const std::int64_t count = attempts_with(attempts, names.result); count > 0)
            counts += concat(counts.empty() ? "" : ", ", count, " ", names.words);
    return concat(table.text(), "\n", verdict, ": ", counts, "\n");
}

boost::json::object isolation_json(const std::vector<IsolationAttempt>& attempts) {
    boost::json::object counts;
    for (const IsolationResultNames& names : kIsolationResults)
        counts[names.json_key] = attempts_with(attempts, names.result);
    boost::json::array rows;
    for (const IsolationAttempt& one : attempts)
        rows.push_back(boost::json::object{
            {"from_domain",
             one.from_domain.empty() ? boost::json::value() : boost::json::value(one.from_domain)},
            {"credential", one.credential},
            {"to_domain", one.to_domain},
            {"target", one.target},
            {"address", one.address},
            {"result", isolation_name(one.result)},
            {"detail", one.detail}
        });
    return {
        {"verdict", isolation_name(isolation_verdict(attempts))},
        {"counts", std::move(counts)},
        {"attempts", std::move(rows)}
    };
}

}  // namespace sealane::topology
