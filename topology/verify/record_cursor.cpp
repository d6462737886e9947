#include "topology/verify/record_cursor.hpp"

#include <algorithm>
#include <utility>

namespace sealane::topology {

RecordCursor::RecordCursor(
    client::ClusterClient& cluster,
    TopicPartition partition,
    Offset from,
    Offset end,
    Duration timeout,
    client::Isolation isolation
)
    : range_(cluster, std::move(partition), from, end, isolation),
      from_(from),
      end_(end),
      timeout_(timeout),
      isolation_(isolation),
      has_ended_(from >= end) {}

runtime::Task<Status> RecordCursor::fill() {
    while (!is_ready()) {
        if (error_) co_return fail(*error_);
        SEALANE_CO_TRY(auto fetched, co_await range_.fetch(timeout_));
        if (isolation_ == client::Isolation::kReadCommitted) {
            SEALANE_CO_TRY(aborted_, client::aborted_batches(fetched));
        }
        batches_ = std::move(fetched.batches);
        for (std::size_t i = 0; filter_ && i < batches_.size(); ++i) {
            if (std::ranges::binary_search(aborted_, batches_[i]->base_offset())) continue;
            SEALANE_CO_TRY(batches_[i], co_await filter_(batches_[i]));
        }
        next_batch_ = 0;
        pop();
    }
    co_return Status{};
}

void RecordCursor::pop() {
    record_.reset();
    while (!has_ended_ && !error_ && (reader_ || open_next_batch())) {
        auto next = reader_->next();
        if (!next) {
            error_ = next.error();
        } else if (!*next) {
            reader_.reset();
        } else if ((*next)->offset >= end_) {
            has_ended_ = true;
        } else if ((*next)->offset >= from_) {
            record_ = *std::move(next);
            return;
        }
    }
}

bool RecordCursor::open_next_batch() {
    while (next_batch_ < batches_.size()) {
        const kafka::RecordBatch& batch = batches_[next_batch_++];
        is_control_ = batch->is_control();
        if (is_control_ && !includes_markers_) continue;
        if (std::ranges::binary_search(aborted_, batch->base_offset())) continue;
        auto reader = kafka::RecordReader::open(batch);
        if (reader) {
            reader_ = *std::move(reader);
        } else {
            error_ = reader.error();
        }
        return reader_.has_value();
    }
    has_ended_ = range_.at_end();
    return false;
}

}  // namespace sealane::topology
