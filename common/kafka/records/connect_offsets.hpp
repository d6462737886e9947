#pragma once
// Recognizes the topic in which Kafka Connect stores the positions of source connectors. Operators
// choose its name, but each key is a JSON list of a connector's name and its source partition.

#include "common/kafka/records/record_reader.hpp"

#include <optional>
#include <span>
#include <string_view>

namespace sealane::kafka {

[[nodiscard]] inline bool is_connect_offset_key(std::string_view key) {
    return key.starts_with("[\"") && (key.contains("\",{") || key.ends_with("\",null]"));
}

// Judges a partition by the first record that it is shown, so other topics cost one batch.
class ConnectOffsetDetector {
 public:
    void inspect(std::span<const RecordBatch> batches) {
        for (const RecordBatch& batch : batches) {
            if (is_offset_topic_) return;
            if (batch->is_control() || batch->record_count() == 0) continue;
            is_offset_topic_ = begins_with_offset(batch);
        }
    }
    [[nodiscard]] bool is_offset_topic() const { return is_offset_topic_.value_or(false); }

 private:
    [[nodiscard]] static bool begins_with_offset(const RecordBatch& batch) {
        auto reader = RecordReader::open(batch);
        if (!reader) return false;
        const auto first = reader->next();
        return first && *first && (*first)->key && is_connect_offset_key((*first)->key->text());
    }

    std::optional<bool> is_offset_topic_;  // empty until it has seen a record
};

}  // namespace sealane::kafka
