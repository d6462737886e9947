#include "mirror/source/source_hold.hpp"

#include "common/config/pair_logs.hpp"
#include "common/failover/authority_epoch.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace sealane::mirror {

using kafka::MirrorHold;
using runtime::Task;

namespace {
// Each time is a record in the source's metadata for every topic that moved.
constexpr Duration kTellEvery = 30s;
constexpr Duration kForEachTopic = 30ms;

// Apache Kafka, or a broker that knows no holds.
bool keeps_nothing(ErrorCode code) {
    return code == ErrorCode::kUnsupportedVersion || code == ErrorCode::kResourceNotFound ||
           code == ErrorCode::kInvalidRequest;
}

MirrorHold::Partition& held_partition(
    std::map<Uuid, MirrorHold>& holds, const TopicPartition& partition, const Uuid& topic
) {
    MirrorHold& hold = holds[topic];
    hold.topic = partition.topic;
    hold.topic_id = topic;
    return partition_of(hold, partition.partition);
}

Task<Result<bool>> has_rejoined_pair(HalfContext& context) {
    SEALANE_CO_TRY(
        const auto response,
        co_await context.cluster.send_any(
            kafka::MirrorLinksRequest{}, context.world.now() + kPatience
        )
    );
    const std::string log = config::pair_groups_log(context.half.pair);
    co_return std::ranges::any_of(response.links, [&log](const auto& link) {
        return kafka::follows_source(link.state) &&
               std::ranges::count(link.topics, log, &kafka::MirrorLinkTopic::target_topic) > 0;
    });
}

}  // namespace

SourceHold::SourceHold(HalfContext& context, Takes takes)
    : context_(context),
      takes_(std::move(takes)),
      log_(context.world.log("mirror.source")),
      name_(kafka::hold_name(context.half.link, context.half.own_target())) {
    for (const std::string& target : context.half.other_targets())
        other_names_.push_back(kafka::hold_name(context.half.link, target));
}

void SourceHold::carried(
    const TopicPartition& partition, const Uuid& topic, Offset offset, LeaderEpoch last_epoch
) {
    MirrorHold::Partition& held = held_partition(changed_, partition, topic);
    held.carried = offset;
    held.last_epoch = last_epoch;
}

void SourceHold::began(const TopicPartition& partition, const Uuid& topic, Offset offset) {
    if (other_names_.empty()) return;
    Offset& first = held_partition(begun_, partition, topic).carried;
    if (first == kNoOffset || offset < first) first = offset;
}

void SourceHold::hear(const AuthorityWord& word) {
    target_writes_ = AuthorityEpoch{word.epoch}.target_writes() && !word.planned;
}

Task<void> SourceHold::loop(runtime::TaskGroup& tasks) {
    Instant next = context_.world.now();
    while (co_await tasks.sleep(1s)) {
        // What the source has not heard of yet, it does not keep.
        const bool is_new = std::ranges::any_of(changed_, [this](const auto& entry) {
            return !held_.contains(entry.first) || raised_.contains(entry.first);
        });
        if (!is_new && begun_.empty() && context_.world.now() < next) continue;
        next =
            context_.world.now() + std::max<Duration>(kTellEvery, kForEachTopic * changed_.size());
        Status told = co_await tell();
        if (told) told = co_await hold_for_other_targets();
        if (told) told = co_await release_former();
        if (!told && keeps_nothing(told.error().code())) {
            log_.info(
                "the source has no retention hold for the link",
                {{"link", context_.half.link}, {"why", told.error()}}
            );
            co_return;
        }
    }
}

std::optional<Offset> SourceHold::purge_baseline(const PartitionKey& key) const {
    const auto found = baselines_.find(key);
    return found == baselines_.end() ? std::nullopt : std::optional(found->second);
}

void SourceHold::raise_purge_baseline(const PartitionKey& key, Offset baseline) {
    Offset& known = baselines_.try_emplace(key, 0).first->second;
    if (baseline <= known) return;
    known = baseline;
    raised_.insert(key.first);
}

Task<void> SourceHold::store_purge_baseline(TopicPartition partition, Uuid topic, Offset carried) {
    if (!asked_ || target_writes_) co_return;
    std::vector<MirrorHold> holds{{"", partition.topic, topic, {}}};
    MirrorHold::Partition& held = partition_of(holds.front(), partition.partition);
    held.carried = carried;
    held.purge_baseline = baselines_.at({topic, partition.partition});
    // After a failure, loop() stores it.
    if (co_await send(name_, std::move(holds))) held_[topic] = partition.topic;
}

Task<Status> SourceHold::load() {
    if (asked_) co_return Status{};
    const Status found = co_await find_known();
    if (found) co_return found;
    const ErrorCode code = found.error().code();
    co_return keeps_nothing(code) || code == ErrorCode::kClusterAuthorizationFailed ? Status{}
                                                                                    : found;
}

Task<Status> SourceHold::find_known() {
    const kafka::MirrorLinksRequest request;
    const Instant deadline = context_.world.now() + kPatience;
    SEALANE_CO_TRY(const auto answer, co_await context_.cluster.send_any(request, deadline));
    if (asked_) co_return Status{};
    for (const MirrorHold& hold : answer.holds) {
        if (hold.link == name_) {
            for (const MirrorHold::Partition& one : hold.partitions)
                raise_purge_baseline({hold.topic_id, one.partition_index}, one.purge_baseline);
            held_[hold.topic_id] = hold.topic;
        } else if (std::ranges::count(other_names_, hold.link) == 0 &&
                   kafka::is_hold_of(hold.link, context_.half.link)) {
            former_.push_back({hold.link, hold.topic, hold.topic_id, {}});
        }
    }
    asked_ = true;
    co_return Status{};
}

std::vector<MirrorHold> SourceHold::released() {
    std::vector<MirrorHold> all;
    for (const auto& [id, name] : held_) {
        if (!target_writes_ && takes_(name)) continue;
        MirrorHold hold;
        hold.topic = name;
        hold.topic_id = id;
        all.push_back(std::move(hold));
    }
    return all;
}

Task<Status> SourceHold::send(std::string name, std::vector<MirrorHold> holds) {
    kafka::AlterMirrorLinkRequest request;
    request.link_name = std::move(name);
    request.operation = kafka::kLinkHold;
    request.holds = std::move(holds);
    if (request.holds.empty()) co_return Status{};
    const Instant deadline = context_.world.now() + kPatience;
    SEALANE_CO_TRY(const auto answer, co_await context_.cluster.send_any(request, deadline));
    if (answer.error_code != ErrorCode::kNone)
        co_return fail(answer.error_code, answer.error_message.value_or(""));
    co_return Status{};
}

Task<Status> SourceHold::hold_for_other_targets() {
    if (begun_.empty()) co_return Status{};
    const auto told = begun_;
    for (const std::string& name : other_names_) SEALANE_CO_CHECK(co_await add_missing(name, told));
    for (const auto& [id, hold] : told)
        if (begun_.at(id) == hold) begun_.erase(id);
    co_return Status{};
}

Task<Status> SourceHold::add_missing(std::string name, std::map<Uuid, MirrorHold> holds) {
    kafka::MirrorLinksRequest request;
    request.link_name = name;
    const Instant deadline = context_.world.now() + kPatience;
    SEALANE_CO_TRY(const auto answer, co_await context_.cluster.send_any(request, deadline));
    std::set<std::pair<Uuid, PartitionId>> held;
    for (const MirrorHold& hold : answer.holds)
        for (const MirrorHold::Partition& partition : hold.partitions)
            held.emplace(hold.topic_id, partition.partition_index);
    std::vector<MirrorHold> missing;
    for (auto& [id, hold] : holds) {
        std::erase_if(hold.partitions, [&](const MirrorHold::Partition& partition) {
            return held.contains({id, partition.partition_index});
        });
        if (!hold.partitions.empty()) missing.push_back(std::move(hold));
    }
    co_return co_await send(std::move(name), std::move(missing));
}

// A former hold stays until this one has taken its place.
Task<Status> SourceHold::release_former() {
    const auto is_replaced = [this](const MirrorHold& hold) {
        return held_.contains(hold.topic_id) || !takes_(hold.topic);
    };
    std::map<std::string, std::vector<MirrorHold>> by_name;
    for (const MirrorHold& hold : former_)
        if (is_replaced(hold)) by_name[hold.link].push_back(hold);
    for (const auto& [name, holds] : by_name) SEALANE_CO_CHECK(co_await send(name, holds));
    std::erase_if(former_, is_replaced);
    co_return Status{};
}

Task<Status> SourceHold::tell() {
    if (!asked_) SEALANE_CO_CHECK(co_await find_known());
    std::vector<MirrorHold> holds = released();
    if (target_writes_ && !holds.empty() && !context_.half.pair.empty()) {
        // The rejoin needs the holds, to know which records were replicated.
        SEALANE_CO_TRY(const bool is_standby, co_await has_rejoined_pair(context_));
        if (!is_standby) holds.clear();
    }
    if (target_writes_) changed_.clear();
    const auto told = changed_;
    for (const auto& [id, hold] : told) {
        for (MirrorHold::Partition& one : holds.emplace_back(hold).partitions)
            one.purge_baseline = purge_baseline({id, one.partition_index}).value_or(Offset(0));
        raised_.erase(id);
    }
    SEALANE_CO_CHECK(co_await send(name_, holds));
    for (const MirrorHold& hold : holds) {
        if (hold.partitions.empty())
            held_.erase(hold.topic_id);
        else
            held_[hold.topic_id] = hold.topic;
    }
    // What has moved meanwhile is told with the next round.
    for (const auto& [id, hold] : told)
        if (changed_.at(id) == hold) changed_.erase(id);
    co_return Status{};
}

}  // namespace sealane::mirror
