#pragma once
// The source side's part in a site call (common/link/site_call.hpp). The caller is in another
// security domain, so no request of it reaches the cluster. The mirror responds to a few read-only
// Kafka requests itself, and shows only what the link may replicate anyway:
//
//   - Only the link's topics exist. The cluster's brokers and addresses are hidden.
//   - Records pass the link's record rules first (site_records.hpp).
//   - A call has one request of at most 1 MiB in progress, and one fetch of that size.

#include "common/link/site_call.hpp"
#include "common/runtime/task_group.hpp"
#include "mirror/link/half_context.hpp"
#include "mirror/link/rate_limiter.hpp"

#include <memory>
#include <vector>

namespace sealane::mirror {

class SiteView;

// The site calls of one link. Together they keep to the link's bandwidth limit.
class SiteCalls {
 public:
    // `context` and `tasks` outlive this object.
    SiteCalls(const HalfContext& context, runtime::TaskGroup& tasks);

    // Replies to the call, and serves it unless too many are open.
    void take(client::SiteCall call, std::unique_ptr<runtime::Stream> stream);

 private:
    [[nodiscard]] runtime::Task<void> serve(
        client::SiteCall call, std::shared_ptr<runtime::Stream> stream
    );
    [[nodiscard]] runtime::Task<Status> respond_until_end(SiteView& view, runtime::Stream& stream);

    const HalfContext& context_;
    runtime::TaskGroup& tasks_;
    RateLimiter limiter_;
    std::vector<std::shared_ptr<runtime::Stream>> streams_;  // also those that are being refused
};

}  // namespace sealane::mirror
