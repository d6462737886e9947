#include "broker/replication/replica_moves.hpp"

#include "broker/log/directory/disk_space.hpp"
#include "broker/log/directory/log_copy.hpp"
#include "broker/log/directory/upkeep.hpp"
#include "broker/metadata/alter_partition.hpp"
#include "common/base/text.hpp"

namespace sealane::broker {

using runtime::Task;

namespace {

// A log is closed when at most this much remains to be copied.
constexpr std::uint64_t kLastPassBytes = 16U << 20U;
// After this many, the other moves get their turn.
constexpr int kPassesPerAttempt = 10;
constexpr Duration kMovePause = 200ms;
constexpr Duration kFailedMovePause = 30s;
constexpr Duration kMoveHandoverTimeout = 2s;

std::string parent_path(const std::string& path) {
    return path.substr(0, path.rfind('/'));
}

// Bad sectors would block the move until the scrub finds them. An only replica has no repair.
void repair_if_unreadable(const PartitionPtr& partition, const LogCopy* copy) {
    if (partition == nullptr || copy == nullptr || !copy->source_damage()) return;
    if (partition->replica_count() > 1 && !partition->directory().offline_cause())
        partition->note_damage(*copy->source_damage());
}

}  // namespace

ReplicaMoves::ReplicaMoves(PartitionTable& table, const DisksConfig& config, ReplicationPorts ports)
    : world_(table.context().world),
      table_(table),
      config_(config),
      ports_(std::move(ports)),
      log_(world_.log("broker.disk")),
      turns_(world_.waits()),
      tasks_(world_) {}

Task<void> ReplicaMoves::load() {
    for (LogDirectory* directory : table_.store().online()) {
        for (const TopicPartition& id : co_await directory->find_future_logs()) {
            co_await erase(id);
            moves_[id] = std::make_shared<Move>(directory);
            table_.destinations()[id] = directory;
        }
    }
}

void ReplicaMoves::start() {
    tasks_.spawn([this] { return run(); });
}

Status ReplicaMoves::check_space(const Partition& partition, LogDirectory& to) const {
    std::uint64_t needed = partition.log().size_bytes();
    for (const auto& [id, move] : moves_) {
        const PartitionPtr other = table_.find(id);
        if (move->to != &to || other == nullptr || other.get() == &partition) continue;
        const std::uint64_t size = other->log().size_bytes();
        needed += size - std::min(size, move->copied_bytes);
    }
    const DiskBudget& budget = to.disk().budget();
    if (needed + budget.resume_bytes() <= budget.facts().free_bytes) return {};
    return fail(
        ErrorCode::kNoSpace,
        concat("the moves need ", size_in_words(needed), ", but ", to.disk().describe())
    );
}

Task<Status> ReplicaMoves::request(TopicPartition id, LogDirectory& to) {
    const auto turn = co_await turns_.take();
    if (table_.image() == nullptr || table_.image()->partition(id) == nullptr)
        co_return fail(ErrorCode::kReplicaNotAvailable, "the partition does not exist");
    const Replica* replica = table_.replica(id);
    if (replica != nullptr && replica->directory == &to) {
        co_await erase(id);
        co_return Status{};
    }
    if (config_.is_cordoned(to.path()))
        co_return fail(
            ErrorCode::kInvalidReplicaAssignment, to.path() + " is in cordoned.log.dirs"
        );
    if (const Error* fault = table_.fault(id))
        co_return fail(ErrorCode::kKafkaStorageError, fault->detail());
    const PartitionPtr partition = table_.find(id);
    if (partition == nullptr) {
        table_.destinations()[id] = &to;
        co_return fail(ErrorCode::kReplicaNotAvailable, "this broker has no such replica");
    }
    if (moves_.contains(id) && moves_.at(id)->to == &to && is_wanted(id, *moves_.at(id)))
        co_return Status{};
    SEALANE_CO_CHECK(check_space(*partition, to));
    co_await erase(id);
    SEALANE_CO_CHECK(co_await store(id, to));
    moves_[id] = std::make_shared<Move>(&to);
    table_.destinations()[id] = &to;
    co_return Status{};
}

Task<Status> ReplicaMoves::store(TopicPartition id, LogDirectory& to) {
    auto& files = world_.files();
    SEALANE_CO_CHECK(co_await files.remove_tree(to.future_path(id)));
    SEALANE_CO_CHECK(co_await files.make_directories(to.future_path(id)));
    SEALANE_CO_CHECK(co_await files.sync_directory(parent_path(to.future_path(id))));
    co_return co_await files.sync_directory(to.path());
}

// If the directory cannot be removed, the next start resumes the move.
Task<void> ReplicaMoves::erase(TopicPartition id) {
    table_.destinations().erase(id);
    const auto move = moves_.extract(id);
    if (move.empty()) co_return;
    const std::string path = move.mapped()->to->future_path(id);
    if (co_await world_.files().remove_tree(path))
        (void)co_await world_.files().sync_directory(parent_path(path));
}

bool ReplicaMoves::is_wanted(const TopicPartition& id, const Move& move) {
    const Replica* replica = table_.replica(id);
    return moves_.contains(id) && moves_.at(id).get() == &move &&
           table_.destinations().contains(id) && replica != nullptr && !replica->is_offline() &&
           replica->directory != move.to && !move.to->offline_cause();
}

Task<void> ReplicaMoves::run() {
    while (co_await tasks_.sleep(kMovePause)) {
        for (const auto due = moves_; const auto& [id, move] : due) {
            Status done;
            table_.set_being_copied(id);
            if (is_wanted(id, *move) && world_.now() >= move->retry_at)
                done = co_await attempt(id, *move);
            table_.set_being_copied(std::nullopt);
            if (tasks_.stopping()) co_return;
            const auto turn = co_await turns_.take();
            if (!is_wanted(id, *move)) {
                if (moves_.contains(id) && moves_.at(id) == move) co_await erase(id);
            } else if (!done && done.error().code() != ErrorCode::kReplicaNotAvailable) {
                log_.warning(
                    "replica not moved yet",
                    {{"partition", id.to_string()}, {"error", done.error()}}
                );
                move->obstacle = done.error();
                move->retry_at = world_.now() + kFailedMovePause;
                if (done.error().code() == ErrorCode::kBusy) continue;
                repair_if_unreadable(table_.find(id), move->copy.get());
                // The copy gives its space back.
                move->copy.reset();
                move->copied_bytes = 0;
                (void)co_await store(id, *move->to);
            }
        }
    }
}

Task<Status> ReplicaMoves::attempt(TopicPartition id, Move& move) {
    const PartitionPtr partition = table_.find(id);
    const auto is_ready = [&] {
        return partition != nullptr && table_.is_settled(*partition) && is_wanted(id, move);
    };
    if (const Error* fault = table_.fault(id))
        co_return fail(
            ErrorCode::kKafkaStorageError, "its log needs a repair first: " + fault->detail()
        );
    if (!is_ready()) co_return fail(ErrorCode::kReplicaNotAvailable);
    if (move.copy == nullptr) {
        if (move.obstacle) SEALANE_CO_CHECK(check_space(*partition, *move.to));
        move.obstacle.reset();
        move.copy = std::make_shared<LogCopy>(
            world_, partition->log().directory(), move.to->future_path(id)
        );
    }
    for (int pass = 0; pass < kPassesPerAttempt; ++pass) {
        // A full disk may be unable to roll. Its active segment is then left to the last pass.
        const bool has_rolled = (co_await partition->log().roll()).has_value();
        SEALANE_CO_CHECK(co_await move.copy->advance([&](std::uint64_t bytes) {
            return pace(id, move, bytes);
        }));
        SEALANE_CO_TRY(const std::uint64_t remaining, co_await move.copy->remaining());
        if (!is_ready()) co_return fail(ErrorCode::kReplicaNotAvailable);
        if (has_rolled && remaining > kLastPassBytes) continue;
        co_await hand_over(partition);
        const auto turn = co_await turns_.take();
        if (!is_ready()) co_return fail(ErrorCode::kReplicaNotAvailable);
        Status moved = co_await table_.switch_directory(partition, *move.to, *move.copy);
        if (moved) {
            log_.info("replica moved", {{"partition", id.to_string()}, {"to", move.to->path()}});
            // Otherwise the passes of both disks could miss the log.
            move.to->upkeep().scrub().unfinished.try_emplace(id);
        } else {
            move.retry_at = world_.now() + kMoveHandoverTimeout;
        }
        co_return moved;
    }
    co_return fail(
        ErrorCode::kBusy,
        "the partition grows as fast as it is copied; check "
        "replica.alter.log.dirs.io.max.bytes.per.second"
    );
}

// The wait is divided, so that a new rate or a cancellation takes effect at once.
Task<Status> ReplicaMoves::pace(TopicPartition id, Move& move, std::uint64_t bytes) {
    const Instant began = std::max(paced_until_, world_.now() + -kMovePause);
    for (;;) {
        if (tasks_.stopping() || !is_wanted(id, move)) co_return fail(Error::stopped());
        paced_until_ = began + Duration(1s) * static_cast<std::int64_t>(bytes) / config_.move_bytes;
        if (world_.now() >= paced_until_) break;
        const Duration rest = paced_until_ - world_.now();
        paced_until_ = began;
        (void)co_await tasks_.sleep(std::min(rest, kMovePause));
    }
    move.copied_bytes += bytes;
    // The copy gives up before the disk's own replicas would have to.
    DiskSpace& disk = move.to->disk();
    co_await disk.observe();
    if (!disk.budget().has_margin()) co_return fail(ErrorCode::kNoSpace, disk.describe());
    co_return Status{};
}

Task<void> ReplicaMoves::hand_over(PartitionPtr partition) {
    if (!partition->leads()) co_return;
    const BrokerId self = table_.context().self;
    auto leaving =
        withdrawal(*table_.image()->partition(partition->id()), partition->id().partition, self);
    if (!leaving) co_return;
    kafka::AlterPartitionRequest request;
    request.broker_id = self;
    request.broker_epoch = ports_.broker_epoch();
    request.topics.emplace_back().topic_id = partition->topic_id();
    request.topics.back().partitions.push_back(*std::move(leaving));
    (void)co_await ports_.alter_partition(std::move(request));
    const Instant deadline = world_.now() + kMoveHandoverTimeout;
    while (partition->leads() && world_.now() < deadline)
        (void)co_await table_.changed().wait_until(deadline);
}

}  // namespace sealane::broker
