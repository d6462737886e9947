#include "common/link/rejoin.hpp"

#include "common/base/mutants.hpp"
#include "common/client/topic_settings.hpp"
#include "common/config/name_scope.hpp"
#include "common/link/common_ends.hpp"
#include "common/link/fenced_ends.hpp"
#include "common/link/incomplete_copies.hpp"
#include "common/link/link_order.hpp"
#include "common/link/many_partitions.hpp"
#include "common/link/missing_records.hpp"
#include "common/link/rejoin_steps.hpp"
#include "common/runtime/task_group.hpp"

namespace sealane::client {

using failover::RejoinTopic;
using runtime::Task;

namespace {

// A pair's standby gets the far standby's records without a rejoin of its own, and may have become
// the pair's primary since. Such records are no tail.
Task<Status> raise_over_copies(
    ClusterClient& old_primary,
    NewPrimary& new_primary,
    kafka::MirrorLinkEnd& end,
    Offset own_end,
    Duration timeout
) {
    if (own_end <= end.end_offset) co_return Status{};
    std::vector<DigestRange> tail{{end, end.end_offset}};
    tail.front().end.end_offset = own_end;
    ConnectedPrimary own(old_primary);
    SEALANE_CO_TRY(const auto here, co_await own.digests(tail, timeout));
    // The request fails if the new primary lacks the partition.
    const auto there = co_await new_primary.digests(tail, timeout);
    if (there && is_whole_copy(tail.front(), here.front(), there->front())) {
        end.end_offset = own_end;
        end.open_since = kNoOffset;
    }
    co_return Status{};
}

// An old primary that lacks records which it had replicated is from a snapshot. Its logs diverge
// where the snapshot ends, because it may have written since it started. If it has written past
// those records, only the digests show that. Returns where the logs are to be truncated.
Task<Result<LinkEnds>> find_cuts(
    ClusterClient& old_primary,
    NewPrimary& new_primary,
    std::string link,
    RejoinAfter after,
    std::vector<RejoinTopic>& topics,
    const std::map<TopicPartition, Offset>& own_ends,
    Duration timeout
) {
    std::vector<kafka::MirrorLinkEnd*> ends;
    std::vector<kafka::MirrorLinkEnd*> deleted;
    bool is_restored = false;
    for (RejoinTopic& topic : topics) {
        if (topic.action != RejoinTopic::Action::kTruncate && !topic.deletes_at_old()) continue;
        for (kafka::MirrorLinkEnd& end : topic.common) {
            (topic.deletes_at_old() ? deleted : ends).push_back(&end);
            const auto own = own_ends.find({end.topic, end.partition_index});
            if (own == own_ends.end() || own->second >= end.end_offset) continue;
            end.end_offset = own->second;
            if (end.open_since >= end.end_offset) end.open_since = kNoOffset;
            is_restored = true;
        }
    }
    const auto raise = [&](std::size_t i) {
        const Offset own_end = own_ends.at({ends[i]->topic, ends[i]->partition_index});
        return raise_over_copies(old_primary, new_primary, *ends[i], own_end, timeout);
    };
    if (after == RejoinAfter::kFarFailover)
        SEALANE_CO_CHECK(
            co_await for_each_index(old_primary.world(), ends.size(), kShortReadsAtOnce, raise)
        );
    const bool is_pair = after == RejoinAfter::kFarFailover ||
                         std::ranges::any_of(topics, config::is_pair_log, &RejoinTopic::name);
    if (!is_restored && (!is_pair || after == RejoinAfter::kSwitchover)) {
        LinkEnds all;
        for (const kafka::MirrorLinkEnd* end : ends) all.push_back(*end);
        // The link has just copied these logs, and the reverse link checks their last leader
        // epochs.
        const bool is_copied =
            after == RejoinAfter::kSwitchover &&
            std::ranges::all_of(all, [&own_ends](const auto& end) {
                return own_ends.at({end.topic, end.partition_index}) == end.end_offset;
            });
        if (is_copied) co_return all;
        co_return co_await check_common_history(old_primary, new_primary, std::move(all), timeout);
    }
    co_return co_await lower_to_common_ends(
        old_primary,
        new_primary,
        std::move(link),
        std::move(ends),
        std::move(deleted),
        is_restored,
        timeout
    );
}

using LogStarts = std::map<TopicPartition, Offset>;

// A log that is missing from the result may start anywhere.
LogStarts known_starts(const LinkEnds& own_ends) {
    LogStarts starts;
    for (const kafka::MirrorLinkEnd& end : own_ends)
        if (end.start_offset != kNoOffset)
            starts[{end.topic, end.partition_index}] = end.start_offset;
    return starts;
}

bool starts_at_or_before(const LogStarts& starts, const kafka::MirrorLinkEnd& end) {
    const auto start = starts.find({end.topic, end.partition_index});
    return start != starts.end() && start->second <= end.start_offset;
}

// Both clusters of a switchover have had the same settings, so only a last deletion can be missing.
std::vector<kafka::MirrorLinkEnd*> possibly_incomplete(
    LinkEnds& cuts, const LogStarts& starts, RejoinAfter after
) {
    std::vector<kafka::MirrorLinkEnd*> suspects;
    for (kafka::MirrorLinkEnd& cut : cuts)
        if (after != RejoinAfter::kSwitchover || !starts_at_or_before(starts, cut))
            suspects.push_back(&cut);
    return suspects;
}

// Whether the old primary's log may have a record before or after those of the new primary.
bool may_have_more(const kafka::MirrorLinkEnd& common, const LogStarts& starts, Offset own_end) {
    const auto start = starts.find({common.topic, common.partition_index});
    return own_end != common.end_offset || start == starts.end() ||
           common.start_offset == kNoOffset || start->second < common.start_offset;
}

// The old primary has records of a later time as the primary, which the plan does not salvage.
Status check_no_later_failover(
    const kafka::MirrorLinksResponse::Fence& fence, const SalvagedFailover& planned
) {
    if (fence.authority_epoch <= planned.authority_epoch) return {};
    return fail(
        ErrorCode::kFencedStateEpoch, "the primary has changed again meanwhile; rerun the command"
    );
}

const RejoinTopic* unfenced_topic(
    const kafka::MirrorLinksResponse::Fence& fence, const RejoinComparison& plan
) {
    std::set<Uuid> fenced;
    for (const kafka::MirrorLinkTopic& topic : fence.topics) fenced.insert(topic.source_topic_id);
    for (const RejoinTopic& topic : plan.topics)
        if (topic.action != RejoinTopic::Action::kLeave && !fenced.contains(topic.at_old.id))
            return &topic;
    return nullptr;
}

Offset takeover_offset(const failover::SharedTopics& shared, const SalvagePart& part) {
    const auto topic = shared.find(part.partition.topic);
    if (topic == shared.end() || topic->second.old_id != part.topic_id) return Offset(0);
    const auto end = topic->second.ends.find(part.partition.partition);
    return end == topic->second.ends.end() ? Offset(0) : end->second.end_offset;
}

}  // namespace

Task<Result<RejoinComparison>> Rejoin::compare(
    std::vector<kafka::MirrorLinkTopic> fenced, Exclusion exclude, RejoinAfter after
) {
    // When this returns, the old primary acknowledges nothing, and its transactions have ended.
    FencedTopics asked{order_.failover.link, order_.failover.authority_epoch, fenced};
    Result<failover::TopicShapes> at_new;
    runtime::TaskGroup beside(old_.world());
    beside.spawn([&]() -> Task<void> { at_new = co_await new_.topics(deadline()); });
    const auto own_ends = co_await fenced_ends(old_, std::move(asked), deadline());
    co_await beside.join();
    if (!own_ends) co_return fail(own_ends.error().in("the old primary"));
    SEALANE_CO_CHECK(at_new);
    const LogStarts starts = known_starts(*own_ends);
    failover::TopicShapes at_old;
    std::map<TopicPartition, Offset> ends;
    for (const kafka::MirrorLinkEnd& end : *own_ends) {
        ++at_old[end.topic].partitions;
        ends[{end.topic, end.partition_index}] = end.end_offset;
    }
    for (kafka::MirrorLinkTopic& topic : fenced) {
        topic.target_topic = topic.source_topic;
        if (at_old.contains(topic.source_topic))
            at_old[topic.source_topic].id = topic.source_topic_id;
    }
    RejoinComparison plan;
    plan.topics = failover::plan_rejoin_topics(
        at_old,
        *at_new,
        order_.shared,
        [this](const std::string& name) {
            return order_.replicates(name) || config::is_pair_log(name);
        }
    );
    plan.old_ends = ends;
    if (!order_.has_kafka) {
        SEALANE_CO_TRY(
            plan.cuts,
            co_await find_cuts(old_, new_, order_.failover.link, after, plan.topics, ends, timeout_)
        );
    }
    if (order_.follows_log_start)
        SEALANE_CO_CHECK(co_await mark_incomplete_copies(
            old_, new_, possibly_incomplete(plan.cuts, starts, after), timeout_
        ));
    // The tails of topics that do not rejoin are kept too: the link forgets where they begin.
    LinkEnds searched;
    for (const RejoinTopic& topic : plan.topics) {
        const bool is_truncated = topic.action == RejoinTopic::Action::kTruncate;
        for (kafka::MirrorLinkEnd end : topic.common) {
            if (topic.action != RejoinTopic::Action::kLeave) plan.common.push_back(end);
            if (!is_truncated || !order_.follows_log_start) end.start_offset = Offset(0);
            if (order_.has_kafka ||
                may_have_more(end, starts, ends.at({end.topic, end.partition_index})))
                searched.push_back(std::move(end));
        }
    }
    plan.cuts_nothing = std::ranges::all_of(plan.cuts, [&ends](const kafka::MirrorLinkEnd& cut) {
        return ends[{cut.topic, cut.partition_index}] == cut.end_offset;
    });
    if (!plan.cuts_nothing) SEALANE_CO_CHECK(co_await idle_groups(old_, plan.common, deadline()));
    SEALANE_CO_TRY(
        plan.parts,
        co_await find_missing_records(old_, new_, std::move(searched), std::move(fenced), timeout_)
    );
    if (exclude) SEALANE_CO_CHECK(co_await exclude(plan.parts));
    // A switchover has no report that the rejoin could have to correct.
    if (after != RejoinAfter::kSwitchover || !plan.parts.empty())
        SEALANE_CO_CHECK(co_await count_parts(plan));
    co_return plan;
}

Task<Result<kafka::MirrorLinksResponse::Fence>> Rejoin::read_fence() {
    kafka::MirrorLinksRequest request;
    request.link_name = order_.failover.link;
    SEALANE_CO_TRY(
        const auto links, co_await send_link_request(old_, std::move(request), deadline())
    );
    co_return links.fences.empty() ? kafka::MirrorLinksResponse::Fence{} : links.fences.front();
}

// Also drops the parts that hold only transaction markers and aborted records.
Task<Status> Rejoin::count_parts(RejoinComparison& plan) {
    SEALANE_CO_TRY(const auto fence, co_await read_fence());
    if (!fence.synchronous.include.empty() &&
        fence.authority_epoch == order_.failover.authority_epoch) {
        plan.missing_records = 0;
        plan.was_alone = fence.was_alone;
    }
    // With other coordinator logs, the old primary has had another standby, or none.
    const bool has_other_history = std::ranges::any_of(plan.topics, [](const RejoinTopic& topic) {
        return config::is_pair_log(topic.name) && topic.action == RejoinTopic::Action::kReplace;
    });
    std::set<TopicPartition> empty;
    const auto count = [&](const SalvagePart& part) -> Task<Status> {
        SEALANE_CO_TRY(
            const auto any, co_await count_missing_records(old_, part, part.to, timeout_, 1)
        );
        if (any == 0) empty.insert(part.partition);
        if (any == 0 || !plan.missing_records) co_return Status{};
        // A primary that waited for its standby has acknowledged nothing of a synchronous tail.
        const bool counts_tail = (fence.was_alone || has_other_history) &&
                                 config::patterns_select(fence.synchronous, part.partition.topic);
        // The new primary should have had every record below the offset at which it took over.
        const Offset taken_at = order_.has_kafka ? part.from : takeover_offset(order_.shared, part);
        const Offset end = counts_tail ? part.to : std::max(part.from, std::min(taken_at, part.to));
        SEALANE_CO_TRY(
            const auto records, co_await count_missing_records(old_, part, end, timeout_)
        );
        *plan.missing_records += records;
        co_return Status{};
    };
    SEALANE_CO_CHECK(co_await for_each_part(old_.world(), plan.parts, count));
    std::erase_if(plan.parts, [&empty](const auto& part) {
        return empty.contains(part.partition);
    });
    co_return Status{};
}

Task<Result<std::int64_t>> Rejoin::save(
    const RejoinComparison& plan, std::optional<SalvagedFailover> kept_as
) {
    if (!plan.cuts_nothing) SEALANE_CO_CHECK(co_await check_still_fenced(plan));
    SEALANE_CO_CHECK(co_await lower_groups(plan));
    SEALANE_CO_TRY(
        const std::int64_t salvaged,
        co_await keep_salvage(old_, kept_as.value_or(order_.failover), plan.parts, timeout_)
    );
    const auto differs = [](const RejoinTopic& topic) {
        return topic.deletes_at_old() || topic.grows_at_new();
    };
    if (std::ranges::any_of(plan.topics, differs))
        SEALANE_CO_CHECK(co_await check_still_fenced(plan));
    for (const RejoinTopic& topic : plan.topics) {
        if (topic.action != RejoinTopic::Action::kCreate && !topic.grows_at_new()) continue;
        const Status added = co_await add_to_new_primary(topic);
        if (!added) co_return fail(added.error().in(topic.name));
    }
    // A rerun could not count the records of a topic that is deleted below.
    if (plan.missing_records || order_.is_unattended) {
        NewPrimary::Finding finding{
            order_.failover.link,
            order_.failover.authority_epoch,
            plan.missing_records.value_or(-1),
            plan.was_alone
        };
        SEALANE_CO_CHECK(co_await new_.report(std::move(finding), deadline()));
    }
    for (const RejoinTopic& topic : plan.topics) {
        if (!topic.deletes_at_old()) continue;
        const Status removed = co_await (
            order_.standby_epoch ? remove_from_standby(topic) : remove_from_old_primary(topic.name)
        );
        if (!removed) co_return fail(removed.error().in(topic.name));
    }
    co_return salvaged;
}

// The old primary may have taken over again while the operator read the plan.
Task<Status> Rejoin::check_still_fenced(const RejoinComparison& plan) {
    if (order_.standby_epoch) {
        const kafka::MirrorLinksRequest request{order_.reverse_link, ""};
        SEALANE_CO_TRY(const auto now, co_await send_link_request(old_, request, deadline()));
        if (!now.links.empty() && now.links.front().epoch == order_.standby_epoch)
            co_return Status{};
        co_return fail(
            ErrorCode::kFencedStateEpoch, "the link has changed meanwhile; rerun the command"
        );
    }
    SEALANE_CO_TRY(const auto fence, co_await read_fence());
    SEALANE_CO_CHECK(check_no_later_failover(fence, order_.failover));
    if (const RejoinTopic* topic = unfenced_topic(fence, plan))
        co_return fail(
            ErrorCode::kInvalidRequest,
            topic->name +
                " is not fenced at the old primary, so nothing is changed there; see: sealane "
                "status"
        );
    co_return Status{};
}

Task<Status> Rejoin::lower_groups(const RejoinComparison& plan) {
    if (plan.cuts_nothing || SEALANE_MUTANT("groups-above-cut")) co_return Status{};
    co_return co_await set_groups_back(old_, plan.common, deadline());
}

Task<Status> Rejoin::add_to_new_primary(const RejoinTopic& topic) {
    Admin admin(old_);
    ConfigResource resource;
    resource.name = topic.name;
    SEALANE_CO_TRY(const auto all, co_await admin.describe_configs(resource, deadline()));
    std::vector<std::string> keys;
    // Replication throttles name brokers of the old primary.
    for (const auto& [key, entry] : all)
        if (!key.ends_with(".throttled.replicas")) keys.push_back(key);
    SEALANE_CO_TRY(
        auto settings, co_await read_topic_settings(old_, {topic.name}, keys, deadline())
    );
    NewTopic wanted{topic.name, topic.at_old.partitions, -1, {}};
    for (const auto& [key, setting] : settings[topic.name])
        if (setting.own) wanted.configs[key] = setting.value;
    co_return co_await new_.ensure_topic(std::move(wanted), deadline());
}

// The reverse link then replicates the new primary's topic of that name, if there is one.
Task<Status> Rejoin::remove_from_old_primary(std::string topic) {
    if (order_.is_unattended) {
        kafka::AlterMirrorLinkRequest request;
        request.operation = kafka::kLinkSetAside;
        request.topics.push_back({topic, Uuid{}, topic});
        co_return co_await alter_reverse_link(std::move(request));
    }
    Admin admin(old_);
    const Status deleted = co_await admin.delete_topic(std::move(topic), deadline());
    const bool is_gone = !deleted && deleted.error().code() == ErrorCode::kUnknownTopicOrPartition;
    co_return is_gone ? Status{} : deleted;
}

Task<Status> Rejoin::remove_from_standby(const RejoinTopic& topic) {
    kafka::AlterMirrorLinkRequest request;
    request.operation = kafka::kLinkSetAsideDeleted;
    for (const kafka::MirrorLinkTopic& bound : order_.failover.topics)
        if (bound.target_topic == topic.name) request.topics.push_back(bound);
    if (request.topics.empty()) {
        request.operation = kafka::kLinkSetAside;
        request.topics.push_back({topic.name, topic.at_old.id, topic.name});
    }
    const Status removed = co_await alter_reverse_link(std::move(request));
    if (removed) co_return removed;
    // The mirror may have been first to replace the copy of a topic that was just created.
    ConnectedPrimary own(old_);
    SEALANE_CO_TRY(auto present, co_await own.topics(deadline()));
    co_return present[topic.name].id == topic.at_old.id ? removed : Status{};
}

Task<Status> Rejoin::truncate(const RejoinComparison& plan) {
    kafka::AlterMirrorLinkRequest request;
    request.operation = order_.standby_epoch ? kafka::kLinkTruncateCopies : kafka::kLinkRejoin;
    request.ends = plan.cuts;
    // Since the comparison, compaction may have dropped common records in favour of newer ones that
    // are truncated now. Such a partition is copied whole.
    if (!plan.cuts_nothing && !order_.has_kafka) {
        SEALANE_CO_TRY(
            request.ends, co_await check_common_history(old_, new_, plan.cuts, timeout_)
        );
    }
    failover::TopicShapes truncated;
    for (const RejoinTopic& topic : plan.topics) {
        if (topic.action != RejoinTopic::Action::kTruncate) continue;
        request.topics.push_back({topic.name, topic.at_new.id, topic.name});
        truncated[topic.name] = topic.at_new;
    }
    Result<kafka::MirrorLinksResponse::Fence> fence;
    runtime::TaskGroup beside(old_.world());
    if (!order_.standby_epoch && !order_.is_unattended)
        beside.spawn([&]() -> Task<void> { fence = co_await read_fence(); });
    const auto newest = co_await new_.newest_epoch(std::move(truncated), deadline());
    co_await beside.join();
    SEALANE_CO_TRY(request.source_epoch, newest);
    SEALANE_CO_CHECK(fence);
    SEALANE_CO_CHECK(check_no_later_failover(*fence, order_.failover));
    // The old primary then refuses the request if it was fenced again since this reading.
    if (!order_.has_kafka && unfenced_topic(*fence, plan) == nullptr)
        request.authority_epoch = fence->authority_epoch;
    SEALANE_CO_CHECK(co_await alter_reverse_link(std::move(request)));
    // A group may have committed meanwhile.
    co_return co_await lower_groups(plan);
}

Task<Status> Rejoin::alter_reverse_link(kafka::AlterMirrorLinkRequest request) {
    request.link_name = order_.reverse_link;
    request.expected_epoch = order_.standby_epoch.value_or(-1);
    // A mirror may have been suspended since it made the plan.
    if (order_.is_unattended) request.authority_epoch = order_.failover.authority_epoch;
    SEALANE_CO_CHECK(co_await send_link_order(old_, std::move(request), deadline()));
    co_return Status{};
}

}  // namespace sealane::client
