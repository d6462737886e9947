#include "common/masking/change_events.hpp"

#include "common/masking/record_conditions.hpp"

#include <algorithm>

namespace sealane::masking {
namespace {

// Values of the envelope's field `op`.
enum class ChangeKind : std::uint8_t { kCreate, kUpdate, kDelete, kTruncate };
enum class FieldPresence : std::uint8_t { kMissing, kNull, kSet };

Result<ChangeKind> kind_of_change(const ValueFields& fields, const kafka::Record& record) {
    FieldTree tree;
    tree.set("op", FieldAction::kRead);
    std::string op;
    const auto read = [&op](std::optional<std::string_view> text) {
        op += text.value_or("?");
        return std::string();
    };
    SEALANE_CHECK(fields.rewrite(record, tree, read));
    if (op == "c" || op == "r") return ChangeKind::kCreate;
    if (op == "u") return ChangeKind::kUpdate;
    if (op == "d") return ChangeKind::kDelete;
    if (op == "t") return ChangeKind::kTruncate;
    return fail(
        ErrorCode::kMalformed,
        "it is not a Debezium change event with op c, r, u, d or t (JsonConverter needs "
        "schemas.enable=false)"
    );
}

Result<FieldPresence> presence_of_field(
    const ValueFields& fields, const kafka::Record& record, const std::string& path
) {
    FieldTree tree;
    tree.set(path, FieldAction::kClear);
    FieldPresence found = FieldPresence::kMissing;
    const auto note = [&found](std::optional<std::string_view> text) {
        found = text ? FieldPresence::kSet : FieldPresence::kNull;
        return std::string();
    };
    SEALANE_CHECK(fields.rewrite(record, tree, note));
    return found;
}

// Whether an update or a deletion has the old values of the tested columns. An update may be older
// than a column, and then neither row has it.
Result<bool> has_old_row(
    const config::RecordRule& rule,
    const ValueFields& fields,
    const kafka::Record& record,
    ChangeKind kind
) {
    using enum FieldPresence;
    for (const std::string& path : rule.tested_fields()) {
        const std::string column = path.substr(0, path.find('.'));
        SEALANE_TRY(const auto before, presence_of_field(fields, record, "before." + column));
        if (before == kSet) continue;
        SEALANE_TRY(const auto row, presence_of_field(fields, record, "before"));
        if (row != kSet) return false;
        if (before == kNull) continue;
        SEALANE_TRY(const auto after, presence_of_field(fields, record, "after." + column));
        if (kind == ChangeKind::kDelete || after != kMissing) return false;
    }
    return true;
}

// For an event whose rows both fail the filter. If the new row of an update has placeholders too,
// they count as real values.
Result<FilterOutcome> outcome_of_unmatched(
    const config::RecordRule& rule,
    const ValueFields& fields,
    const kafka::Record& record,
    ChangeKind kind
) {
    const auto may_match = [&](std::string_view row) {
        return ConditionJudge{fields, record, row, std::nullopt, true}.meets_all(rule.where);
    };
    if (kind == ChangeKind::kCreate) return FilterOutcome::kWithheld;
    SEALANE_TRY(const bool may_have_crossed, may_match("before."));
    SEALANE_TRY(const bool has_new_placeholders, may_match("after."));
    return may_have_crossed && (kind == ChangeKind::kDelete || !has_new_placeholders)
               ? FilterOutcome::kDoubtfulDeletion
               : FilterOutcome::kWithheld;
}

struct MatchingRows {
    bool before = false;
    bool after = false;
};

// Removes the rows that must not cross. An empty `op` keeps the event's own.
Status reduce_change_event(
    const ValueFields& fields, kafka::Record& record, MatchingRows rows, std::string_view op
) {
    FieldTree tree = FieldTree::all(FieldAction::kKeep);
    if (!rows.before) tree.set("before", FieldAction::kClear);
    if (!rows.after) tree.set("after", FieldAction::kClear);
    if (!op.empty()) tree.set("op", FieldAction::kHash);
    const auto new_op = [op](std::optional<std::string_view>) { return std::string(op); };
    return fields.replace(record, tree, new_op);
}

// A truncation has neither a key nor a row.
Result<FilterOutcome> filter_truncation(
    const config::RecordRule& rule, const ValueFields& fields, kafka::Record& record
) {
    const ConditionJudge judge{fields, record, {}, config::RecordCondition::Part::kHeader};
    SEALANE_TRY(const bool crosses, judge.meets_all(rule.where));
    if (!crosses) return FilterOutcome::kWithheld;
    SEALANE_CHECK(reduce_change_event(fields, record, {}, ""));
    return FilterOutcome::kCrosses;
}

}  // namespace

FieldTree change_event_fields(const FieldTree& row) {
    FieldTree event;
    for (const char* name : {"before", "after"}) event.children.emplace_back(row).name = name;
    for (const char* name : {"op", "ts_ms", "ts_us", "ts_ns"})
        event.set(name, FieldAction::kKeepScalar);
    for (const char* name : {"id", "total_order", "data_collection_order"})
        event.set(std::string("transaction.") + name, FieldAction::kKeepScalar);
    // The list leaves out `query`, in which MySQL's connector can quote the values of any row.
    for (const char* name :
         {"version",   "connector", "name",   "ts_ms", "ts_us", "ts_ns", "snapshot",
          "db",        "sequence",  "schema", "table", "txId",  "lsn",   "xmin",
          "server_id", "gtid",      "file",   "pos",   "row",   "thread"})
        event.set(std::string("source.") + name, FieldAction::kKeepScalar);
    return event;
}

Result<FilterOutcome> filter_change_event(
    const config::RecordRule& rule,
    const ValueFields& fields,
    kafka::Record& record,
    OldRows& old_rows
) {
    using enum ChangeKind;
    using config::Deletions;
    SEALANE_TRY(const ChangeKind kind, kind_of_change(fields, record));
    if (rule.where.empty()) return FilterOutcome::kCrosses;
    if (kind == kTruncate) return filter_truncation(rule, fields, record);
    MatchingRows rows;
    bool knows_old_row = true;
    if (kind != kCreate) {
        SEALANE_TRY(knows_old_row, has_old_row(rule, fields, record, kind));
        const ConditionJudge judge{fields, record, "before."};
        SEALANE_TRY(const bool meets, judge.meets_all(rule.where));
        rows.before = knows_old_row && meets;
        const bool has_chosen =
            rule.deletions == Deletions::kWithhold || rule.deletions == Deletions::kAllKeys;
        if (knows_old_row && !has_chosen && !rule.tested_fields().empty())
            old_rows = std::max(old_rows, kind == kUpdate ? OldRows::kFull : OldRows::kTrusted);
    }
    if (!knows_old_row && rule.deletions != Deletions::kAllKeys)
        return fail(
            ErrorCode::kMalformed,
            "its field before lacks a tested column, so the row may have crossed earlier (use "
            "REPLICA IDENTITY FULL, or deletions: all_keys)"
        );
    if (kind != kDelete) {
        const ConditionJudge judge{fields, record, "after."};
        SEALANE_TRY(rows.after, judge.meets_all(rule.where));
    }
    if (!rows.before && !rows.after) return outcome_of_unmatched(rule, fields, record, kind);
    if (!rows.after && rule.passes_tombstones() && record.key)
        return FilterOutcome::kBecomesTombstone;
    // After a change of the primary key, these hold the key of a row that may not cross.
    std::erase_if(record.headers, [](const kafka::RecordHeader& header) {
        return header.key == "__debezium.oldkey" || header.key == "__debezium.newkey";
    });
    if (rows.before && rows.after) return FilterOutcome::kCrosses;
    const char* const op = kind != kUpdate || !knows_old_row ? "" : rows.after ? "c" : "d";
    SEALANE_CHECK(reduce_change_event(fields, record, rows, op));
    return FilterOutcome::kCrosses;
}

}  // namespace sealane::masking
