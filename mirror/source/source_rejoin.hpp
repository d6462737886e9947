#pragma once
// SourceRejoin: tells the mirror of an old primary what it needs to know of the new primary in
// order to rejoin. It reveals and changes nothing beyond the topics that the link replicates
// anyway.

#include "common/kafka/messages/mirror.hpp"
#include "common/runtime/task_group.hpp"
#include "mirror/link/half_context.hpp"
#include "mirror/link/name_filter.hpp"

namespace sealane::mirror {

class SourceRejoin {
 public:
    SourceRejoin(
        HalfContext& context,
        const NameFilter& topics,
        FrameStream& stream,
        runtime::TaskGroup& tasks
    )
        : context_(context), topics_(topics), stream_(stream), tasks_(tasks) {}

    // Drops a request that arrives while another is being served; the other mirror repeats it.
    void take(const RejoinRequest& request);

 private:
    struct Promotion {
        kafka::MirrorLinksResponse::Link link;
        bool is_automatic = false;
        bool is_compared = false;  // a rejoin has reported what it found
    };

    [[nodiscard]] runtime::Task<void> serve(RejoinRequest request);
    [[nodiscard]] runtime::Task<Result<RejoinResponse>> respond(RejoinRequest request);
    [[nodiscard]] runtime::Task<Result<RejoinResponse>> inspect(RejoinRequest request);
    [[nodiscard]] runtime::Task<Result<RejoinResponse>> describe(
        std::int8_t step, Instant deadline
    );
    [[nodiscard]] runtime::Task<Status> change(RejoinRequest request, Instant deadline);
    [[nodiscard]] runtime::Task<Result<Promotion>> read_promotion(Instant deadline);

    HalfContext& context_;
    const NameFilter& topics_;
    FrameStream& stream_;
    runtime::TaskGroup& tasks_;
    bool is_serving_ = false;
};

}  // namespace sealane::mirror
