#include "tests/simulation/deployments/plan.hpp"

#include "common/base/rng.hpp"
#include "common/base/text.hpp"
#include "tests/simulation/deployments/events.hpp"

#include <algorithm>
#include <sstream>

namespace sealane::simulation::deployments {
namespace {

// Some plans have few options and others many, because one option can hide the fault of another.
Choices draw_choices(Rng& rng) {
    const std::uint64_t tenths = 2 + rng.below(5);
    while (true) {
        Choices choices;
        for (const Option& option : option_table()) {
            if (option.name == "tier") break;
            const bool is_drawn = option.needs.empty()
                                      ? rng.chance(tenths, 10)
                                      : choices.meets(option.needs) && rng.chance(1, 2);
            if (!is_drawn) continue;
            choices.set(option.name, option.values[1 + rng.below(option.values.size() - 1)].name);
        }
        if (is_allowed(choices)) return choices;
    }
}

std::vector<std::string> next_subjects(const Plan& plan, const EventKind& kind) {
    Choices edited = plan.choices;
    for (const Event& event : plan.events)
        if (event.kind == "edit") edited.set(event.subject);
    const Layout layout(edited);
    std::vector<std::string> subjects = kind.subjects(layout);
    // The manual states these limits, and saved plans show their outcome.
    const auto changes_origin = [&layout](const Event& event) {
        return event.subject == "store1" &&
               (event.kind == "restore-backup" ||
                (event.kind == "rebuild" && layout.place_of("store1").is_pair()));
    };
    if ((kind.name == "rebuild" || kind.name == "replace") &&
        std::ranges::any_of(plan.events, changes_origin))
        std::erase_if(subjects, [&layout](const std::string& cluster) {
            return layout.place_of(cluster).tier == Tier::kRegion;
        });
    const auto forks_in_both_regions = [](const Event& event) {
        return event.kind == "restore-in-failover" || event.kind == "rejoin-without-site";
    };
    if (kind.name == "rebuild" && edited.has("cleanup") && edited.has("regions") &&
        std::ranges::any_of(plan.events, forks_in_both_regions))
        std::erase(subjects, "global");
    return subjects;
}

// The kinds without a weight are the last ones. draw_plan() inserts them at its end.
const EventKind& draw_event_kind(Rng& rng) {
    const auto unweighted = std::ranges::find(event_table(), 0U, &EventKind::weight);
    return event_table()[rng.below(static_cast<std::uint64_t>(unweighted - event_table().begin()))];
}

void insert_event(Rng& rng, std::string_view kind, Plan& plan) {
    const std::vector<std::string> subjects = next_subjects(plan, *find_event_kind(kind));
    if (subjects.empty()) return;
    const Event event{std::string(kind), subjects[rng.below(subjects.size())]};
    plan.events.insert(plan.events.begin() + rng.between(0, std::ssize(plan.events)), event);
}

void draw_tier(Rng& rng, Plan& plan) {
    if (plan.choices.has("cleanup") || !rng.chance(2, 5)) return;
    plan.choices.set("tier=yes");
    if (rng.chance(1, 2)) insert_event(rng, "tier-outage", plan);
}

void draw_share_groups(Rng& rng, Plan& plan) {
    if (!rng.chance(1, 2)) return;
    plan.choices.set("share-groups=linked");
    // The plan may spread partitions, from its start or after an edit.
    if (rng.chance(2, 3) && parse_plan(plan.lines()))
        return insert_event(rng, "move-workers", plan);
    plan.choices.set("share-groups=yes");
}

bool read_option_line(std::string_view assignment, Plan& plan) {
    for (const Option& option : option_table())
        for (const Option::Value& value : option.values) {
            if (assignment != concat(option.name, "=", value.name)) continue;
            plan.choices.set(assignment);
            return plan.events.empty() && is_allowed(plan.choices);
        }
    return false;
}

bool read_event_line(const Event& event, Plan& plan) {
    const EventKind* const kind = find_event_kind(event.kind);
    if (kind == nullptr || std::ranges::count(next_subjects(plan, *kind), event.subject) == 0)
        return false;
    plan.events.push_back(event);
    return true;
}

}  // namespace

std::vector<std::string> Plan::lines() const {
    std::vector<std::string> all;
    for (const Option& option : option_table())
        if (choices.has(option.name)) all.push_back(concat(option.name, "=", choices[option.name]));
    for (const Event& event : events) all.push_back(event.kind + " " + event.subject);
    return all;
}

std::string Plan::text() const {
    std::string all;
    for (const std::string& line : lines()) all += (all.empty() ? "" : "; ") + line;
    return all;
}

Plan draw_plan(std::uint64_t seed) {
    Rng rng(seed ^ 0x3d8a41c6f07be925ULL);
    Plan plan{draw_choices(rng), {}};
    // Events that need certain options would otherwise be rare beside the other options.
    if (rng.chance(1, 2)) {
        const EventKind& first = draw_event_kind(rng);
        while (next_subjects(plan, first).empty()) plan.choices = draw_choices(rng);
        const std::vector<std::string> subjects = next_subjects(plan, first);
        plan.events.push_back({std::string(first.name), subjects[rng.below(subjects.size())]});
    }
    for (const std::size_t count = 2 + rng.below(3); plan.events.size() < count;) {
        const EventKind& kind = draw_event_kind(rng);
        if (!rng.chance(kind.weight, kEventWeightMax)) continue;
        const std::vector<std::string> subjects = next_subjects(plan, kind);
        if (subjects.empty()) continue;
        plan.events.push_back({std::string(kind.name), subjects[rng.below(subjects.size())]});
    }
    // These draws come last, so that the rest of a seed's plan does not depend on them.
    draw_tier(rng, plan);
    draw_share_groups(rng, plan);
    if (rng.chance(1, 3)) plan.choices.set("protected=yes");
    if (rng.chance(1, 4)) insert_event(rng, "route-outage", plan);
    return plan;
}

Plan with_tier(Plan plan) {
    plan.choices.set("cleanup=delete");
    plan.choices.set("tier=yes");
    return plan;
}

Plan with_share_groups(Plan plan) {
    if (!plan.choices.has("share-groups")) plan.choices.set("share-groups=yes");
    return plan;
}

Plan draw_plan_with_event(std::uint64_t seed, std::string_view prefix) {
    const auto is_wanted = [prefix](const Event& event) { return event.kind.starts_with(prefix); };
    for (Rng seeds(seed);;)
        if (Plan plan = draw_plan(seeds.below(UINT64_MAX));
            std::ranges::any_of(plan.events, is_wanted))
            return plan;
}

Result<Plan> parse_plan(const std::vector<std::string>& lines) {
    Plan plan;
    for (const std::string& line : lines) {
        std::istringstream text(line);
        std::vector<std::string> words;
        for (std::string word; text >> word;) words.push_back(word);
        if (words.empty() || (words.size() == 1 && read_option_line(words[0], plan))) continue;
        if (words.size() == 2 && read_event_line({words[0], words[1]}, plan)) continue;
        return fail(
            ErrorCode::kBadConfig, "'" + line + "' is unknown, or does not fit the lines before it"
        );
    }
    return plan;
}

Result<Plan> parse_plan_text(std::string text) {
    std::ranges::replace(text, ';', '\n');
    std::istringstream rest(text);
    std::vector<std::string> lines;
    for (std::string line; std::getline(rest >> std::ws, line);) lines.push_back(line);
    return parse_plan(lines);
}

Plan shrink_plan(Plan plan, const std::function<bool(const Plan&)>& still_fails) {
    const auto attempt = [&](const Plan& simpler) {
        if (parse_plan(simpler.lines()) && still_fails(simpler)) plan = simpler;
    };
    for (auto i = std::ssize(plan.events) - 1; i >= 0; --i) {
        Plan simpler = plan;
        simpler.events.erase(simpler.events.begin() + i);
        attempt(simpler);
    }
    // Backwards, so that an option goes before the one that it needs.
    for (auto option = option_table().rbegin(); option != option_table().rend(); ++option)
        for (const Option::Value& value : option->values) {
            Plan simpler = plan;
            simpler.choices.set(option->name, value.name);
            if (simpler != plan) attempt(simpler);
            if (simpler == plan) break;
        }
    return plan;
}

}  // namespace sealane::simulation::deployments
