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
    enum class Part : std::uint8_t { kHeader, kField, kKey, kValue };
    // A record without the part fails kIn and kNotIn. A repeated part must pass each time.
    enum class Test : std::uint8_t { kIn, kNotIn, kPresent, kAbsent };
    Part part = Part::kHeader;
    std::string name = {};  // the header's key, or the field's path
    Test test = Test::kPresent;
    std::vector<std::string> globs = {};
    friend bool operator==(const RecordCondition&, const RecordCondition&) = default;
};

struct AddedHeader {
    std::string name;
    std::string value;
    std::vector<RecordCondition> where = {};
    friend bool operator==(const AddedHeader&, const AddedHeader&) = default;
};

enum class ValueFormat : std::uint8_t { kBytes, kJson, kAvro };
enum class KeyAction : std::uint8_t { kKeep, kHash, kDrop };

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
    bool allows_stale_values = false;  // a compacted topic may be filtered by more than its keys

    [[nodiscard]] bool selects(std::string_view topic) const;
    [[nodiscard]] bool hashes() const { return !hash.empty() || key == KeyAction::kHash; }
    // Whether it removes or replaces parts of a record.
    [[nodiscard]] bool masks() const;
    // Whether each key at the target still ends with the source's latest value.
    [[nodiscard]] bool suits_compaction() const;
    friend bool operator==(const RecordRule&, const RecordRule&) = default;
};

// Every rule that selects a topic applies to it, in this order.
using RecordRules = std::vector<RecordRule>;

// The rules that select the topic, without their topic patterns, so that results can be compared.
[[nodiscard]] RecordRules rules_of_topic(const RecordRules& rules, std::string_view topic);
[[nodiscard]] bool needs_hash_key(const RecordRules& rules);
[[nodiscard]] bool needs_registry(const RecordRules& rules);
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
