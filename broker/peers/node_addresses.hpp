#pragma once
// NodeAddresses: the addresses that are known for one node, by where each was learned. Addresses
// change, and the stored ones can be updated only through a working quorum. So the configuration
// goes first, and the other sources are tried in turn when it does not lead to the node.

#include "common/runtime/network.hpp"

#include <array>
#include <cstdint>
#include <optional>
#include <vector>

namespace sealane::broker {

// In the order in which they are tried.
enum class AddressSource : std::uint8_t {
    kConfiguration,  // controller.quorum.voters
    kAnnouncement,   // the node itself, when it became leader of the quorum
    kRegistration,   // its inter-broker listener, as it registered
    kVoterRecord,    // the voter set in the metadata log
};

class NodeAddresses {
 public:
    void set(AddressSource source, runtime::Endpoint address);
    [[nodiscard]] const std::optional<runtime::Endpoint>& from(AddressSource source) const;
    [[nodiscard]] bool contains(const runtime::Endpoint& address) const;

    // Where the node may serve the quorum, each address once. The list begins after the address
    // that failed last. `with_registration`: the inter-broker listener serves the quorum too.
    [[nodiscard]] std::vector<runtime::Endpoint> for_quorum(bool with_registration) const;
    // Moves `address` to the end of that list.
    void note_failure(runtime::Endpoint address) { failed_last_ = std::move(address); }

 private:
    std::array<std::optional<runtime::Endpoint>, 4> by_source_;
    std::optional<runtime::Endpoint> failed_last_;
};

}  // namespace sealane::broker
