#pragma once
// What a member of a share group says about the records that it holds.

#include "common/base/result.hpp"
#include "common/kafka/messages/share_fetch.hpp"

#include <span>
#include <vector>

namespace sealane::broker::queues {

using kafka::AcknowledgeType;

struct Acknowledgement {
    Offset first;
    Offset last;
    AcknowledgeType type = AcknowledgeType::kAccept;
    friend bool operator==(const Acknowledgement&, const Acknowledgement&) = default;
};

// Returns ascending ranges that do not overlap. It fails with kInvalidRequest if the batches are
// not like that, or have a type above `highest`.
[[nodiscard]] Result<std::vector<Acknowledgement>> read_acknowledgements(
    std::span<const kafka::AcknowledgementBatch> batches, AcknowledgeType highest
);

}  // namespace sealane::broker::queues
