#pragma once
// What a run does: the options that differ from their defaults, and the events in order. As text,
// semicolons or line breaks separate them: "regions=2; expire store1; rebuild east".

#include "common/base/result.hpp"
#include "tests/simulation/deployments/options.hpp"

#include <cstdint>
#include <functional>

namespace sealane::simulation::deployments {

struct Event {
    std::string kind;
    std::string subject;
    friend bool operator==(const Event&, const Event&) = default;
};

struct Plan {
    Choices choices;
    std::vector<Event> events;

    [[nodiscard]] std::vector<std::string> lines() const;
    [[nodiscard]] std::string text() const;
    friend bool operator==(const Plan&, const Plan&) = default;
};

[[nodiscard]] Plan draw_plan(std::uint64_t seed);
// Draws until the plan has an event whose kind begins with `prefix`. Such a kind must exist.
[[nodiscard]] Plan draw_plan_with_event(std::uint64_t seed, std::string_view prefix);
// The same plan with tiered storage, and therefore without compaction.
[[nodiscard]] Plan with_tier(Plan plan);
[[nodiscard]] Plan with_share_groups(Plan plan);
// Refuses a plan that could not have been drawn, so that no line is ignored.
[[nodiscard]] Result<Plan> parse_plan(const std::vector<std::string>& lines);
[[nodiscard]] Result<Plan> parse_plan_text(std::string text);
// Drops each event, and gives each option its earliest value, wherever the result still fails.
[[nodiscard]] Plan shrink_plan(Plan plan, const std::function<bool(const Plan&)>& still_fails);

}  // namespace sealane::simulation::deployments
