#pragma once
// StateChannel: takes the snapshots of one shard to their coordinators. It has at most one request
// in flight to each coordinator partition, and the next one has everything that has changed
// meanwhile. So the number of writes depends on their latency, and not on the number of records.

#include "broker/api/services.hpp"
#include "common/kafka/messages/share_state.hpp"

#include <deque>

namespace sealane::broker::queues {

// A share group as the leaders of its partitions know it.
struct GroupName {
    std::string qualified;  // as on an ordinary listener
    std::string key;        // as in its coordinator
    const PairConfig* pair = nullptr;

    // The topic of its coordinator.
    [[nodiscard]] std::string log() const;
};
// It follows the same rules as CoordinatorSet::route.
[[nodiscard]] GroupName group_name_of(
    const Services& services, const RequestContext& context, const std::string& group_id
);

class StateChannel {
 public:
    using Write = kafka::StoreShareStateRequest::Partition;
    using Outcome = kafka::StoreShareStateResponse::Partition;

    explicit StateChannel(Services& services) : services_(services) {}

    // Calls `make` when the request is sent. An error of the Result means that the coordinator was
    // not reached or not ready, and that the write may or may not have happened.
    [[nodiscard]] runtime::Task<Result<Outcome>> exchange(
        const GroupName& group, std::function<Write()> make
    );

 private:
    struct Waiting {
        Waiting(runtime::WaitQueue& waits, std::function<Write()> maker)
            : make(std::move(maker)), done(waits) {}
        std::function<Write()> make;
        std::optional<Result<Outcome>> outcome;
        runtime::Event done;
    };
    using Queue = std::deque<std::shared_ptr<Waiting>>;
    [[nodiscard]] runtime::Task<void> send_some(const GroupName& group, Queue& queue);

    Services& services_;
    // The first of each queue sends the request, for itself and for those behind it.
    std::map<TopicPartition, Queue> queues_;
};

}  // namespace sealane::broker::queues
