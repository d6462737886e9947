#pragma once
// The options from which a deployment is drawn: its shape, its topic, and the keys of its links.

#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace sealane::simulation::deployments {

// A value for each option.
class Choices {
 public:
    void set(std::string_view option, std::string_view value);
    // Takes "option=value".
    void set(std::string_view assignment);
    [[nodiscard]] std::string_view operator[](std::string_view option) const;
    [[nodiscard]] int number(std::string_view option) const;
    // Whether the option differs from its default.
    [[nodiscard]] bool has(std::string_view option) const { return values_.contains(option); }
    // A condition is "option=value", or "option" for any value but the default.
    [[nodiscard]] bool meets(std::string_view condition) const;
    friend bool operator==(const Choices&, const Choices&) = default;

 private:
    std::map<std::string, std::string, std::less<>> values_;
};

struct Option {
    struct Value {
        std::string_view name;
        std::string_view link_keys = {};    // added to each link from a site
        bool needs_sealane_target = false;  // the links into Apache Kafka do not get these keys
    };
    std::string_view name;
    std::vector<Value> values;    // the default is first
    std::string_view needs = {};  // the condition under which the other values mean something
    bool is_editable = false;     // the event `edit` changes it in a running deployment
};
// An option follows the one that it needs.
[[nodiscard]] std::span<const Option> option_table();
[[nodiscard]] const Option* find_option(std::string_view name);

// A combination that cannot work, and that `sealane topology validate` therefore reports.
struct Conflict {
    std::vector<std::string_view> conditions;
    std::string_view rule;
};
[[nodiscard]] std::span<const Conflict> conflict_table();

// Whether every option has what it needs, and no conflict applies.
[[nodiscard]] bool is_allowed(const Choices& choices);

}  // namespace sealane::simulation::deployments
