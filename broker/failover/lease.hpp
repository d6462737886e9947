#pragma once
// Which topics clients of this cluster write with a lease only: entries of the family "lease" in
// the metadata log, one for each link that has this cluster as its source. Deciders.

#include "broker/failover/link_state.hpp"
#include "common/kafka/messages/mirror_lease.hpp"

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace sealane::broker {

inline constexpr std::string_view kLeaseFamily = "lease";

struct WriteLease {
    static constexpr kafka::MessageSchema kSchema{
        "SealaneWriteLease", kafka::MessageKind::kData, -1, {0, 0}, 0
    };
    kafka::LeaseTerms terms;
    // This cluster has taken over from the link's target by force. Until that one follows it cannot
    // take those topics back, so only the ones that were written here before need the lease.
    bool alone = false;
    std::vector<Uuid> written_before;  // ascending

    [[nodiscard]] bool covers(const TopicState& topic) const;
    static void fields(auto& io, auto& m) {
        io.field("Terms", m.terms, kafka::Since{0});
        io.field("Alone", m.alone, kafka::Since{0});
        io.field("WrittenBefore", m.written_before, kafka::Since{0});
    }
    friend bool operator==(const WriteLease&, const WriteLease&) = default;
};

// Those of one image.
struct LeaseTable {
    [[nodiscard]] static LeaseTable of(const Image& image);
    // Without terms where the link has none.
    [[nodiscard]] WriteLease of_link(std::string_view link) const;

    std::map<std::string, WriteLease, std::less<>> leases;  // by link
};

[[nodiscard]] Status check_lease_length(std::int32_t lease_ms);
// Terms without a length: clients need no lease any more.
[[nodiscard]] Result<Records> require_lease(
    const Image& image, const std::string& link, const kafka::LeaseTerms& terms
);
// This cluster takes the topics of `taken` over by force: it is alone on the way back.
[[nodiscard]] Result<Records> write_alone(const Image& image, const LinkState& taken);
// The link's target is about to follow.
[[nodiscard]] Result<Records> resume_lease(const Image& image, const std::string& link);

}  // namespace sealane::broker
