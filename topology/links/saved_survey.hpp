#pragma once
// A survey as a JSON document, from which the status can be printed on any machine. It names
// clusters, hosts, topics and groups. It has no records, keys, logins or broker options.

#include "topology/judge/survey.hpp"

#include <boost/json/object.hpp>

namespace sealane::topology {

struct SavedSurvey {
    Topology topology;  // only what the status needs; it cannot connect or deploy
    Survey survey;
};

[[nodiscard]] boost::json::object survey_json(const Topology& topology, const Survey& survey);
// The result is safe to pass to judge_survey().
[[nodiscard]] Result<SavedSurvey> read_survey(const boost::json::value& document);

}  // namespace sealane::topology
