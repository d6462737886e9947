#pragma once
// PairIdentities: stores a pair's users, ACLs and quotas, and replicates them. Each view shows the
// digest of what its cluster stores. The primary adds its set to its view until the standby's view
// shows the same digest, and the standby's active controller stores it. The near primary and a far
// standby do the same between them, in the direction of the records.

#include "broker/api/security/pair_security.hpp"
#include "broker/failover/published_view.hpp"
#include "broker/pair/identity_set.hpp"
#include "common/kafka/messages/pair.hpp"
#include "common/runtime/event.hpp"

namespace sealane::broker {

class HeardView;
class Pair;

class PairIdentities final : public PairSecurity {
 public:
    PairIdentities(runtime::World& world, Pair& pair, const ListenerConfig& listener);

    [[nodiscard]] const ListenerConfig& listener() const override { return listener_; }
    [[nodiscard]] bool is_primary() override;
    [[nodiscard]] const Image& image() override { return current().set.image; }
    // Also waits up to 3 s for the standby to store the change, if the standby is connected.
    [[nodiscard]] runtime::Task<Status> change(MetadataStore::Decider decide) override;

    [[nodiscard]] const std::string& digest() { return current().digest; }
    [[nodiscard]] bool are_at(const HeardView& cluster);
    // Whether the cluster that clients are sent to has the same set.
    [[nodiscard]] bool match_primary();
    void add_to(kafka::PairView& own_view);
    // Call it whenever another cluster's view has arrived or was confirmed.
    void on_other_view();

 private:
    struct Stored {
        BufferSlice bytes;
        std::string digest;
        IdentitySet set;
    };
    [[nodiscard]] BufferSlice bytes_in(const Image& image) const;
    [[nodiscard]] Records record_of(BufferSlice bytes) const;
    [[nodiscard]] const Stored& current();
    void read_from(const Image& image);
    [[nodiscard]] runtime::Task<Status> await_standby(std::string digest);
    // The view of the cluster whose set this one is to store, or null.
    [[nodiscard]] const HeardView* followed_cluster();
    [[nodiscard]] runtime::Task<void> store(kafka::PairView primary);

    Pair& pair_;
    const ListenerConfig& listener_;
    runtime::Log log_;
    runtime::Event other_view_arrived_;
    OncePerImage once_;
    Stored stored_;
    bool is_storing_ = false;
    std::string refused_digest_;  // of the last set that was logged as refused
};

// Returns the encoded view without the set, for a caller that is not a mirror.
[[nodiscard]] BufferSlice without_identities(const BufferSlice& own_view);

}  // namespace sealane::broker
