#pragma once
// What a person sees first of a link, from what one half knows. A core.

#include "common/base/time.hpp"
#include "mirror/link/link_types.hpp"

#include <optional>

namespace sealane::mirror {

// How a cluster answers a half.
struct Contact {
    Duration silence{0};  // since it last answered anything
    ErrorCode error = ErrorCode::kNone;
    std::string trouble;           // why it does not answer; empty: not known, or it does
    std::string bad_address = {};  // as ClusterWatch::bad_address()
    friend bool operator==(const Contact&, const Contact&) = default;
};
// An answer that refuses us is one: such a cluster is not lost.
[[nodiscard]] bool refuses_us(ErrorCode error);
// "source cluster seoul has not answered for 12 s: ..."; `role` is source or target.
[[nodiscard]] std::string cause_of_silence(
    std::string_view role, std::string_view cluster, const Contact& contact
);
// "source cluster seoul: the advertised address ... cannot be reached: ...".
[[nodiscard]] std::string cause_of_bad_address(
    std::string_view role, std::string_view cluster, const Contact& contact
);
// Why either side refuses a link whose two ends report the same cluster ID.
[[nodiscard]] std::string same_cluster_refusal(const std::string& cluster_id);

struct LinkFacts {
    std::int8_t state = kafka::kLinkAbsent;  // at the target
    bool refused = false;                    // the target cannot be written by this link at all
    std::optional<Instant> apart_since;      // the halves; nothing: they are joined
    std::optional<Contact> source;           // nothing: nobody tells
    std::optional<Contact> target;
};
[[nodiscard]] Verdict verdict_of(const LinkFacts& facts, Instant now, Duration stalled_after);

[[nodiscard]] Verdict worse(Verdict a, Verdict b);

}  // namespace sealane::mirror
