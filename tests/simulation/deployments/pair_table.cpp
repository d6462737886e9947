#include "tests/simulation/deployments/pair_table.hpp"

#include "common/base/text.hpp"
#include "tests/simulation/deployments/events.hpp"

#include <algorithm>

namespace sealane::simulation::deployments {
namespace {

std::string_view option_in(std::string_view condition) {
    return condition.substr(0, condition.find('='));
}

// Whether allowed choices meet all conditions. It varies the options that they name or need, and
// one more to resolve a conflict.
bool can_meet(std::vector<std::string_view> conditions, Choices choices, std::size_t next = 0) {
    if (next == conditions.size()) {
        for (const Option& option : option_table()) {
            for (const Option::Value& value : option.values) {
                Choices varied = choices;
                varied.set(option.name, value.name);
                const auto holds = [&varied](std::string_view one) { return varied.meets(one); };
                if (std::ranges::all_of(conditions, holds) && is_allowed(varied)) return true;
            }
        }
        return false;
    }
    const Option& option = *find_option(option_in(conditions[next]));
    for (const Option::Value& value : option.values) {
        choices.set(option.name, value.name);
        if (!choices.meets(conditions[next])) continue;
        std::vector<std::string_view> all = conditions;
        if (choices.has(option.name) && !option.needs.empty()) all.push_back(option.needs);
        if (can_meet(std::move(all), choices, next + 1)) return true;
    }
    return false;
}

}  // namespace

PairTable::PairTable() {
    for (const Option& option : option_table())
        for (const Option::Value& value : option.values)
            labels_.push_back(concat(option.name, "=", value.name));
    value_count_ = labels_.size();
    for (const EventKind& kind : event_table()) labels_.emplace_back(kind.name);
    for (std::size_t row = 0; row < labels_.size(); ++row)
        counts_.emplace_back(std::min(row, value_count_));
}

void PairTable::add(const Plan& plan) {
    std::vector<std::size_t> values;
    for (std::size_t row = 0; row < labels_.size(); ++row) {
        const bool is_value = row < value_count_;
        if (is_value ? !plan.choices.meets(labels_[row])
                     : std::ranges::count(plan.events, labels_[row], &Event::kind) == 0)
            continue;
        for (const std::size_t column : values) ++counts_[row][column];
        if (is_value) values.push_back(row);
    }
}

char PairTable::cell(std::size_t row, std::size_t column) const {
    const int count = counts_[row][column];
    if (count > 0) return count > 9 ? '+' : static_cast<char>('0' + count);
    const std::string_view condition =
        row < value_count_ ? labels_[row] : event_table()[row - value_count_].needs;
    if (labels_[row] == "replace" && labels_[column] == "partitions=spread") return '.';  // T057
    // A stated limit, as in any_abandonable_pair().
    if (labels_[row] == "far-abandoned" && labels_[column] == "cleanup=compact") return '.';
    return condition.empty() || can_meet({labels_[column], condition}, {}) ? '0' : '.';
}

std::vector<std::string> PairTable::missing() const {
    std::vector<std::string> pairs;
    for (std::size_t row = 0; row < counts_.size(); ++row)
        for (std::size_t column = 0; column < counts_[row].size(); ++column)
            if (cell(row, column) == '0') pairs.push_back(labels_[column] + " " + labels_[row]);
    return pairs;
}

std::string PairTable::text() const {
    constexpr std::size_t kLabelWidth = 28;
    std::string text = "Column N is the value of row N. +: 10 runs or more; .: impossible\n";
    for (std::size_t row = 0; row < counts_.size(); ++row) {
        std::string line = concat(row < 9 ? " " : "", row + 1, " ", labels_[row]);
        line.resize(std::max(line.size(), kLabelWidth), ' ');
        for (std::size_t column = 0; column < counts_[row].size(); ++column)
            line.append(column % 10 == 0 ? " " : "").push_back(cell(row, column));
        text += line + "\n";
    }
    return text + concat(missing().size(), " allowed pairs did not occur\n");
}

}  // namespace sealane::simulation::deployments
