// A standby with a damaged copy asks for a join, which fails until the copy is repaired. So it does
// not take over by itself. Damage changes no metadata, so the brokers look for it now and then.

#include "broker/failover/standby.hpp"
#include "broker/failover/sync_table.hpp"
#include "broker/pair/pair.hpp"
#include "broker/peers/peers.hpp"

#include <algorithm>

namespace sealane::broker {

namespace {
constexpr Duration kLookForDamage = 5s;
}  // namespace

void Pair::look_for_damaged_copy() {
    const auto is_damaged_copy = [this](const auto& entry) {
        return entry.second->is_damaged_anywhere() && entry.second->leads() &&
               std::ranges::any_of(
                   config().links,
                   [&](const std::string& link) {
                       return is_synchronous_copy(*image_, link, entry.first.topic);
                   }
               ) &&
               follows_log_start(LinkTable::of(*image_), entry.first.topic);
    };
    const bool has_one =
        !role_.is_primary && std::ranges::any_of(services_.partitions.all(), is_damaged_copy);
    if (std::exchange(damage_.is_here, has_one) != has_one) own_view_.reset();
    damage_.next_look = services_.world.now() + kLookForDamage;
}

// The mirror takes the view from one broker. A leader with a damaged disk hands its partition to
// another replica, but all replicas share the tier.
runtime::Task<void> Pair::ask_peers_for_damage() {
    while (co_await services_.tasks.sleep(kLookForDamage)) {
        const MetadataStore::ImagePtr image = services_.metadata.image();
        const bool is_needed =
            !role_.is_primary && services_.world.now() < damage_.view_wanted_at + kLookForDamage;
        bool is_found = false;  // a peer that is silent may still have its damage
        for (const auto& [id, broker] : image->brokers()) {
            if (!is_needed || is_found || id == services_.config.node_id || broker.fenced) continue;
            const auto response = co_await services_.peers.send(
                id,
                PeerLane::kBroker,
                kafka::DescribePairRequest{config().name},
                services_.world.now() + kLookForDamage
            );
            is_found = response ? response->has_damaged_copy : damage_.is_at_a_peer;
        }
        if (std::exchange(damage_.is_at_a_peer, is_found) != is_found) own_view_.reset();
    }
}

}  // namespace sealane::broker
