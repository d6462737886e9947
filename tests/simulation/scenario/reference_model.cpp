#include "tests/simulation/scenario/reference_model.hpp"

#include "tests/simulation/scenario/operations_plan.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <utility>

namespace sealane::simulation {
namespace {

std::int64_t fact_in(const Facts& facts, const Fact& fact) {
    const auto found = facts.find(fact);
    return found == facts.end() ? 0 : found->second;
}

}  // namespace

void ReferenceModel::may_change(const Fact& fact, std::int64_t value) {
    facts_[fact].possible.insert(value);
    facts_[fact].since_quiet.insert(value);
}

void ReferenceModel::change(const Fact& fact, std::int64_t value) {
    may_change(fact, value);
    facts_[fact].possible = {value};
}

void ReferenceModel::topic_exists(const std::string& topic) {
    facts_[{topic}].possible.erase(0);
}

void ReferenceModel::may_delete(const std::string& topic) {
    for (const auto& [fact, values] : facts_)
        if (fact.topic == topic) may_change(fact, 0);
}

void ReferenceModel::deleted(const std::string& topic) {
    // If the old primary created the topic late, this was not a copy of it.
    const bool was_shared = !facts_[{topic}].left_behind.contains(0);
    for (auto& [fact, values] : facts_) {
        if (fact.topic != topic) continue;
        change(fact, 0);
        if (was_shared) values.left_behind.clear();
    }
}

void ReferenceModel::failed_over(const std::string& team) {
    for (auto& [fact, values] : facts_) {
        if (team_of(fact.topic) != team) continue;
        values.possible = values.since_quiet;
        values.left_behind = values.since_quiet;
    }
}

void ReferenceModel::rejoined(const std::string& team) {
    for (auto& [fact, values] : facts_) {
        if (team_of(fact.topic) != team) continue;
        const std::set<std::int64_t> left = std::exchange(values.left_behind, {});
        if (fact.kind == Fact::Kind::kPartitions)
            values.possible.insert(left.upper_bound(*values.possible.begin()), left.end());
        if (fact.kind == Fact::Kind::kSetting && possible({fact.topic}).contains(0))
            values.possible.insert(left.begin(), left.end());
    }
}

std::set<std::int64_t> ReferenceModel::possible(const Fact& fact) const {
    const auto found = facts_.find(fact);
    return found == facts_.end() ? Values{}.possible : found->second.possible;
}

bool ReferenceModel::allows(const Fact& fact, std::int64_t value) const {
    const auto values = possible(fact);
    if (values.contains(value)) return true;
    // A failover lowers an offset to the end of the records that were replicated.
    const bool is_lowered = fact.kind == Fact::Kind::kGroupOffset && values.size() > 1;
    return is_lowered && value > 0 && value < *values.rbegin();
}

void ReferenceModel::judge(
    const std::string& team, const Facts& primary, const Facts& standby, checker::Report& report
) const {
    constexpr const char* kProperties[] = {
        "wrong-topic", "wrong-setting", "wrong-acl", "wrong-offset"
    };
    std::set<Fact> all;
    for (const auto& [fact, values] : facts_) all.insert(fact);
    for (const Facts* side : {&primary, &standby})
        for (const auto& [fact, value] : *side) all.insert(fact);
    for (const Fact& fact : all) {
        if (team_of(fact.topic) != team) continue;
        const std::int64_t here = fact_in(primary, fact);
        const std::int64_t there = fact_in(standby, fact);
        // The old primary may keep a commit that was not replicated: the group has read that far.
        const bool agrees =
            fact.kind == Fact::Kind::kGroupOffset ? allows(fact, there) : here == there;
        if (allows(fact, here) && agrees) continue;
        report.add(
            kProperties[static_cast<std::size_t>(fact.kind)],
            fmt::format(
                "{} {}: {} at the primary, {} at the standby, expected {}",
                fact.topic,
                fact.kind == Fact::Kind::kPartitions ? "partitions" : fact.name,
                here,
                there,
                fmt::join(possible(fact), " or ")
            )
        );
    }
}

void ReferenceModel::settle(const std::string& team, const Facts& primary, const Facts& standby) {
    for (auto& [fact, values] : facts_) {
        if (team_of(fact.topic) != team) continue;
        values.possible = {fact_in(primary, fact), fact_in(standby, fact)};
        values.since_quiet = values.possible;
    }
}

}  // namespace sealane::simulation
