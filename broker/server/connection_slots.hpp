#pragma once
// ConnectionSlots: decides which connections count against the limits, and which one is closed to
// make room.
//
// Clients may share a listener and an address with nodes, mirrors and the command line, so only a
// request tells them apart. A connection over a limit therefore waits in a bounded reserve until
// it has shown what it is.

#include "broker/config/limits.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

namespace sealane::broker {

enum class PeerKind : std::uint8_t { kClient, kTool, kMirror, kNode };

class ConnectionSlots {
 public:
    enum class Slot : std::uint8_t {
        kCounted,
        // These three form the reserve.
        kSilent,
        kLoggingIn,  // its client ID is one of Sealane's
        kTool,
        kExempt,  // a node or a mirror, which takes only a file descriptor
    };
    static constexpr std::size_t kLargestReserve = 256;

    // `limits` may change, and outlives this.
    explicit ConnectionSlots(const ServerLimits& limits) : limits_(limits) {}
    // `further` descriptors are kept from clients.
    void limit_descriptors(std::size_t clients, std::size_t further);

    // Numbers grow with each connection.
    void put(std::uint64_t number, std::string ip, Slot slot);
    void erase(std::uint64_t number);
    [[nodiscard]] std::optional<Slot> find(std::uint64_t number) const;

    // Names the limit that one more client of this address would exceed. Empty: there is none.
    [[nodiscard]] std::string_view limit_reached(const std::string& ip) const;
    [[nodiscard]] bool is_at_max_connections() const {
        return counted_.size() >= limits_.max_connections;
    }
    [[nodiscard]] std::size_t free_client_descriptors() const;
    // The connection to close after put(), if the reserve or the descriptors have overflowed.
    [[nodiscard]] std::optional<std::uint64_t> excess() const;
    [[nodiscard]] const std::set<std::uint64_t>& reserve() const { return reserve_; }

 private:
    struct Entry {
        std::string ip;
        Slot slot;
    };

    const ServerLimits& limits_;
    std::size_t client_descriptors_ = SIZE_MAX;
    std::size_t further_descriptors_ = 0;
    std::map<std::uint64_t, Entry> all_;
    std::set<std::uint64_t> counted_;
    std::map<std::string, std::size_t> counted_by_ip_;
    std::set<std::uint64_t> reserve_;
};

}  // namespace sealane::broker
