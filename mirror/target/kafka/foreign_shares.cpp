// ForeignTarget: several mirrors that write one link into Apache Kafka. Kafka has no conditional
// append, so a partition must never have two writers. A share is valid for one turn of the leader.
// The leader stores its next turn before it fences the workers, and a worker reads the turn after
// it has taken its transactional ID. A worker therefore either sees the new turn or is fenced.

#include "common/link/link_writers.hpp"
#include "common/link/role_topic.hpp"
#include "mirror/target/kafka/foreign_target.hpp"

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr Duration kFollowWorkersEvery = 250ms;
constexpr Duration kFollowWorkersTimeout = 3s;
constexpr Duration kAloneAfterRefusal = 300s;
// A share that the leader has withdrawn is replaced sooner than this.
constexpr Duration kGrantWorksWithin = 15s;

}  // namespace

void ForeignTarget::want_shares(WorkerShares shares) {
    std::erase_if(shares, [](const auto& entry) { return entry.second.topics.empty(); });
    for (auto& [member, share] : shares) share.source_turn = 0;
    wanted_ = std::move(shares);
    if (must_join()) board_.flow.notify_all();
}

const WorkerShares& ForeignTarget::next_shares() const {
    static const WorkerShares kNone;
    return board_.world().now() < shares_again_at_ ? kNone : wanted_;
}

Task<Result<WorkerShares>> ForeignTarget::prepare_shares(Instant deadline) {
    SEALANE_CO_CHECK(co_await reader_.read(deadline));
    owner_.workers = std::max(owner_.workers, reader_.positions().most_workers);
    WorkerShares shares = next_shares();
    const auto count = static_cast<std::int32_t>(shares.size());
    if (count <= owner_.workers) co_return shares;
    // Every later leader must fence these IDs, so an ID that the ACLs forbid is never stored.
    const std::string& link = board_.context.half.link;
    const Status usable =
        co_await client::fence_workers(board_.context.cluster, link, count, deadline);
    if (usable) {
        owner_.workers = count;
        co_return shares;
    }
    if (usable.error().code() != ErrorCode::kTransactionalIdAuthorizationFailed)
        co_return fail(usable.error());
    board_.world()
        .log("mirror.link")
        .warning(
            "one mirror replicates all partitions; to share them, allow WRITE on a prefix of "
            "transactional IDs",
            {{"link", link}, {"prefix", client::transactional_id_of(link)}}
        );
    shares_again_at_ = board_.world().now() + kAloneAfterRefusal;
    co_return WorkerShares{};
}

void ForeignTarget::grant_shares(WorkerShares shares) {
    shares_ = std::move(shares);
    shared_ = partitions_in(shares_);
    for (auto& [key, carried] : board_.copies)
        board_.set_remote(carried, is_shared(carried.origin));
}

WorkerShares ForeignTarget::with_grants(WorkerShares assignments) const {
    for (auto& [member, assignment] : assignments) {
        assignment.source_cluster_id = board_.source_cluster_id;
        assignment.topics.clear();
        const auto granted = shares_.find(member);
        if (!joined() || granted == shares_.end()) continue;
        const auto worker = static_cast<std::int32_t>(std::distance(shares_.begin(), granted) + 1);
        assignment.topics = granted->second.topics;
        assignment.grant = {owner_.instance, owner_.turn, worker};
    }
    return assignments;
}

Task<void> ForeignTarget::follow_workers() {
    const Instant now = board_.world().now();
    if (shared_.empty() || now < next_follow_) co_return;
    next_follow_ = now + kFollowWorkersEvery;
    // After an error, the lag of the shared partitions grows.
    if (!co_await reader_.read(now + kFollowWorkersTimeout)) co_return;
    for (const auto& [origin, position] : reader_.positions().positions)
        if (is_shared(origin) && positions_[origin] != position) positions_[origin] = position;
}

bool ForeignTarget::take_grant(const WriteGrant& grant) {
    if (std::exchange(grant_, grant) == grant) return false;
    joined_ = false;
    grant_use_ = GrantUse::kUnused;
    apart_since_ = board_.world().now();
    board_.flow.notify_all();
    return true;
}

std::optional<Error> ForeignTarget::grant_failure() const {
    if (grant_.worker == 0 || joined_) return std::nullopt;
    const bool is_late = board_.world().now() - apart_since_ > kGrantWorksWithin;
    return is_late || grant_use_ == GrantUse::kFailed ? std::optional(apart_cause_) : std::nullopt;
}

Task<Status> ForeignTarget::check_grant(WriteGrant grant, Instant deadline) {
    SEALANE_CO_CHECK(co_await reader_.read(deadline));
    const kafka::LinkOwner& owner = reader_.positions().owner;
    if (grant == grant_ && owner.instance == grant.leader && owner.turn == grant.turn)
        co_return Status{};
    co_return fail(ErrorCode::kProducerFenced, "the leading mirror has withdrawn the share");
}

Task<Status> ForeignTarget::join_as_worker(Instant deadline) {
    client::ClusterClient& cluster = board_.context.cluster;
    const WriteGrant grant = grant_;
    if (grant.worker == 0) co_return fail(ErrorCode::kBusy, "this mirror has no share");
    if (std::exchange(read_for_, grant) != grant) reader_.rewind();
    // The transactional ID of a withdrawn share may belong to another worker by now.
    SEALANE_CO_CHECK(co_await check_grant(grant, deadline));
    if (grant_use_ != GrantUse::kUnused) {
        grant_use_ = GrantUse::kFailed;
        co_return fail(ErrorCode::kBusy, "a transaction has failed");
    }
    std::set<std::string> topics;
    for (const auto& [origin, position] : reader_.positions().positions)
        topics.insert(position.target_topic);
    SEALANE_CO_CHECK(co_await cluster.refresh(std::move(topics), deadline));
    producer_.emplace(
        cluster,
        client::transactional_id_of(board_.context.half.link, grant.worker),
        kTransactionTimeout
    );
    SEALANE_CO_CHECK(co_await producer_->begin_anew(deadline));
    board_.moved.clear();
    if (board_.context.half.into_kafka) {
        SEALANE_CO_TRY(link_epoch_, co_await check_standby(deadline));
    }
    SEALANE_CO_CHECK(co_await client::await_stable(cluster, reader_.partition(), deadline));
    SEALANE_CO_CHECK(co_await check_grant(grant, deadline));
    grant_use_ = GrantUse::kUsed;
    ++owner_.turn;
    co_return Status{};
}

std::vector<kafka::MirrorLinkTopic> ForeignTarget::begun_topics(const std::string& source_id) {
    std::map<Uuid, kafka::MirrorLinkTopic> by_id;
    for (const auto& [origin, position] : positions_)
        if (origin.cluster_id == source_id && position_in(position.target_topic, origin) != nullptr)
            by_id[origin.topic_id] = {origin.topic_name, origin.topic_id, position.target_topic};
    std::vector<kafka::MirrorLinkTopic> topics;
    topics.reserve(by_id.size());
    for (auto& [id, topic] : by_id) topics.push_back(std::move(topic));
    return topics;
}

}  // namespace sealane::mirror
