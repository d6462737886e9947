// Reads record rules. A key without a value is refused, because it would let records through.

#include "common/base/text.hpp"
#include "common/config/object_reader.hpp"
#include "common/config/record_rules.hpp"
#include "common/config/topic_naming.hpp"

namespace sealane::config {

constexpr auto config_names(ValueFormat) {
    return std::array{
        EnumName{ValueFormat::kJson, "json"},
        EnumName{ValueFormat::kAvro, "avro"},
        EnumName{ValueFormat::kProtobuf, "protobuf"}
    };
}
constexpr auto config_names(KeyAction) {
    return std::array{
        EnumName{KeyAction::kKeep, "keep"},
        EnumName{KeyAction::kHash, "hash"},
        EnumName{KeyAction::kHashFields, "hash_fields"},
        EnumName{KeyAction::kDrop, "drop"}
    };
}
constexpr auto config_names(MaskedSchema) {
    return std::array{EnumName{MaskedSchema::kReduced, "reduced"}};
}
constexpr auto config_names(RecordCondition::Part) {
    return std::array{
        EnumName{RecordCondition::Part::kKey, "key"},
        EnumName{RecordCondition::Part::kValue, "value"}
    };
}
constexpr auto config_names(Envelope) {
    return std::array{EnumName{Envelope::kDebezium, "debezium"}};
}
constexpr auto config_names(Deletions) {
    return std::array{
        EnumName{Deletions::kWithhold, "withhold"},
        EnumName{Deletions::kTombstones, "tombstones"},
        EnumName{Deletions::kAllKeys, "all_keys"}
    };
}

namespace {

constexpr std::size_t kFieldPathBytesMax = 255;

// Reads a list of mappings, or a single one.
void read_rule_entries(
    ObjectReader& reader, std::string_view key, const std::function<void(ObjectReader&)>& body
) {
    const Node* const node = reader.peek(key);
    if (node != nullptr && node->kind == Node::Kind::kMapping) {
        reader.object(key, body);
    } else if (reader.each(key, body) && node->items.empty() && node->kind != Node::Kind::kScalar) {
        reader.wrong(key, "it is empty", "add an entry, or remove the key");
    }
}

void check_field_path(ObjectReader& reader, std::string_view key, const std::string& path) {
    if (("." + path + ".").contains("..") || path.find_first_of("*?[]") != std::string::npos ||
        path.starts_with("$.") || path.size() > kFieldPathBytesMax)
        reader.wrong(
            key,
            "'" + path + "' is not the path of a field",
            "join names with dots, as in items.price; a path passes through arrays"
        );
}

void read_rule_topics(ObjectReader& reader, RecordRule& rule) {
    const Node* const node = reader.peek("topics");
    if (node != nullptr) rule.excluded_topics.clear();
    if (node != nullptr && node->kind == Node::Kind::kMapping) {
        reader.object("topics", [&rule](ObjectReader& inner) {
            inner.required("include", rule.topics, not_empty());
            inner.optional("exclude", rule.excluded_topics);
        });
    } else {
        reader.optional("topics", rule.topics, not_empty());
    }
    for (const std::string& glob : rule.topics) {
        std::string example = glob;
        std::ranges::replace_if(
            example, [](char c) { return c == '*' || c == '?' || c == '_'; }, 'x'
        );
        if (!is_client_topic_name(example))
            reader.wrong(
                "topics", "'" + glob + "' matches no topic name", "write a glob with * and ?"
            );
    }
}

// A hash is never an exception to what is kept, because a misspelled exception would leak.
void check_field_allowlist(ObjectReader& reader, const RecordRule& rule) {
    std::vector<std::string> listed;
    const auto add = [&](std::string_view key, const std::string& path) {
        check_field_path(reader, key, path);
        for (const std::string& other : listed)
            if ((path + ".").starts_with(other + ".") || other.starts_with(path + "."))
                reader.wrong(
                    key,
                    concat("the fields '", other, "' and '", path, "' overlap"),
                    "list each field once, either in keep or in hash"
                );
        listed.push_back(path);
    };
    for (const std::string& path : rule.keep.value_or(std::vector<std::string>{})) {
        if (path == "*") {
            reader.wrong(
                "keep",
                "'*' would let a misspelled or renamed field cross unchanged",
                "list the fields that may cross"
            );
        } else {
            add("keep", path.ends_with(".*") ? path.substr(0, path.size() - 2) : path);
        }
    }
    for (const std::string& path : rule.hash) add("hash", path);
}

void read_rule_masks(ObjectReader& reader, RecordRule& rule) {
    const bool has_keep = reader.optional("keep", rule.keep);
    if (reader.optional("hash", rule.hash, not_empty()) && !has_keep)
        reader.wrong(
            "hash",
            "it needs keep, which lists the fields that may cross unchanged",
            "add keep: [FIELDS], or keep: [] for none"
        );
    check_field_allowlist(reader, rule);
    if (has_keep) rule.headers.clear();
    reader.optional("headers", rule.headers);
    reader.optional("key", rule.key);
    if (has_keep && reader.peek("key") == nullptr)
        reader.wrong(
            "keep",
            "the record's key may hold what this rule hides",
            "add key: keep, key: hash, key: hash_fields or key: drop"
        );
}

void read_rule_deletions(ObjectReader& reader, RecordRule& rule) {
    reader.optional("envelope", rule.envelope);
    if (!reader.optional("deletions", rule.deletions)) return;
    if (rule.where.empty())
        reader.wrong("deletions", "without where, all deletions cross", "remove the key");
    if (rule.passes_tombstones() && rule.key == KeyAction::kDrop)
        reader.wrong(
            "deletions", "a tombstone without a key deletes nothing", "use key: keep or key: hash"
        );
}

struct RecordRuleReader {
    char separator;
    bool tests_fields = false;

    [[nodiscard]] std::string key(std::string words) const {
        std::ranges::replace(words, ' ', separator);
        return words;
    }

    RecordCondition read_condition(ObjectReader& reader) {
        using enum RecordCondition::Test;
        RecordCondition one;
        // The reader refuses any key beside a group's, because nothing takes it.
        if (const bool is_any = reader.peek("any") != nullptr;
            is_any || reader.peek("all") != nullptr) {
            one.part = is_any ? RecordCondition::Part::kAny : RecordCondition::Part::kAll;
            one.operands = read_conditions(reader, is_any ? "any" : "all");
            return one;
        }
        reader.optional("header", one.name, not_empty());
        reader.optional("part", one.part);
        if (reader.optional("field", one.name, not_empty())) {
            one.part = RecordCondition::Part::kField;
            tests_fields = true;
            check_field_path(reader, "field", one.name);
        }
        if (reader.optional("in", one.globs, not_empty())) one.test = kIn;
        if (reader.optional(key("not in"), one.globs, not_empty())) one.test = kNotIn;
        if (bool exists = true; reader.optional("exists", exists) && !exists) one.test = kAbsent;
        const auto has_one_of = [&](std::initializer_list<const char*> names) {
            return std::ranges::count_if(names, [&](const char* name) {
                       return reader.peek(key(name)) != nullptr;
                   }) == 1;
        };
        if (!has_one_of({"header", "field", "part"}) || !has_one_of({"in", "not in", "exists"}))
            reader.problems().add(
                reader.mark(),
                reader.path(),
                "a condition has one of header, field and part, and one of in, " + key("not in") +
                    " and exists",
                R"(write {header: region, in: [KR]} or {part: key, in: ["kr-*"]})"
            );
        return one;
    }

    std::vector<RecordCondition> read_conditions(ObjectReader& reader, std::string_view name) {
        std::vector<RecordCondition> all;
        read_rule_entries(reader, name, [&](ObjectReader& item) {
            all.push_back(read_condition(item));
        });
        return all;
    }

    RecordRule read(ObjectReader& reader, RecordRule rule) {
        read_rule_topics(reader, rule);
        rule.where = read_conditions(reader, "where");
        reader.optional("format", rule.format);
        read_rule_masks(reader, rule);
        read_rule_entries(reader, key("add headers"), [&](ObjectReader& item) {
            AddedHeader& header = rule.added_headers.emplace_back();
            item.required("name", header.name, not_empty());
            item.required("value", header.value);
            header.where = read_conditions(item, "where");
        });
        reader.optional(key("allow stale values"), rule.allows_stale_values);
        read_rule_deletions(reader, rule);
        const bool has_envelope = rule.envelope != Envelope::kNone;
        if (reader.optional("schema", rule.schema) && !rule.keep && !has_envelope)
            reader.wrong(
                "schema", "without keep, no field is removed", "add keep, or remove the key"
            );
        if (rule.format == ValueFormat::kProtobuf && (rule.keep || has_envelope) &&
            rule.schema != MaskedSchema::kReduced)
            reader.wrong(
                "format",
                "under its original schema, a removed Protobuf field would read as zero",
                "add schema: reduced"
            );
        if ((tests_fields || rule.keep || !rule.hash.empty() || has_envelope ||
             rule.key == KeyAction::kHashFields) &&
            reader.peek("format") == nullptr)
            reader.wrong(
                "format",
                "a rule that names fields needs the format of the values",
                "add format: json, avro or protobuf"
            );
        if (rule.where.empty() && !rule.masks() && rule.added_headers.empty())
            reader.problems().add(
                reader.mark(),
                reader.path(),
                "this rule changes nothing",
                "add where, keep, key or headers"
            );
        return rule;
    }
};

}  // namespace

RecordRules read_record_rules(ObjectReader& reader, char separator, const RecordRule& scope) {
    RecordRules rules;
    read_rule_entries(reader, "records", [&](ObjectReader& item) {
        rules.push_back(RecordRuleReader{separator}.read(item, scope));
    });
    return rules;
}

}  // namespace sealane::config
