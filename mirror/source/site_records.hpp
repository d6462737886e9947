#pragma once
// SiteRecords: turns fetched batches into what a site call may see of them. The record rules apply
// as they do to replication, and then the records become digests if the caller wants those.

#include "common/client/fetch_positions.hpp"
#include "common/masking/link_transforms.hpp"
#include "mirror/link/half_context.hpp"

namespace sealane::mirror {

// What a source side needs to apply its record rules, in replication and in site calls alike.
[[nodiscard]] masking::LinkTransforms::Settings rule_settings_of(const HalfContext& context);

class SiteRecords {
 public:
    enum class Form : std::uint8_t { kRecords, kDigests };
    SiteRecords(const HalfContext& context, Form form);

    // If so, the topic must be fetched with read_committed, so that aborted records stay here.
    [[nodiscard]] Result<bool> has_rules(const std::string& topic);
    // Each batch keeps its offsets. The result may end early, but not before the first batch.
    [[nodiscard]] runtime::Task<Result<BufferChain>> convert(client::FetchedPartition fetched);
    void stop() { transforms_.stop(); }

 private:
    [[nodiscard]] runtime::Task<Result<kafka::RecordBatch>> under_rules(
        const masking::RecordTransform& transform, kafka::RecordBatch batch, bool is_aborted
    );

    runtime::World& world_;
    Form form_;
    masking::LinkTransforms transforms_;
};

}  // namespace sealane::mirror
