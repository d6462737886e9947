#include "broker/replication/repairs.hpp"

#include "broker/metadata/replica_sets.hpp"
#include "common/kafka/messages/replica_logs.hpp"

namespace sealane::broker {

using runtime::Task;

namespace {
constexpr Duration kRepairPause = 2s;
constexpr Duration kStoredBatchesTimeout = 30s;
}  // namespace

Repairs::Repairs(
    runtime::World& world,
    PartitionTable& table,
    Peers& peers,
    const ReplicationConfig& config,
    const ReplicationPorts& ports
)
    : world_(world),
      table_(table),
      peers_(peers),
      config_(config),
      ports_(ports),
      self_(table.context().self),
      log_(world.log("broker.replication")),
      tasks_(world) {}

void Repairs::start() {
    tasks_.on_stop([this] {
        table_.changed().notify_all();
        for (const auto& [id, broker] : table_.image()->brokers())
            peers_.disconnect(id, PeerLane::kRepair);
    });
    tasks_.spawn([this] { return run(); });
}

Task<void> Repairs::stop() {
    co_await tasks_.stop_and_join();
}

const Repairs::Progress* Repairs::progress(const TopicPartition& id) const {
    const auto found = jobs_.find(id);
    return found == jobs_.end() ? nullptr : &found->second.progress;
}

Offset Repairs::durable_end(const TopicPartition& id) const {
    const ClosedLog& log = jobs_.at(id).log;
    return std::max({log.recovery_point, log.durable_end, log.open_end});
}

bool Repairs::can_repair(const TopicPartition& id) const {
    const PartitionPtr partition = table_.find(id);
    if (partition != nullptr && !partition->log().offline_cause()) return true;
    const Error* cause = table_.fault(id);
    if (partition == nullptr && cause != nullptr && cause->code() == ErrorCode::kIo) return true;
    return cause != nullptr &&
           (cause->code() == ErrorCode::kCorrupt || cause->code() == ErrorCode::kLogDirNotFound);
}

Task<void> Repairs::run() {
    while (!tasks_.stopping()) {
        const auto image = table_.image();
        co_await begin_jobs();
        for (auto job = jobs_.begin(); job != jobs_.end() && !tasks_.stopping();) {
            const bool has_ended = co_await advance(job->second);
            job = has_ended ? jobs_.erase(job) : std::next(job);
        }
        if (tasks_.stopping() || image != table_.image()) continue;
        const bool is_idle = jobs_.empty() && table_.leaderless().empty();
        (void)co_await table_.changed().wait_until(
            is_idle ? Instant::never() : world_.now() + kRepairPause
        );
    }
}

Task<void> Repairs::begin_jobs() {
    for (const TopicPartition& id : table_.leaderless()) {
        if (table_.has_longer_predecessor(id)) {
            if (auto old = co_await table_.take_back_predecessor(id))
                jobs_.insert_or_assign(id, Job{*std::move(old)});
        }
        const PartitionState* state = table_.image()->partition(id);
        if (state == nullptr || !state->has_lost_log(self_) || jobs_.contains(id) ||
            !can_repair(id))
            continue;
        if (auto closed = co_await table_.close_for_repair(id))
            jobs_.emplace(id, Job{*std::move(closed)});
    }
}

const PartitionState* Repairs::state_of(const ClosedLog& log) const {
    const PartitionState* state = table_.image()->partition(log.topic_id, log.partition.partition);
    return state != nullptr && has(state->replicas, self_) ? state : nullptr;
}

bool Repairs::is_wanted(const ClosedLog& log) const {
    const PartitionState* state = state_of(log);
    return !tasks_.stopping() && state != nullptr && table_.is_closed_for_repair(log.partition) &&
           (state->leader == kNoBroker || state->leader == self_);
}

Task<bool> Repairs::advance(Job& job) {
    const TopicPartition& id = job.log.partition;
    const PartitionState* state = state_of(job.log);
    if (state == nullptr) co_return true;
    if (std::holds_alternative<Reopened>(job.progress)) {
        if (!state->has_lost_log(self_) || table_.fault(id) != nullptr) co_return true;
        (void)co_await ports_.report_found(id, job.log.topic_id);
        co_return false;
    }
    if (!table_.is_closed_for_repair(id)) co_return true;
    if (state->leader != kNoBroker && state->leader != self_)
        co_return (co_await table_.rebuild(id)).has_value();
    // Only an unclean election makes a closed replica the leader.
    const bool is_forced = state->leader == self_;
    if (!is_forced && world_.now() < job.retry_at) co_return false;
    const Status done =
        co_await repair(job, is_forced ? LogRepair::Loss::kAccepted : LogRepair::Loss::kRefused);
    job.retry_at = world_.now() + kRepairPause;
    if (!done && !done.error().is_stopped())
        log_.warning(
            "replica not repaired", {{"partition", id.to_string()}, {"error", done.error()}}
        );
    if (std::holds_alternative<Reopened>(job.progress)) co_return co_await advance(job);
    co_return false;
}

Task<Status> Repairs::repair(Job& job, LogRepair::Loss loss) {
    Result<LogSurvey> survey;
    // An operator may restore files at any time, so nothing is written by an old survey.
    const Incomplete* known = std::get_if<Incomplete>(&job.progress);
    const bool is_fresh = known == nullptr || loss == LogRepair::Loss::kAccepted;
    if (is_fresh) {
        survey = co_await survey_log(world_.files(), job.log, [this, &job] {
            return is_wanted(job.log);
        });
    } else {
        survey = known->survey;
    }
    if (!survey) job.progress = Unusable{};
    SEALANE_CO_CHECK(survey);
    LogRepair work(world_.files(), job.log, *survey, [this, &job](EpochRange range) {
        return gather(job.log, range);
    });
    if (loss == LogRepair::Loss::kRefused) {
        SEALANE_CO_TRY(const auto prospect, co_await work.assess());
        if (!prospect.is_complete) {
            job.progress = Incomplete{*std::move(survey), prospect};
            co_return Status{};
        }
    }
    job.progress = Checking{};
    if (!is_fresh) co_return co_await repair(job, loss);
    PartitionStates states;
    Status done = co_await work.apply(loss, table_.directory().set_aside_store(), states.all());
    if (done) done = co_await table_.open_repaired(job.log.partition);
    job.progress = done ? Progress(Reopened{}) : Unusable{};
    SEALANE_CO_CHECK(done);
    ++repaired_;
    log_.info(
        "replica repaired",
        {{"partition", job.log.partition.to_string()}, {"gaps", survey->gaps.size()}}
    );
    co_return Status{};
}

// An active replica that does not answer fails the attempt, because it may have the batches.
Task<Result<LogRepair::Offer>> Repairs::gather(const ClosedLog& log, EpochRange range) {
    LogRepair::Offer offer;
    SEALANE_CO_TRY(
        offer.batches,
        co_await find_stored_batches(
            world_.files(), config_.directory, log.partition, log.topic_id, range
        )
    );
    if (!is_wanted(log)) co_return fail(Error::stopped());
    const kafka::ReadStoredBatchesRequest request{
        log.topic_id, log.partition.partition, range.epoch, range.from, range.to
    };
    for (const BrokerId replica : without(state_of(log)->replicas, {self_})) {
        const auto first = kafka::RecordBatchView::parse(offer.batches.view());
        if (first && first->base_offset() <= range.from) break;
        if (!table_.image()->is_active(replica)) {
            offer.is_final = false;
            continue;
        }
        auto response = co_await peers_.send(
            replica, PeerLane::kRepair, request, world_.now() + kStoredBatchesTimeout
        );
        if (!is_wanted(log)) co_return fail(Error::stopped());
        if (!response && response.error().code() != ErrorCode::kUnsupportedVersion)
            co_return fail(response.error());
        if (response && response->error_code == ErrorCode::kNone) {
            keep_earlier_batches(offer.batches, std::move(response->batches));
        } else {
            offer.is_final = false;
        }
    }
    co_return offer;
}

}  // namespace sealane::broker
