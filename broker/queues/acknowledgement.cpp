#include "broker/queues/acknowledgement.hpp"

#include "common/base/text.hpp"

#include <utility>

namespace sealane::broker::queues {
namespace {

// No window has more records in flight, because group.share.max.partition.max.record.locks ends
// there.
constexpr std::size_t kMostAcknowledgedRanges = 10'000;

}  // namespace

Result<std::vector<Acknowledgement>> read_acknowledgements(
    std::span<const kafka::AcknowledgementBatch> batches, AcknowledgeType highest
) {
    const auto invalid = [](std::string why) {
        return fail(ErrorCode::kInvalidRequest, std::move(why));
    };
    std::vector<Acknowledgement> all;
    for (const auto& [first, last, types] : batches) {
        if (first <= (all.empty() ? kNoOffset : all.back().last) || last < first)
            return invalid("The acknowledged offsets must ascend without overlapping.");
        if (types.empty() ||
            (types.size() > 1 && std::cmp_not_equal(types.size() - 1, last - first)))
            return invalid("An acknowledgement needs one type, or one for each offset.");
        for (std::size_t i = 0; i < types.size(); ++i) {
            if (types[i] < 0 || types[i] > std::to_underlying(highest))
                return invalid(
                    concat("This request cannot have the acknowledgement type ", int{types[i]}, ".")
                );
            const Offset from = first + static_cast<std::int64_t>(i);
            const Acknowledgement next{
                from, types.size() == 1 ? last : from, AcknowledgeType{types[i]}
            };
            if (!all.empty() && all.back().type == next.type && all.back().last + 1 == from) {
                all.back().last = next.last;
            } else if (all.size() < kMostAcknowledgedRanges) {
                all.push_back(next);
            } else {
                return invalid(concat(
                    "A partition takes at most ", kMostAcknowledgedRanges, " ranges at once."
                ));
            }
        }
    }
    return all;
}

}  // namespace sealane::broker::queues
