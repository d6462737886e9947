#include "mirror/target/kafka/repeat_guard.hpp"

#include "common/base/text.hpp"
#include "common/client/list_offsets.hpp"
#include "common/failover/carried_ranges.hpp"
#include "common/kafka/messages/producers.hpp"
#include "common/kafka/records/control_record.hpp"
#include "common/kafka/records/record_reader.hpp"
#include "common/link/link_advice.hpp"
#include "common/link/many_partitions.hpp"
#include "common/link/range_reader.hpp"

#include <algorithm>

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr Duration kRepeatLookupTimeout = 5s;

// Searches a target partition for a batch that the link has committed after its position.
class RepeatSearch {
 public:
    RepeatSearch(LinkBoard& board, const CarriedPartition& carried)
        : cluster_(board.context.cluster),
          target_(*board.foreign),
          partition_{carried.target_topic, carried.origin.partition_index},
          position_(target_.position_of(carried)) {}

    Task<Result<bool>> run(const std::vector<ForeignBatch>& batches) {
        const bool is_placed = !position_.ranges.empty();
        // A producer ID in its first epoch has no earlier records.
        if (!is_placed && target_.producer().epoch() == ProducerEpoch(0)) co_return false;
        SEALANE_CO_TRY(Offset to, co_await offset_at(client::StartAt::latest()));
        Offset from = failover::target_end(position_.ranges);
        if (to <= from) co_return false;
        client::StartAt first = client::StartAt::earliest();
        if (!is_placed) {
            SEALANE_CO_CHECK(note_pending(batches));
            first = client::StartAt::time(std::max(WallTime{0}, pending_.begin()->first));
        }
        SEALANE_CO_TRY(const Offset start, co_await offset_at(first));
        if (start == kNoOffset) co_return false;
        from = std::max(from, start);
        // Other producers may have written any amount since.
        if (to - from > client::kShortReadOffsets) {
            SEALANE_CO_CHECK(co_await read_last_written());
            if (!last_) to = from + client::kShortReadOffsets;
            if (is_last(
                    position_.written.producer,
                    position_.written.epoch,
                    position_.written.next_sequence
                ))
                co_return false;
        }
        client::RangeReader reader(
            cluster_, partition_, from, to, client::Isolation::kReadUncommitted
        );
        const auto found = co_await scan(reader);
        co_await reader.stop();
        co_return found;
    }

 private:
    static std::pair<WallTime, std::size_t> print_of(const kafka::Record& record) {
        return {
            record.timestamp, record.value ? std::hash<std::string_view>{}(record.value->text()) : 0
        };
    }
    [[nodiscard]] Instant deadline() const { return cluster_.world().now() + kRepeatLookupTimeout; }
    [[nodiscard]] bool is_own(ProducerId id) const {
        return id != kNoProducerId &&
               (id == target_.producer().id() || id == position_.written.producer);
    }
    [[nodiscard]] bool is_last(ProducerId id, ProducerEpoch epoch, std::int32_t next_sequence)
        const {
        return last_ && last_->producer_id == id && last_->producer_epoch == epoch.value &&
               last_->last_sequence + std::int64_t{1} == next_sequence;
    }

    Task<Result<Offset>> offset_at(client::StartAt place) {
        SEALANE_CO_TRY(
            const auto listed, co_await client::list_offset(cluster_, partition_, place, deadline())
        );
        co_return listed.offset;
    }

    Status note_pending(const std::vector<ForeignBatch>& batches) {
        for (const ForeignBatch& one : batches) {
            SEALANE_TRY(const auto batch, kafka::RecordBatch::parse(one.bytes));
            SEALANE_TRY(const auto records, kafka::read_records(batch));
            for (const kafka::Record& record : records) pending_.insert(print_of(record));
        }
        SEALANE_ASSERT(!pending_.empty());
        return {};
    }

    // Leaders forget a producer after a day, and not every service has this API.
    Task<Status> read_last_written() {
        SEALANE_CO_TRY(const auto leader, co_await cluster_.leader(partition_, deadline()));
        kafka::DescribeProducersRequest request;
        request.topics.push_back({partition_.topic, {partition_.partition}});
        const auto response =
            co_await cluster_.send_to(leader.broker, client::Lane::kControl, request, deadline());
        if (!response)
            co_return is_retriable(response.error().code()) ? fail(response.error()) : Status{};
        for (const auto& topic : response->topics)
            for (const auto& partition : topic.partitions)
                for (const auto& producer : partition.active_producers)
                    if (producer.producer_id == target_.producer().id()) last_ = producer;
        co_return Status{};
    }

    // Without a position, earlier records may be those of a replaced source.
    [[nodiscard]] Result<bool> would_repeat(const kafka::RecordBatch& batch) {
        if (!known_end_) known_end_ = target_.written_end(partition_);
        if (batch->record_count() == 0 || batch->base_offset() < *known_end_) return false;
        if (pending_.empty()) return true;
        SEALANE_TRY(const auto records, kafka::read_records(batch));
        return std::ranges::any_of(records, [this](const kafka::Record& record) {
            return pending_.contains(print_of(record));
        });
    }

    // It reads the markers itself, so that another producer's open transaction cannot block it.
    Task<Result<bool>> scan(client::RangeReader& reader) {
        bool repeats = false;  // the transaction that is being read
        bool has_ended = false;
        while (!reader.at_end()) {
            SEALANE_CO_TRY(const auto fetched, co_await reader.fetch(kForeignPatience));
            for (const kafka::RecordBatch& batch : fetched.batches) {
                if (!is_own(batch->producer_id())) continue;
                // A marker that has begun a new epoch leaves the producer without a sequence.
                const std::int32_t next =
                    batch->is_control() ? 0 : kafka::advance_sequence(batch->last_sequence(), 1);
                has_ended =
                    has_ended || is_last(batch->producer_id(), batch->producer_epoch(), next);
                if (batch->is_control()) {
                    SEALANE_CO_TRY(const auto marker, kafka::transaction_marker_of(batch.view()));
                    if (std::exchange(repeats, false) && marker && marker->commit) co_return true;
                    if (has_ended) co_return false;
                } else if (!batch->is_transactional()) {
                    SEALANE_CO_TRY(const bool is_repeated, would_repeat(batch));
                    if (is_repeated && !target_.is_intended(
                                           partition_, batch->producer_id(), batch->producer_epoch()
                                       ))
                        co_return true;
                    if (has_ended) co_return false;
                } else if (!repeats) {
                    SEALANE_CO_TRY(repeats, would_repeat(batch));
                }
            }
        }
        co_return false;
    }

    client::ClusterClient& cluster_;
    ForeignTarget& target_;
    TopicPartition partition_;
    kafka::LinkPosition position_;
    std::set<std::pair<WallTime, std::size_t>> pending_;
    std::optional<kafka::DescribeProducersResponse::ProducerState> last_;
    std::optional<Offset> known_end_;
};

bool is_in_doubt(LinkBoard& board, const LinkBoard::Key& key) {
    const auto carried = board.copies.find(key);
    if (carried == board.copies.end()) return false;
    const auto* const position =
        board.foreign->position_in(carried->second.target_topic, carried->second.origin);
    return position != nullptr && position->is_in_doubt;
}

}  // namespace

bool RepeatGuard::is_due(const LinkBoard::Key& key) const {
    const auto found = checked_.find(key);
    if (is_in_doubt(board_, key)) return true;
    return !board_.context.half.into_kafka &&
           (found == checked_.end() || found->second.passed_in_turn != board_.foreign->turn());
}

Task<Status> RepeatGuard::check(LinkBoard::Key key, const std::vector<ForeignBatch>& batches) {
    const auto carried = board_.copies.find(key);
    if (carried == board_.copies.end()) co_return Status{};
    const std::int64_t turn = board_.foreign->turn();
    RepeatSearch search(board_, carried->second);
    const bool has_doubt = is_in_doubt(board_, key);
    Result<bool> repeats = true;
    if (!has_doubt) repeats = co_await search.run(batches);
    // A link may write to a topic that it may not read.
    if (!repeats && repeats.error().code() != ErrorCode::kTopicAuthorizationFailed)
        co_return fail(repeats.error());
    Checked& checked = checked_[key];
    if (!repeats.value_or(false) ||
        checked.refused_in_epoch.value_or(board_.link_epoch) < board_.link_epoch) {
        checked = {turn, std::nullopt};
        co_return Status{};
    }
    checked.refused_in_epoch = board_.link_epoch;
    const std::string& target = board_.context.half.cluster;
    if (has_doubt)
        co_return fail(
            ErrorCode::kPolicyViolation,
            concat(
                "a write was interrupted, and the log at ",
                target,
                " does not show how much of it arrived, so records could be duplicated. To accept "
                "that, pause and resume the link"
            )
        );
    co_return fail(
        ErrorCode::kPolicyViolation,
        concat(
            target,
            " has lost the link's position, so records would be duplicated. To accept that, pause "
            "and resume the link. Otherwise, ",
            client::kSecondCopyAdvice
        )
    );
}

}  // namespace sealane::mirror
