#pragma once
// RestoreCheck: looks for the signs of a restored source (common/link/restore_signs.hpp) before an
// assignment's first records are appended.

#include "common/kafka/messages/mirror_append.hpp"
#include "common/link/origin_runs.hpp"
#include "mirror/target/link_board.hpp"

namespace sealane::mirror {

// The origins of a target partition whose records a backup may bring back under a new origin.
[[nodiscard]] std::map<kafka::MirrorOrigin, Offset> earlier_origins(
    const LinkBoard& board,
    const kafka::MirrorOrigin& origin,
    const kafka::MirrorPositionsResponse::Partition& log
);

class RestoreCheck {
 public:
    explicit RestoreCheck(LinkBoard& board) : board_(board) {}

    [[nodiscard]] bool is_due(const Frame& frame) const;
    // Call only if is_due(). Returns why the partition must stop, or an empty text.
    [[nodiscard]] runtime::Task<Result<std::string>> run(const Frame& frame);

 private:
    [[nodiscard]] runtime::Task<Result<std::string>> check_start(Started started);
    [[nodiscard]] runtime::Task<Result<std::string>> check_records(const Data& data);
    [[nodiscard]] runtime::Task<Result<bool>> is_other_site(std::string id);
    [[nodiscard]] client::CopiedLog copied_log(
        const CarriedPartition& carried, const kafka::MirrorOrigin& origin, Offset next
    ) const;

    LinkBoard& board_;
    std::map<std::string, bool> is_other_site_;  // by cluster ID
};

}  // namespace sealane::mirror
