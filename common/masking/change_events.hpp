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
// the other columns with null or a placeholder. The event does not say so. A row that fails the
// filter only by such values may therefore have crossed.

#include "common/masking/value_fields.hpp"

namespace sealane::masking {

// What a filter does with a record.
enum class FilterOutcome : std::uint8_t {
    kCrosses,
    kWithheld,
    kBecomesTombstone,
    kDoubtfulDeletion,  // it removes a row that may or may not have crossed
};

// The fields of an event that may cross, if `row` has those of a row.
[[nodiscard]] FieldTree change_event_fields(const FieldTree& row);

// The record must have fields. It is rewritten as the table above says. kMalformed: it is no change
// event, or it lacks the old row.
[[nodiscard]] Result<FilterOutcome> filter_change_event(
    const config::RecordRule& rule, const ValueFields& fields, kafka::Record& record
);

}  // namespace sealane::masking
