#pragma once
// Pair: what one broker knows about one pair. It takes its own cluster's role from the image, and
// holds the other clusters' last views in memory. At the primary it creates the coordinator logs.
// pair_members.cpp has what only a pair with a far standby needs.
// It is process-wide: health(), describe() and update() need kEveryShard.

#include "broker/api/services.hpp"
#include "broker/pair/health_watch.hpp"
#include "broker/pair/heard_view.hpp"
#include "broker/pair/listener_certificate.hpp"
#include "broker/pair/pair_changes.hpp"
#include "broker/pair/pair_identities.hpp"
#include "broker/pair/pair_sync.hpp"
#include "broker/pair/pair_view.hpp"
#include "common/runtime/event.hpp"

namespace sealane::broker {

class FenceTable;
class LinkTable;

class Pair {
 public:
    // Both arguments outlive the pair.
    Pair(Services& services, const ListenerConfig& listener);
    // Call it when the broker has its metadata.
    void start();

    [[nodiscard]] Services& services() const { return services_; }
    [[nodiscard]] const PairConfig& config() const { return *listener_.pair; }
    [[nodiscard]] PairIdentities& identities() { return identities_; }
    [[nodiscard]] ListenerCertificate& certificate() { return certificate_; }
    [[nodiscard]] PairSync& sync() { return sync_; }
    [[nodiscard]] PairChanges& changes() { return changes_; }
    [[nodiscard]] runtime::Event& changed() { return changed_; }

    [[nodiscard]] PairFacts facts();
    [[nodiscard]] kafka::PairHealth health();
    [[nodiscard]] bool serves() { return route_of(facts()) == PairRoute::kServe; }
    // Waits out a switchover, so that clients do not use up their retries. Never returns kWait.
    [[nodiscard]] runtime::Task<PairRoute> await_route(Instant since);
    // Closes the client's connection without a log line.
    [[nodiscard]] Error turn_away();
    [[nodiscard]] std::uint64_t turned_away() const { return turned_away_; }

    [[nodiscard]] const HeardView& partner() const { return other_; }
    [[nodiscard]] const HeardView& across() const { return across_; }  // as in FarViewFacts
    // The view of the cluster that clients are sent to. The route must have been kRedirect.
    [[nodiscard]] const kafka::PairView& primary_view();
    [[nodiscard]] std::vector<kafka::PairView::Broker> own_brokers() const;
    // Those of the other clusters that clients are told of, except for the primary's.
    [[nodiscard]] std::vector<kafka::PairView::Broker> standby_brokers();
    // This cluster's turn on the far link; -1 without a far standby.
    [[nodiscard]] std::int32_t far_turn();
    // Whether the other clusters can take share groups over. pair_share_apis.cpp has it.
    [[nodiscard]] bool has_share_groups() const;
    // Whether this broker coordinates a share group that the pair no longer serves.
    [[nodiscard]] bool refuses_share_group() const;

    [[nodiscard]] kafka::DescribePairResponse describe(const kafka::DescribePairRequest& request);
    [[nodiscard]] kafka::UpdatePairResponse update(const kafka::UpdatePairRequest& request);
    [[nodiscard]] runtime::Task<Result<kafka::DescribePairResponse>> poll_changes(
        kafka::ChangePoll poll
    );
    // Also keeps the producers of ordinary listeners from a primary that has lost data.
    [[nodiscard]] Status may_produce(std::string_view topic);
    // Refuses the pair's first topic at this cluster unless the other cluster is known to be new
    // too.
    [[nodiscard]] Status may_create(std::string_view topic);
    // Why the topic must not be deleted at this cluster; empty if the pair does not need it.
    [[nodiscard]] std::string deletion_refusal(const std::string& topic);

    // Returns the name of a connection's client library, or an empty one.
    std::function<std::string(std::uint64_t connection)> library_of = [](auto) { return ""; };

 private:
    void read_image() {
        once_.run(services_.metadata, [this] { read_new_image(); });
    }
    void read_new_image();
    void read_role();
    // A blank cluster is either the first primary of a new pair, or has lost its disks. Only the
    // other cluster's view tells which.
    [[nodiscard]] bool may_be_rebuilt() const { return is_blank_ && !other_; }
    [[nodiscard]] bool other_has_history() const {
        return other_ && (other_->has_coordinator_logs || other_->is_primary);
    }
    // Whether this cluster should be the primary, but has empty disks or those of a snapshot.
    [[nodiscard]] bool is_rebuilt() const;
    // What the view says beside the image.
    struct ViewRole {
        bool is_primary = false;
        bool is_writer = false;
        friend bool operator==(const ViewRole&, const ViewRole&) = default;
    };
    void look_for_damaged_copy();
    [[nodiscard]] runtime::Task<void> ask_peers_for_damage();
    void encode_view(ViewRole shown);
    [[nodiscard]] std::vector<Uuid> deleted_topics(PairRole role) const;  // as in PairView
    [[nodiscard]] runtime::Task<bool> follow_role();
    [[nodiscard]] runtime::Task<void> confirm();
    // A lease from the standby or the witness proves that no failover has happened.
    [[nodiscard]] bool holds_lease();
    [[nodiscard]] runtime::Task<bool> is_served_by_a_peer();
    [[nodiscard]] bool partner_has_share_groups() const;
    void remember_partner_shares();

    [[nodiscard]] bool has_far_standby() const { return !config().far_link.empty(); }
    void read_far_role(const LinkTable& links, const FenceTable& fences);
    [[nodiscard]] FarFacts far_facts() const;
    void describe_far_link(const PairFacts& facts, kafka::DescribePairResponse& response);
    void add_far_link_to(kafka::PairView& view, bool is_writer);
    [[nodiscard]] kafka::UpdatePairResponse update_across(const kafka::UpdatePairRequest& request);
    void follow_epochs_of(const kafka::PairView& writer);
    [[nodiscard]] Status may_create_at_far_standby(std::string_view topic);

    Services& services_;
    const ListenerConfig& listener_;
    runtime::Log log_;
    PairIdentities identities_{services_.world, *this, listener_};
    ListenerCertificate certificate_{services_.world, listener_};
    HealthWatch health_{services_, *listener_.pair};
    PairSync sync_{services_, *listener_.pair};
    PairChanges changes_{services_, *listener_.pair};
    runtime::Event changed_;  // the route may be another one
    bool is_confirmed_ = false;
    bool was_primary_ = false;
    bool was_rebuilt_ = false;
    std::atomic<std::uint64_t> turned_away_ = 0;

    OncePerImage once_;
    MetadataStore::ImagePtr image_;  // that the following were read from
    Image::Extensions link_records_;
    Image::Extensions fence_records_;
    PairRole role_;
    bool has_changed_roles_ = false;  // this cluster has been promoted or fenced
    bool is_blank_ = false;           // it has not, and it has no coordinator logs
    bool is_restored_ = false;        // as in kafka::SyncState
    std::string leased_topic_;        // any writable one: a lease covers all of the pair's topics
    std::optional<BufferSlice> own_view_;  // encoded when it is first wanted
    ViewRole own_view_role_;
    bool own_view_has_invalid_certificate_ = false;
    bool own_view_is_impaired_ = false;
    struct DamagedCopies {
        bool is_here = false;  // among the partitions that this broker leads
        bool is_at_a_peer = false;
        Instant next_look;
        Instant view_wanted_at;
    };
    DamagedCopies damage_;
    std::int64_t own_stamp_ = 0;

    HeardView other_{ViewFrom::kPartner};
    HeardView across_{ViewFrom::kAcross};
    failover::FarRole far_role_;
    bool awaits_far_view_ = true;
    bool is_storing_epoch_ = false;
    bool is_storing_shares_ = false;
    // The least authority of this cluster once it takes over. Its own records may give less,
    // because a cluster that was rebuilt does not know the epochs of its outgoing link.
    std::int32_t authority_after_takeover_ = 0;
};

}  // namespace sealane::broker
