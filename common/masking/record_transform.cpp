#include "common/masking/record_transform.hpp"

#include "common/base/crc32c.hpp"
#include "common/identity/sha256.hpp"
#include "common/kafka/records/batch_patch.hpp"
#include "common/kafka/records/record_batch_builder.hpp"
#include "common/kafka/records/record_reader.hpp"
#include "common/masking/record_conditions.hpp"
#include "common/masking/rule_fields.hpp"

#include <openssl/hmac.h>

#include <array>

namespace sealane::masking {
namespace {

using config::KeyAction;
using config::RecordCondition;

constexpr std::size_t kRulesDigestLength = 32;

Result<FilterOutcome> filter_record(
    const config::RecordRule& rule,
    const ValueFields& fields,
    kafka::Record& record,
    OldRows& old_rows
) {
    using enum FilterOutcome;
    const bool has_envelope = rule.envelope != config::Envelope::kNone;
    if (has_envelope && has_fields(record))
        return filter_change_event(rule, fields, record, old_rows);
    // Without a row, not even the absence of a column shows that the key has crossed.
    if (has_envelope && !rule.tested_fields().empty()) return kWithheld;
    SEALANE_TRY(const bool passes, (ConditionJudge{fields, record}.meets_all(rule.where)));
    return passes ? kCrosses : kWithheld;
}

// Whether a record that fails the filter crosses as a tombstone. A key that fails the conditions on
// keys has never crossed, so it stays inside.
bool reveals_withheld_key(
    const config::RecordRule& rule,
    const ValueFields& fields,
    const kafka::Record& record,
    bool is_deletion
) {
    const bool is_chosen = is_deletion || rule.deletions == config::Deletions::kAllKeys ||
                           (rule.deletions == config::Deletions::kTombstones && !record.value &&
                            rule.envelope == config::Envelope::kNone);
    const ConditionJudge judge{fields, record, {}, RecordCondition::Part::kKey};
    return is_chosen && record.key && judge.meets_all(rule.where).value_or(false);
}

// Deserializers need a schema ID in a header as much as one in a prefix, so that stays too.
void keep_headers(
    const config::RecordRule& rule, const std::vector<std::string>& globs, kafka::Record& record
) {
    const auto is_needed_id = [&](const kafka::RecordHeader& header) {
        constexpr std::size_t kMessageIndexBytes = 8;
        const std::size_t id_bytes = schemas::id_bytes_in(header);
        if (id_bytes == 0 || header.value->size() > id_bytes + kMessageIndexBytes) return false;
        if (header.key.contains("value")) return record.value.has_value();
        return record.key && rule.key != KeyAction::kHash;
    };
    std::erase_if(record.headers, [&](const kafka::RecordHeader& header) {
        return !matches_any_glob(globs, header.key) && !is_needed_id(header);
    });
}

// A rule with an envelope names a column without its row.
std::string_view path_in_rule(const config::RecordRule& rule, std::string_view path) {
    const bool is_column = rule.envelope != config::Envelope::kNone &&
                           (path.starts_with("before.") || path.starts_with("after."));
    return is_column ? path.substr(path.find('.') + 1) : path;
}

// Stating that deletions are withheld changes no record, so it must not count as a new rule.
std::string text_for_digest(config::RecordRules rules) {
    for (config::RecordRule& rule : rules)
        if (rule.deletions == config::Deletions::kWithhold)
            rule.deletions = config::Deletions::kUnstated;
    return config::record_rules_lines(rules, '.');
}

}  // namespace

RecordTransform::RecordTransform(
    const config::RecordRules& rules, std::string hash_key, const ParsedSchemas& parsed
)
    : hash_key_(std::move(hash_key)), schemas_(parsed) {
    const std::string fingerprint =
        config::needs_hash_key(rules) ? hash("fingerprint of the key") : "";
    const auto digest_of = [](const std::string& text) {
        return identity::sha256_hex(text).substr(0, kRulesDigestLength);
    };
    digest_ = digest_of(text_for_digest(rules) + fingerprint);
    for (const config::RecordRule& rule : rules) {
        steps_.push_back({rule, value_fields_of(rule), rule.masks()});
        if (rule.masks() || !rule.added_headers.empty() || rule.passes_tombstones())
            only_filters_ = false;
        if (rule.key == KeyAction::kHash) key_digest_ = digest_of(key_digest_ + fingerprint);
        if (rule.key == KeyAction::kHashFields)
            key_digest_ = digest_of(key_digest_ + fingerprint + "fields");
    }
}

bool RecordTransform::suits_compaction() const {
    return std::ranges::all_of(steps_, &config::RecordRule::suits_compaction, &Step::rule);
}

std::string RecordTransform::hash(std::string_view text) const {
    SEALANE_ASSERT(!hash_key_.empty());
    std::array<unsigned char, 32> code{};
    const unsigned char* const done = HMAC(
        EVP_sha256(),
        hash_key_.data(),
        static_cast<int>(hash_key_.size()),
        reinterpret_cast<const unsigned char*>(text.data()),
        text.size(),
        code.data(),
        nullptr
    );
    SEALANE_ASSERT(done != nullptr);
    return identity::hex_of(code);
}

Status RecordTransform::mask(const Step& step, kafka::Record& record, FieldPaths& made_up) const {
    const config::RecordRule& rule = step.rule;
    const auto hashed = [this](std::optional<std::string_view> text) {
        return text ? hash(*text) : std::string();
    };
    if (has_fields(record) && !step.fields.is_all(FieldAction::kKeep)) {
        const ValueFields fields{
            rule.format, schemas_, rule.reduces_schema_of(false) ? &reduced_values_ : nullptr
        };
        FieldPaths paths;
        SEALANE_CHECK(fields.replace(record, step.fields, hashed, &paths));
        for (const std::string& path : paths) made_up.emplace(path_in_rule(rule, path));
    }
    if (rule.key == KeyAction::kDrop) record.key.reset();
    if (rule.key == KeyAction::kHash && record.key)
        record.key = BufferSlice::copy_of(hash(record.key->text()));
    if (rule.key == KeyAction::kHashFields && has_fields(record, true)) {
        const ValueFields fields{rule.format, schemas_, &reduced_keys_, true};
        const Status key = fields.replace(record, hashed_key_fields(), hashed);
        if (!key) return fail(key.error().code(), "in its key, " + key.error().detail());
    }
    keep_headers(rule, rule.headers, record);
    return {};
}

Result<bool> RecordTransform::transform(kafka::Record& record, TransformedBatch& batch) const {
    using enum FilterOutcome;
    bool is_deletion = false;                 // an earlier rule has let it cross as a tombstone
    const ParsedSchemas* parsed = &schemas_;  // those of the value in its present form
    for (const Step& step : steps_) {
        const ValueFields fields{step.rule.format, *parsed};
        SEALANE_TRY(
            const FilterOutcome outcome, filter_record(step.rule, fields, record, batch.old_rows)
        );
        if (outcome == kWithheld && !reveals_withheld_key(step.rule, fields, record, is_deletion)) {
            if (!record.value && record.key && step.rule.lacks_choice_of_deletions())
                batch.withholds_tombstones = true;
            return false;
        }
        if (outcome == kDoubtfulDeletion &&
            !reveals_withheld_key(step.rule, fields, record, false)) {
            if (step.rule.deletions != config::Deletions::kWithhold)
                batch.withholds_doubtful_deletions = true;
            return false;
        }
        if (outcome != kCrosses) {
            is_deletion = true;
            record.value.reset();
            keep_headers(step.rule, {}, record);
        }
        if (step.masks) SEALANE_CHECK(mask(step, record, batch.made_up_fields));
        const bool has_envelope = step.rule.envelope != config::Envelope::kNone;
        if (step.rule.reduces_schema_of(false) && step.rule.needs_registry())
            parsed = &reduced_values_.schemas();
        const ValueFields masked{step.rule.format, *parsed};
        const ConditionJudge judge{masked, record, has_envelope ? "after." : ""};
        for (const config::AddedHeader& header : step.rule.added_headers) {
            SEALANE_TRY(const bool is_due, judge.meets_all(header.where));
            if (is_due) record.headers.push_back({header.name, BufferSlice::copy_of(header.value)});
        }
    }
    return true;
}

Result<TransformedBatch> RecordTransform::apply(const kafka::RecordBatch& batch, Offset from)
    const {
    // The new checksum must not vouch for damaged bytes, and the error must not show the old one.
    if (!batch->check_crc())
        return fail(ErrorCode::kCorruptMessage, "the batch fails its checksum");
    SEALANE_TRY(auto reader, kafka::RecordReader::open(batch));
    TransformedBatch result;
    for (Offset previous = kNoOffset;;) {
        SEALANE_TRY(auto record, reader.next());
        if (!record) break;
        if (record->offset <= previous)
            return fail(ErrorCode::kCorruptMessage, "the offsets of the batch do not ascend");
        previous = record->offset;
        if (record->offset < from) continue;
        const Result<bool> passes = transform(*record, result);
        if (passes) {
            if (*passes) result.records.push_back(*std::move(record));
        } else if (passes.error().code() == ErrorCode::kNotFound) {
            const auto reads_keys = [](const Step& step) {
                return step.rule.needs_translation_of(true);
            };
            const auto key = schemas::framed_part(*record, true);
            const bool is_key = key && !key->id.is_unreadable() && !schemas_.contains(key->id) &&
                                std::ranges::any_of(steps_, reads_keys);
            const auto part = schemas::framed_part(*record, is_key);
            SEALANE_ASSERT(part.has_value());
            result.missing_schema = part->id;
            break;
        } else {
            result.undecodable.push_back({record->offset, passes.error().detail()});
        }
    }
    result.is_unchanged = only_filters_ && from <= batch->base_offset() &&
                          std::ssize(result.records) == batch->record_count();
    return result;
}

Result<kafka::RecordBatch> rebuild_batch(
    const kafka::RecordBatch& original,
    Offset base,
    Offset last,
    std::span<const kafka::Record> records,
    kafka::Codec codec
) {
    namespace at = kafka::batch_layout;
    kafka::RecordBatchBuilder builder({
        .base_offset = base,
        .leader_epoch = original->leader_epoch(),
        .codec = records.empty() ? kafka::Codec::kNone : codec,
        .timestamp_type = original->timestamp_type(),
        .transactional = original->is_transactional(),
        .producer_id = original->producer_id(),
        .producer_epoch = original->producer_epoch(),
    });
    // The builder needs a record, of which an empty batch keeps only the time.
    if (records.empty()) (void)builder.add(original->max_timestamp(), std::nullopt, std::nullopt);
    for (const kafka::Record& record : records)
        if (!builder.add_at(record.offset, record))
            return fail(ErrorCode::kMessageTooLarge, "the records do not fit into a batch");
    SEALANE_TRY(const auto built, std::move(builder).build());
    const MutableByteView bytes =
        kafka::writable(built.view()).first(records.empty() ? at::kHeaderSize : built.size());
    store_be(bytes.data() + at::kLength, static_cast<std::int32_t>(bytes.size() - at::kLengthEnd));
    store_be(bytes.data() + at::kLastOffsetDelta, static_cast<std::int32_t>(last - base));
    store_be(bytes.data() + at::kRecordCount, static_cast<std::int32_t>(records.size()));
    store_be(bytes.data() + at::kCrc, crc32c(bytes.subspan(at::kChecksummed)));
    return kafka::RecordBatch::parse(built.bytes());
}

}  // namespace sealane::masking
