#include "topology/recovery/final_offsets.hpp"

#include "common/base/text.hpp"
#include "common/client/committed_offsets.hpp"
#include "common/failover/carried_ranges.hpp"
#include "common/link/groups_of_topics.hpp"
#include "common/link/many_partitions.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/links/link_fence.hpp"
#include "topology/links/link_groups.hpp"
#include "topology/recovery/record_stream.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

// Applications wait for the command.
constexpr ResponseTimeout kLongestOffsetSearch{10s};

class FinalOffsets {
 public:
    FinalOffsets(
        client::ClusterClient& source,
        client::ClusterClient& target,
        const LinkStatus& state,
        Instant deadline
    )
        : source_(source),
          target_(target),
          state_(state),
          deadline_(deadline),
          search_end_(source.world().now() + kLongestOffsetSearch) {
        for (const kafka::MirrorLinkEnd& end : state.ends)
            ends_[{end.topic, end.partition_index}] = end;
        for (const kafka::MirrorLinkTopic& topic : state.bound)
            ids_[topic.source_topic] = topic.source_topic_id;
    }

    Task<Status> commit(
        std::string group,
        client::GroupKind kind,
        client::GroupOffsets at_source,
        std::vector<std::string>& warnings
    ) {
        const client::GroupTypes types{{group, {kind}}};
        auto at_target = co_await client::fetch_group_offsets(
            target_, {group}, types, client::UnsetStart::kOmit, deadline_
        );
        SEALANE_CO_TRY(const auto there, std::move(at_target.at(group)));
        client::GroupOffsets commits;
        Status exact{};
        for (const auto& [partition, committed] : at_source) {
            if (!ends_.contains(partition) || !ids_.contains(partition.topic)) continue;
            Offset offset = std::min(committed.offset, ends_.at(partition).end_offset);
            Offset at_most = offset;
            if (state_.kept) {
                const Status found = co_await translate(partition, offset, at_most);
                if (found) at_most = offset;
                if (!found) exact = found;
            }
            // Its consumers may have moved to the standby on purpose, so the operator decides.
            if (there.contains(partition) &&
                co_await has_records(partition, {at_most, there.at(partition).offset}))
                warnings.push_back(concat(
                    "group ",
                    group,
                    " skips records of ",
                    partition.to_string(),
                    " unless it has read them at the new primary: it is at offset ",
                    there.at(partition).offset.value,
                    " there. To continue where it was at the old primary, stop its consumers and "
                    "reset it to offset ",
                    offset.value
                ));
            if (!there.contains(partition) || there.at(partition).offset < offset)
                commits[partition] = {offset, kNoLeaderEpoch, committed.metadata};
        }
        if (!commits.empty())
            SEALANE_CO_CHECK(co_await client::set_group_offsets(
                target_, group, kind, std::move(commits), deadline_
            ));
        co_return exact;
    }

 private:
    Task<bool> has_records(TopicPartition partition, client::LogRange range) {
        if (range.from >= range.to) co_return false;
        const auto first = co_await client::first_committed(target_, partition, range, 2s);
        co_return !first || first->has_value();
    }

    // Leaves a safe target offset in `offset` even if it fails. The exact one is then `at_most`, or
    // lower.
    Task<Status> translate(TopicPartition partition, Offset& offset, Offset& at_most) {
        const kafka::MirrorOrigin origin{
            source_.metadata().cluster_id(),
            ids_.at(partition.topic),
            partition.topic,
            partition.partition
        };
        const auto ranges = state_.kept->position_in(origin, ends_.at(partition).topic_id).ranges;
        const Offset wanted = offset;
        offset = failover::translated(ranges, wanted).value_or(Offset(0));
        const auto after =
            std::ranges::upper_bound(ranges, wanted, {}, &kafka::CarriedRange::source);
        if (after == ranges.begin() || after == ranges.end()) co_return Status{};
        at_most = after->target;
        const Offset known = std::prev(after)->source + std::prev(after)->count;
        RecordStream read(source_, partition, known, wanted, client::Isolation::kReadCommitted);
        RecordStream copies(
            target_, partition, offset, after->target, client::Isolation::kReadCommitted
        );
        const Status matched = co_await pass_equal_records(read, copies, offset);
        co_await read.stop();
        co_await copies.stop();
        co_return matched ? matched : fail(matched.error().in(partition.to_string()));
    }

    Task<Status> pass_equal_records(RecordStream& read, RecordStream& copies, Offset& offset)
        const {
        while (true) {
            SEALANE_CO_TRY(auto original, co_await read.next(search_end_));
            if (!original) co_return Status{};
            SEALANE_CO_TRY(const auto copy, co_await copies.next(search_end_));
            if (!copy) co_return Status{};
            original->record.offset = copy->record.offset;
            if (original->record != copy->record)
                co_return fail(
                    ErrorCode::kNotFound,
                    "the logs differ before its offset, after compaction or a failover"
                );
            offset = copy->record.offset + 1;
            if (source_.world().now() >= search_end_)
                co_return fail(ErrorCode::kDeadlineExceeded, "it is too far behind");
        }
    }

    client::ClusterClient& source_;
    client::ClusterClient& target_;
    const LinkStatus& state_;
    Instant deadline_;
    Instant search_end_;
    std::map<TopicPartition, kafka::MirrorLinkEnd> ends_;
    std::map<std::string, Uuid> ids_;
};

Task<Status> commit_all_groups(
    ClusterPool& pool,
    const Link& link,
    const LinkStatus& state,
    std::vector<std::string>& warnings,
    Instant deadline
) {
    // After the rejoin, the source's offsets are copies.
    const auto has_rejoined = co_await follows_target(pool, link, state, deadline);
    if (has_rejoined.value_or(false) || link.groups.include.empty()) co_return Status{};
    SEALANE_CO_TRY(client::ClusterClient* const source, pool.get(link.from.value));
    SEALANE_CO_TRY(client::ClusterClient* const target, pool.get(link.to.value));
    std::set<std::string> topics;
    for (const kafka::MirrorLinkTopic& topic : state.bound) topics.insert(topic.source_topic);
    SEALANE_CO_TRY(
        const auto groups,
        co_await client::groups_of_topics(*source, std::move(topics), is_group_of(link), deadline)
    );
    std::vector<std::string> names;
    for (const auto& [name, group] : groups)
        if (link.groups.selects(name)) names.push_back(name);
    FinalOffsets offsets(*source, *target, state, deadline + kLongestOffsetSearch);
    const auto commit = [&](std::size_t i) -> Task<Status> {
        const client::GroupOfTopics& group = groups.at(names[i]);
        const Status done = co_await offsets.commit(names[i], group.kind, group.offsets, warnings);
        if (!done && done.error().code() == ErrorCode::kUnsupportedVersion)
            warnings.push_back(
                "group " + names[i] + " cannot continue at " + link.to.value + ": " +
                done.error().to_string()
            );
        else if (!done || group.has_members)
            warnings.push_back(
                "group " + names[i] + " may reread records at " + link.to.value + ": " +
                (done ? "it still has members at " + link.from.value : done.error().to_string())
            );
        co_return Status{};
    };
    co_return co_await client::for_each_index(
        pool.world(), names.size(), client::kLongReadsAtOnce, commit
    );
}

}  // namespace

Task<std::vector<std::string>> commit_final_offsets(
    ClusterPool& pool, const Link& link, const LinkStatus& state, Instant deadline
) {
    std::vector<std::string> warnings;
    const Status done = co_await commit_all_groups(pool, link, state, warnings, deadline);
    if (!done)
        warnings.push_back(
            "groups may reread records at " + link.to.value + ": " + done.error().to_string()
        );
    co_return warnings;
}

}  // namespace sealane::topology
