#pragma once
// Reads the items of an origin map's snapshot. Numbers are zigzag varlongs. A core.

#include "broker/mirrored/origin_map.hpp"

namespace sealane::broker {

// After a failure, the items mean nothing, and is_good() stays false.
class OriginMapReader {
 public:
    explicit OriginMapReader(ByteView bytes) : bytes_(bytes) {}

    std::int64_t number();
    Offset offset();  // -1 or more
    // The cluster ID (length, text), 16 bytes of topic ID, the topic's name and the partition.
    kafka::MirrorOrigin origin();
    // The next offset, the last epoch and the target's end.
    OriginPosition position();
    // The distances of its source and target base from the ends of `before`, the count, the hole's
    // reason and, if that is not 0, the hole's length.
    OriginRun run(const OriginRun& before = {Offset(0), Offset(0)});
    // Its distance from `after` and its length. Only the result's target offsets have a meaning.
    OriginRun local_range(Offset after);

    bool require(bool condition) { return is_good_ = is_good_ && condition; }
    [[nodiscard]] bool is_good() const { return is_good_; }
    [[nodiscard]] std::size_t consumed() const { return at_; }
    [[nodiscard]] static std::unexpected<Error> malformed() {
        return fail(ErrorCode::kMalformed, "the snapshot of mirrored origins does not decode");
    }

 private:
    ByteView raw(std::size_t size);
    std::string text();
    Offset offset_after(Offset from);

    ByteView bytes_;
    std::size_t at_ = 0;
    bool is_good_ = true;
};

}  // namespace sealane::broker
