#pragma once
// Runs one decider (the Core of a Machine) over one partition of a coordinator's topic in one
// leadership of this node: a single task takes requests from a queue, steps the core, appends its
// records and parks the replies until they are durable. The log is compacted as any other
// (broker/log): what apply() makes of the latest record of each key, in their order, is what it
// makes of all of them.
//
//   start() --> loading --> loaded --> stopped (resign(): for good; the next leadership has its
//   own)
//                  ^-----------/  the log failed: what it holds is read again
//
// A Machine is a class of types and static functions; GroupMachine (broker/groups) and
// TransactionMachine (broker/transactions) are the two:
//
//   Core, Config, Request, Reply        the decider and what it is asked and answers
//   Effects                             answers ({ticket, reply}) and what to write
//   size(core)                          keys it has, for log lines
//   kName                               of what is kept, for log lines
//   limits(config)                      ShardLimits
//   make(config), begin(core, clock)    a core that knows nothing; it has been replayed
//   replay(batch, core)                 a batch of the log into the core
//   writes(effects)                     whether there is anything to append
//   encode(effects, wall)               Result<ShardAppend>: as one batch
//   apply(effects, core)                it has been appended
//   expire(core, wall, limit, effects)  what is too old goes; called again while that writes
//   follow_topics(core, ids, limit, effects)
//                                       the same for what belongs to topics that are gone
//   inherit(core, takeover, since)      before begin(), at every load of a pair's log
//   adapt(core, takeover, clock, limit, effects)
//                                       once after a takeover; called again while that writes
//   is_soft(reply)                      shows nothing that has to be durable first
//   kAnswersAreReads                    answers of requests that wrote nothing are given only while
//                                       this node knows that nobody else leads
//
// File coordinator_shard_steps.hpp has the functions; who has a Machine instantiates it once.

#include "broker/coordinator/coordinator_log.hpp"
#include "broker/coordinator/shard_types.hpp"
#include "broker/coordinator/topic_ids.hpp"
#include "common/kafka/records/record_batch.hpp"
#include "common/runtime/task_group.hpp"
#include "common/runtime/world.hpp"

#include <deque>
#include <functional>
#include <memory>
#include <type_traits>
#include <utility>

namespace sealane::broker {

template <class Machine>
class CoordinatorShard {
 public:
    using Core = typename Machine::Core;
    using Config = typename Machine::Config;
    using Request = typename Machine::Request;
    using Reply = typename Machine::Reply;
    using Effects = typename Machine::Effects;
    using Answers = decltype(Effects::answers);
    using Answer = typename Answers::value_type;
    struct Place {
        PartitionId partition;
        Leadership leadership;
    };
    // `topic` must outlive this.
    CoordinatorShard(runtime::World& world, Config config, Place place, CoordinatorTopic& topic);

    // Starts loading. Until it is loaded submit() answers COORDINATOR_LOAD_IN_PROGRESS.
    void start();
    // The leadership is over: answers everything parked with NOT_COORDINATOR, and whatever comes.
    void resign();
    // Resigns and waits for the tasks.
    [[nodiscard]] runtime::Task<void> stop();
    // The metadata has changed. The partition may be led by now: a shard that could not load tries
    // again. Topics may have gone.
    void look_again();

    // The reply, or the reason why this coordinator cannot give one now.
    [[nodiscard]] runtime::Task<Result<Reply>> submit(Request request);

    // What `look` sees in the core when everything is done that was asked before; given when all of
    // that is durable and this node still leads, so that nobody sees what a later leader does not
    // have.
    template <class Look>
    [[nodiscard]] runtime::Task<Result<std::invoke_result_t<Look, const Core&>>> read(Look look) {
        SEALANE_CO_CHECK(co_await wait_turn());
        auto seen = look(std::as_const(*core_));
        SEALANE_CO_CHECK(co_await wait_shown());
        co_return seen;
    }
    // Succeeds if no other node can have become the leader. Waits out a late heartbeat.
    [[nodiscard]] runtime::Task<Status> confirm_leadership();
    // What it shows now, durable or not; of a loaded shard.
    template <class Look>
    std::invoke_result_t<Look, const Core&> shows(Look look) const {
        return look(std::as_const(*core_));
    }
    [[nodiscard]] const Leadership& leadership() const { return place_.leadership; }
    [[nodiscard]] bool loaded() const { return state_ == State::kLoaded; }
    // Told whenever the core may have changed.
    [[nodiscard]] runtime::Event& changed() { return changed_; }

 private:
    // Requests waiting for their step; more are told to try again.
    static constexpr std::size_t kMaxQueued = 100'000;
    // From a change of the metadata to the look at topics, which serves all changes until then.
    static constexpr Duration kTopicsPause = 1s;
    enum class State { kLoading, kLoaded, kStopped };
    struct Waiting {
        explicit Waiting(runtime::WaitQueue& queue) : changed(queue) {}
        std::optional<Result<Reply>> reply;
        bool is_read = false;  // no write has confirmed the leadership for this reply
        runtime::Event changed;
    };
    struct Queued {
        Ticket ticket;
        Request request;
    };
    struct Undurable {
        Offset end;
        Answer answer;
        bool is_read = false;
    };

    [[nodiscard]] Status check_open() const;
    [[nodiscard]] runtime::Task<Status> wait_turn();
    [[nodiscard]] runtime::Task<Status> wait_shown();
    [[nodiscard]] runtime::Task<void> run();
    [[nodiscard]] runtime::Task<bool> pause_after(Error cause);
    [[nodiscard]] runtime::Task<void> release();
    [[nodiscard]] runtime::Task<Status> load();
    // `marked`: the time of the takeover's mark, if the log has it.
    [[nodiscard]] runtime::Task<Status> take_over(
        PairTakeover takeover, std::optional<WallTime> marked
    );
    // `marked`: the last turn that the log has a mark of.
    [[nodiscard]] runtime::Task<Status> follow_far_turn(std::optional<std::int32_t> marked);
    [[nodiscard]] runtime::Task<Status> adapt_to(PairTakeover takeover);
    [[nodiscard]] runtime::Task<void> serve();
    [[nodiscard]] runtime::Task<void> perform(Effects effects);
    // `effects` must outlive the task.
    [[nodiscard]] runtime::Task<Status> append(const Effects& effects);
    // Writes what `decide` wants, a batch at a time, until it wants nothing more.
    using Sweep = std::function<void(const Core&, std::size_t limit, Effects&)>;
    [[nodiscard]] runtime::Task<void> sweep(std::string_view done, Sweep decide);
    [[nodiscard]] runtime::Task<void> follow_topics();
    [[nodiscard]] runtime::Task<void> expire();
    void release_durable();
    void fail_undurable(const Error& cause);
    void park(Answers answers, bool are_reads);
    void release_one(Answer answer, bool is_read);
    void answer(Ticket ticket, Result<Reply> reply);
    void end_turn(Ticket done);
    void unload(ErrorCode reason);

    runtime::World& world_;
    Config config_;
    ShardLimits limits_;
    Place place_;
    CoordinatorTopic& topic_;
    runtime::Log log_lines_;
    runtime::TaskGroup tasks_;
    runtime::Event queued_;
    runtime::Event undurable_changed_;
    runtime::Event look_again_;
    runtime::Event changed_;
    runtime::Event turn_;  // told when stepped_ has risen
    State state_ = State::kLoading;
    std::shared_ptr<CoordinatorLog> log_;
    std::unique_ptr<Core> core_;
    Ticket next_ticket_ = 1;
    Ticket stepped_ = 0;  // requests up to this one are done, or dropped
    std::map<Ticket, std::shared_ptr<Waiting>> waiting_;
    std::deque<Queued> queue_;
    std::deque<Undurable> undurable_;
    Offset end_{0};               // after the last record applied
    std::uint64_t failures_ = 0;  // of the log since it was loaded; a change means: reload
    Instant next_expiry_ = Instant::never();
    Instant next_topics_ = Instant::never();  // when topics are looked at
};

}  // namespace sealane::broker
