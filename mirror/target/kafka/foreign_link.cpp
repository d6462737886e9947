// ProducerHalf: which kind of target the link has, and registering and following it where that
// serves no mirror API. What people have ordered is among the notes of the link there.

#include "common/client/admin.hpp"
#include "common/client/open_transactions.hpp"
#include "common/link/kafka_fence.hpp"
#include "common/link/kafka_orders.hpp"
#include "common/link/link_order.hpp"
#include "common/link/link_topic.hpp"
#include "common/link/role_topic.hpp"
#include "mirror/target/producer_half.hpp"

namespace sealane::mirror {

using runtime::Task;

// The mirror may lose its rights at a Sealane cluster, or get them later. What was carried one way
// is unknown the other way and would be carried again, so a link goes on as it began.
Task<Status> ProducerHalf::register_target() {
    const HalfConfig& half = board_.context.half;
    kafka::MirrorLinksRequest request;
    request.link_name = half.link;
    client::ClusterClient& cluster = board_.context.cluster;
    if (half.into_kafka) SEALANE_CO_CHECK(co_await prepare_kafka_standby());
    const Instant deadline = board_.world().now() + kForeignPatience;
    const auto answer = co_await (
        half.into_kafka ? client::send_link_request(cluster, request, deadline)
                        : cluster.send_any(request, deadline)
    );
    if (!answer && answer.error().code() == ErrorCode::kUnsupportedVersion && !half.into_kafka)
        co_return co_await register_foreign_target();
    if (!answer) co_return fail(answer.error().in("target cluster " + half.cluster));
    if (half.kind == LinkKind::kAggregate) {
        SEALANE_CO_TRY(const bool foreign, co_await began_foreign());
        if (foreign) co_return co_await register_foreign_target();
    }
    take_target(answer->cluster_id, half.into_kafka);
    if (board_.topics.empty())
        board_.had_topics =
            began_elsewhere_ || (!answer->links.empty() && !answer->links.front().topics.empty());
    board_.target_abilities = answer->abilities;
    board_.known = answer->links.empty() ? decltype(board_.known)() : answer->links.front();
    board_.registered = board_.known;
    co_return Status{};
}

Task<Status> ProducerHalf::prepare_kafka_standby() {
    const HalfConfig& half = board_.context.half;
    const Instant deadline = board_.world().now() + kForeignPatience;
    client::FenceTerms terms{!half.fence_principal.empty(), half.fence_principal};
    Status done =
        co_await client::declare_kafka(board_.context.cluster, std::move(terms), deadline);
    if (done)
        done = co_await client::make_link_topic(
            board_.context.cluster, kafka::positions_topic_of(half.link), deadline
        );
    co_return done ? done : fail(done.error().in("target cluster " + half.cluster));
}

// This needs no session, because a takeover must also end while the source is lost.
Task<void> ProducerHalf::kafka_roles_loop() {
    constexpr Duration kSettleRolesEvery = 10s;
    std::string logged;
    while (co_await tasks_.sleep(fence_error_.error ? Duration(2s) : kSettleRolesEvery)) {
        if (stands_by()) continue;
        const Status done =
            co_await client::settle_roles(board_.context.cluster, board_.world().now() + kPatience);
        const std::string why = done || done.error().is_stopped() ? "" : done.error().to_string();
        if (std::exchange(logged, why) != why && !why.empty())
            log_.warning(
                "the target's fence cannot be updated",
                {{"link", board_.context.half.link}, {"why", why}}
            );
        Status fenced;
        const HalfConfig& half = board_.context.half;
        const NameFilter filter(half.topics_include, half.topics_exclude);
        std::vector<kafka::MirrorLinkTopic> topics = board_.registered.topics;
        std::erase_if(topics, [&filter](const auto& one) {
            return !filter.takes(one.source_topic);
        });
        if (board_.running() && !half.fence_principal.empty() && !topics.empty())
            fenced = co_await client::check_fenced(
                board_.context.cluster, std::move(topics), board_.world().now() + kPatience
            );
        fence_error_.note(fenced, board_.world().now());
    }
}

// Whether the link has carried anything into this cluster without the mirror API.
Task<Result<bool>> ProducerHalf::began_foreign() {
    const Instant deadline = board_.world().now() + kForeignPatience;
    client::ClusterClient& cluster = board_.context.cluster;
    client::LinkPositionsReader reader(cluster, board_.context.half.link);
    SEALANE_CO_TRY(const bool exists, co_await reader.exists(deadline));
    if (!exists) co_return false;
    // The last session may have left a transaction whose commit is on its way.
    const std::set positions{reader.partition()};
    SEALANE_CO_TRY(
        const auto open, co_await client::open_transactions(cluster, positions, deadline)
    );
    if (!open.empty())
        co_return fail(ErrorCode::kBusy, "a transaction of this link is still open at its target");
    SEALANE_CO_CHECK(co_await reader.read(deadline));
    co_return !reader.positions().positions.empty();
}

Task<Status> ProducerHalf::register_foreign_target() {
    const HalfConfig& half = board_.context.half;
    refused_ = half.other_socket.has_value();
    if (refused_)
        co_return fail(
            ErrorCode::kUnsupported,
            "target cluster " + half.cluster +
                " does not serve the mirror API to this principal, so the link cannot follow a "
                "failover of its source; remove other.socket"
        );
    refused_ = targets_.has_value();
    if (refused_)
        co_return fail(
            ErrorCode::kUnsupported,
            "target cluster " + half.cluster +
                " does not serve the mirror API to this principal, which a link with two targets "
                "needs: name the principal in mirror.principals, or remove target.pair"
        );
    refused_ = half.kind == LinkKind::kGroups;
    if (refused_)
        co_return fail(
            ErrorCode::kUnsupported,
            "target cluster " + half.cluster +
                " does not serve the mirror API to this principal, which a groups link needs"
        );
    refused_ = half.kind == LinkKind::kReplica;
    if (refused_)
        co_return fail(
            ErrorCode::kUnsupported,
            "target cluster " + half.cluster +
                " does not serve the mirror API to this principal: it is Apache Kafka, which "
                "cannot hold a replica unless both halves have kafka.target: true, or "
                "mirror.principals lacks the principal, or it showed a password and no certificate"
        );
    client::Admin admin(board_.context.cluster);
    SEALANE_CO_TRY(
        const auto cluster, co_await admin.describe_cluster(board_.world().now() + kForeignPatience)
    );
    refused_ = board_.mapped_cluster_id == cluster.cluster_id;
    if (refused_)
        co_return fail(
            ErrorCode::kUnsupported,
            "links fill these topics of target cluster " + half.cluster +
                " through the mirror API, which is closed to this principal: name it in "
                "mirror.principals of the target, and show a certificate"
        );
    take_target(cluster.cluster_id, true);
    co_return Status{};
}

// What is known of topics and positions came from the target as it was.
void ProducerHalf::take_target(const std::string& cluster_id, bool foreign) {
    const bool same_kind = (foreign_ != nullptr) == foreign;
    if (same_kind && board_.target_cluster_id == cluster_id) return;
    board_.target_cluster_id = cluster_id;
    foreign_ = foreign ? std::make_unique<ForeignTarget>(board_) : nullptr;
    board_.foreign = foreign_.get();
    board_.topics.clear();
    board_.copies.clear();
    board_.beginning.reset();
    topics_.look_again();
}

Task<Status> ProducerHalf::join_foreign_target() {
    Status joined{};
    if (!foreign_->joined())
        joined = co_await foreign_->join(board_.world().now() + kForeignPatience);
    // A link that was paused stays so: nothing is carried before that is known.
    if (joined) joined = co_await board_.notebook.read(board_.world().now() + kForeignPatience);
    if (joined && foreign_->may_be_renewed())
        joined = co_await foreign_->join(board_.world().now() + kForeignPatience);
    refused_ = foreign_->replaced();
    if (const std::string before = foreign_->other_source_id(); joined && !before.empty()) {
        refused_ = true;
        board_.known.source_cluster_id = before;  // the next Hello names it
        co_return fail(
            ErrorCode::kInconsistentClusterId,
            "the source's bootstrap address leads to cluster " + board_.source_cluster_id +
                ", but this link has replicated cluster " + before
        );
    }
    if (!joined) co_return fail(joined.error().in("target cluster " + board_.context.half.cluster));
    take_order();
    board_.link_state_stale = false;
    co_return Status{};
}

void ProducerHalf::take_order() {
    const kafka::LinkOrder& order = board_.notebook.notes().order;
    board_.link_state = order.state;
    board_.link_epoch = order.epoch;
    changed_ = {order.by, order.at_ms};
}

Task<void> ProducerHalf::follow_foreign_target() {
    const Status read = co_await board_.notebook.read(board_.world().now() + kPatience);
    if (!read || foreign_ == nullptr) co_return;  // appends tell that the target is lost
    board_.link_state_stale = false;
    if (board_.notebook.notes().order.epoch == board_.link_epoch) co_return;
    take_order();
    look_at_all_again();
}

}  // namespace sealane::mirror
