#include "common/config/link_option_table.hpp"

#include "common/config/yaml.hpp"

namespace sealane::config {
namespace link_table {
namespace {

using enum LinkSide;
using enum LinkOption::Scope;
using enum LinkOption::Rendered;
using Options = DeclaredLinkOptions;

// Keep the order, and render a new option only if it is set: `topology apply` restarts a mirror
// whose file has changed.
// clang-format off
constexpr auto kOptions = std::to_array<LinkOption>({
    {&Options::acls, "acls", "acls", kLinks, kBoth},
    {&Options::schemas, "schemas", "schemas", kLinksAndPairs, kBoth},
    {&Options::shares_schemas, "", "share.schemas", kDerived, kSource},
    {&Options::records, "records", "records", kLinks, kBoth},
    {&Options::pair, "", "pair", kDerived, kBoth, kUnlessDefault, not_empty()},
    {&Options::far_pair, "", "far.pair", kDerived, kBoth, kUnlessDefault, not_empty()},
    {&Options::lease, "lease", "lease.ms", kLinksAndPairs, kBoth, kUnlessDefault,
     kLeaseLimits},
    {&Options::automatic_failover, "", "automatic.failover", kDerived, kBoth},
    {&Options::degrade_after, "", "degrade.after.ms", kDerived, kSource, kUnlessDefault,
     kDegradeAfterLimits},
    {&Options::standby, "standby", "standby", kLinksAndPairs, kBoth},
    {&Options::dial, "dial", "dial", kLinks, kBoth},
    {&Options::partitions, "partitions", "partitions", kLinks, kTarget},
    {&Options::spread_over, "spread_over", "spread.over", kLinks, kTarget, kUnlessDefault,
     range(1, 10'000)},
    {&Options::linger, "linger", "linger.ms", kLinksAndPairs, kSource, kUnlessDefault,
     millis(0, 1000)},
    {LinkOption::ByteRate{&Options::bandwidth}, "bandwidth", "bandwidth", kLinksAndPairs, kSource},
    {&Options::compression, "compression", "compression", kLinksAndPairs, kSource},
    {&Options::acl_principals, "acl_principals", "acls.principals", kLinks, kTarget,
     kUnlessDefault, not_empty()},
    {&Options::queue_bytes, "queue_bytes", "queue.bytes", kLinksAndPairs, kTarget, kUnlessEmpty,
     bytes(kQueueBytesMin, std::int64_t{4} << 30U), bytes(kQueueBytesMin)},
    {&Options::connections, "connections", "connections", kLinksAndPairs, kTarget, kUnlessDefault,
     range(1, 64)},
    {&Options::on_gap, "on_gap", "on.gap", kLinksAndPairs, kTarget, kUnlessEmpty},
    {&Options::begin, "begin", "begin", kLinks, kTarget},
    {&Options::group_prefix, "group_prefix", "group.prefix", kLinks, kTarget},
    {&Options::target_topic, "target_topic", "target.topic", kLinks, kTarget, kUnlessEmpty},
    {&Options::renames, "rename", "rename", kLinks, kTarget},
    {&Options::topic_policy, "topic_config", "topic.config", kLinksAndPairs, kTarget},
});
// clang-format on

struct Renderer {
    const LinkOption& row;
    const Options& options;

    template <class T>
    std::string operator()(LinkOption::Of<T> member) const {
        if (row.rendered == kUnlessDefault && options.*member == Options{}.*member) return "";
        return lines(options.*member);
    }
    std::string operator()(LinkOption::ByteRate rate) const {
        return options.*rate.member > 0 ? line(format_bytes(options.*rate.member) + "/s") : "";
    }

    [[nodiscard]] std::string line(const std::string& value) const {
        return "    " + std::string(row.mirror_key) + ": " + value + "\n";
    }
    [[nodiscard]] std::string lines(std::integral auto number) const {
        return line(std::to_string(number));
    }
    [[nodiscard]] std::string lines(bool is_on) const { return line(Codec<bool>::text(is_on, {})); }
    template <class Choice>
        requires std::is_enum_v<Choice>
    [[nodiscard]] std::string lines(Choice choice) const {
        return line(Codec<Choice>::text(choice, {}));
    }
    [[nodiscard]] std::string lines(const std::string& text) const {
        return text.empty() ? "" : line(yaml_quote(text));
    }
    [[nodiscard]] std::string lines(const std::optional<Duration>& time) const {
        return time ? lines(to_ms(*time)) : "";
    }
    [[nodiscard]] std::string lines(const std::vector<RenameRule>& rules) const {
        std::string out = "    " + std::string(row.mirror_key) + ":\n";
        for (const RenameRule& rule : rules)
            out +=
                "      - {from: " + yaml_quote(rule.from) + ", to: " + yaml_quote(rule.to) + "}\n";
        return out;
    }
    [[nodiscard]] static std::string lines(const SchemaTopics& topics) {
        return schemas_line(topics);
    }
    [[nodiscard]] static std::string lines(const RecordRules& rules) {
        return record_rules_lines(rules, '.');
    }
    [[nodiscard]] static std::string lines(const TopicPolicy& policy) {
        return policy_lines(policy, '.');
    }
};

}  // namespace
}  // namespace link_table

std::span<const LinkOption> link_option_table() {
    return link_table::kOptions;
}

std::string LinkOptionLines::through(const LinkOption::Member& last) {
    std::string out;
    while (!remaining_.empty()) {
        const LinkOption& row = remaining_.front();
        remaining_ = remaining_.subspan(1);
        if (row.side == side_ || row.side == LinkSide::kBoth)
            out += std::visit(link_table::Renderer{row, options_}, row.member);
        if (row.member == last) break;
    }
    return out;
}

}  // namespace sealane::config
