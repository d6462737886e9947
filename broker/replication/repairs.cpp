#include "broker/replication/repairs.hpp"

#include "broker/metadata/replica_sets.hpp"
#include "common/kafka/messages/replica_logs.hpp"

namespace sealane::broker {

using runtime::Task;

namespace {
constexpr Duration kStoredBatchesTimeout = 30s;
}  // namespace

Repairs::Repairs(
    runtime::World& world,
    PartitionTable& table,
    Peers& peers,

    const runtime::TaskGroup& owner
)
    : world_(world),
      table_(table),
      peers_(peers),

      owner_(owner),
      self_(table.context().self),
      log_(world.log("broker.replication")) {}

void Repairs::disconnect() {
    for (const auto& [id, broker] : table_.image()->brokers())
        peers_.disconnect(id, PeerLane::kRepair);
}

const PartitionState* Repairs::state_of(const ClosedLog& log) const {
    const PartitionState* state = table_.image()->partition(log.topic_id, log.partition.partition);
    return state != nullptr && has(state->replicas, self_) ? state : nullptr;
}

bool Repairs::is_wanted(const ClosedLog& log) const {
    if (owner_.stopping() || state_of(log) == nullptr) return false;
    const ReplicaAction action = judge_replica(table_.facts(log.partition)).action;
    return action == ReplicaAction::kRepair || action == ReplicaAction::kRepairWithLoss;
}

Task<Status> Repairs::attempt(RepairJob& job, LogRepair::Loss loss) {
    if (!is_wanted(job.log)) co_return fail(Error::stopped());
    Result<LogSurvey> survey;
    // An operator may restore files at any time, so nothing is written by an old survey.
    const auto* known = std::get_if<RepairJob::Incomplete>(&job.progress);
    const bool is_fresh = known == nullptr || loss == LogRepair::Loss::kAccepted;
    if (is_fresh) {
        survey = co_await survey_log(world_.files(), job.log, [this, &job] {
            return is_wanted(job.log);
        });
    } else {
        survey = known->survey;
    }
    if (!survey) job.progress = RepairJob::Unusable{};
    SEALANE_CO_CHECK(survey);
    LogRepair work(world_.files(), job.log, *survey, [this, &job](EpochRange range) {
        return gather(job.log, range, [this, &job] { return is_wanted(job.log); });
    });
    if (loss == LogRepair::Loss::kRefused) {
        SEALANE_CO_TRY(const auto prospect, co_await work.assess());
        if (!prospect.is_complete) {
            job.progress = RepairJob::Incomplete{*std::move(survey), prospect};
            co_return Status{};
        }
    }
    job.progress = RepairJob::Checking{};
    if (!is_fresh) co_return co_await attempt(job, loss);
    PartitionStates states;
    Status done = co_await work.apply(
        loss, table_.directory_of(job.log.partition).set_aside_store(), states.all()
    );
    if (done) done = co_await table_.open_repaired(job.log.partition);
    if (!done) job.progress = RepairJob::Unusable{};
    SEALANE_CO_CHECK(done);
    ++repaired_;
    log_.info(
        "replica repaired",
        {{"partition", job.log.partition.to_string()}, {"gaps", survey->gaps.size()}}
    );
    co_return Status{};
}

// An active replica that does not answer fails the attempt, because it may have the batches.
Task<Result<LogRepair::Offer>> Repairs::gather(
    const ClosedLog& log, EpochRange range, std::function<bool()> is_needed
) {
    LogRepair::Offer offer;
    SEALANE_CO_TRY(
        offer.batches,
        co_await find_stored_batches(
            world_.files(),
            table_.directory_of(log.partition).path(),
            log.partition,
            log.topic_id,
            range
        )
    );
    if (!is_needed()) co_return fail(Error::stopped());
    const kafka::ReadStoredBatchesRequest request{
        log.topic_id, log.partition.partition, range.epoch, range.from, range.to
    };
    const PartitionState& state = *state_of(log);
    for (const BrokerId replica :
         without(joined({state.leader}, state.replicas), {self_, kNoBroker})) {
        const auto first = kafka::RecordBatchView::parse(offer.batches.view());
        if (first && first->base_offset() <= range.from) break;
        if (!table_.image()->is_active(replica)) {
            offer.is_final = false;
            continue;
        }
        auto response = co_await peers_.send(
            replica, PeerLane::kRepair, request, world_.now() + kStoredBatchesTimeout
        );
        if (!is_needed()) co_return fail(Error::stopped());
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
