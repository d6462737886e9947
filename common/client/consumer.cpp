#include "common/client/consumer.hpp"

#include <algorithm>

namespace sealane::client {

using runtime::Task;

Consumer::Consumer(ClusterClient& cluster, ConsumerOptions options)
    : cluster_(cluster),
      options_(std::move(options)),
      log_(cluster.world().log("consumer")),
      tasks_(cluster.world()),
      lane_(cluster.own_lane(Lane::kFetch)),
      work_(cluster.world().waits()),
      arrived_(cluster.world().waits()) {
    // A long poll would hold up every other request to its broker.
    if (cluster.options().one_connection) options_.max_wait = options_.quiet_wait = 1ms;
}

Task<void> Consumer::stop() {
    tasks_.stop();
    kick();
    arrived_.notify_all();
    cluster_.close_lane(lane_);
    for (const Lane lane : range_lanes_) cluster_.close_lane(lane);
    co_await tasks_.join();
}

void Consumer::kick() {
    reviewed_ = false;
    go_on();
}

void Consumer::go_on() {
    kicked_ = true;
    work_.notify_all();
}

void Consumer::assign(const TopicPartition& partition, StartAt start) {
    drop_buffered(partition);
    positions_.assign(partition, start);
    followers_.forget(partition);
    for (auto& [leader, reading] : leaders_) reading.quiet = false;
    if (!running_) tasks_.spawn([this] { return run(); });
    running_ = true;
    kick();
}

void Consumer::unassign(const TopicPartition& partition) {
    drop_buffered(partition);
    positions_.unassign(partition);
    followers_.forget(partition);
    ahead_.erase(partition);
    high_watermarks_.erase(partition);
    readable_ends_.erase(partition);
    unknown_since_.erase(partition);
    reviewed_ = false;
}

void Consumer::resume(const TopicPartition& partition) {
    positions_.pause(partition, false);
    kick();
}

void Consumer::resize(std::int32_t fetch_bytes, bool may_read_ranges) {
    const bool was_full = buffered_bytes_ >= options_.buffer_bytes;
    options_.fetch_bytes = fetch_bytes;
    options_.buffer_bytes = static_cast<std::size_t>(fetch_bytes) / 2;
    may_read_ranges_ = may_read_ranges;
    if (was_full && buffered_bytes_ < options_.buffer_bytes) kick();
}

void Consumer::drop_buffered(const TopicPartition& partition) {
    handed_out_.erase(partition);
    if (const auto ahead = ahead_.find(partition); ahead != ahead_.end()) ahead->second.abandon();
    std::erase_if(ready_, [&](const FetchedPartition& fetched) {
        if (fetched.partition != partition) return false;
        buffered_bytes_ -= fetched.bytes;
        return true;
    });
}

Task<Result<std::optional<FetchedPartition>>> Consumer::poll_batches(Instant deadline) {
    for (;;) {
        if (tasks_.stopping()) co_return fail(Error::stopped());
        if (!ready_.empty()) {
            FetchedPartition fetched = std::move(ready_.front());
            ready_.pop_front();
            const bool was_full = buffered_bytes_ >= options_.buffer_bytes;
            buffered_bytes_ -= fetched.bytes;
            if (!fetched.error) handed_out_[fetched.partition] = fetched.next;
            if (was_full) kick();
            co_return fetched;
        }
        if (!co_await arrived_.wait_until(deadline) && ready_.empty()) co_return std::nullopt;
    }
}

Task<Result<std::vector<ConsumerRecord>>> Consumer::poll(Instant deadline) {
    for (;;) {
        SEALANE_CO_TRY(std::optional<FetchedPartition> fetched, co_await poll_batches(deadline));
        if (!fetched) co_return std::vector<ConsumerRecord>{};
        if (fetched->error) co_return fail(*fetched->error);
        SEALANE_CO_TRY(auto records, records_of(*fetched, options_.isolation));
        if (!records.empty()) co_return records;
    }
}

std::optional<Offset> Consumer::position(const TopicPartition& partition) const {
    const auto handed_out = handed_out_.find(partition);
    if (handed_out != handed_out_.end()) return handed_out->second;
    const auto buffered = std::ranges::find(ready_, partition, &FetchedPartition::partition);
    if (buffered != ready_.end()) return buffered->from;
    return positions_.position(partition);
}

std::optional<std::int64_t> Consumer::lag(const TopicPartition& partition) const {
    const auto at = position(partition);
    const auto high_watermark = high_watermarks_.find(partition);
    if (!at || high_watermark == high_watermarks_.end()) return std::nullopt;
    return std::max<std::int64_t>(0, high_watermark->second - *at);
}

std::optional<Offset> Consumer::end(const TopicPartition& partition, Instant since) const {
    if (followers_.of(partition) || !was_fetched(partition, since)) return std::nullopt;
    return readable_ends_.at(partition);
}

bool Consumer::was_fetched(const TopicPartition& partition, Instant since) const {
    const auto leader = cluster_.metadata().leader(partition);
    if (!leader || (!readable_ends_.contains(partition) && !followers_.of(partition))) return false;
    const auto reading = leaders_.find(followers_.of(partition).value_or(leader->broker));
    return reading != leaders_.end() && reading->second.answered >= since &&
           reading->second.session.asked(partition) != nullptr;
}

bool Consumer::has_failed_since(Instant time) const {
    return std::ranges::any_of(leaders_, [time](const auto& one) {
        const Reading& reading = one.second;
        return reading.failing_since.value_or(time) < time && !reading.session.wanted().empty();
    });
}

Task<void> Consumer::run() {
    while (!tasks_.stopping()) {
        kicked_ = false;
        plan();
        if (kicked_) continue;
        const Duration refresh = cluster_.options().metadata_max_age;
        if (!co_await work_.wait_until(cluster_.world().now() + refresh)) reviewed_ = false;
    }
}

void Consumer::plan() {
    if (followers_.drop_outdated(cluster_.metadata(), cluster_.world().now())) reviewed_ = false;
    if (!reviewed_) review();
    plan_fetches();
}

void Consumer::review() {
    reviewed_ = true;
    std::set<std::string> without_leader;
    for (const TopicPartition& partition : positions_.assigned()) {
        if (const auto leader = cluster_.metadata().leader(partition)) {
            unknown_since_.erase(partition);
            positions_.leader_known(partition, leader->epoch, leader->topic_id);
        } else {
            without_leader.insert(partition.topic);
        }
    }
    if (!without_leader.empty() && !looking_up_) {
        looking_up_ = true;
        tasks_.spawn([this, without_leader] { return look_up(without_leader); });
    }
    if (!resolving_ && !positions_.unresolved().empty()) {
        resolving_ = true;
        tasks_.spawn([this] { return resolve_starts(); });
    }
    const std::vector<TopicPartition> unvalidated = positions_.unvalidated();
    if (!validating_ && !unvalidated.empty()) {
        validating_ = true;
        tasks_.spawn([this, unvalidated] { return validate_positions(unvalidated); });
    }
    for (FetchedPartition& failed : positions_.take_failures()) hand_out(std::move(failed));
    std::vector<Wanted> wanted = positions_.wanted();
    forget_ranges(wanted);
    if (buffered_bytes_ < options_.buffer_bytes) plan_ranges(wanted);
    assign_to_leaders(std::move(wanted));
}

void Consumer::assign_to_leaders(std::vector<Wanted> wanted) {
    std::map<BrokerId, std::vector<FetchSession::Fetched>> by_leader;
    for (const auto& [leader, reading] : leaders_) by_leader[leader];
    for (Wanted& one : wanted) {
        const auto leader = cluster_.metadata().leader(one.partition);
        if (!leader) continue;
        const BrokerId broker = followers_.of(one.partition).value_or(leader->broker);
        by_leader[broker].push_back({std::move(one), leader->topic_id});
    }
    for (auto& [leader, all] : by_leader) {
        Reading& reading = leaders_[leader];
        reading.by_name =
            std::ranges::any_of(all, [](const auto& one) { return one.topic_id.is_zero(); });
        reading.session.want(std::move(all));
    }
}

void Consumer::plan_fetches() {
    if (buffered_bytes_ >= options_.buffer_bytes) return;
    for (auto& [broker, reading] : leaders_) {
        if (reading.under_way || reading.session.wanted().empty()) continue;
        reading.under_way = true;
        tasks_.spawn([this, leader = broker] { return fetch_from(leader); });
    }
}

void Consumer::hand_out(FetchedPartition fetched) {
    if (!fetched.error)
        ahead_.try_emplace(fetched.partition, options_.partition_fetch_bytes)
            .first->second.learn(fetched);
    if (fetched.error) reviewed_ = false;
    buffered_bytes_ += fetched.bytes;
    ready_.push_back(std::move(fetched));
    arrived_.notify_all();
}

}  // namespace sealane::client
