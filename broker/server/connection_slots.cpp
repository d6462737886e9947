#include "broker/server/connection_slots.hpp"

#include <algorithm>

namespace sealane::broker {

void ConnectionSlots::limit_descriptors(std::size_t clients, std::size_t further) {
    client_descriptors_ = clients;
    further_descriptors_ = further;
}

void ConnectionSlots::put(std::uint64_t number, std::string ip, Slot slot) {
    erase(number);
    if (slot == Slot::kCounted) {
        counted_.insert(number);
        ++counted_by_ip_[ip];
    } else if (slot != Slot::kExempt) {
        reserve_.insert(number);
    }
    all_.emplace(number, Entry{std::move(ip), slot});
}

void ConnectionSlots::erase(std::uint64_t number) {
    const auto entry = all_.extract(number);
    reserve_.erase(number);
    if (counted_.erase(number) != 0 && --counted_by_ip_.at(entry.mapped().ip) == 0)
        counted_by_ip_.erase(entry.mapped().ip);
}

std::optional<ConnectionSlots::Slot> ConnectionSlots::find(std::uint64_t number) const {
    const auto found = all_.find(number);
    return found == all_.end() ? std::nullopt : std::optional(found->second.slot);
}

std::string_view ConnectionSlots::limit_reached(const std::string& ip) const {
    if (is_at_max_connections()) return "max.connections";
    const auto own = counted_by_ip_.find(ip);
    if (own != counted_by_ip_.end() && own->second >= limits_.max_connections_per_ip)
        return "max.connections.per.ip";
    return free_client_descriptors() == 0 ? "open files" : "";
}

std::size_t ConnectionSlots::free_client_descriptors() const {
    return client_descriptors_ - std::min(client_descriptors_, all_.size() - reserve_.size());
}

std::optional<std::uint64_t> ConnectionSlots::excess() const {
    const bool lacks_descriptor = all_.size() > client_descriptors_ + further_descriptors_;
    if (!lacks_descriptor && reserve_.size() <= kLargestReserve) return std::nullopt;
    // Nodes and mirrors have taken most of the further descriptors, so the newest client yields.
    if (lacks_descriptor && reserve_.size() <= further_descriptors_ / 2 && !counted_.empty())
        return *counted_.rbegin();
    // A flood evicts only its own connections: the oldest of the largest group that has the same
    // address and state.
    std::map<std::pair<std::string_view, Slot>, std::ptrdiff_t> held;
    const auto group_of = [this](std::uint64_t number) {
        const Entry& entry = all_.at(number);
        return std::pair(std::string_view(entry.ip), entry.slot);
    };
    for (const std::uint64_t number : reserve_) ++held[group_of(number)];
    const auto found = std::ranges::max_element(reserve_, {}, [&](std::uint64_t number) {
        return held.at(group_of(number));
    });
    return found == reserve_.end() ? std::nullopt : std::optional(*found);
}

}  // namespace sealane::broker
