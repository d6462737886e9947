#pragma once
// PathWaits: whether a link that lacks records of a root waits for another link to deliver them.
// Waiting keeps the root's order. A link that goes on loses nothing that the other one has, because
// a gap can be filled later. The state is the leader's, and is not stored. A core.

#include "broker/mirrored/root_map.hpp"

#include <map>
#include <span>

namespace sealane::broker {

class PathWaits {
 public:
    // A link waits this long for one that has not offered the root yet, or if it accepts gaps.
    static constexpr Duration kGrace = std::chrono::seconds(15);

    struct OtherPath {
        std::string link;
        bool has_offered_root = false;
    };
    struct Skip {
        std::string link;
        kafka::MirrorOrigin root;
        Offset to;
        bool accepts_gaps = false;
    };
    // The link to wait for. Empty if the skip may happen.
    [[nodiscard]] std::optional<std::string> awaited_link(
        const Skip& skip, std::span<const OtherPath> others, const RootMap& roots, Instant now
    );

 private:
    struct Waiting {
        kafka::MirrorOrigin root;
        Offset to;
        Instant since;
        Instant asked;
    };
    [[nodiscard]] bool cannot_help(const std::string& link, const Skip& skip, const RootMap& roots)
        const;

    std::map<std::string, Waiting> waiting_;
};

}  // namespace sealane::broker
