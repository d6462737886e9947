#pragma once
// Drills for the console, as the clusters of replica links keep them: the running one as it goes
// on, and the reports of those before.

#include "common/telemetry/http.hpp"
#include "topology/console/console_state.hpp"
#include "topology/drill/drill_state.hpp"

namespace sealane::topology {

class DrillWatch {
 public:
    explicit DrillWatch(ConsoleState& state) : state_(state) {}
    // Its tasks are the state's, and end with them.
    void start();
    // GET /v1/drill?name=
    [[nodiscard]] Result<boost::json::object> answer(const std::string& name) const;

 private:
    [[nodiscard]] runtime::Task<void> watch(std::string cluster);
    void take(const std::string& key, const std::string& text);
    void show(const std::string& drill);
    // Whether the process that runs it is gone, as far as this machine can tell.
    [[nodiscard]] static bool broke_off(const DrillResult& state);

    struct Known {
        std::optional<DrillResult> state;
        boost::json::value report;  // null: it has none, or not yet
        std::string verdict;        // of the last attempt
    };
    ConsoleState& state_;
    std::map<std::string, Known> drills_;
};

}  // namespace sealane::topology
