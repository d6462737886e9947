#pragma once
// Record rules as plain data: which records may leave a link's source, and which of their parts.
// common/masking applies them.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace sealane::config {

struct RecordCondition {
    // kAny and kAll join the conditions in `operands`, and have no name and no test.
    enum class Part : std::uint8_t { kHeader, kField, kKey, kValue, kAny, kAll };
    // A record without the part fails kIn and kNotIn. A repeated part must pass each time.
    enum class Test : std::uint8_t { kIn, kNotIn, kPresent, kAbsent };
    Part part = Part::kHeader;
    std::string name = {};  // the header's key, or the field's path
    Test test = Test::kPresent;
    std::vector<std::string> globs = {};
    std::vector<RecordCondition> operands = {};
    [[nodiscard]] bool is_group() const { return part == Part::kAny || part == Part::kAll; }
    friend bool operator==(const RecordCondition&, const RecordCondition&) = default;
};

// The conditions at any depth that test a part of the record.
[[nodiscard]] std::vector<const RecordCondition*> tests_in(
    const std::vector<RecordCondition>& conditions
);

struct AddedHeader {
    std::string name;
    std::string value;
    std::vector<RecordCondition> where = {};
    friend bool operator==(const AddedHeader&, const AddedHeader&) = default;
};

enum class ValueFormat : std::uint8_t { kBytes, kJson, kAvro, kProtobuf };
enum class KeyAction : std::uint8_t { kKeep, kHash, kDrop, kHashFields };
// The schema that a masked value has at the target.
enum class MaskedSchema : std::uint8_t { kOriginal, kReduced };
enum class Envelope : std::uint8_t { kNone, kDebezium };

// How the target learns that a row was deleted, or has stopped meeting the filter.
enum class Deletions : std::uint8_t {
    kUnstated,    // as kWithhold, with a warning
    kWithhold,    // a tombstone is filtered like any other record; delete events stay events
    kTombstones,  // the source's tombstones cross; with an envelope, delete events become ones
    kAllKeys,     // every record that fails the filter crosses as a tombstone
};

struct RecordRule {
    std::vector<std::string> topics = {};  // globs of names at the source
    std::vector<std::string> excluded_topics = {};
    std::vector<RecordCondition> where = {};  // a record must meet all of them
    ValueFormat format = ValueFormat::kBytes;
    // These are paths of fields, such as customer.email. Without `keep`, all fields are kept.
    std::optional<std::vector<std::string>> keep = std::nullopt;
    std::vector<std::string> hash = {};
    KeyAction key = KeyAction::kKeep;
    std::vector<std::string> headers = {"*"};  // globs of the headers that are kept
    std::vector<AddedHeader> added_headers = {};
    bool allows_stale_values = false;     // a compacted topic may be filtered by more than its keys
    Envelope envelope = Envelope::kNone;  // with one, the paths of fields name a row's columns
    Deletions deletions = Deletions::kUnstated;
    MaskedSchema schema = MaskedSchema::kOriginal;

    [[nodiscard]] bool selects(std::string_view topic) const;
    [[nodiscard]] bool hashes() const { return !hash.empty() || hashes_keys(); }
    [[nodiscard]] bool hashes_keys() const {
        return key == KeyAction::kHash || key == KeyAction::kHashFields;
    }
    // Whether the keys or the values cross under another schema than the source's.
    [[nodiscard]] bool reduces_schema_of(bool is_key) const {
        return is_key ? key == KeyAction::kHashFields : schema == MaskedSchema::kReduced;
    }
    // Whether that part would be unreadable unless the link translates its schema ID. JSON needs
    // no schema, so its keys may have none.
    [[nodiscard]] bool needs_translation_of(bool is_key) const {
        return reduces_schema_of(is_key) && (!is_key || needs_registry());
    }
    // Whether its format cannot be read without the writer's schema.
    [[nodiscard]] bool needs_registry() const {
        return format == ValueFormat::kAvro || format == ValueFormat::kProtobuf;
    }
    // Whether it removes or replaces parts of a record.
    [[nodiscard]] bool masks() const;
    // The paths of the fields that `where` tests.
    [[nodiscard]] std::vector<std::string> tested_fields() const;
    // Whether a deletion crosses as a tombstone, even if its row may never have crossed.
    [[nodiscard]] bool passes_tombstones() const {
        return deletions == Deletions::kTombstones || deletions == Deletions::kAllKeys;
    }
    // Whether the filter may withhold deletions, although the file has not chosen that.
    [[nodiscard]] bool lacks_choice_of_deletions() const;
    // Whether each key at the target still ends with the source's latest value.
    [[nodiscard]] bool suits_compaction() const;
    friend bool operator==(const RecordRule&, const RecordRule&) = default;
};

// Why a compacted topic stops under a rule that does not suit it.
inline constexpr const char* kStaleValuesText =
    "the topic is compacted, so a filter that withholds a key's latest record would leave a stale "
    "value at the target. Filter by key only, or set deletions: all_keys or allow_stale_values in "
    "the rule, and do not drop keys";

// Every rule that selects a topic applies to it, in this order.
using RecordRules = std::vector<RecordRule>;

// The rules that select the topic, without their topic patterns, so that results can be compared.
[[nodiscard]] RecordRules rules_of_topic(const RecordRules& rules, std::string_view topic);
[[nodiscard]] bool needs_hash_key(const RecordRules& rules);
[[nodiscard]] bool needs_registry(const RecordRules& rules);
[[nodiscard]] bool reduces_schemas(const RecordRules& rules);
// Whether they use a key that version 0.4.0 refuses.
[[nodiscard]] bool needs_table_rules(const RecordRules& rules);
[[nodiscard]] bool filters_topic(const RecordRules& rules, std::string_view topic);

// The key `records` of a link or a half. `separator` joins the words of a key: '.' in the mirror's
// file, '_' in a topology. Stored digests depend on this text, so write a new key only if it is
// set.
[[nodiscard]] std::string record_rules_lines(const RecordRules& rules, char separator);

// The two sides of a link compare it. It is -1 if there are no rules.
[[nodiscard]] std::int64_t rules_checksum(const RecordRules& rules);

class ObjectReader;
// A rule without `topics` gets the patterns of `scope`.
[[nodiscard]] RecordRules read_record_rules(
    ObjectReader& reader, char separator, const RecordRule& scope = {.topics = {"*"}}
);

}  // namespace sealane::config
