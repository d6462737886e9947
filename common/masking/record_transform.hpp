#pragma once
// RecordTransform: the record rules of one topic, applied to its batches.

#include "common/masking/change_events.hpp"

namespace sealane::masking {

struct UndecodableRecord {
    Offset offset;
    std::string why;
};

struct TransformedBatch {
    std::vector<kafka::Record> records;  // those that may leave
    std::vector<UndecodableRecord> undecodable;
    bool is_unchanged = true;
    bool withholds_tombstones = false;          // by a rule that has not chosen to
    bool withholds_doubtful_deletions = false;  // likewise
    OldRows old_rows = OldRows::kUnused;        // unless the rule has chosen what deletions do
    FieldPaths made_up_fields;                  // as in rewrite_avro()
    // If it is set, the result is incomplete. Add that schema, and apply the rules again.
    std::optional<schemas::WireId> missing_schema;
};

class RecordTransform {
 public:
    // `rules` come from config::rules_of_topic(). If one reduces a schema, no other may mask.
    // `parsed` must outlive this object.
    RecordTransform(
        const config::RecordRules& rules, std::string hash_key, const ParsedSchemas& parsed
    );
    RecordTransform(const RecordTransform&) = delete;
    RecordTransform& operator=(const RecordTransform&) = delete;

    // Transforms the records of a data batch from offset `from` on. It fails if the batch is
    // corrupt.
    [[nodiscard]] Result<TransformedBatch> apply(const kafka::RecordBatch& batch, Offset from)
        const;

    // It changes with the rules and with the hash key that they use.
    [[nodiscard]] const std::string& digest() const { return digest_; }
    // The same for what happens to keys. It is empty unless they are hashed.
    [[nodiscard]] const std::string& key_digest() const { return key_digest_; }
    [[nodiscard]] bool suits_compaction() const;
    // The schemas of the keys or the values that have left under a reduced one.
    [[nodiscard]] const ParsedSchemas& reduced_schemas(bool is_key) const {
        return (is_key ? reduced_keys_ : reduced_values_).schemas();
    }

 private:
    struct Step {
        config::RecordRule rule;
        FieldTree fields;
        bool masks = false;
    };
    // Returns whether the record may leave. kNotFound: `schemas_` lacks its schema.
    [[nodiscard]] Result<bool> transform(kafka::Record& record, TransformedBatch& batch) const;
    [[nodiscard]] Status mask(const Step& step, kafka::Record& record, FieldPaths& made_up) const;
    [[nodiscard]] std::string hash(std::string_view text) const;

    std::vector<Step> steps_;
    std::string hash_key_;
    const ParsedSchemas& schemas_;
    mutable ReducedSchemas reduced_keys_;
    mutable ReducedSchemas reduced_values_;
    std::string digest_;
    std::string key_digest_;
    bool only_filters_ = true;
};

// A batch like `original` that covers the offsets from `base` to `last`, and has only `records`.
[[nodiscard]] Result<kafka::RecordBatch> rebuild_batch(
    const kafka::RecordBatch& original,
    Offset base,
    Offset last,
    std::span<const kafka::Record> records,
    kafka::Codec codec
);

}  // namespace sealane::masking
