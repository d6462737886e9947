#include "mirror/target/group_keeper.hpp"

#include "common/base/mutants.hpp"
#include "common/client/list_offsets.hpp"
#include "common/runtime/at_once.hpp"
#include "mirror/target/kafka/foreign_target.hpp"

#include <algorithm>
#include <set>

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr int kAllEvery = 5;          // rounds
constexpr std::size_t kAtOnce = 100;  // groups to write, partitions to translate

}  // namespace

GroupKeeper::GroupKeeper(LinkBoard& board) : board_(board), sync_(board.context.half.link) {}

void GroupKeeper::on_groups(const Groups& groups) {
    for (const Groups::Group& group : groups.groups) {
        GroupStatus& status = status_[group.name];
        status.group = group.name;
        status.target_group = target_group(group.name);
        std::set<TopicPartition> committed;
        for (const Groups::Offsets& offset : group.offsets) {
            const TopicPartition partition{offset.topic, offset.partition};
            sync_.on_source({group.name, partition}, offset.offset, offset.metadata);
            committed.insert(partition);
        }
        sync_.keep_only(group.name, committed);
    }
}

std::string GroupKeeper::target_group(const std::string& group) const {
    return board_.context.half.group_prefix + group;
}

std::optional<TopicPartition> GroupKeeper::target_of(const TopicPartition& source) const {
    const auto carried = board_.copies.find({source.topic, source.partition});
    if (carried == board_.copies.end()) return std::nullopt;
    return TopicPartition{carried->second.target_topic, source.partition};
}

Task<void> GroupKeeper::follow() {
    if (!board_.running()) co_return;
    const bool all = round_++ % kAllEvery == 0;
    sync_.set_source_decides(board_.target_was_primary());
    compared_.clear();
    places_.clear();
    const auto groups = sync_.groups(all ? GroupSync::Which::kAll : GroupSync::Which::kMoved);
    co_await read_target(groups);
    co_await find_places();
    std::vector<std::string> read;
    for (const auto& [group, compared] : compared_) read.push_back(group);
    co_await runtime::for_each_at_once<std::string>(
        board_.world(), read, [this](std::string group) { return write(std::move(group)); }, kAtOnce
    );
}

Task<void> GroupKeeper::read_target(std::vector<std::string> groups) {
    std::map<std::string, std::string> by_target;
    for (std::string& group : groups) {
        Compared compared;
        compared.source = sync_.committed(group);
        std::erase_if(compared.source, [this](const auto& one) {
            return !target_of(one.which.source);
        });
        if (compared.source.empty()) continue;
        by_target.emplace(target_group(group), group);
        compared_.emplace(std::move(group), std::move(compared));
    }
    std::vector<std::string> asked;
    for (const auto& [target, group] : by_target) asked.push_back(target);
    auto committed = co_await client::fetch_all_committed(
        board_.context.cluster, std::move(asked), board_.world().now() + kPatience
    );
    for (auto& [target, offsets] : committed) {
        const std::string& group = by_target.at(target);
        if (offsets) {
            compared_.at(group).target = *std::move(offsets);
        } else {
            status_[group].trouble = offsets.error().to_string();
            compared_.erase(group);
        }
    }
}

Task<void> GroupKeeper::find_places() {
    if (compared_.empty()) co_return;
    if (board_.context.half.kind == LinkKind::kReplica) co_return co_await find_replica_places();
    std::set<TopicPartition> partitions;
    for (const auto& [group, compared] : compared_)
        for (const auto& one : compared.source) partitions.insert(one.which.source);
    co_await runtime::for_each_at_once<TopicPartition>(
        board_.world(),
        {partitions.begin(), partitions.end()},
        [this](TopicPartition source) {
            return board_.foreign != nullptr ? translate_foreign(std::move(source))
                                             : translate(std::move(source));
        },
        kAtOnce
    );
}

std::vector<Offset> GroupKeeper::committed_at(const TopicPartition& source) const {
    std::set<Offset> offsets;
    const auto carried = board_.copies.find({source.topic, source.partition});
    const Offset from = carried == board_.copies.end() ? kNoOffset : carried->second.others_end;
    for (const auto& [group, compared] : compared_)
        for (const auto& one : compared.source)
            if (one.which.source == source && one.offset >= from) offsets.insert(one.offset);
    return {offsets.begin(), offsets.end()};
}

void GroupKeeper::place(const TopicPartition& source, Offset committed, GroupSync::Place place) {
    places_[source].insert_or_assign(committed, place);
}

Task<void> GroupKeeper::find_replica_places() {
    std::map<TopicPartition, TopicPartition> sources;  // by target partition
    std::set<TopicPartition> asked;
    for (const auto& [group, compared] : compared_) {
        for (const auto& one : compared.source) {
            const auto target = target_of(one.which.source);
            if (!target) continue;
            sources.emplace(*target, one.which.source);
            asked.insert(*target);
        }
    }
    const TargetPositions positions =
        co_await ask_target_positions(board_, std::move(asked), board_.world().now() + kPatience);
    if (positions.link_has_stopped && !SEALANE_MUTANT("group-past-takeover")) co_return;
    for (const auto& [target, position] : positions.partitions) {
        const auto source = sources.find(target);
        if (source == sources.end() || position.error_code != ErrorCode::kNone) continue;
        for (const Offset offset : committed_at(source->second)) {
            // A copy that has not begun has no place yet, but for the very beginning.
            if (position.log_end_offset == Offset(0) && offset > Offset(0)) continue;
            GroupSync::Place found;
            found.arrived =
                offset <= position.high_watermark || SEALANE_MUTANT("group-ahead-of-data");
            found.offset = found.arrived ? offset : position.high_watermark;
            found.log_end = position.log_end_offset;
            place(source->second, offset, found);
        }
    }
}

Task<void> GroupKeeper::translate(TopicPartition source) {
    const auto carried = board_.copies.find({source.topic, source.partition});
    if (carried == board_.copies.end()) co_return;
    kafka::MirrorTranslateRequest request;
    request.topic_name = carried->second.target_topic;
    request.partition_index = source.partition;
    kafka::MirrorTranslateRequest::Query query;
    query.origin = carried->second.origin;
    const PartitionCopy& copy = carried->second.copy;
    const std::vector<Offset> offsets = committed_at(source);
    for (const Offset offset : offsets) query.source_offsets.push_back(copy.known_place(offset));
    // What has arrived ends there: groups that are further on wait there for the rest.
    const LagGauge& lag = copy.lag();
    const bool nothing_to_come = lag.told_at() && lag.records() == 0;
    query.source_offsets.push_back(copy.known_place(lag.position()));
    request.to_target.push_back(std::move(query));
    const auto asked =
        co_await ask_translation(board_, std::move(request), board_.world().now() + kPatience);
    // The others have leaders of their own; this one is asked for again in the next round.
    if (!asked || asked->to_target.size() != 1) co_return;
    const auto& found = asked->to_target.front().target_offsets;
    if (found.size() != offsets.size() + 1) co_return;
    const Offset end = asked->high_watermark;
    for (std::size_t i = 0; i < offsets.size(); ++i) {
        GroupSync::Place at;
        at.arrived = found[i] != kNoOffset;
        at.offset = at.arrived ? found[i] : found.back();
        at.only_first = at.offset == kNoOffset;
        if (at.only_first && !nothing_to_come) continue;
        if (at.only_first) at.offset = end;
        at.arrived = at.arrived && at.offset <= end;
        at.offset = std::min(at.offset, end);
        place(source, offsets[i], at);
    }
}

Task<void> GroupKeeper::translate_foreign(TopicPartition source) {
    const auto carried = board_.copies.find({source.topic, source.partition});
    if (carried == board_.copies.end()) co_return;
    const std::string target = carried->second.target_topic;
    const LagGauge& lag = carried->second.copy.lag();
    const Offset position = carried->second.copy.known_place(lag.position());
    const bool nothing_to_come = lag.told_at() && lag.records() == 0;
    std::optional<Offset> end;
    for (const Offset offset : committed_at(source)) {
        const auto again = board_.copies.find({source.topic, source.partition});
        if (again == board_.copies.end()) co_return;
        GroupSync::Place at;
        auto there =
            board_.foreign->translated(again->second, again->second.copy.known_place(offset));
        at.arrived = there.has_value();
        if (!there) there = board_.foreign->translated(again->second, position);
        at.only_first = !there;
        if (at.only_first && !nothing_to_come) continue;
        if (at.only_first && !end) {
            const auto listed = co_await client::list_offset(
                board_.context.cluster,
                {target, source.partition},
                client::StartAt::latest(),
                board_.world().now() + kPatience
            );
            if (!listed) co_return;
            end = listed->offset;
        }
        at.offset = at.only_first ? *end : *there;
        place(source, offset, at);
    }
}

Task<void> GroupKeeper::write(std::string group) {
    const Compared& compared = compared_.at(group);
    std::map<TopicPartition, client::CommittedOffset> commits;
    std::vector<GroupSync::Committed> written;
    for (const GroupSync::Committed& one : compared.source) {
        const auto target = target_of(one.which.source);
        const auto places = places_.find(one.which.source);
        if (!target || places == places_.end() || !places->second.contains(one.offset)) continue;
        std::optional<TargetCommit> there;
        if (const auto found = compared.target.find(*target); found != compared.target.end())
            there = {found->second.offset, found->second.leader_epoch, found->second.metadata};
        const auto offset = sync_.decide(one.which, there, places->second.at(one.offset));
        if (!offset) continue;
        commits[*target] = {*offset, kNoLeaderEpoch, sync_.metadata_for(one)};
        written.push_back(one);
    }
    if (commits.empty() || !board_.running()) co_return;
    const Status done = co_await client::commit_offsets(
        board_.context.cluster,
        target_group(group),
        std::move(commits),
        {},
        board_.world().now() + kPatience
    );
    GroupStatus& status = status_[group];
    if (!done) {
        // Members at the target own its offsets: they are left alone until the group is empty.
        status.trouble = done.error().to_string();
        co_return;
    }
    status.trouble.clear();
    status.offsets += static_cast<std::int64_t>(written.size());
    for (const auto& one : written) sync_.on_written(one.which, one.offset);
}

std::vector<GroupStatus> GroupKeeper::status() const {
    std::vector<GroupStatus> all;
    for (const auto& [name, status] : status_) all.push_back(status);
    return all;
}

std::vector<std::string> GroupKeeper::names() const {
    std::vector<std::string> all;
    for (const auto& [name, status] : status_) all.push_back(name);
    return all;
}

}  // namespace sealane::mirror
