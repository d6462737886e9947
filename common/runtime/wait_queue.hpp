#pragma once
// Every in-process wait of one shard (sleeps, events, deadlines) is a node in this one queue,
// ordered by deadline. The World arms a single timer for the earliest deadline and calls
// expire(). Because the queue owns all continuations, a simulated crash is drop_all(): the
// coroutine frames are destroyed before the objects they refer to, and nothing resumes.
//
// The queues of a World's shards are joined: through any of them, a task waits in the queue of its
// own shard, and a signal reaches the shard of its waiter. So any shard may use any queue.

#include "common/base/time.hpp"
#include "common/runtime/shard_id.hpp"
#include "common/runtime/task.hpp"

#include <boost/asio/any_completion_handler.hpp>

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

namespace sealane::runtime {

class Shards;

class WaitQueue {
 public:
    // How a wait ended.
    enum class Outcome { kSignalled, kExpired, kStopped };
    using WaitId = std::uint64_t;
    using Handler = boost::asio::any_completion_handler<void(Outcome)>;
    using Message = std::move_only_function<void()>;

    // `rearm(at)`: the World must call expire() no later than `at` (Instant::never(): no need).
    WaitQueue(Executor executor, std::function<void(Instant)> rearm);
    // Makes this the queue of one of several shards.
    void join(Shards& shards, ShardId shard);

    [[nodiscard]] ShardId shard_count() const { return shard_count_; }
    [[nodiscard]] bool is_on(ShardId shard) const {
        return shards_ == nullptr || this_shard() == shard;
    }
    // The task continues on that shard, and so do its callers. Prefer on_shard(), which returns.
    [[nodiscard]] Task<void> move_to(ShardId shard);
    // Runs `message` on that shard, outside of any task. Any thread may call this.
    void post(ShardId shard, Message message);

    // Waits until signal(id), stop(id) or the deadline. `announce(id)` runs before suspending.
    [[nodiscard]] Task<Outcome> wait(Instant deadline, std::function<void(WaitId)> announce);
    // Goes on when those who are ready have run, and the event loop has looked at sockets and
    // timers.
    [[nodiscard]] Task<void> give_way();

    // Ends a wait. Returns false if it is known to have ended already. The waiters of a shard
    // resume in the order of the calls, never inside them.
    bool signal(WaitId id) { return finish(id, Outcome::kSignalled); }
    bool stop(WaitId id) { return finish(id, Outcome::kStopped); }
    // As signal(), but the waiter may resume inside the call. For handlers that the event loop
    // itself calls, which save a turn of the loop with it; never from a task.
    void resume(WaitId id);
    // The event loop of the caller's shard.
    [[nodiscard]] Executor executor() { return local().executor_; }

    // The rest is for the World, and concerns only this queue.
    void take_turn();
    void expire(Instant now);
    [[nodiscard]] Instant next_deadline() const;
    [[nodiscard]] std::size_t size() const { return slots_.size() - free_.size() + ready_.size(); }
    // Destroys all continuations without running them. Asio unwinds their frames through the
    // executor: poll it before the objects that the frames refer to are destroyed.
    void drop_all();

 private:
    // Slots are used again, so that a wait takes no memory of its own. The low bits of an id name
    // the slot, the next ones the shard, and the others count the waits.
    static constexpr unsigned kSlotBits = 24;
    static constexpr unsigned kShardBits = 9;
    static_assert(kEveryShard == (1U << kShardBits) - 1);
    struct Wait {
        WaitId id = 0;  // 0: the slot is free
        Handler handler;
        std::size_t due_at = kNoDeadline;  // in due_
    };
    static constexpr std::size_t kNoDeadline = SIZE_MAX;
    using Due = std::pair<Instant, WaitId>;
    struct Ready {
        Handler handler;
        Outcome outcome;
    };
    bool finish(WaitId id, Outcome outcome);
    bool finish_here(WaitId id, Outcome outcome);
    void send_outcome(WaitId id, Outcome outcome);
    [[nodiscard]] Handler take(WaitId id);  // empty when it has ended already
    void ask_for_turn();
    void make_ready(Handler handler, Outcome outcome);
    [[nodiscard]] WaitQueue& local();
    [[nodiscard]] WaitId add(Instant deadline, Handler handler);
    [[nodiscard]] static std::size_t slot_of(WaitId id) { return id & ((1U << kSlotBits) - 1); }
    [[nodiscard]] static ShardId shard_of(WaitId id) { return (id >> kSlotBits) & kEveryShard; }
    // Puts `due` into the heap, which has a hole there.
    void sift(std::size_t hole, Due due);

    Executor executor_;
    std::function<void(Instant)> rearm_;
    Shards* shards_ = nullptr;  // null if the World has one shard
    ShardId shard_ = kEveryShard;
    ShardId shard_count_ = 1;
    WaitId counted_ = 0;  // above the bits of the slot and the shard
    std::vector<Wait> slots_;
    std::vector<std::size_t> free_;
    std::vector<Due> due_;  // a binary heap, the earliest first
    std::deque<Ready>
        ready_;              // ended, not yet resumed: still owned here, so that a crash drops them
    bool has_turn_ = false;  // asked for, or under way
    unsigned rounds_left_ = 0;  // of the turn under way
    std::shared_ptr<WaitQueue*> self_ = std::make_shared<WaitQueue*>(this);
};

}  // namespace sealane::runtime
