#pragma once
// Which consumer half a producer half meets: the only one, or, where the source is a pair of
// clusters that take turns, that of the cluster to which clients write.

#include "mirror/target/link_board.hpp"

#include <array>
#include <string>

namespace sealane::mirror {

class SourceChoice {
 public:
    explicit SourceChoice(const HalfConfig& half);
    [[nodiscard]] bool is_pair() const { return is_pair_; }
    [[nodiscard]] const runtime::Endpoint& socket() const { return sockets_.at(at_); }
    [[nodiscard]] const runtime::Endpoint& other_socket() const { return sockets_.at(1 - at_); }
    [[nodiscard]] bool has_second_mirror() const { return has_second_mirror_; }
    // Which mirror of the source's domain to call, as in HalfConfig::mirror_at().
    [[nodiscard]] std::size_t turn() const { return turn_; }
    // A session has ended, or did not come about: of a pair it is the other one's turn. Why there
    // is none, of both.
    [[nodiscard]] std::string next(std::string why);

 private:
    bool is_pair_;
    bool has_second_mirror_;
    std::size_t turn_ = 0;
    std::array<runtime::Endpoint, 2> sockets_;
    std::array<std::string, 2> why_;
    std::size_t at_ = 0;
};

// To the consumer half at `socket`.
[[nodiscard]] Hello hello_of(const LinkBoard& board, const runtime::Endpoint& socket);

// The consumer half at `socket`, in this process or behind the socket.
[[nodiscard]] runtime::Task<Result<Meeting>> meet_at(
    HalfContext& context, runtime::Endpoint socket, Instant deadline, std::size_t turn = 0
);

// Tries each mirror of that domain once, for up to `timeout`.
[[nodiscard]] runtime::Task<Result<Meeting>> meet_any_at(
    HalfContext& context, runtime::Endpoint socket, Duration timeout
);

// Keeps an eye on the other cluster of a pair until clients write there in a later reign than
// `reign` (true), or it does not answer, or the session ends (false).
[[nodiscard]] runtime::Task<bool> later_writer(
    LinkBoard& board, runtime::Endpoint socket, std::int32_t reign, runtime::TaskGroup& session
);

}  // namespace sealane::mirror
