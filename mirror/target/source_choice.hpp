#pragma once
// Which consumer half a producer half meets: the only one, or, where the source is a pair of
// clusters that take turns, that of the cluster to which clients write.

#include "mirror/target/link_board.hpp"

#include <string>
#include <vector>

namespace sealane::mirror {

class SourceChoice {
 public:
    explicit SourceChoice(const HalfConfig& half);
    [[nodiscard]] bool is_pair() const { return sides_.size() > 1; }
    [[nodiscard]] const SourceSide& side() const { return sides_.at(at_); }
    [[nodiscard]] std::vector<SourceSide> other_sides() const;
    [[nodiscard]] bool has_second_mirror() const { return has_second_mirror_; }
    // Which mirror of the source's domain to call, as in HalfConfig::mirror_at().
    [[nodiscard]] std::size_t turn() const { return turn_; }
    // A session has ended or has failed, so the next member of a pair is tried. Returns why there
    // is no session, for all members.
    [[nodiscard]] std::string next(std::string why);

 private:
    bool has_second_mirror_;
    std::size_t turn_ = 0;
    std::vector<SourceSide> sides_;
    std::vector<std::string> why_;  // for each of `sides_`
    std::size_t at_ = 0;
};

[[nodiscard]] Hello hello_of(const LinkBoard& board, const SourceSide& side);

// The consumer half at `socket`, in this process or behind the socket.
[[nodiscard]] runtime::Task<Result<Meeting>> meet_at(
    HalfContext& context, runtime::Endpoint socket, Instant deadline, std::size_t turn = 0
);

// Tries each mirror of that domain once, for up to `timeout`.
[[nodiscard]] runtime::Task<Result<Meeting>> meet_any_at(
    HalfContext& context, runtime::Endpoint socket, Duration timeout
);

// Keeps an eye on another member of a pair until clients write there in a later reign than
// `reign` (true), or it does not answer, or the session ends (false).
[[nodiscard]] runtime::Task<bool> later_writer(
    LinkBoard& board, SourceSide side, std::int32_t reign, runtime::TaskGroup& session
);

}  // namespace sealane::mirror
