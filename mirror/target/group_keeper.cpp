#include "mirror/target/group_keeper.hpp"

#include "common/base/coverage_marks.hpp"
#include "common/base/mutants.hpp"
#include "common/base/text.hpp"
#include "common/client/admin.hpp"
#include "common/client/group_request.hpp"
#include "common/config/name_scope.hpp"
#include "common/config/pair_logs.hpp"
#include "common/kafka/messages/link_mark.hpp"
#include "common/kafka/messages/pair.hpp"
#include "common/runtime/at_once.hpp"
#include "mirror/link/changed_names.hpp"
#include "mirror/link/far_link.hpp"

#include <algorithm>
#include <ranges>
#include <set>
#include <utility>

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr int kAllEvery = 5;  // rounds
constexpr std::size_t kGroupsAtOnce = 100;

bool is_final_refusal(const Error& error) {
    return is_wire_code(error.code()) && !is_retriable(error.code());
}

bool is_refused_for_members(const Error& error) {
    const ErrorCode code = error.code();
    return code == ErrorCode::kUnknownMemberId || code == ErrorCode::kIllegalGeneration ||
           code == ErrorCode::kRebalanceInProgress || code == ErrorCode::kGroupSubscribedToTopic ||
           code == ErrorCode::kNonEmptyGroup;
}

void forget_error(GroupStatus& status) {
    status.trouble.clear();
    status.failure.clear();
    status.is_held_back = false;
}

GroupSync::Upstream upstream_in(const Groups::Upstream& told) {
    return {told.topic_id, told.committed, told.offset};
}

// Whether all brokers keep the offsets of the standby's own consumers when a mirror deletes them.
// Those of an earlier version do not.
Task<Result<bool>> keeps_local_offsets(HalfContext& context, Instant deadline) {
    const kafka::DescribePairRequest request{
        .pair = context.half.pair, .poll = {kafka::kPollBroker}
    };
    const std::vector<BrokerId> brokers = context.cluster.metadata().broker_ids();
    for (const BrokerId broker : brokers) {
        const auto response =
            co_await context.cluster.send_to(broker, client::Lane::kControl, request, deadline);
        if (!response && response.error().code() != ErrorCode::kUnsupportedVersion)
            co_return fail(response.error());
        if (!response || response->pending.metadata_offset < 0) co_return false;
    }
    co_return true;
}

client::GroupObstacle one_way_obstacle(const std::string& group, const std::string& target) {
    const std::string_view why =
        "because its start offsets can be replicated in only one direction";
    return {true, concat("share group ", group, " cannot continue at ", target, ", ", why)};
}

}  // namespace

GroupKeeper::GroupKeeper(LinkBoard& board)
    : board_(board),
      filter_(board.context.half.groups_include, board.context.half.groups_exclude),
      sync_(board.context.half.link),
      journal_(board) {}

void GroupKeeper::forget_source() {
    sync_ = GroupSync(board_.context.half.link);
    sibling_commits_.forget_source();
    journal_.forget();
    settings_.forget_source();
    types_.clear();
    both_ways_.clear();
    // A group that was deleted meanwhile is never reported again, so nothing else would end its
    // error. The names stay until the first report, because replicated ACLs depend on them.
    for (auto& [group, status] : status_)
        status = {status.group, status.target_group, status.offsets, ""};
    awaits_report_ = true;
}

// Several maps have the group's name as their key, and each commit has it twice.
std::size_t GroupKeeper::memory_for(const Groups::Group& group) {
    const std::size_t commits =
        group.offsets.size() + group.start_offsets.size() + group.upstream.size();
    return sizeof(GroupStatus) + 8 * group.name.size() + 2 * memory_of(group) +
           commits * (sizeof(GroupSync::Committed) + 2 * group.name.size());
}

Status GroupKeeper::on_groups(const Groups& groups) {
    if (std::exchange(awaits_report_, false)) at_source_.clear();
    settings_.on_report(groups.settings);
    for (const Groups::Group& group : groups.groups) {
        // An older source may report them. The standby would refuse them until each round times
        // out.
        const auto key = config::PairKey::parse(group.name);
        if (key && key->pair == board_.context.half.pair) continue;
        if (!filter_.takes(group.name)) continue;
        const std::size_t bytes = memory_for(group);
        SEALANE_CHECK(budget_.charge(group.name, bytes));
        GroupStatus& status = status_[group.name];
        status.group = group.name;
        status.target_group = target_group(group.name);
        both_ways_.erase(group.name);
        if (group.both_ways && !group.start_offsets.empty()) both_ways_.insert(group.name);
        if (group.type.empty()) {
            types_.erase(group.name);
            status.obstacle.clear();
            status.loses_position = false;
        } else if (types_.insert_or_assign(group.name, client::classify_group(group.type)).second) {
            has_new_type_ = true;
        }
        if (group.offsets.empty() && group.start_offsets.empty() && group.upstream.empty() &&
            kind_of(group.name) != client::GroupKind::kUnknown) {
            at_source_.erase(status.target_group);
            forget_error(status);
            status.reread = 0;
        } else {
            at_source_.insert(status.target_group);
        }
        std::vector<GroupSync::Committed> commits = commits_of(group);
        if (is_sibling()) {
            const std::size_t earlier = sibling_commits_.on_report(group.name, std::move(commits));
            SEALANE_CHECK(budget_.charge(group.name, bytes + 2 * earlier));
            commits = sibling_commits_.at_target(group.name);
        } else if (!group.has_members) {
            // Otherwise the two links would restore an abandoned or deleted group forever.
            std::erase_if(commits, [](const auto& one) { return one.is_echo; });
        }
        sync_.on_source(group.name, commits);
    }
    return {};
}

std::vector<GroupSync::Committed> GroupKeeper::commits_of(const Groups::Group& group) const {
    const HalfConfig& half = board_.context.half;
    std::map<TopicPartition, const Groups::Upstream*> upstream;
    for (const Groups::Upstream& one : group.upstream) {
        const Groups::Upstream*& furthest = upstream[{one.topic, one.partition}];
        if (furthest == nullptr || furthest->offset < one.offset) furthest = &one;
    }
    std::vector<GroupSync::Committed> commits;
    std::set<TopicPartition> replicated;
    const bool is_share = kind_of(group.name) == client::GroupKind::kShare;
    for (const Groups::Offsets& one : is_share ? group.start_offsets : group.offsets) {
        GroupSync::Committed& commit = commits.emplace_back();
        commit.which = {group.name, {one.topic, one.partition}};
        commit.offset = one.offset;
        commit.metadata = one.metadata;
        commit.is_echo = one.is_echo;
        commit.has_members = group.has_members;
        if (one.has_roots) commit.roots = one.roots;
        const auto both = upstream.find({half.target_topic_of(one.topic), one.partition});
        if (both == upstream.end()) continue;
        replicated.insert(both->first);
        commit.upstream = upstream_in(*both->second);
        commit.is_echo = one.is_echo && both->second->is_echo;
    }
    if (!group.both_ways || !half.group_prefix.empty() || half.kind != LinkKind::kAggregate)
        return commits;
    for (const auto& [partition, one] : upstream) {
        if (replicated.contains(partition)) continue;
        const GroupPartition which{group.name, partition, true};
        commits.push_back({which, one->committed, "", upstream_in(*one), one->is_echo});
    }
    return commits;
}

std::string GroupKeeper::target_group(const std::string& group) const {
    return board_.context.half.group_prefix + group;
}

std::optional<TopicPartition> GroupKeeper::target_of(const GroupSync::Committed& one) const {
    if (one.upstream && one.upstream->offset < Offset(0)) return std::nullopt;
    const TopicPartition& source = one.which.source;
    if (one.which.is_upstream) return source;
    if (is_sibling()) {
        if (!sibling_topics_.takes(source.topic)) return std::nullopt;
        return TopicPartition{board_.context.half.target_topic_of(source.topic), source.partition};
    }
    const auto carried = board_.copies.find({source.topic, source.partition});
    if (carried == board_.copies.end() || one.offset < carried->second.others_end)
        return std::nullopt;
    return TopicPartition{carried->second.target_topic, source.partition};
}

JournalKey GroupKeeper::journal_key(const Compared& one) const {
    const GroupPartition& which = one.source.which;
    const std::string source = which.is_upstream ? "" : which.source.topic;
    return {target_group(which.group), one.target.topic, one.target.partition, source};
}

Task<void> GroupKeeper::follow() {
    // Groups that have expired or were deleted at the source leave the status.
    std::erase_if(status_, [this](const auto& entry) {
        const std::string group = target_group(entry.first);
        if (at_source_.contains(group)) return false;
        board_.context.cluster.forget_coordinator(group);
        types_.erase(entry.first);
        both_ways_.erase(entry.first);
        budget_.release(entry.first);
        return true;
    });
    if (!board_.running() || filter_.takes_nothing()) co_return;
    const bool all = round_++ % kAllEvery == 0;
    {
        const auto turn = co_await round_lock_.take();
        if (is_aggregate()) co_await journal_.open();
        const HalfConfig& half = board_.context.half;
        if ((is_failback_link(half) || !half.far_pair.empty()) && !board_.copies.empty())
            co_await add_groups_of_pair();
        if (is_sibling()) {
            const auto changed = co_await sibling_commits_.refresh(board_.context.cluster, all);
            for (const std::string& group : changed)
                sync_.on_source(group, sibling_commits_.at_target(group));
        }
        co_await find_obstacles();
        co_await follow_groups(sync_.groups(all ? GroupSync::Which::kAll : GroupSync::Which::kMoved)
        );
    }
    // Commits that wait for a synchronous standby do not wait for this.
    if (std::exchange(has_new_type_, false) || all || settings_.has_new_report())
        co_await follow_settings();
}

client::GroupKind GroupKeeper::kind_of(const std::string& group) const {
    // add_groups_of_pair() adds a group once more, under the name that the target's pair has for
    // it.
    const auto of_pair = config::PairKey::parse(group);
    const auto found =
        types_.find(of_pair && !types_.contains(group) ? std::string(of_pair->key) : group);
    return found == types_.end() ? client::GroupKind::kConsumer : found->second.kind;
}

bool GroupKeeper::reads_copies(const std::string& group) const {
    if (kind_of(group) == client::GroupKind::kUnknown) return !board_.copies.empty();
    return std::ranges::any_of(sync_.committed(group), [this](const auto& one) {
        return target_of(one).has_value();
    });
}

Task<void> GroupKeeper::find_obstacles() {
    if (types_.empty()) co_return;
    client::Admin admin(board_.context.cluster);
    const auto served = co_await admin.api_versions(std::nullopt, board_.world().now() + kPatience);
    const std::string& target = board_.context.half.cluster;
    for (const auto& [group, type] : types_) {
        const auto status = status_.find(group);
        // A start offset has no place for the origin that keeps a commit from travelling back.
        const bool would_return =
            type.kind == client::GroupKind::kShare && (is_sibling() || both_ways_.contains(group));
        if (status == status_.end() || (!served && !would_return)) continue;
        auto obstacle = would_return ? one_way_obstacle(group, target)
                                     : client::obstacle_for_group(group, type, target, *served);
        if (!reads_copies(group)) obstacle.reset();
        status->second.obstacle = obstacle ? obstacle->text : "";
        status->second.loses_position = obstacle && obstacle->loses_position;
    }
}

Task<void> GroupKeeper::follow_settings() {
    GroupSettingsKeeper::Readers readers;
    for (const auto& [group, status] : status_)
        if (!status.loses_position && !config::PairKey::parse(group) && reads_copies(group))
            readers.emplace(group, kind_of(group));
    return settings_.follow(std::move(readers));
}

// A pair's coordinator reads the cluster's offsets only for a group that it does not have yet.
Task<void> GroupKeeper::add_groups_of_pair() {
    client::Admin admin(board_.context.cluster);
    const auto listed = co_await admin.list_groups(board_.world().now() + kPatience);
    if (!listed) co_return;
    for (const auto& group : *listed) {
        const auto key = config::PairKey::parse(group.group_id);
        const std::string& own = board_.context.half.far_pair;
        if (!key || (!own.empty() && key->pair != own)) continue;
        std::vector<GroupSync::Committed> commits = sync_.committed(std::string(key->key));
        for (GroupSync::Committed& commit : commits) commit.which.group = group.group_id;
        sync_.on_source(group.group_id, commits);
        if (commits.empty()) {
            at_source_.erase(group.group_id);
            continue;
        }
        at_source_.insert(group.group_id);
        GroupStatus& status = status_[group.group_id];
        status.group = status.target_group = group.group_id;
    }
}

Task<Status> GroupKeeper::confirm(const Changes& frame) {
    const ChangedNames committed(frame, kafka::kOffsetsCommitted);
    const ChangedNames deleted(frame, kafka::kOffsetsDeleted);
    if (committed.empty() && deleted.empty()) co_return Status{};
    const auto turn = co_await round_lock_.take();
    SEALANE_CO_CHECK(co_await follow_deletions(frame));
    std::vector<std::string> groups(committed.names.begin(), committed.names.end());
    // A standby that joins may have lost offsets that it once had.
    const bool joins = is_join(frame);
    if (committed.is_all)
        groups = sync_.groups(joins ? GroupSync::Which::kAll : GroupSync::Which::kMoved);
    const auto is_synchronous = [&](const GroupSync::Committed& one) {
        const auto topic = board_.topics.find(one.which.source.topic);
        // A stopped topic has no copy to which its offsets would apply.
        if (topic != board_.topics.end() && topic->second.cause) return false;
        return config::makes_synchronous(frame.synchronous, one.which.source.topic);
    };
    const Error unplaced(
        ErrorCode::kBusy, "the standby does not serve a partition of the group yet"
    );
    for (const std::string& group : groups)
        for (const GroupSync::Committed& one : sync_.committed(group))
            if (is_synchronous(one) && !target_of(one)) co_return fail(unplaced.in(group));
    co_await follow_groups(std::move(groups));
    for (const auto& [group, offsets] : compared_)
        for (const Compared& one : offsets)
            if (is_synchronous(one.source) && (!one.has_position || !board_.running()))
                co_return fail(unplaced.in(group));
    co_return round_status_;
}

// A pair's groups have the same names on both clusters.
Task<Status> GroupKeeper::follow_deletions(const Changes& frame) {
    const ChangedNames deleted(frame, kafka::kOffsetsDeleted);
    std::set<std::string> groups = deleted.names;
    client::ClusterClient& cluster = board_.context.cluster;
    const Instant deadline = board_.world().now() + kPatience;
    if (is_join(frame)) {
        client::Admin admin(cluster);
        SEALANE_CO_TRY(const auto listed, co_await admin.list_groups(deadline));
        for (const auto& group : listed)
            if (!config::PairKey::parse(group.group_id)) groups.insert(group.group_id);
    }
    std::erase_if(groups, [this](const std::string& group) { return !filter_.takes(group); });
    if (groups.empty()) co_return Status{};
    bool deletes_all = !is_join(frame);
    if (!deletes_all) {
        SEALANE_CO_TRY(deletes_all, co_await keeps_local_offsets(board_.context, deadline));
    }
    auto committed =
        co_await client::fetch_all_committed(cluster, {groups.begin(), groups.end()}, deadline);
    for (auto& [group, offsets] : committed) {
        if (!offsets) co_return fail(offsets.error().in("group " + group));
        if (!deletes_all)
            std::erase_if(*offsets, [](const auto& one) {
                return !is_link_mark(one.second.metadata);
            });
        SEALANE_CO_CHECK(co_await follow_deletion(group, *std::move(offsets)));
    }
    co_return Status{};
}

Task<Status> GroupKeeper::follow_deletion(std::string group, client::GroupOffsets there) {
    client::ClusterClient& cluster = board_.context.cluster;
    const Instant deadline = board_.world().now() + kPatience;
    for (const GroupSync::Committed& kept : sync_.committed(group)) there.erase(kept.which.source);
    std::vector<TopicPartition> deleted;
    for (const auto& [partition, commit] : there)
        if (board_.topics.contains(partition.topic)) deleted.push_back(partition);
    if (deleted.empty()) co_return Status{};
    client::Admin admin(cluster);
    const Status done =
        co_await admin.delete_group_offsets(target_group(group), std::move(deleted), deadline);
    if (done || !is_final_refusal(done.error())) co_return done;
    note_error(group, done.error());
    co_return Status{};
}

void GroupKeeper::note_error(const std::string& group, const Error& error) {
    GroupStatus& status = status_[group];
    status.trouble = error.to_string();
    status.is_held_back = is_refused_for_members(error);
    status.failure.note(error, board_.world().now());
    if (status.is_held_back) status.failure.clear();
    if (!is_final_refusal(error)) round_status_ = fail(error.in("group " + group));
}

Task<void> GroupKeeper::follow_groups(std::vector<std::string> groups) {
    sync_.set_source_decides(board_.target_was_primary() || board_.confirms);
    compared_.clear();
    unplaced_.clear();
    round_status_ = {};
    coordinators_.clear();
    co_await read_target(std::move(groups));
    co_await (is_sibling() ? find_sibling_places() : find_places());
    if (!board_.running()) co_return;
    std::vector<std::string> read;
    for (auto& [group, offsets] : compared_) {
        read.push_back(group);
        for (Compared& one : offsets) decide(one);
    }
    co_await journal_.flush();
    co_await runtime::for_each_at_once<std::string>(
        board_.world(),
        read,
        [this](std::string group) { return write(std::move(group)); },
        kGroupsAtOnce
    );
    for (const std::string& group : read) count_reread(group);
    for (const auto& [group, error] : unplaced_) note_error(group, error);
    journal_.expire(at_source_);
    co_await journal_.flush();
}

Task<void> GroupKeeper::connect_to_coordinators(std::map<std::string, std::string>& by_target) {
    if (by_target.empty()) co_return;
    client::ClusterClient& cluster = board_.context.cluster;
    const Instant deadline = board_.world().now() + kPatience;
    const auto names = std::views::keys(by_target);
    std::vector<std::string> targets(names.begin(), names.end());
    co_await cluster.find_coordinators(targets, deadline);
    const auto connect = [&](std::string target) -> Task<void> {
        auto open = co_await client::connect_to_coordinator(cluster, target, deadline);
        const std::string& group = by_target.at(target);
        if (open) {
            coordinators_[group] = *std::move(open);
            co_return;
        }
        note_error(group, open.error());
        compared_.erase(group);
        by_target.erase(target);
    };
    co_await runtime::for_each_at_once<std::string>(
        board_.world(), std::move(targets), connect, kGroupsAtOnce
    );
}

Task<void> GroupKeeper::read_target(std::vector<std::string> groups) {
    std::map<std::string, std::string> by_target;
    for (std::string& group : groups) {
        std::vector<Compared> offsets;
        for (GroupSync::Committed& one : sync_.committed(group))
            if (auto target = target_of(one))
                offsets.push_back({std::move(one), *std::move(target)});
        if (offsets.empty() || status_[group].loses_position) {
            forget_error(status_[group]);
            status_[group].reread = 0;
            continue;
        }
        by_target.emplace(target_group(group), group);
        compared_.emplace(std::move(group), std::move(offsets));
    }
    if (is_aggregate() && board_.foreign == nullptr) co_await connect_to_coordinators(by_target);
    std::vector<std::string> asked;
    client::GroupTypes types;
    for (const auto& [target, group] : by_target) {
        asked.push_back(target);
        types.emplace(target, client::GroupType{kind_of(group)});
    }
    const auto committed = co_await client::fetch_group_offsets(
        board_.context.cluster,
        std::move(asked),
        std::move(types),
        client::UnsetStart::kOmit,
        board_.world().now() + kPatience
    );
    for (const auto& [target, offsets] : committed) {
        const std::string& group = by_target.at(target);
        if (!offsets) {
            note_error(group, offsets.error());
            compared_.erase(group);
            continue;
        }
        for (Compared& one : compared_.at(group))
            if (const auto found = offsets->find(one.target); found != offsets->end())
                one.there = {
                    found->second.offset, found->second.leader_epoch, found->second.metadata
                };
    }
}

void GroupKeeper::decide(Compared& one) {
    if (!one.place) return;
    if (!is_aggregate()) {
        // A later report may have arrived during the round, and must keep its group among the moved
        // ones.
        if (!sync_.is_current(one.source)) one.place->arrived = false;
        // The primary only has a copy of what this group committed here, and the group has read on.
        const bool is_own_copy =
            board_.confirms && one.source.metadata.starts_with(
                                   concat(kafka::kLinkMark, board_.context.half.cluster, "->")
                               );
        if (is_own_copy && one.there && !is_link_mark(one.there->metadata) &&
            one.there->offset > one.place->offset)
            one.place->only_first = true;
        one.commit = sync_.decide(one.source.which, one.there, *one.place);
        return;
    }
    one.commit = journal_.decide(journal_key(one), one.source, one.there, *one.place);
    if (one.commit) SEALANE_MARK("group-offset-translated");
    if (!one.commit && one.place->arrived) sync_.on_settled(one.source);
}

void GroupKeeper::count_reread(const std::string& group) {
    GroupStatus& status = status_[group];
    std::int64_t sum = 0;
    bool is_complete = true;
    for (const Compared& one : compared_.at(group)) {
        is_complete = is_complete && one.place;
        if (!one.place || one.source.is_echo) continue;
        const Offset before = one.there ? one.there->offset : Offset(0);
        const Offset now = status.trouble.empty() ? one.commit.value_or(before) : before;
        if (one.reread_from.contains(now)) sum += one.reread_from.at(now);
        const std::int64_t most = now < before ? INT64_MAX : one.read_after_there;
        sum += std::max<std::int64_t>(0, std::min(one.read_end - now, most));
    }
    status.reread = is_complete ? sum : std::max(sum, status.reread);
}

Task<void> GroupKeeper::write(std::string group) {
    const std::vector<Compared>& offsets = compared_.at(group);
    std::map<TopicPartition, client::CommittedOffset> commits;
    // Of several source topics in one target topic, the one that is furthest behind decides.
    for (const Compared& one : offsets)
        if (one.commit &&
            (!commits.contains(one.target) || *one.commit < commits.at(one.target).offset))
            commits[one.target] = {*one.commit, kNoLeaderEpoch, sync_.metadata_for(one.source)};
    if (commits.empty() && !unplaced_.contains(group)) forget_error(status_[group]);
    // The kind of a group that was deleted during the round is no longer known.
    if (commits.empty() || !board_.running() || !at_source_.contains(target_group(group)))
        co_return;
    const auto& coordinator = coordinators_[group];
    if (coordinator && !coordinator->is_open()) SEALANE_MARK("translation-outlives-connection");
    const auto commit = [&] {
        return client::set_group_offsets(
            board_.context.cluster,
            target_group(group),
            kind_of(group),
            commits,
            board_.world().now() + kPatience,
            SEALANE_MUTANT("commit-reaches-restored-target") ? nullptr : coordinator
        );
    };
    Status done = co_await commit();
    if (!done && is_sibling() && is_refused_for_members(done.error()) &&
        co_await remove_early_members(group))
        done = co_await commit();
    GroupStatus& status = status_[group];
    if (!done) {
        // Members at the target own its offsets: they are left alone until the group is empty.
        note_error(group, done.error());
        co_return;
    }
    if (!unplaced_.contains(group)) forget_error(status);
    for (const Compared& one : offsets) {
        if (!one.commit) continue;
        ++status.offsets;
        sync_.on_written(one.source.which, one.source.offset);
        if (is_aggregate()) journal_.on_committed(journal_key(one));
    }
}

std::vector<GroupStatus> GroupKeeper::status() const {
    std::vector<GroupStatus> all;
    for (const auto& [name, status] : status_) all.push_back(status);
    return all;
}

void GroupKeeper::add_warnings(std::vector<std::string>& warnings) const {
    settings_.add_warnings(warnings);
    for (const std::string& topic : compacted_)
        if (merged_topics_.contains(topic))
            warnings.push_back(
                topic +
                " is compacted and merges several sites, so a key that two sites write may end "
                "with a different value in each region; give each site its own keys, or its own "
                "topic with target_topic"
            );
}

std::vector<std::string> GroupKeeper::names() const {
    std::vector<std::string> all;
    for (const auto& [name, status] : status_) all.push_back(name);
    return all;
}

}  // namespace sealane::mirror
