#include "broker/coordinator/takeover_mark.hpp"

#include "broker/log/epoch_turns.hpp"
#include "common/kafka/records/record_batch_builder.hpp"
#include "common/kafka/records/record_reader.hpp"

#include <charconv>

namespace sealane::broker {
namespace {

// Record type 0x5EA1, which Kafka does not use and readers of either log skip.
constexpr std::string_view kTakeoverMarkKey = "\x5e\xa1";
constexpr std::string_view kTakeoverMarkValue = "takeover";

constexpr std::string_view kFarTurnMarkKey = "\x5e\xa2";  // its value is a decimal number

Result<ShardAppend> encode_mark(WallTime wall, std::string_view key, std::string_view value) {
    kafka::RecordBatchBuilder builder({});
    // The first record of a batch is always taken.
    (void)builder.add(wall, as_bytes(key), as_bytes(value));
    SEALANE_TRY(const kafka::RecordBatch batch, std::move(builder).build());
    return ShardAppend{batch.bytes(), AppendOrigin::kCoordinator};
}

std::optional<std::string> value_of_mark(const kafka::RecordBatch& batch, std::string_view key) {
    if (batch->is_control() || batch->record_count() != 1) return std::nullopt;
    auto reader = kafka::RecordReader::open(batch);
    if (!reader) return std::nullopt;
    const auto record = reader->next();
    if (!record || !*record || !(*record)->key || (*record)->key->text() != key)
        return std::nullopt;
    return (*record)->value ? std::string((*record)->value->text()) : "";
}

}  // namespace

bool follows_takeover(LeaderEpoch epoch) {
    return epoch.value >= kEpochsOfOneTurn;
}

Result<ShardAppend> encode_takeover_mark(WallTime wall) {
    return encode_mark(wall, kTakeoverMarkKey, kTakeoverMarkValue);
}

bool is_takeover_mark(const kafka::RecordBatch& batch, LeaderEpoch epoch) {
    return follows_takeover(epoch) &&
           batch->leader_epoch().value / kEpochsOfOneTurn == epoch.value / kEpochsOfOneTurn &&
           value_of_mark(batch, kTakeoverMarkKey).has_value();
}

Result<ShardAppend> encode_far_turn_mark(WallTime wall, std::int32_t turn) {
    return encode_mark(wall, kFarTurnMarkKey, std::to_string(turn));
}

std::optional<std::int32_t> far_turn_marked_by(const kafka::RecordBatch& batch) {
    const auto text = value_of_mark(batch, kFarTurnMarkKey);
    std::int32_t turn = 0;
    if (!text ||
        std::from_chars(text->data(), std::to_address(text->end()), turn).ec != std::errc{})
        return std::nullopt;
    return turn;
}

}  // namespace sealane::broker
