// SchemaImporter: records with a new schema ID wait until the target's registry has it. The wait is
// short, and is not repeated while the import is behind (common/schemas/README.md).

#include "common/kafka/records/batch_cursor.hpp"
#include "common/schemas/schema_ids.hpp"
#include "mirror/target/schema_importer.hpp"

namespace sealane::mirror {
namespace {

// It is well below the default of `degrade_after`.
constexpr Duration kLongestSchemaHold = 2s;
constexpr std::size_t kMostSettledIds = 1'000'000;

// `largest` is 0 if no ID of the registry is known.
bool may_be_new_id(const schemas::WireId& id, schemas::SchemaId largest) {
    if (!id.guid.is_zero()) return true;
    if (id.id <= largest) return false;
    if (id.is_in_header) return true;
    return id.id - largest <= (largest == 0 ? schemas::kLargestPlausibleId : schemas::kMostNewIds);
}

}  // namespace

// The partition's copy reports batches that cannot be read.
std::set<schemas::WireId> SchemaImporter::awaited_ids(const BufferSlice& batches) const {
    std::set<schemas::WireId> ids;
    if (!is_following() || overdue_round_ > imported_round_) return ids;
    const auto all = kafka::split_batches(batches, kafka::Truncation::kIsError);
    if (!all) return ids;
    for (const kafka::RecordBatch& batch : *all) {
        const auto found = schemas::id_candidates(batch, batch->base_offset());
        if (!found) continue;
        for (const schemas::IdUses* const uses : {&found->keys, &found->values})
            for (const auto& [id, use] : *uses)
                if (may_be_new_id(id, largest_imported_id_) && !settled_ids_.contains(id))
                    ids.insert(id);
    }
    return ids;
}

// A producer registers its schema before it writes, so a listing that begins now has it. An ID that
// this listing lacks is part of a payload, or its schema was deleted.
runtime::Task<void> SchemaImporter::await_import(
    std::set<schemas::WireId> ids, const runtime::TaskGroup& session
) {
    if (ids.empty()) co_return;
    ask_for_listing();
    const std::int64_t round = round_;
    const Instant deadline = board_.world().now() + kLongestSchemaHold;
    while (imported_round_ < round && !session.stopping() && board_.world().now() < deadline)
        co_await imported_.wait_until(deadline);
    if (imported_round_ >= round) {
        settled_ids_.merge(ids);
    } else if (!session.stopping()) {
        overdue_id_ = *ids.begin();
        overdue_round_ = round;
    }
}

// `wanted_` may have grown during the import, so only what `present_` has too counts.
void SchemaImporter::note_imported_ids() {
    schemas::SchemaId largest = 0;
    std::set<schemas::WireId> guids;
    for (const auto& [key, one] : wanted_) {
        const auto found = present_.find(key);
        if (found == present_.end() || found->second.id != one.id) continue;
        largest = std::max(largest, one.id);
        if (!one.guid.is_zero()) guids.insert({0, one.guid, true});
    }
    // A number that was no ID may be the next one now.
    if (largest != largest_imported_id_ || settled_ids_.size() > kMostSettledIds)
        settled_ids_.clear();
    largest_imported_id_ = largest;
    settled_ids_.merge(guids);
}

}  // namespace sealane::mirror
