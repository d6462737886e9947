#pragma once
// Replaces each part of a saved survey with an error in turn, and judges it without a World.

#include "topology/status/answer_lines.hpp"
#include "topology/status/saved_deployment.hpp"
#include "topology/status/status_tables.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <gtest/gtest.h>

namespace sealane::topology::testing {

// Collects the JSON pointers of all results.
inline void find_results(
    const boost::json::value& value, const std::string& path, std::vector<std::string>& paths
) {
    if (const auto* const items = value.if_array())
        for (std::size_t i = 0; i < items->size(); ++i)
            find_results(items->at(i), path + "/" + std::to_string(i), paths);
    if (!value.is_object()) return;
    if (value.get_object().contains("result")) paths.push_back(path);
    for (const auto& [key, member] : value.get_object())
        find_results(member, path + "/" + std::string(key), paths);
}

inline DeploymentStatus status_of_saved(const std::string& text) {
    const SavedDeployment saved = parse_saved_deployment(text).value();
    return judge_deployment(saved.topology, saved.survey);
}

// An error may turn a "no" into "unknown", but into nothing better. Only the loss of a whole
// cluster may leave another one as the primary that accepts writes.
inline bool is_improvement(
    const DeploymentStatus& before, const DeploymentStatus& after, std::string_view failed
) {
    const TopologyAnswer& known = before.answer;
    return (after.is_ok() && !before.is_ok()) ||
           (after.answer.writes < std::min(known.writes, Writes::kUnknown) &&
            !failed.ends_with("/contact")) ||
           after.answer.protection < std::min(known.protection, Protected::kUnknown) ||
           (after.answer.next.advice.empty() && !known.next.advice.empty());
}

inline void expect_no_gain_from_errors(const std::string& saved) {
    const DeploymentStatus before = status_of_saved(saved);
    EXPECT_FALSE(boost::json::serialize(status_tables_json(before)).contains("the survey lacks"));
    boost::json::value document = boost::json::parse(saved);
    std::vector<std::string> paths;
    find_results(document, "", paths);
    EXPECT_FALSE(paths.empty());
    const boost::json::object error{
        {"error", "planted"}, {"code", std::to_underlying(ErrorCode::kDeadlineExceeded)}
    };
    for (const std::string& path : paths) {
        const boost::json::value result = std::exchange(document.at_pointer(path), error);
        const DeploymentStatus after = status_of_saved(boost::json::serialize(document));
        document.at_pointer(path) = result;
        EXPECT_FALSE(is_improvement(before, after, path))
            << path << "\n"
            << answer_text(before.answer) << answer_text(after.answer);
        EXPECT_FALSE(
            after.answer.causes.empty() && status_tables_json(after) == status_tables_json(before)
        ) << "nothing shows the failure of "
          << path;
    }
}

}  // namespace sealane::topology::testing
