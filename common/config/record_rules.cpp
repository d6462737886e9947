#include "common/config/record_rules.hpp"

#include "common/base/crc32c.hpp"
#include "common/base/text.hpp"
#include "common/config/scalar.hpp"
#include "common/config/yaml.hpp"

#include <algorithm>

namespace sealane::config {
namespace {

// Unquoted, YAML would read NULL and Null as no value.
std::string rule_scalar(const std::string& text) {
    std::string quoted = yaml_quote(text);
    return quoted.starts_with('"') ? quoted : '"' + quoted + '"';
}

std::string rule_list(const auto& items, auto text_of) {
    std::string out;
    for (const auto& item : items) out += (out.empty() ? "" : ", ") + text_of(item);
    return "[" + out + "]";
}

std::string rule_list(const std::vector<std::string>& items) {
    return rule_list(items, rule_scalar);
}

std::string conditions_text(const std::vector<RecordCondition>& conditions, char separator) {
    return rule_list(conditions, [separator](const RecordCondition& one) {
        using enum RecordCondition::Part;
        using enum RecordCondition::Test;
        if (one.is_group())
            return (one.part == kAny ? "{any: " : "{all: ") +
                   conditions_text(one.operands, separator) + "}";
        std::string out = one.part == kKey ? "{part: key" : "{part: value";
        if (one.part == kHeader) out = "{header: " + rule_scalar(one.name);
        if (one.part == kField) out = "{field: " + rule_scalar(one.name);
        if (one.test == kIn) return out + ", in: " + rule_list(one.globs) + "}";
        if (one.test == kNotIn)
            return out + ", not" + separator + "in: " + rule_list(one.globs) + "}";
        return out + ", exists: " + (one.test == kPresent ? "true}" : "false}");
    });
}

std::string rule_lines(const RecordRule& rule, char separator) {
    std::string out = concat(
        "      - topics: {include: ",
        rule_list(rule.topics),
        ", exclude: ",
        rule_list(rule.excluded_topics),
        "}\n"
    );
    const auto add = [&](std::string key, const std::string& value) {
        std::ranges::replace(key, ' ', separator);
        out += concat("        ", key, ": ", value, "\n");
    };
    const auto header_text = [separator](const AddedHeader& header) {
        std::string text =
            concat("{name: ", rule_scalar(header.name), ", value: ", rule_scalar(header.value));
        if (!header.where.empty()) text += ", where: " + conditions_text(header.where, separator);
        return text + "}";
    };
    if (!rule.where.empty()) add("where", conditions_text(rule.where, separator));
    if (rule.format != ValueFormat::kBytes)
        add("format",
            rule.format == ValueFormat::kJson   ? "json"
            : rule.format == ValueFormat::kAvro ? "avro"
                                                : "protobuf");
    if (rule.keep) add("keep", rule_list(*rule.keep));
    if (!rule.hash.empty()) add("hash", rule_list(rule.hash));
    if (rule.masks()) {
        add("key",
            rule.key == KeyAction::kKeep   ? "keep"
            : rule.key == KeyAction::kHash ? "hash"
            : rule.key == KeyAction::kDrop ? "drop"
                                           : "hash_fields");
        add("headers", rule_list(rule.headers));
    }
    if (!rule.added_headers.empty()) add("add headers", rule_list(rule.added_headers, header_text));
    if (rule.allows_stale_values) add("allow stale values", "true");
    if (rule.envelope == Envelope::kDebezium) add("envelope", "debezium");
    if (rule.deletions != Deletions::kUnstated)
        add("deletions",
            rule.deletions == Deletions::kWithhold     ? "withhold"
            : rule.deletions == Deletions::kTombstones ? "tombstones"
                                                       : "all_keys");
    if (rule.schema == MaskedSchema::kReduced) add("schema", "reduced");
    return out;
}

// Such a filter treats all records of a key alike, including its tombstones.
bool tests_only_keys(const std::vector<RecordCondition>& conditions) {
    return std::ranges::all_of(tests_in(conditions), [](const RecordCondition* one) {
        return one->part == RecordCondition::Part::kKey;
    });
}

}  // namespace

std::vector<const RecordCondition*> tests_in(const std::vector<RecordCondition>& conditions) {
    std::vector<const RecordCondition*> tests;
    for (const RecordCondition& one : conditions) {
        if (!one.is_group()) tests.push_back(&one);
        for (const RecordCondition* inner : tests_in(one.operands)) tests.push_back(inner);
    }
    return tests;
}

bool RecordRule::selects(std::string_view topic) const {
    const auto matches = [topic](const std::string& glob) { return glob_matches(glob, topic); };
    return std::ranges::any_of(topics, matches) && std::ranges::none_of(excluded_topics, matches);
}

bool RecordRule::masks() const {
    return keep || !hash.empty() || key != KeyAction::kKeep || envelope != Envelope::kNone ||
           std::ranges::count(headers, "*") == 0;
}

std::vector<std::string> RecordRule::tested_fields() const {
    std::vector<std::string> paths;
    for (const RecordCondition* one : tests_in(where))
        if (one->part == RecordCondition::Part::kField) paths.push_back(one->name);
    return paths;
}

bool RecordRule::lacks_choice_of_deletions() const {
    return deletions == Deletions::kUnstated && envelope == Envelope::kNone &&
           !allows_stale_values && !tests_only_keys(where);
}

// An envelope does not suffice: compaction can remove the event in which a row has stopped matching
// before the link has read it.
bool RecordRule::suits_compaction() const {
    return key != KeyAction::kDrop &&
           (allows_stale_values || deletions == Deletions::kAllKeys || tests_only_keys(where));
}

RecordRules rules_of_topic(const RecordRules& rules, std::string_view topic) {
    RecordRules own;
    for (const RecordRule& rule : rules) {
        if (!rule.selects(topic)) continue;
        own.push_back(rule);
        own.back().topics.clear();
        own.back().excluded_topics.clear();
    }
    return own;
}

bool needs_hash_key(const RecordRules& rules) {
    return std::ranges::any_of(rules, &RecordRule::hashes);
}

bool needs_registry(const RecordRules& rules) {
    return std::ranges::any_of(rules, &RecordRule::needs_registry);
}

bool reduces_schemas(const RecordRules& rules) {
    return std::ranges::any_of(rules, [](const RecordRule& rule) {
        return rule.reduces_schema_of(true) || rule.reduces_schema_of(false);
    });
}

bool needs_table_rules(const RecordRules& rules) {
    if (reduces_schemas(rules)) return true;
    const auto has_group = [](const auto& owner) {
        return std::ranges::any_of(owner.where, &RecordCondition::is_group);
    };
    return std::ranges::any_of(rules, [&has_group](const RecordRule& rule) {
        return rule.envelope != Envelope::kNone || rule.deletions != Deletions::kUnstated ||
               rule.format == ValueFormat::kProtobuf || has_group(rule) ||
               std::ranges::any_of(rule.added_headers, has_group);
    });
}

bool filters_topic(const RecordRules& rules, std::string_view topic) {
    return std::ranges::any_of(rules, [topic](const RecordRule& rule) {
        return !rule.where.empty() && rule.selects(topic);
    });
}

std::string record_rules_lines(const RecordRules& rules, char separator) {
    std::string out = rules.empty() ? "" : "    records:\n";
    for (const RecordRule& rule : rules) out += rule_lines(rule, separator);
    return out;
}

std::int64_t rules_checksum(const RecordRules& rules) {
    if (rules.empty()) return -1;
    return crc32c(as_bytes(record_rules_lines(rules, '.')));
}

}  // namespace sealane::config
