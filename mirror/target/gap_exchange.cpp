#include "mirror/target/gap_exchange.hpp"

#include "common/base/text.hpp"
#include "common/kafka/records/versioned_record.hpp"
#include "common/link/link_topic.hpp"

#include <utility>

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr Duration kExchangeGapsEvery = 2s;
constexpr Duration kReadSkipOrdersEvery = 700ms;
constexpr Duration kReadResendsEvery = 5s;

std::string subject_of_gap(const GapEntry& gap) {
    return concat(
        gap.source_topic_id.to_string(),
        "/",
        gap.partition.value,
        "/",
        gap.from.value,
        "-",
        gap.to.value
    );
}

}  // namespace

GapExchange::GapExchange(LinkBoard& board, GapLedger& ledger)
    : board_(board),
      ledger_(ledger),
      notes_{kafka::positions_topic_of(board.context.half.link), kafka::kLinkNotes} {}

// The ranges do not overlap, because `link resend` notes each offset once.
std::int64_t GapExchange::resent_in(const GapEntry& gap) const {
    const auto ranges = resent_.find({gap.source_topic_id, gap.partition});
    if (ranges == resent_.end() || gap.cause != name_of(Cause::kUndecodable)) return 0;
    auto range = ranges->second.upper_bound(gap.from);
    if (range != ranges->second.begin()) --range;
    std::int64_t count = 0;
    for (; range != ranges->second.end() && range->first < gap.to; ++range)
        count += std::max<std::int64_t>(
            0, std::min(range->second, gap.to) - std::max(range->first, gap.from)
        );
    return count;
}

// `link resend` writes only while the link is paused, and a resumption changes the link's epoch.
bool GapExchange::may_have_resent() const {
    if (board_.link_state != kafka::kLinkPaused && board_.link_epoch == read_in_epoch_)
        return false;
    return std::ranges::any_of(ledger_.entries(), [this](const GapEntry& gap) {
        return gap.link == board_.context.half.link && gap.cause == name_of(Cause::kUndecodable) &&
               resent_in(gap) < gap.to - gap.from;
    });
}

bool GapExchange::has_new_gaps() const {
    return std::ranges::any_of(
        ledger_.entries() | std::views::drop(written_),
        [this](const GapEntry& gap) { return gap.link == board_.context.half.link; }
    );
}

std::vector<LinkBoard::Key> GapExchange::stopped_at_undecodable() const {
    std::vector<LinkBoard::Key> keys;
    if (board_.context.half.on_gap == OnGap::kLedger) return keys;  // PositionKeeper skips them
    for (const auto& [key, carried] : board_.copies)
        if (carried.copy.is_at_undecodable()) keys.push_back(key);
    return keys;
}

Task<void> GapExchange::wait_for_work(runtime::TaskGroup& tasks) {
    const Instant next_resend_check = board_.world().now() + kReadResendsEvery;
    while (!tasks.stopping() && !has_new_gaps()) {
        if (board_.world().now() >= next_resend_check && may_have_resent()) co_return;
        written_ = ledger_.entries().size();
        if (board_.context.half.on_gap == OnGap::kLedger) {
            co_await board_.changed.wait_until(board_.world().now() + kExchangeGapsEvery);
        } else if (co_await tasks.sleep(kReadSkipOrdersEvery) &&
                   !stopped_at_undecodable().empty()) {
            co_return;
        }
    }
}

Task<void> GapExchange::loop(runtime::TaskGroup& tasks) {
    const HalfConfig& half = board_.context.half;
    if (half.on_gap != OnGap::kLedger && half.records.empty() && !has_new_gaps()) co_return;
    bool has_failed = false;
    for (bool is_first = true; !tasks.stopping(); is_first = false) {
        // A single mirror reads the gaps of its predecessors once, and then waits for its own.
        if (half.standby || has_failed || is_first) {
            co_await tasks.sleep(kExchangeGapsEvery);
        } else {
            co_await wait_for_work(tasks);
        }
        if (tasks.stopping()) co_return;
        read_in_epoch_ = board_.link_epoch;
        Status done = co_await read_notes();
        if (done) done = co_await follow_skip_orders();
        if (done) done = co_await write_notes();
        if (std::exchange(has_failed, !done) || done || tasks.stopping()) continue;
        board_.world()
            .log("mirror.ledger")
            .warning(
                "the gap ledger cannot be synchronized with the target, so other mirrors and link "
                "verify may lack entries; retrying",
                {{"link", board_.context.half.link}, {"error", done.error()}}
            );
    }
}

Task<Status> GapExchange::read_notes() {
    client::ClusterClient& target = board_.context.cluster;
    const Instant deadline = board_.world().now() + kPatience;
    SEALANE_CO_CHECK(co_await target.refresh({notes_.topic}, deadline));
    const client::TopicInfo* const topic = target.metadata().topic(notes_.topic);
    if (topic == nullptr || std::ssize(topic->partitions) <= notes_.partition.value)
        co_return Status{};
    if (std::exchange(notes_id_, topic->id) != topic->id) {
        next_ = Offset(0);
        noted_.clear();
        skip_orders_.clear();
        resent_.clear();
        written_ = 0;
    }
    std::vector<GapEntry> gaps;
    const auto take = [this, &gaps](const kafka::Record& note) -> Status {
        SEALANE_TRY(const auto key, kafka::read_versioned<kafka::LinkNoteKey>(note.key));
        if (key.kind == kafka::LinkNoteKey::kSkipOrder) {
            skip_orders_.erase(key.subject);
            if (note.value) skip_orders_.emplace(key.subject, note.value->text());
        }
        if (key.kind == kafka::LinkNoteKey::kResent && note.value) {
            SEALANE_TRY(const auto range, kafka::read_versioned<kafka::LinkResent>(note.value));
            resent_[{range.topic_id, range.partition}][range.from] = range.to;
        }
        if (key.kind != kafka::LinkNoteKey::kGap || !note.value) return {};
        SEALANE_TRY(GapEntry gap, parse_line(note.value->text()));
        gaps.push_back(std::move(gap));
        return {};
    };
    Offset next = next_;
    SEALANE_CO_CHECK(co_await client::read_on(target, notes_, next, take, deadline));
    for (GapEntry& gap : gaps) {
        noted_.insert(subject_of_gap(gap));
        SEALANE_CO_CHECK(co_await ledger_.add(std::move(gap)));
    }
    next_ = next;
    co_return Status{};
}

Task<Status> GapExchange::follow_skip_orders() {
    std::vector<GapEntry> ordered;
    for (const LinkBoard::Key& key : stopped_at_undecodable()) {
        const CarriedPartition& carried = board_.copies.at(key);
        const StopCause& stop = *carried.copy.cause();
        const auto order =
            skip_orders_.find(kafka::skip_order_subject({key.first, key.second}, stop.from));
        if (order == skip_orders_.end()) continue;
        ordered.push_back(
            {.link = board_.context.half.link,
             .source_topic = key.first,
             .source_topic_id = carried.origin.topic_id,
             .partition = key.second,
             .from = stop.from,
             .to = stop.from + 1,
             .cause = std::string(name_of(stop.cause)),
             .detail = stop.detail + "; skipped by " + order->second,
             .noted = board_.world().wall()}
        );
    }
    for (GapEntry& gap : ordered) SEALANE_CO_CHECK(co_await ledger_.add(std::move(gap)));
    pass_ledgered_records();
    co_return Status{};
}

// After a restart, the link can meet a skipped record again, and needs no second order.
void GapExchange::pass_ledgered_records() {
    for (const LinkBoard::Key& key : stopped_at_undecodable()) {
        CarriedPartition& carried = board_.copies.at(key);
        const Offset at = carried.copy.cause()->from;
        const auto gap = std::ranges::find_if(ledger_.entries(), [&](const GapEntry& one) {
            return one.link == board_.context.half.link && one.source_topic == key.first &&
                   one.source_topic_id == carried.origin.topic_id && one.partition == key.second &&
                   one.cause == name_of(Cause::kUndecodable) && one.from <= at && at < one.to;
        });
        if (gap == ledger_.entries().end()) continue;
        carried.copy.skip_undecodable(gap->to);
        ++board_.gaps;
        board_.stir(carried);
    }
}

Task<Status> GapExchange::write_notes() {
    const std::size_t entries = ledger_.entries().size();
    std::vector<kafka::Record> notes;
    for (std::size_t i = written_; i < entries; ++i) {
        const GapEntry& gap = ledger_.entries()[i];
        const kafka::LinkNoteKey key{kafka::LinkNoteKey::kGap, {}, subject_of_gap(gap)};
        if (gap.link != board_.context.half.link || noted_.contains(key.subject)) continue;
        kafka::Record& note = notes.emplace_back();
        note.timestamp = board_.world().wall();
        SEALANE_CO_TRY(note.key, kafka::versioned(key));
        note.value = BufferSlice::copy_of(to_line(gap));
    }
    if (!notes.empty()) {
        client::LinkNotebook notebook(board_.context.cluster, board_.context.half.link);
        SEALANE_CO_CHECK(co_await notebook.write(std::move(notes), board_.world().now() + kPatience)
        );
    }
    written_ = entries;
    co_return Status{};
}

}  // namespace sealane::mirror
