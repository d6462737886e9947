#include "common/config/topic_naming.hpp"

#include "common/base/topic_name.hpp"

#include <algorithm>
#include <set>

namespace sealane::config {

std::optional<std::string> RenameRule::apply(std::string_view topic) const {
    const std::size_t star = from.find('*');
    if (star == std::string::npos) return topic == from ? std::optional(to) : std::nullopt;
    const std::string_view prefix = std::string_view(from).substr(0, star);
    const std::string_view suffix = std::string_view(from).substr(star + 1);
    const std::size_t fixed = prefix.size() + suffix.size();
    if (topic.size() < fixed || !topic.starts_with(prefix) || !topic.ends_with(suffix))
        return std::nullopt;
    std::string name = to;
    if (const std::size_t place = name.find('*'); place != std::string::npos)
        name.replace(place, 1, topic.substr(prefix.size(), topic.size() - fixed));
    return name;
}

TopicNaming::TopicNaming(std::vector<RenameRule> renames, std::string_view target_topic)
    : rules_(std::move(renames)) {
    constexpr std::string_view kPlaceholder = "{topic}";
    std::string to(target_topic);
    if (const std::size_t place = to.find(kPlaceholder); place != std::string::npos)
        to.replace(place, kPlaceholder.size(), "*");
    rules_.push_back({"*", std::move(to)});
}

const RenameRule& TopicNaming::rule_for(std::string_view topic) const {
    return *std::ranges::find_if(rules_, [topic](const RenameRule& rule) {
        return rule.apply(topic).has_value();
    });
}

std::string TopicNaming::target_of(std::string_view topic) const {
    return *rule_for(topic).apply(topic);
}

std::vector<std::string> TopicNaming::sources_of(std::string_view target) const {
    std::vector<std::string> sources;
    for (const RenameRule& rule : rules_) {
        if (rule.has_fixed_target() && rule.from.contains('*')) continue;
        auto source = RenameRule{rule.to, rule.from}.apply(target);
        if (source && !source->empty() && &rule_for(*source) == &rule)
            sources.push_back(*std::move(source));
    }
    return sources;
}

bool TopicNaming::merges() const {
    std::set<std::string_view> fixed;
    return std::ranges::any_of(rules_, [&fixed](const RenameRule& rule) {
        return rule.has_fixed_target() &&
               (rule.from.contains('*') || !fixed.insert(rule.to).second);
    });
}

bool is_client_topic_name(std::string_view name) {
    constexpr std::string_view kLegal =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";
    return !name.empty() && name.size() <= kLongestTopicName && name != "." && name != ".." &&
           !name.starts_with("__") && name.find_first_not_of(kLegal) == std::string_view::npos;
}

}  // namespace sealane::config
