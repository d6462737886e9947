#pragma once
// RecordCheck: whether the records of a produced batch are what its header says, and what a topic
// takes. A checksum says that bytes came as they were sent, not that they are records; a consumer
// that meets others stops there for good. Nothing is kept of the records and nothing allocated for
// them; a large batch is looked through in steps, so that whoever checks may do something else
// in between.

#include "common/kafka/records/plain_stream.hpp"
#include "common/kafka/records/record_batch.hpp"
#include "common/kafka/records/record_reader.hpp"

#include <optional>
#include <string>
#include <vector>

namespace sealane::kafka {

struct RecordRules {
    bool key_required = false;  // compacted topics
    // Bounds of the records' times; a record without one (-1) passes.
    WallTime earliest{INT64_MIN};
    WallTime latest{INT64_MAX};
    std::size_t decompressed_limit = kDefaultDecompressedLimit;
    std::int64_t max_decompressed_record = INT64_MAX;  // in bytes, for compressed batches only
};

// A record that is refused, and with it its batch (KIP-467).
struct RecordFault {
    std::int32_t index = 0;  // within the batch
    ErrorCode code = ErrorCode::kInvalidRecord;
    std::string why;
};

class RecordCheck {
 public:
    // So many faults are described; the others are counted.
    static constexpr std::size_t kMaxFaults = 100;

    // Begins with a batch, whose bytes outlive the check.
    void begin(const RecordBatchView& batch, const RecordRules& rules);
    // Goes on for about as long as decompressing `work` bytes takes. True: it has ended.
    [[nodiscard]] bool go_on(std::size_t work);

    // When it has ended: whether the batch may be stored. kInvalidRecord, kInvalidTimestamp;
    // kMessageTooLarge when it has more plain bytes than the limit.
    [[nodiscard]] Status verdict() const;
    [[nodiscard]] const std::vector<RecordFault>& faults() const { return faults_; }
    // The largest time of a record; -1: none has one (or all are of before 1970).
    [[nodiscard]] WallTime max_timestamp() const { return max_timestamp_; }
    // The uncompressed size of the records of a batch that has passed.
    [[nodiscard]] std::uint64_t plain_bytes() const { return position(); }

 private:
    // Where in a record the check stands: the field that comes next.
    enum class Field { kLength, kValue, kHeaderCount, kHeaderKey, kHeaderValue, kEnd };

    void step();
    void begin_record();
    void judge(std::int64_t time_delta, std::int64_t offset_delta, bool has_key);
    void end_record();
    void finish();
    void skip_field(std::int64_t length, bool nullable);
    void add_fault(ErrorCode code, std::string why);
    void give_up(std::string_view why);
    void give_up(const Error& error);

    // The plain bytes. After a failure or at their end, numbers are 0.
    [[nodiscard]] bool refill();
    [[nodiscard]] std::uint8_t byte();
    [[nodiscard]] std::int64_t number(std::size_t max_bytes);
    [[nodiscard]] std::int64_t varint();
    [[nodiscard]] std::uint64_t position() const {
        return before_ + static_cast<std::uint64_t>(at_ - first_);
    }

    PlainStream plain_;
    const std::byte* first_ = nullptr;  // the piece in hand
    const std::byte* at_ = nullptr;
    const std::byte* last_ = nullptr;
    std::uint64_t before_ = 0;  // bytes of earlier pieces
    std::int64_t work_ = 0;     // left in this step

    RecordRules rules_;
    std::int64_t base_timestamp_ = 0;
    std::int32_t count_ = 0;
    std::int32_t index_ = 0;
    Field field_ = Field::kLength;
    std::uint64_t skip_ = 0;  // bytes to pass before the field
    std::uint64_t record_end_ = 0;
    std::int64_t headers_ = 0;  // left in this record
    bool ended_ = true;
    std::optional<Error> unreadable_;
    WallTime max_timestamp_;
    std::vector<RecordFault> faults_;
    std::size_t fault_count_ = 0;
};

}  // namespace sealane::kafka
