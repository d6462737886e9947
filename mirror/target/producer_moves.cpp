// ProducerHalf: who may write the link's topics. It tells the source when the target has taken
// over, ends switchovers, and, where the source is a pair of clusters, follows the one that is
// written.

#include "common/failover/authority_epoch.hpp"
#include "common/link/link_order.hpp"
#include "mirror/link/far_link.hpp"
#include "mirror/target/far_fence.hpp"
#include "mirror/target/producer_half.hpp"
#include "mirror/target/target_leaders.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr Duration kFarewellHolds = 5s;
constexpr Duration kLookAtPair = 1s;
// Producers wait meanwhile, and a broker of an older version never moves a log start.
constexpr Duration kAwaitTrimsFor = 5s;

}  // namespace

// The source is told at once: until it knows, its clients go on writing.
void ProducerHalf::follow_authority(const kafka::MirrorLinksResponse::Link& link) {
    AuthorityWord word = authority_of(link, board_.source_cluster_id, board_.target_cluster_id);
    if (word == authority_) return;
    authority_ = std::move(word);
    authority_is_sent_ = false;
    ping();
}

Task<void> ProducerHalf::repeat_takeover() {
    kafka::MirrorLinksRequest request;
    request.link_name = board_.context.half.link;
    const auto response = co_await client::send_link_request(
        board_.context.cluster, std::move(request), board_.world().now() + kPatience
    );
    if (!response || response->cluster_id != board_.target_cluster_id) co_return;
    for (const auto& link : response->links)
        if (AuthorityEpoch{link.authority_epoch}.target_writes() && !link.switching_over)
            follow_authority(link);
}

// If two members accept writes, the later one is the primary. The other has not heard of it.
void ProducerHalf::watch_other_members(runtime::TaskGroup& session) {
    for (auto& [member, failure] : board_.other_sources) failure.clear();
    for (const SourceSide& side : sources_.other_sides())
        session.spawn([this, side, &session]() -> Task<void> {
            while (!session.stopping()) {
                const bool later = co_await later_writer(board_, side, reign_, session);
                if (later && board_.stream != nullptr) board_.stream->close();
                if (later) co_return;
                co_await session.sleep(kLookAtPair);
            }
        });
}

bool ProducerHalf::has_everything() const {
    if (!authority_.planned || farewell_.epoch != authority_.epoch) return false;
    if (board_.world().now() - farewell_told_ > kFarewellHolds) return false;
    if (farewell_.called_off) return true;
    if (!topics_.is_settled() || !rights_.is_settled()) return false;
    return std::ranges::all_of(farewell_.ends, [this](const kafka::MirrorLinkEnd& end) {
        if (board_.moved.contains(end.topic)) return true;
        const auto found = board_.copies.find({end.topic, end.partition_index});
        if (found == board_.copies.end()) return false;
        const CarriedPartition& carried = found->second;
        const bool same_topic = end.topic_id.is_zero() || end.topic_id == carried.origin.topic_id;
        return same_topic && carried.copy.is_placed() &&
               carried.copy.lag().position() >= end.end_offset;
    });
}

// What the target has acknowledged it may have lost since, with its disk. Then it is copied again,
// as long as nobody writes to the copy.
Task<bool> ProducerHalf::target_has_everything() {
    std::map<TopicPartition, Offset> wanted;
    std::set<TopicPartition> asked;
    for (const kafka::MirrorLinkEnd& end : farewell_.ends) {
        if (board_.moved.contains(end.topic)) continue;
        const auto copy = board_.copies.find({end.topic, end.partition_index});
        if (copy == board_.copies.end()) co_return false;
        const TopicPartition target{copy->second.target_topic, end.partition_index};
        wanted[target] = end.end_offset;
        asked.insert(target);
    }
    if (foreign_ != nullptr) co_return co_await foreign_->has_all_records(std::move(asked));
    const TargetPositions found =
        co_await ask_target_positions(board_, std::move(asked), board_.world().now() + kPatience);
    bool lacks = false;
    for (const auto& [partition, end] : wanted) {
        const auto held = found.partitions.find(partition);
        const bool told =
            held != found.partitions.end() && held->second.error_code == ErrorCode::kNone;
        if (!told) co_return false;
        lacks = lacks || held->second.log_end_offset < end;
    }
    if (lacks) board_.restart_copies();
    co_return !lacks && has_applied_trims(found);
}

// The reverse link would undo a trim that the standby lacks. The LogStartKeeper applies it.
bool ProducerHalf::has_applied_trims(const TargetPositions& found) {
    if (!board_.follows_log_start()) return true;
    bool has_all = true;
    for (const kafka::MirrorLinkEnd& end : farewell_.ends) {
        const auto copy = board_.copies.find({end.topic, end.partition_index});
        if (copy == board_.copies.end()) continue;
        const auto log = found.partitions.find({copy->second.target_topic, end.partition_index});
        if (log != found.partitions.end() &&
            !copy->second.note_log_starts(end.start_offset, log->second.log_start_offset))
            has_all = false;
    }
    if (has_all) return true;
    const Instant now = board_.world().now();
    if (trims_awaited_.first != farewell_.epoch) trims_awaited_ = {farewell_.epoch, now};
    if (now - trims_awaited_.second < kAwaitTrimsFor) return false;
    log_.warning(
        "the switchover undoes a trim that the standby has not applied in time",
        {{"link", board_.context.half.link}}
    );
    return true;
}

// The source was told to go on without this cluster, which has taken over before.
bool ProducerHalf::is_overruled() const {
    return farewell_.called_off && !authority_.planned && farewell_.epoch > authority_.epoch;
}

// Tells the target what follows from the source's farewell; whether it was taken.
Task<bool> ProducerHalf::answer_farewell(std::int8_t operation) {
    kafka::AlterMirrorLinkRequest request;
    request.link_name = board_.context.half.link;
    request.operation = operation;
    request.authority_epoch = farewell_.epoch;
    const auto answer = co_await client::send_link_request(
        board_.context.cluster, std::move(request), board_.world().now() + kPatience
    );
    board_.link_state_stale = true;
    const bool taken = answer && answer->error_code == ErrorCode::kNone;
    if (taken) farewell_ = {};
    co_return taken;
}

Task<void> ProducerHalf::close_target() {
    if (co_await answer_farewell(kafka::kLinkCallOff))
        log_.warning("clients write to the source again", {{"link", board_.context.half.link}});
}

Task<bool> ProducerHalf::end_switchover() {
    const bool called_off = farewell_.called_off;
    // The pair's other cluster could take over at any moment, or may have done so already.
    if (!called_off && is_far_link(board_.context.half)) {
        const std::int32_t epoch = authority_.epoch;
        const auto other =
            co_await fence_pair_cluster(board_, sources_.other_sides().front(), authority_);
        if (!other || (other->writes && other->reign > reign_) || farewell_.epoch != epoch ||
            farewell_.called_off)
            co_return false;
    }
    if (!called_off && !co_await target_has_everything()) co_return false;
    const bool ended =
        co_await answer_farewell(called_off ? kafka::kLinkCallOff : kafka::kLinkPromote);
    log_.info(
        called_off ? "switchover aborted at the source" : "switchover",
        {{"link", board_.context.half.link}, {"ended", ended}}
    );
    co_return ended;
}

}  // namespace sealane::mirror
