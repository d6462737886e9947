#pragma once
// Identifies one record of a link's source, for a comparison with the target's copy. Unlike the
// checksum of a batch, it is not changed by compaction or by the translation of schema IDs.

#include "common/base/ids.hpp"
#include "common/kafka/codec/codec.hpp"

namespace sealane::kafka {

struct RecordSample {
    Offset offset = kNoOffset;  // kNoOffset means that there is no record
    std::int64_t timestamp = -1;
    std::int64_t checksum = 0;  // of the key, the value and the headers
    // The same without the headers that have schema IDs. -1: the record has no such header.
    std::int64_t checksum_without_ids = -1;
    static void fields(auto& io, auto& m) {
        io.field("Offset", m.offset, Since{0});
        io.field("Timestamp", m.timestamp, Since{0});
        io.field("Checksum", m.checksum, Since{0});
        io.field("ChecksumWithoutIds", m.checksum_without_ids, Since{0}, Tagged{0});
    }
    friend bool operator==(const RecordSample&, const RecordSample&) = default;
};

}  // namespace sealane::kafka
