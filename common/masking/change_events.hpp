#pragma once
// Debezium's change events under a filter. An event has the row before and after the change, so the
// event alone shows whether the row has crossed:
//
//     before meets   after meets   the target gets
//     yes            yes           the update
//     no             yes           a creation, without the old row
//     yes            no            a deletion, without the new row
//     no             no            nothing
//
// Without REPLICA IDENTITY FULL, PostgreSQL logs only the key of the old row, and Debezium fills
// the other columns with null, a placeholder or their DEFAULT. The event does not say so. A row
// that fails the filter only by null or a placeholder may therefore have crossed. A DEFAULT looks
// like any value, and only an update rules it out: with that setting, an update has an old row too.

#include "common/masking/value_fields.hpp"

namespace sealane::masking {

// What a filter does with a record.
enum class FilterOutcome : std::uint8_t {
    kCrosses,
    kWithheld,
    kBecomesTombstone,
    kDoubtfulDeletion,  // it removes a row that may or may not have crossed
};

// What the events of a topic show about the replica identity of its table, by rising certainty.
enum class OldRows : std::uint8_t {
    kUnused,
    kTrusted,  // the filter has judged a deletion by its old row
    kFull,     // an update has had its old row
};

// The fields of an event that may cross, if `row` has those of a row.
[[nodiscard]] FieldTree change_event_fields(const FieldTree& row);

// The record must have fields. It is rewritten as the table above says. kMalformed: it is no change
// event, or it lacks the old row. It raises `old_rows` to what the event shows.
[[nodiscard]] Result<FilterOutcome> filter_change_event(
    const config::RecordRule& rule,
    const ValueFields& fields,
    kafka::Record& record,
    OldRows& old_rows
);

}  // namespace sealane::masking
