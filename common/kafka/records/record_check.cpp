#include "common/kafka/records/record_check.hpp"

#include "common/base/text.hpp"
#include "common/base/varint.hpp"
#include "common/kafka/records/codec_streams.hpp"

#include <algorithm>
#include <array>

namespace sealane::kafka {

namespace {
// What a field of a record costs, in the measure of go_on().
constexpr std::int64_t kFieldWork = 4;
}  // namespace

void RecordCheck::begin(const RecordBatchView& batch, const RecordRules& rules) {
    rules_ = rules;
    base_timestamp_ = batch.base_timestamp().ms;
    count_ = batch.record_count();
    index_ = 0;
    field_ = Field::kLength;
    skip_ = before_ = record_end_ = 0;
    first_ = at_ = last_ = nullptr;
    ended_ = false;
    unreadable_.reset();
    max_timestamp_ = {};
    faults_.clear();
    fault_count_ = 0;
    const auto begun = plain_.begin(batch.codec(), batch.records(), rules.decompressed_limit);
    if (!begun) return give_up(begun.error());
    // Java's reader knows no others.
    if (batch.codec() == Codec::kLz4 && !codec::lz4_blocks_stand_alone(batch.records()))
        give_up(Error(ErrorCode::kInvalidRecord, "lz4 stream: its blocks do not stand alone"));
}

bool RecordCheck::go_on(std::size_t work) {
    work_ = static_cast<std::int64_t>(work);
    while (!ended_ && work_ > 0) {
        const auto here = static_cast<std::uint64_t>(last_ - at_);
        if (skip_ > here) {
            skip_ -= here;
            at_ = last_;
            if (!refill()) give_up("it is longer than the batch");
            continue;
        }
        at_ += skip_;
        skip_ = 0;
        work_ -= kFieldWork;
        step();
    }
    return ended_;
}

// Reads what stands before the next bytes that can be passed.
void RecordCheck::step() {
    switch (field_) {
        case Field::kLength:
            if (index_ == count_) return finish();
            return begin_record();
        case Field::kValue:
            skip_field(varint(), true);
            field_ = Field::kHeaderCount;
            return;
        case Field::kHeaderCount:
            headers_ = varint();
            if (headers_ < 0) return give_up("it has a negative number of headers");
            field_ = headers_ > 0 ? Field::kHeaderKey : Field::kEnd;
            return;
        case Field::kHeaderKey:
            skip_field(varint(), false);
            field_ = Field::kHeaderValue;
            return;
        case Field::kHeaderValue:
            skip_field(varint(), true);
            field_ = --headers_ > 0 ? Field::kHeaderKey : Field::kEnd;
            return;
        case Field::kEnd:
            return end_record();
    }
}

void RecordCheck::begin_record() {
    const std::int64_t length = varint();
    if (length < 0) return give_up("its length is negative");
    if (length > rules_.max_decompressed_record && plain_.is_compressed())
        add_fault(
            ErrorCode::kInvalidRecord,
            concat(
                "its ",
                length,
                " bytes exceed the topic's max.decompressed.message.bytes (",
                rules_.max_decompressed_record,
                ")"
            )
        );
    record_end_ = position() + static_cast<std::uint64_t>(length);
    (void)byte();  // attributes, none defined
    const std::int64_t time_delta = number(kMaxVarlongBytes);
    const std::int64_t offset_delta = varint();
    const std::int64_t key_length = varint();
    if (ended_) return;
    judge(time_delta, offset_delta, key_length != -1);
    skip_field(key_length, true);
    field_ = Field::kValue;
}

void RecordCheck::judge(std::int64_t time_delta, std::int64_t offset_delta, bool has_key) {
    // Sums of untrusted numbers wrap instead of being undefined.
    const WallTime time{static_cast<std::int64_t>(
        static_cast<std::uint64_t>(base_timestamp_) + static_cast<std::uint64_t>(time_delta)
    )};
    max_timestamp_ = std::max(max_timestamp_, time);
    if (offset_delta != index_) {
        add_fault(ErrorCode::kInvalidRecord, concat("its offset delta is ", offset_delta));
    } else if (rules_.key_required && !has_key) {
        add_fault(ErrorCode::kInvalidRecord, "a compacted topic takes no record without a key");
    } else if (time.ms != -1 && (time < rules_.earliest || time > rules_.latest)) {
        add_fault(
            ErrorCode::kInvalidTimestamp,
            concat(
                "its timestamp ",
                time.ms,
                " is not in [",
                rules_.earliest.ms,
                ", ",
                rules_.latest.ms,
                "]"
            )
        );
    }
}

void RecordCheck::end_record() {
    if (position() != record_end_) return give_up("its fields do not fill its length");
    ++index_;
    field_ = Field::kLength;
}

void RecordCheck::finish() {
    if (at_ != last_ || refill()) {
        give_up(Error(
            ErrorCode::kInvalidRecord, concat("bytes follow the last of ", count_, " records")
        ));
    }
    ended_ = true;
    plain_.end();
}

void RecordCheck::skip_field(std::int64_t length, bool nullable) {
    if (length == -1 && nullable) return;
    if (length < 0) return give_up("a field has a negative length");
    skip_ = static_cast<std::uint64_t>(length);
}

void RecordCheck::add_fault(ErrorCode code, std::string why) {
    if (faults_.size() < kMaxFaults) faults_.push_back({index_, code, std::move(why)});
    ++fault_count_;
}

// The record in hand does not parse.
void RecordCheck::give_up(std::string_view why) {
    if (ended_) return;
    add_fault(ErrorCode::kInvalidRecord, concat("it does not parse: ", why));
    ended_ = true;
    plain_.end();
}

// No record is to blame. The checksum was right: to send the same bytes again does not help.
void RecordCheck::give_up(const Error& error) {
    if (ended_) return;
    const bool too_large = error.code() == ErrorCode::kOutOfBounds;
    unreadable_ =
        Error(too_large ? ErrorCode::kMessageTooLarge : ErrorCode::kInvalidRecord, error.detail());
    ended_ = true;
    plain_.end();
}

Status RecordCheck::verdict() const {
    SEALANE_ASSERT(ended_);
    if (unreadable_) return fail(*unreadable_);
    if (faults_.empty()) return {};
    const auto late = std::ranges::find(faults_, ErrorCode::kInvalidTimestamp, &RecordFault::code);
    const RecordFault& shown = late == faults_.end() ? faults_.front() : *late;
    std::string text = concat("record ", shown.index, " of ", count_, ": ", shown.why);
    if (fault_count_ > 1) text += concat(" (and ", fault_count_ - 1, " more)");
    return fail(shown.code, std::move(text));
}

bool RecordCheck::refill() {
    if (ended_) return false;
    before_ = position();
    first_ = at_ = last_;
    const auto piece = plain_.next();
    if (!piece) {
        give_up(piece.error());
        return false;
    }
    // What is not compressed costs by its fields alone.
    if (plain_.is_compressed()) work_ -= static_cast<std::int64_t>(piece->size());
    first_ = at_ = piece->data();
    last_ = first_ + piece->size();
    return !piece->empty();
}

std::uint8_t RecordCheck::byte() {
    if (at_ == last_ && !refill()) {
        give_up("the batch ends in it");
        return 0;
    }
    return std::to_integer<std::uint8_t>(*at_++);
}

std::int64_t RecordCheck::varint() {
    // Most are below 64.
    if (at_ != last_ && (*at_ & std::byte{0x80}) == std::byte{0})
        return unzigzag(std::to_integer<std::uint64_t>(*at_++));
    return number(kMaxVarintBytes);
}

std::int64_t RecordCheck::number(std::size_t max_bytes) {
    std::array<std::byte, kMaxVarlongBytes> bytes{};
    ByteView from(at_, last_);
    if (from.size() < max_bytes) {
        // It may go on in the next piece.
        std::size_t count = 0;
        for (bool more = true; more && count < max_bytes; ++count) {
            bytes.at(count) = std::byte{byte()};
            more = (bytes.at(count) & std::byte{0x80}) != std::byte{0};
        }
        if (ended_) return 0;
        from = ByteView(bytes).first(count);
    }
    const auto read = read_uvarint(from, max_bytes);
    if (!read) {
        give_up("a number is too long");
        return 0;
    }
    if (from.data() == at_) at_ += read->length;
    return unzigzag(read->value);
}

}  // namespace sealane::kafka
