#pragma once
// Appender: moves queued runs into the target. Each broker and channel has its own window of
// requests in flight, so a slow broker delays only its own partitions. A partition's requests chain
// by its expected position, and stay in one window so that their responses come in order.

#include "common/client/log_extents.hpp"
#include "common/kafka/messages/mirror_append.hpp"
#include "mirror/link/append_pace.hpp"
#include "mirror/target/link_board.hpp"
#include "mirror/target/placement_guard.hpp"

#include <deque>

namespace sealane::mirror {

class Appender {
 public:
    Appender(LinkBoard& board, runtime::TaskGroup& tasks) : board_(board), tasks_(tasks) {}

    // Runs until the group stops.
    [[nodiscard]] runtime::Task<void> loop();
    // After the group has ended: nothing that is on the way will be answered.
    void abandon();

 private:
    using Key = std::pair<std::string, PartitionId>;
    using Reply = client::Reply<kafka::MirrorAppendResponse>;
    // Parts that were taken but not sent. They are answered in their turn, like all others.
    using Withheld = std::vector<std::pair<Key, Error>>;
    struct Sent {
        std::vector<Key> parts;              // in the order of the request
        std::vector<client::EpochEnd> ends;  // of the parts
        std::optional<Reply> reply;
        Error failure{ErrorCode::kNone};  // without a reply
        std::size_t bytes = 0;
        Instant began;
        Withheld withheld;
    };
    struct Batch {
        kafka::MirrorAppendRequest request;
        std::vector<Key> parts;
        std::vector<client::EpochEnd> ends;
        std::size_t bytes = 0;
    };
    struct Window {
        explicit Window(runtime::WaitQueue& waits) : changed(waits) {}
        [[nodiscard]] std::size_t part_bytes() const;
        [[nodiscard]] bool has_room() const;

        std::optional<Batch> unsent;  // waits for the connection
        std::deque<Sent> sent;
        Instant not_before;
        AppendPace pace{std::size_t{8} << 20U};  // of a request
        Key last;  // the partition served last: the next request begins behind it
        runtime::Event changed;
    };
    [[nodiscard]] Window& window_of(const Route& route);
    // Returns when to look again, unless something happens before.
    [[nodiscard]] Instant fill_windows();
    [[nodiscard]] Batch collect(Window& window, std::vector<LinkBoard::Copies::iterator> ready);
    [[nodiscard]] runtime::Task<void> send_loop(Route route, Window& window);
    [[nodiscard]] runtime::Task<void> answer_loop(Window& window);
    // Removes the parts that the PlacementGuard does not admit.
    [[nodiscard]] runtime::Task<Withheld> withhold_misplaced(Batch& batch);
    [[nodiscard]] runtime::Task<Sent> send(Route route, Batch batch);
    void take_answer(const Sent& sent, const Result<kafka::MirrorAppendResponse>& answer);
    void fail_parts(const Sent& sent, const PartitionCopy::Answer& why);
    void fail_part(const Key& key, const PartitionCopy::Answer& why);

    LinkBoard& board_;
    runtime::TaskGroup& tasks_;
    std::map<Route, Window> windows_;
    PlacementGuard placement_{board_};
    client::Lane synchronous_lane_ = board_.context.cluster.own_lane(client::Lane::kProduce);
};

}  // namespace sealane::mirror
