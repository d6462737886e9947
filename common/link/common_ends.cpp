#include "common/link/common_ends.hpp"

#include "common/client/log_extents.hpp"
#include "common/kafka/messages/epochs_of_turn.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/link/leader_retry.hpp"
#include "common/link/leases.hpp"
#include "common/link/link_order.hpp"
#include "common/link/many_partitions.hpp"
#include "common/link/rejoin_steps.hpp"

namespace sealane::client {
namespace {

using runtime::Task;

// Digests leave out the batch that holds `end`, and a truncation removes all of it.
Task<Status> lower_to_batch(ClusterClient& cluster, kafka::MirrorLinkEnd& end, Duration timeout) {
    for (std::int64_t span = 1'024; end.end_offset > Offset(0); span *= 2) {
        const Offset from = std::max(Offset(0), end.end_offset - span);
        SEALANE_CO_TRY(
            const auto below,
            co_await read_digest(cluster, end, from, cluster.world().now() + timeout)
        );
        if (below.batch_count == 0 && from > below.log_start_offset) continue;
        end.end_offset = std::min(
            end.end_offset, below.batch_count > 0 ? below.next_offset : below.log_start_offset
        );
        break;
    }
    co_return Status{};
}

// A start from a snapshot begins a leader epoch. Returns the first offset of the epochs that began
// at or after `replicated`, except the one in which the cluster became the primary.
Task<Result<Offset>> first_unconfirmed_epoch(
    ClusterClient& cluster, TopicPartition partition, Offset replicated, Duration timeout
) {
    const auto deadline = [&] { return cluster.world().now() + timeout; };
    SEALANE_CO_TRY(const auto leader, co_await cluster.leader(partition, deadline()));
    Offset first(INT64_MAX);
    for (LeaderEpoch epoch = leader.epoch;
         epoch.value % kafka::kEpochsOfOneTurn > 0 && first > replicated;) {
        SEALANE_CO_TRY(
            const auto before,
            co_await read_epoch_end(cluster, partition, LeaderEpoch(epoch.value - 1), deadline())
        );
        if (before.end == kNoOffset) {
            --epoch.value;  // the log has no record of that epoch or a later one
            continue;
        }
        if (before.end < replicated) break;
        first = before.end;
        if (before.epoch >= epoch ||
            before.epoch.value / kafka::kEpochsOfOneTurn != epoch.value / kafka::kEpochsOfOneTurn)
            break;
        epoch = before.epoch;
    }
    co_return first;
}

struct ReplicatedEnd {
    Offset offset;
    bool is_reused = false;  // the log has lost replicated records from there on
};

// How far the old primary knows that the link has replicated each partition.
Task<Result<std::map<TopicPartition, ReplicatedEnd>>> replicated_offsets(
    ClusterClient& old_primary, std::string link, std::set<TopicPartition> wanted, Instant deadline
) {
    kafka::MirrorLinksRequest request;
    request.link_name = std::move(link);
    SEALANE_CO_TRY(
        const auto links, co_await send_link_request(old_primary, std::move(request), deadline)
    );
    std::map<TopicPartition, ReplicatedEnd> offsets;
    std::map<BrokerId, std::map<TopicPartition, LeaderEpoch>> by_leader;
    for (const kafka::MirrorHold& hold : links.holds) {
        for (const kafka::MirrorHold::Partition& one : hold.partitions) {
            const TopicPartition partition{hold.topic, one.partition_index};
            if (!wanted.contains(partition)) continue;
            offsets[partition] = {one.carried};
            if (one.last_epoch == kNoLeaderEpoch) continue;
            SEALANE_CO_TRY(const auto leader, co_await old_primary.leader(partition, deadline));
            by_leader[leader.broker][partition] = one.last_epoch;
        }
    }
    for (const auto& [leader, asked] : by_leader) {
        auto ends = co_await epoch_ends(old_primary, leader, asked, deadline);
        for (const auto& [partition, epoch] : ends)
            if (!epoch) old_primary.leader_changed(partition);
        for (auto& [partition, epoch] : ends) {
            if (!epoch)
                epoch =
                    co_await read_epoch_end(old_primary, partition, asked.at(partition), deadline);
            if (!epoch) co_return fail(epoch.error().in(partition.to_string()));
            if (epoch->end != kNoOffset && epoch->end < offsets[partition].offset)
                offsets[partition] = {epoch->end, true};
        }
    }
    co_return offsets;
}

// Records that either cluster has compacted or deleted cannot be compared. They count as common
// only if the link is known to have replicated a record of their leader epoch. `new_primary` is
// null if it has deleted these topics.
Task<Status> lower_uncompared(
    ClusterClient& old_primary,
    NewPrimary* new_primary,
    std::vector<std::pair<kafka::MirrorLinkEnd*, ReplicatedEnd>> replicated_to,
    bool is_restored,
    Duration timeout
) {
    std::vector<DigestRange> ranges;
    ranges.reserve(replicated_to.size());
    for (const auto& [end, replicated] : replicated_to) ranges.push_back({*end, end->end_offset});
    ConnectedPrimary own(old_primary);
    SEALANE_CO_TRY(const Digests old, co_await own.digests(ranges, timeout));
    Digests now(ranges.size());
    for (auto& one : now) one.log_start_offset = Offset(INT64_MAX);
    if (new_primary != nullptr) {
        SEALANE_CO_TRY(now, co_await new_primary->digests(ranges, timeout));
    }
    const auto lower = [&](std::size_t i) -> Task<Status> {
        kafka::MirrorLinkEnd& end = *replicated_to[i].first;
        // The first epoch of a trimmed log only seems to begin at the log start.
        const Offset start = old.at(i).log_start_offset;
        const bool skips_first =
            start > Offset(0) && !is_restored && !replicated_to[i].second.is_reused;
        const Offset known =
            std::max(replicated_to[i].second.offset, skips_first ? start + 1 : start);
        const Offset comparable =
            std::max({old.at(i).rewritten_to, now.at(i).rewritten_to, now.at(i).log_start_offset});
        if (comparable <= known) co_return Status{};
        const TopicPartition partition{end.topic, end.partition_index};
        SEALANE_CO_TRY(
            const Offset first,
            co_await first_unconfirmed_epoch(old_primary, partition, known, timeout)
        );
        if (first >= std::min(comparable, end.end_offset)) co_return Status{};
        if (comparable < end.end_offset) {
            SEALANE_CO_TRY(
                const auto equal,
                co_await read_digest(
                    old_primary, end, comparable, old_primary.world().now() + timeout
                )
            );
            if (equal.batch_count > 0) co_return Status{};
        }
        end.end_offset = first;
        if (end.open_since >= first) end.open_since = kNoOffset;
        co_return Status{};
    };
    co_return co_await for_each_index(old_primary.world(), ranges.size(), kShortReadsAtOnce, lower);
}

}  // namespace

Task<Status> lower_to_common(
    ClusterClient& old_primary, NewPrimary& new_primary, kafka::MirrorLinkEnd& end, Duration timeout
) {
    const Offset reported = end.end_offset;
    Offset equal_below(0);
    Offset differs_below = end.end_offset + 1;
    while (equal_below < end.end_offset) {
        const auto checked =
            co_await check_common_history(old_primary, new_primary, LinkEnds(1, end), timeout);
        if (!checked && checked.error().code() != ErrorCode::kCorrupt)
            co_return fail(checked.error());
        (checked ? equal_below : differs_below) = end.end_offset;
        end.end_offset = equal_below + (differs_below - equal_below) / 2;
    }
    if (end.end_offset < reported)
        SEALANE_CO_CHECK(co_await lower_to_batch(old_primary, end, timeout));
    if (end.open_since >= end.end_offset) end.open_since = kNoOffset;
    co_return Status{};
}

Task<Result<failover::LinkEnds>> lower_to_common_ends(
    ClusterClient& old_primary,
    NewPrimary& new_primary,
    std::string link,
    std::vector<kafka::MirrorLinkEnd*> ends,
    std::vector<kafka::MirrorLinkEnd*> deleted,
    bool is_restored,
    Duration timeout
) {
    const auto present_ends = [&ends] {
        LinkEnds all;
        for (const kafka::MirrorLinkEnd* end : ends) all.push_back(*end);
        return all;
    };
    // Without a round, this only reads the state. Earlier versions refuse it.
    const auto stored = co_await alter_lease(
        old_primary, lease_order(link, kafka::kSyncRound), old_primary.world().now() + timeout
    );
    is_restored = is_restored || (stored && stored->sync_state.is_restored());
    if (is_restored)
        for (kafka::MirrorLinkEnd* end : ends)
            end->start_offset = Offset(0);  // it had deleted that head itself
    const LinkEnds reported = present_ends();
    auto equal = co_await check_common_history(old_primary, new_primary, reported, timeout);
    if (!equal) {
        is_restored = is_restored || equal.error().code() == ErrorCode::kCorrupt;
        for (kafka::MirrorLinkEnd* end : ends)
            SEALANE_CO_CHECK(co_await lower_to_common(old_primary, new_primary, *end, timeout));
    }
    const Instant deadline = old_primary.world().now() + timeout;
    const bool keeps_holds = stored && stored->sync_state.mark > 0;
    std::set<TopicPartition> wanted;
    for (const auto* some : {&ends, &deleted})
        for (const kafka::MirrorLinkEnd* end : *some)
            wanted.insert({end->topic, end->partition_index});
    SEALANE_CO_TRY(
        const auto held, co_await replicated_offsets(old_primary, link, std::move(wanted), deadline)
    );
    for (const bool is_deleted : {false, true}) {
        std::vector<std::pair<kafka::MirrorLinkEnd*, ReplicatedEnd>> unconfirmed;
        for (kafka::MirrorLinkEnd* end : is_deleted ? deleted : ends) {
            if (end->end_offset == Offset(0)) continue;  // the new primary may lack the partition
            const auto found = held.find({end->topic, end->partition_index});
            if (found != held.end() && found->second.offset < end->end_offset) {
                unconfirmed.emplace_back(end, found->second);
            } else if (is_restored || (found == held.end() && keeps_holds)) {
                // The link has no position yet, or one that may count records which this cluster
                // has lost.
                unconfirmed.emplace_back(end, ReplicatedEnd{Offset(0)});
            }
        }
        if (!unconfirmed.empty())
            SEALANE_CO_CHECK(co_await lower_uncompared(
                old_primary,
                is_deleted ? nullptr : &new_primary,
                std::move(unconfirmed),
                is_restored,
                timeout
            ));
    }
    if (equal && present_ends() == reported) co_return equal;
    co_return co_await check_common_history(old_primary, new_primary, present_ends(), timeout);
}

}  // namespace sealane::client
