// RecordFeed: applies record rules to what it sends (common/masking).

#include "common/base/text.hpp"
#include "common/link/range_reader.hpp"
#include "common/link/restore_signs.hpp"
#include "mirror/source/record_feed.hpp"
#include "mirror/source/site_records.hpp"

namespace sealane::mirror {

using runtime::Task;

namespace {

// A filter may withhold everything for a long time, so the search for a sample ends here.
constexpr std::int64_t kSampledOffsetsMax = 4096;
// Rewriting a large fetch must not delay the session's pings.
constexpr Duration kRewritingTurn = 50ms;

// The stop for the first consecutive undecodable records that the gap ledger lacks.
std::optional<Stopped> stop_at_undecodable(
    const masking::TransformedBatch& batch, Offset ledgered_to
) {
    const auto first = std::ranges::lower_bound(
        batch.undecodable, ledgered_to, {}, &masking::UndecodableRecord::offset
    );
    if (first == batch.undecodable.end()) return std::nullopt;
    Offset end = first->offset;
    for (auto next = first; next != batch.undecodable.end() && next->offset == end; ++next)
        end = end + 1;
    return stopped(
        Cause::kUndecodable,
        concat(
            "the record rules cannot decode the value at offset ",
            first->offset.value,
            ": ",
            first->why
        ),
        first->offset,
        end
    );
}

// Consumers would decode a reduced record with the schema of its original ID.
bool lacks_translation(const HalfConfig& half, const std::string& topic) {
    const config::SchemaFraming framing = half.schemas.framing_of(topic);
    return std::ranges::any_of(half.records, [&](const config::RecordRule& rule) {
        return rule.selects(topic) && ((rule.needs_translation_of(true) && !framing.keys) ||
                                       (rule.needs_translation_of(false) && !framing.values));
    });
}

Stopped stop_at_batch(const Error& error, Offset offset) {
    return stopped(
        error.code() == ErrorCode::kBusy ? Cause::kRules : Cause::kCorrupt, error.detail(), offset
    );
}

}  // namespace

void RecordFeed::load_rules() {
    if (context_.half.records.empty()) return;
    const masking::LinkTransforms::Settings settings = rule_settings_of(context_);
    transforms_.emplace(context_.world, settings);
    survey_.emplace(context_.world, settings);
}

Task<void> RecordFeed::watch_hash_key() {
    while (co_await tasks_.sleep(1s)) {
        if (!transforms_->has_new_hash_key()) continue;
        log_.info("the hash key has changed, reconnecting", {{"link", context_.half.link}});
        tasks_.stop();
    }
}

void RecordFeed::attach_rules(Assigned& assigned) {
    Assign& what = assigned.what;
    const auto transform = transforms_->of(what.topic);
    if (!transform)
        return stop_assignment(
            what.assignment, stopped(Cause::kRules, transform.error().detail(), what.offset)
        );
    if (*transform == nullptr) return;
    if (lacks_translation(context_.half, what.topic))
        return stop_assignment(
            what.assignment,
            stopped(
                Cause::kRules,
                "the record rules reduce the topic's schemas, so the link must translate their "
                "IDs; add schemas: true to the link",
                what.offset
            )
        );
    assigned.gate.emplace(**transform);
    // Checking a checksum would confirm the target's guess about an original record.
    if (what.mark.crc >= 0 || what.mark.records_crc >= 0) what.mark = {};
}

Task<std::size_t> RecordFeed::apply_rules(Fetched& fetched, std::size_t end) {
    if (fetched.sent_batches < fetched.transformed_batches) co_return fetched.transformed_batches;
    std::vector<kafka::RecordBatch>& batches = fetched.data.batches;
    const masking::RecordTransform& transform = current(fetched)->gate->transform();
    const std::string topic = current(fetched)->what.topic;
    const Offset from = fetched.data.from;
    RecordGate::Output out;
    std::optional<Stopped> stop;
    std::size_t at = fetched.sent_batches;
    for (; at < end; ++at) {
        if (context_.world.now() >= next_rewriting_pause_) {
            co_await tasks_.sleep(std::chrono::microseconds(100));
            next_rewriting_pause_ = context_.world.now() + kRewritingTurn;
        }
        const kafka::RecordBatch& batch = batches[at];
        Result<masking::TransformedBatch> kept;
        if (!batch->is_control() &&
            !std::ranges::binary_search(*fetched.aborted, batch->base_offset())) {
            kept = co_await transforms_->apply(transform, batch, from);
            // After an error, the survey continues with the next batch.
            if (kept) (void)co_await survey_->add(topic, batch);
        }
        Assigned* const assigned = current(fetched);
        if (assigned == nullptr || tasks_.stopping()) co_return fetched.sent_batches;
        stop = kept ? stop_at_undecodable(*kept, assigned->what.skips_undecodable_to)
                    : stop_at_batch(kept.error(), batch->base_offset());
        if (stop) break;
        rule_warnings_.add(topic, *kept);
        if (const Status passed = assigned->gate->pass(batch, from, *kept, out); !passed) {
            stop_assignment(
                fetched.assignment, stop_at_batch(passed.error(), batch->base_offset())
            );
            co_return fetched.sent_batches;
        }
    }
    // The batches before a stop are sent first, and the next call finds it again.
    if (stop && out.batches.empty()) stop_assignment(fetched.assignment, *std::move(stop));
    const auto place = batches.erase(
        batches.begin() + static_cast<std::ptrdiff_t>(fetched.sent_batches),
        batches.begin() + static_cast<std::ptrdiff_t>(at)
    );
    batches.insert(place, out.batches.begin(), out.batches.end());
    fetched.unannounced = std::move(out.unannounced);
    fetched.transformed_batches = fetched.sent_batches + out.batches.size();
    co_return fetched.transformed_batches;
}

Task<Result<kafka::RecordSample>> RecordFeed::sample_transformed(
    client::RangeReader& reader, const masking::RecordTransform& transform, Offset end
) {
    kafka::RecordSample last;
    while (!reader.at_end()) {
        const auto fetched = co_await reader.fetch(kPatience);
        // A damaged batch below the position must not keep the link from starting.
        if (!fetched && client::is_unreadable_batch(fetched.error().code())) break;
        if (!fetched) co_return fail(fetched.error());
        SEALANE_CO_TRY(const auto aborted, client::aborted_batches(*fetched));
        for (const kafka::RecordBatch& batch : fetched->batches) {
            if (batch->is_control() || batch->base_offset() >= end ||
                std::ranges::binary_search(aborted, batch->base_offset()))
                continue;
            const auto kept = co_await transforms_->apply(transform, batch, fetched->from);
            if (!kept) continue;
            for (const kafka::Record& record : kept->records)
                if (record.offset < end) last = client::sample_record(record);
        }
    }
    co_return last;
}

Task<Result<kafka::RecordSample>> RecordFeed::sample_last(
    TopicPartition partition, Offset start, Offset end
) {
    const masking::RecordTransform* transform = nullptr;
    if (transforms_) {
        SEALANE_CO_TRY(transform, transforms_->of(partition.topic));
    }
    if (transform == nullptr)
        co_return co_await client::sample_last_record(
            context_.cluster, partition, {start, end}, kPatience
        );
    for (std::int64_t window = 16; start < end && window <= kSampledOffsetsMax; window *= 4) {
        const Offset from = std::max(start, end - window);
        client::RangeReader reader(
            context_.cluster, partition, from, end, client::Isolation::kReadCommitted
        );
        auto last = co_await sample_transformed(reader, *transform, end);
        co_await reader.stop();
        if (!last || last->offset != kNoOffset) co_return last;
        end = from;
    }
    co_return kafka::RecordSample{};
}

}  // namespace sealane::mirror
