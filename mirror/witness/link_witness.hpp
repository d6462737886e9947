#pragma once
// LinkWitness: passes what the halves of a link ask of their witness on to its cluster, for which
// they have no keys. It keeps nothing, and no record passes it.

#include "common/kafka/messages/mirror_lease.hpp"
#include "mirror/link/half_context.hpp"

#include <memory>
#include <set>

namespace sealane::mirror {

class LinkWitness {
 public:
    explicit LinkWitness(HalfContext context);

    [[nodiscard]] runtime::Task<Status> start();
    [[nodiscard]] runtime::Task<void> stop() { return tasks_.stop_and_join(); }
    // A half that has come to the socket, or over the network and is who it should be.
    void take(std::unique_ptr<runtime::Stream> stream);

 private:
    [[nodiscard]] runtime::Task<void> serve(std::shared_ptr<runtime::Stream> stream);
    [[nodiscard]] runtime::Task<Welcome> respond(BufferSlice question);
    [[nodiscard]] runtime::Task<Result<kafka::AlterMirrorLeaseResponse>> vote(BufferSlice question);

    HalfContext context_;
    runtime::Log log_;
    std::unique_ptr<runtime::Listener> listener_;
    std::set<runtime::Stream*> open_;
    runtime::TaskGroup tasks_;
};

}  // namespace sealane::mirror
