#pragma once
// OtherSources: finds the other source topics that fill an aggregate topic, and the settings that
// their links have passed on to it. A Sealane target lists its links. In Apache Kafka they are
// known only by their positions, so a source counts there from its first record on.

#include "common/runtime/turn_lock.hpp"
#include "mirror/link/retention_guard.hpp"
#include "mirror/target/link_board.hpp"

namespace sealane::mirror {

class OtherSources {
 public:
    explicit OtherSources(LinkBoard& board) : board_(board) {}

    struct Found {
        Sharing sharing = Sharing::kAlone;
        std::set<std::pair<std::string, std::string>> settings = {};  // names and values
    };
    // Only the first call after expire() reads the target.
    [[nodiscard]] runtime::Task<Found> beside(std::string source, std::string target);
    void expire() { read_.reset(); }

 private:
    struct OtherLink {
        Uuid topic_id;  // of its metadata topic
        Offset next_position{0};
        Offset next_note{0};
        std::map<std::string, std::string> targets;  // by source topic
        kafka::LinkNotes notes;
    };
    [[nodiscard]] runtime::Task<Status> read();
    [[nodiscard]] runtime::Task<Status> read_link(std::string topic, Instant deadline);

    LinkBoard& board_;
    runtime::TurnLock lock_{board_.world().waits()};
    std::optional<Status> read_;
    std::map<std::string, OtherLink> links_;  // by metadata topic
};

}  // namespace sealane::mirror
