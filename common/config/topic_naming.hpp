#pragma once
// TopicNaming: the names that an aggregate link gives to topics at its target. The mirror, the
// topology's rules and the command line must agree on them.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace sealane::config {

// Each side has at most one '*'. In `to` it stands for what it matched in `from`.
struct RenameRule {
    std::string from;
    std::string to;
    // Nothing: `from` does not match.
    [[nodiscard]] std::optional<std::string> apply(std::string_view topic) const;
    [[nodiscard]] bool has_fixed_target() const { return !to.contains('*'); }
    friend bool operator==(const RenameRule&, const RenameRule&) = default;
};

class TopicNaming {
 public:
    // The first matching rule applies. Other topics are named by `target_topic`, in which "{topic}"
    // stands for the source's name.
    TopicNaming(std::vector<RenameRule> renames, std::string_view target_topic);

    // The last one is `target_topic`, and matches every name.
    [[nodiscard]] const std::vector<RenameRule>& rules() const { return rules_; }
    [[nodiscard]] const RenameRule& rule_for(std::string_view topic) const;
    [[nodiscard]] std::string target_of(std::string_view topic) const;
    // The source names that lead to `target`, without those of rules that merge a whole pattern.
    [[nodiscard]] std::vector<std::string> sources_of(std::string_view target) const;
    // Whether the rules name one target topic for several source topics on purpose.
    [[nodiscard]] bool merges() const;

 private:
    std::vector<RenameRule> rules_;
};

// Whether a cluster accepts the name for a topic of its clients: it is legal and not internal.
[[nodiscard]] bool is_client_topic_name(std::string_view name);

}  // namespace sealane::config
