#include "broker/peers/node_addresses.hpp"

#include <algorithm>
#include <utility>

namespace sealane::broker {

void NodeAddresses::set(AddressSource source, runtime::Endpoint address) {
    by_source_.at(std::to_underlying(source)) = std::move(address);
}

const std::optional<runtime::Endpoint>& NodeAddresses::from(AddressSource source) const {
    return by_source_.at(std::to_underlying(source));
}

bool NodeAddresses::contains(const runtime::Endpoint& address) const {
    return std::ranges::any_of(by_source_, [&](const auto& known) { return known == address; });
}

std::vector<runtime::Endpoint> NodeAddresses::for_quorum(bool with_registration) const {
    using enum AddressSource;
    std::vector<runtime::Endpoint> list;
    for (const AddressSource source :
         {kConfiguration, kAnnouncement, kRegistration, kVoterRecord}) {
        const auto& address = from(source);
        if (!address || (source == kRegistration && !with_registration)) continue;
        if (std::ranges::find(list, *address) == list.end()) list.push_back(*address);
    }
    const auto failed = failed_last_ ? std::ranges::find(list, *failed_last_) : list.end();
    if (failed != list.end()) std::ranges::rotate(list, failed + 1);
    return list;
}

}  // namespace sealane::broker
