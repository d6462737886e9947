#include "mirror/source/site_records.hpp"

#include "common/client/fetched_records.hpp"
#include "common/masking/record_digests.hpp"
#include "mirror/source/record_gate.hpp"

#include <algorithm>

namespace sealane::mirror {

using runtime::Task;

namespace {

// Decompressed records and their digests can be larger than what was fetched.
constexpr std::size_t kConvertedBytesMax = 1U << 20U;
// Converting must not delay the link's pings.
constexpr Duration kConvertingTurn = 50ms;

}  // namespace

masking::LinkTransforms::Settings rule_settings_of(const HalfContext& context) {
    const HalfConfig& half = context.half;
    const auto cluster =
        std::ranges::find(context.config.clusters, half.cluster, &ClusterAccess::name);
    return {
        half.records, cluster->hash_key_file, cluster->schema_registry, half.schemas.deleted_ids
    };
}

SiteRecords::SiteRecords(const HalfContext& context, Form form)
    : world_(context.world), form_(form), transforms_(context.world, rule_settings_of(context)) {}

Result<bool> SiteRecords::has_rules(const std::string& topic) {
    SEALANE_TRY(const masking::RecordTransform* const transform, transforms_.of(topic));
    return transform != nullptr;
}

Task<Result<BufferChain>> SiteRecords::convert(client::FetchedPartition fetched) {
    SEALANE_CO_TRY(
        const masking::RecordTransform* const transform, transforms_.of(fetched.partition.topic)
    );
    SEALANE_CO_TRY(const auto aborted, client::aborted_batches(fetched));
    BufferChain converted;
    Instant next_pause = world_.now() + kConvertingTurn;
    for (kafka::RecordBatch batch : fetched.batches) {
        if (converted.size() >= kConvertedBytesMax) break;
        if (world_.now() >= next_pause) {
            co_await world_.sleep(1ms);
            next_pause = world_.now() + kConvertingTurn;
        }
        SEALANE_CO_CHECK(batch->check_crc());
        if (transform != nullptr) {
            const bool is_aborted = std::ranges::binary_search(aborted, batch->base_offset());
            SEALANE_CO_TRY(batch, co_await under_rules(*transform, batch, is_aborted));
        } else if (form_ == Form::kDigests) {
            SEALANE_CO_TRY(batch, masking::digest_batch(batch));
        }
        converted.append(batch.bytes());
    }
    co_return converted;
}

Task<Result<kafka::RecordBatch>> SiteRecords::under_rules(
    const masking::RecordTransform& transform, kafka::RecordBatch batch, bool is_aborted
) {
    if (batch->is_control()) {
        RecordGate::Output out;
        SEALANE_CO_CHECK(RecordGate(transform).pass(batch, batch->base_offset(), {}, out));
        co_return out.batches.front();
    }
    masking::TransformedBatch kept;
    if (!is_aborted) {
        SEALANE_CO_TRY(kept, co_await transforms_.apply(transform, batch, batch->base_offset()));
        if (form_ == Form::kDigests) co_return masking::digest_transformed_batch(batch, kept);
    }
    co_return masking::rebuild_batch(
        batch, batch->base_offset(), batch->last_offset(), kept.records, batch->codec()
    );
}

}  // namespace sealane::mirror
