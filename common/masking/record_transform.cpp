#include "common/masking/record_transform.hpp"

#include "common/base/crc32c.hpp"
#include "common/config/scalar.hpp"
#include "common/identity/sha256.hpp"
#include "common/kafka/records/batch_patch.hpp"
#include "common/kafka/records/record_batch_builder.hpp"
#include "common/kafka/records/record_reader.hpp"

#include <openssl/hmac.h>

#include <array>

namespace sealane::masking {
namespace {

using config::KeyAction;
using config::RecordCondition;

constexpr std::size_t kRulesDigestLength = 32;

bool matches_any_glob(const std::vector<std::string>& globs, std::string_view text) {
    return std::ranges::any_of(globs, [text](const std::string& glob) {
        return config::glob_matches(glob, text);
    });
}

FieldTree field_allowlist_of(const config::RecordRule& rule) {
    if (!rule.keep && rule.hash.empty()) return FieldTree::all(FieldAction::kKeep);
    FieldTree fields;
    for (const std::string& path : rule.keep.value_or(std::vector<std::string>{})) {
        if (path.ends_with(".*")) {
            fields.set(path.substr(0, path.size() - 2), FieldAction::kKeep);
        } else {
            fields.set(path, FieldAction::kKeepScalar);
        }
    }
    for (const std::string& path : rule.hash) fields.set(path, FieldAction::kHash);
    return fields;
}

// Judges a condition by all occurrences of its part.
struct ConditionTally {
    using enum RecordCondition::Test;
    const RecordCondition& condition;
    bool is_present = false;
    bool all_pass = true;

    // A header may be present without a value.
    void add(std::optional<std::string_view> text) {
        is_present = true;
        all_pass =
            all_pass && text && matches_any_glob(condition.globs, *text) == (condition.test == kIn);
    }
    [[nodiscard]] bool is_met() const {
        if (condition.test == kAbsent) return !is_present;
        return is_present && (all_pass || condition.test == kPresent);
    }
};

}  // namespace

RecordTransform::RecordTransform(
    const config::RecordRules& rules, std::string hash_key, const AvroSchemas& avro
)
    : hash_key_(std::move(hash_key)), avro_(avro) {
    const std::string fingerprint =
        config::needs_hash_key(rules) ? hash("fingerprint of the key") : "";
    const auto digest_of = [](const std::string& text) {
        return identity::sha256_hex(text).substr(0, kRulesDigestLength);
    };
    digest_ = digest_of(config::record_rules_lines(rules, '.') + fingerprint);
    for (const config::RecordRule& rule : rules) {
        steps_.push_back({rule, field_allowlist_of(rule), rule.masks()});
        if (rule.masks() || !rule.added_headers.empty()) only_filters_ = false;
        if (rule.key == KeyAction::kHash) key_digest_ = digest_of(key_digest_ + fingerprint);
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

Result<std::string> RecordTransform::rewrite(
    config::ValueFormat format,
    const kafka::Record& record,
    const FieldTree& tree,
    const FieldVisitor& visit
) const {
    const auto id = schemas::schema_id_of(record, false);
    const std::string prefix(record.value->text().substr(0, id ? 1 + sizeof(*id) : 0));
    const std::string_view payload = record.value->text().substr(prefix.size());
    const auto with_prefix = [&prefix](Result<std::string> text) {
        if (text) text->insert(0, prefix);
        return text;
    };
    if (format == config::ValueFormat::kJson)
        return with_prefix(rewrite_json(payload, tree, visit));
    if (!id) return fail(ErrorCode::kMalformed, "it does not begin with a schema ID");
    const auto schema = avro_.find(*id);
    if (schema == avro_.end()) return fail(ErrorCode::kNotFound);
    if (!schema->second) return fail(ErrorCode::kMalformed, schema->second.error().detail());
    return with_prefix(rewrite_avro(*schema->second, payload, tree, visit));
}

Result<bool> RecordTransform::meets(
    const std::vector<RecordCondition>& conditions,
    config::ValueFormat format,
    const kafka::Record& record
) const {
    using enum RecordCondition::Part;
    for (const RecordCondition& condition : conditions) {
        ConditionTally tally{condition};
        if (condition.part == kHeader) {
            for (const kafka::RecordHeader& header : record.headers)
                if (header.key == condition.name)
                    tally.add(header.value.transform(&BufferSlice::text));
        } else if (condition.part != kField) {
            if (const auto& part = condition.part == kKey ? record.key : record.value)
                tally.add(part->text());
        } else if (record.value && !record.value->empty()) {
            FieldTree tree;
            tree.set(condition.name, FieldAction::kRead);
            const auto read = [&tally](std::optional<std::string_view> text) {
                if (text) {
                    tally.add(text);
                } else {
                    tally.all_pass = false;
                }
                return std::string();
            };
            SEALANE_CHECK(rewrite(format, record, tree, read));
        }
        if (!tally.is_met()) return false;
    }
    return true;
}

Status RecordTransform::mask(const Step& step, kafka::Record& record) const {
    const config::RecordRule& rule = step.rule;
    if (record.value && !record.value->empty() && !step.fields.is_all(FieldAction::kKeep)) {
        const auto hashed = [this](std::optional<std::string_view> text) {
            return text ? hash(*text) : std::string();
        };
        SEALANE_TRY(const std::string value, rewrite(rule.format, record, step.fields, hashed));
        record.value = BufferSlice::copy_of(value);
    }
    if (rule.key == KeyAction::kDrop) record.key.reset();
    if (rule.key == KeyAction::kHash && record.key)
        record.key = BufferSlice::copy_of(hash(record.key->text()));
    std::erase_if(record.headers, [&rule](const kafka::RecordHeader& header) {
        return !matches_any_glob(rule.headers, header.key);
    });
    return {};
}

Result<bool> RecordTransform::transform(kafka::Record& record) const {
    for (const Step& step : steps_) {
        SEALANE_TRY(const bool passes, meets(step.rule.where, step.rule.format, record));
        if (!passes) return false;
        if (step.masks) SEALANE_CHECK(mask(step, record));
        for (const config::AddedHeader& header : step.rule.added_headers) {
            SEALANE_TRY(const bool is_due, meets(header.where, step.rule.format, record));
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
        const Result<bool> passes = transform(*record);
        if (passes) {
            if (*passes) result.records.push_back(*std::move(record));
        } else if (passes.error().code() == ErrorCode::kNotFound) {
            result.missing_schema = schemas::schema_id_of(*record, false);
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
