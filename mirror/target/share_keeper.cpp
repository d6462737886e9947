#include "mirror/target/share_keeper.hpp"

#include "common/base/text.hpp"
#include "common/identity/sha256.hpp"
#include "mirror/target/kafka/foreign_appender.hpp"
#include "mirror/target/target_leaders.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr Duration kReviewSharesEvery = 1s;
constexpr Duration kExtendSharesEvery = 5s;  // by partitions that the leader has begun since
constexpr Duration kHandOverTime = 3s;       // until the former owner of a partition has stopped
constexpr Duration kObserveEvery = 250ms;
constexpr Duration kObserveTimeout = 3s;
constexpr int kObserveIdleEvery = 8;  // rounds
// By then, the workers have noticed a loss of the whole source too.
constexpr Duration kStepDownAfter = 15s;

}  // namespace

std::string translation_digest(const HalfContext& context) {
    if (context.half.schemas.empty()) return {};
    const config::RegistryAccess* const registry = context.config.registry_of(context.half.cluster);
    return identity::sha256_hex(
        config::schemas_line(context.half.schemas) + (registry == nullptr ? "" : registry->url)
    );
}

void ShareKeeper::start(runtime::TaskGroup& tasks) {
    seat_.divide_with([this](const WorkerOffers& offers) { return assign(offers); });
    tasks.spawn([this, &tasks] { return share_loop(tasks); });
    tasks.spawn([this, &tasks] { return observe_loop(tasks); });
}

void ShareKeeper::on_source_silence(Duration silence) {
    const auto is_ready = [](const auto& entry) { return entry.second.is_ready; };
    if (silence < kStepDownAfter || !seat_.taken() ||
        std::ranges::none_of(seat_.offers(), is_ready))
        return;
    board_.world()
        .log("mirror.link")
        .warning(
            "the source responds only to other mirrors, so this one stops leading",
            {{"link", board_.context.half.link}}
        );
    seat_.step_down();
}

void ShareKeeper::add_warnings(std::vector<std::string>& warnings) const {
    const std::string own = translation_digest(board_.context);
    const auto differs = [&own](const auto& entry) { return entry.second.translation != own; };
    if (const auto count = std::ranges::count_if(seat_.offers(), differs); count > 0)
        warnings.push_back(concat(
            count,
            " mirror(s) have other schema settings than the leading one, and get no partitions; "
            "give all the same file, as `sealane topology apply` does"
        ));
}

bool ShareKeeper::may_share() const {
    return seat_.taken() && board_.running() && board_.has_channels &&
           !board_.registered.switching_over && source_turn_().has_value();
}

bool ShareKeeper::is_shareable(const CarriedPartition& carried) const {
    if (carried.spread_to) return false;  // a worker knows only the source's partition numbers
    // Only the leading mirror has a TombstoneWatch.
    if (board_.source_lacks_hold && carried.copy.compacts()) return false;
    const auto topic = board_.topics.find(carried.origin.topic_name);
    if (topic == board_.topics.end() || board_.moved.contains(topic->first)) return false;
    if (topic->second.has_connect_offsets) return false;  // only the leader watches barriers
    if (board_.foreign != nullptr && has_small_batch_limit(topic->second)) return false;
    return topic->second.ready && !carried.origin.topic_id.is_zero() &&
           !recalled_.contains({carried.origin.topic_id, carried.origin.partition_index}) &&
           carried.copy.is_shareable();
}

WorkerShares ShareKeeper::divide(const WorkerOffers& offers) const {
    if (offers.empty() || !may_share()) return {};
    WorkerShare all{board_.link_epoch, static_cast<std::int32_t>(*source_turn_())};
    for (const auto& [key, carried] : board_.copies) {
        if (!is_shareable(carried)) continue;
        if (all.topics.empty() || all.topics.back().id != carried.origin.topic_id)
            all.topics.push_back({carried.origin.topic_id, carried.copy.compacts()});
        all.topics.back().partitions.push_back(key.second);
    }
    WorkerOffers usable = offers;
    const std::string own = translation_digest(board_.context);
    for (auto& [member, offer] : usable)
        if (offer.translation != own) offer.is_ready = false;
    return divide_link(all, usable, seat_.shares());
}

WorkerShares ShareKeeper::assign(const WorkerOffers& offers) const {
    return board_.foreign == nullptr ? divide(offers) : board_.foreign->with_grants(divide(offers));
}

Task<void> ShareKeeper::share_loop(runtime::TaskGroup& tasks) {
    std::tuple<bool, std::int64_t, std::int32_t, std::int64_t> reviewed;
    Instant next_review;
    while (!tasks.stopping()) {
        const Instant now = board_.world().now();
        const ForeignTarget* const foreign = board_.foreign;
        const std::tuple state{
            may_share() && seat_.is_current(),
            seat_.rounds(),
            board_.link_epoch,
            foreign != nullptr && foreign->joined() ? foreign->turn() : 0
        };
        if (std::exchange(reviewed, state) != state || now >= next_review) {
            next_review = now + kReviewSharesEvery;
            foreign == nullptr ? review_shares() : review_grants();
        }
        co_await board_.changed.wait_until(now + kObserveEvery);
    }
}

void ShareKeeper::review_shares() {
    const Instant now = board_.world().now();
    const bool is_due = !apply_shares() || now >= next_extension_;
    if (is_due && seat_.taken() && divide(seat_.offers()) != seat_.shares()) {
        seat_.request_rebalance();
        next_extension_ = now + kExtendSharesEvery;
    }
}

void ShareKeeper::review_grants() {
    ForeignTarget& target = *board_.foreign;
    const Instant now = board_.world().now();
    const auto shared = partitions_in(target.shares());
    std::erase_if(recalled_, [&shared](const auto& one) { return !shared.contains(one); });
    // A mirror of an earlier version would not fence the workers if it became the leader.
    const bool all_fence = seat_.members() == seat_.offers().size() + 1;
    WorkerShares wanted = all_fence && seat_.is_current() ? divide(seat_.offers()) : WorkerShares{};
    // Each change interrupts all workers, so additions are gathered.
    const bool is_addition = extends(wanted, target.shares());
    if (!is_addition || now >= next_extension_) {
        if (partitions_in(wanted) != shared) next_extension_ = now + kExtendSharesEvery;
        target.want_shares(std::move(wanted));
    }
    if (seat_.taken() && !target.must_join() && assign(seat_.offers()) != seat_.shares())
        seat_.request_rebalance();
}

bool ShareKeeper::apply_shares() {
    const auto shared = partitions_in(seat_.shares());
    bool hold = may_share() && seat_.is_current();
    for (const auto& [member, share] : seat_.shares())
        hold = hold && share.link_epoch == board_.link_epoch;
    std::erase_if(recalled_, [&shared](const auto& one) { return !shared.contains(one); });
    std::size_t remote = 0;
    for (auto& [key, carried] : board_.copies) {
        const bool is_remote =
            hold && shared.contains({carried.origin.topic_id, key.second}) && is_shareable(carried);
        if (is_remote != carried.copy.is_remote())
            board_.contested_until = board_.world().now() + kHandOverTime;
        board_.set_remote(carried, is_remote);
        if (is_remote) ++remote;
    }
    return remote == shared.size();
}

Task<void> ShareKeeper::observe_loop(runtime::TaskGroup& tasks) {
    for (std::int64_t round = 0; co_await tasks.sleep(kObserveEvery); ++round)
        if (may_share() && !seat_.shares().empty())
            co_await observe(round % kObserveIdleEvery == 0);
}

Task<void> ShareKeeper::observe(bool also_idle) {
    std::vector<LinkBoard::Key> observed;
    std::set<TopicPartition> asked;
    for (const auto& [key, carried] : board_.copies) {
        const PartitionCopy& copy = carried.copy;
        if (!copy.is_remote() || copy.parts_in_flight() > 0 ||
            (!also_idle && copy.lag().records() == 0))
            continue;
        observed.push_back(key);
        asked.insert({carried.target_topic, key.second});
    }
    if (asked.empty()) co_return;
    const std::int64_t round = seat_.rounds();
    const TargetPositions found = co_await ask_target_positions(
        board_, std::move(asked), board_.world().now() + kObserveTimeout
    );
    if (found.link_has_stopped || round != seat_.rounds()) co_return;
    for (const LinkBoard::Key& key : observed) {
        const auto copy = board_.copies.find(key);
        if (copy == board_.copies.end() || !copy->second.copy.is_remote()) continue;
        CarriedPartition& carried = copy->second;
        const auto entry = found.partitions.find({carried.target_topic, key.second});
        if (entry == found.partitions.end() || entry->second.error_code != ErrorCode::kNone)
            continue;
        const auto& log = entry->second;
        const auto position = position_in(board_.context.half.copy_kind(), carried.origin, log);
        const auto& next = position.next;
        if (!next || *next < carried.copy.known_place(carried.copy.lag().position())) {
            recalled_.insert({carried.origin.topic_id, key.second});
            board_.set_remote(carried, false);
            continue;
        }
        // The position includes records that are not committed yet, and may be lost again.
        const Offset committed(next->value - (log.log_end_offset - log.high_watermark));
        carried.copy.observe(board_.world().now(), committed);
        // The source may have been told this position before its epoch was known. A rejoin needs
        // the epoch to notice reused offsets.
        if (carried.remote_epoch != position.last_epoch) carried.told = {};
        carried.remote_epoch = position.last_epoch;
        if (board_.confirms) carried.confirmed_end = std::max(carried.confirmed_end, committed);
    }
}

}  // namespace sealane::mirror
