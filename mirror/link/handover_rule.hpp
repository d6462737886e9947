#pragma once
// HandoverRule: decides when a primary that still runs leaves its role to the standby. A decider.
//
// A handover is an ordinary automatic failover: the primary's mirrors stop renewing its leases. So
// a fault must outlast a lease, and every mirror must find it at every broker.
//
// A  Leases are withheld only while the witness says that the standby would take over, and the
//    standby has none of these faults itself. The mirrors pass that response on through the
//    brokers, because the one that hears the standby may not reach the witness.
// B  A site that keeps losing both other sites has the bad network. It does not continue alone,
//    which would rule out the failover.
// C  A leader that no mirror reaches gets no lease, and its cluster sees no reason to replace it.
//    That counts as a fault of the other brokers too.
// D  Under heavy packet loss, some calls still reach the witness, but few without a retransmission.
//    So the primary continues alone only after several prompt responses in a row, or after a wait
//    that is long enough for rule B to find the loss.

#include "common/base/time.hpp"
#include "common/kafka/messages/pair.hpp"

#include <deque>
#include <map>
#include <optional>

namespace sealane::mirror {

class HandoverRule {
 public:
    static constexpr Duration kTick = 250ms;

    explicit HandoverRule(Duration lease) : lease_(lease) {}

    // Time passes only here, so a pause of this process does not look like a silence of the others.
    void tick();
    void hear_standby() { standby_heard_ = now_; }
    void hear_witness(bool standby_would_take_over, Duration round_trip);
    // A broker has passed on witness_vouches() of a mirror.
    void hear_of_successor() { successor_until_ = now_ + 2 * kTick; }
    // The brokers that the cluster counts as live.
    void list_brokers(const std::vector<BrokerId>& brokers);
    void reach_broker(BrokerId broker) { reached_[broker] = now_; }
    void hear_broker(
        BrokerId broker, const kafka::DescribePairResponse& report, bool lacks_controller
    );
    // Whether writes have waited for the standby for so long that the pair wants to continue alone.
    void set_leaving(bool is_leaving) { is_leaving_ = is_leaving; }
    // Whether a note for the witness depends on may_continue_alone().
    void set_note_waits(bool waits);

    // Why the broker gets no more leases. Empty if it does.
    [[nodiscard]] std::string why_withheld(BrokerId broker) const;
    // Whether the witness has just told this mirror that the standby would take over.
    [[nodiscard]] bool witness_vouches() const;
    [[nodiscard]] bool may_continue_alone() const;
    // Under heavy packet loss, requests for a lease reach the witness and put off the failover,
    // although no response returns. So they pause until the witness has been heard again.
    [[nodiscard]] bool may_ask_witness_for_lease() const;
    // Whether a decision may soon depend on the witness.
    [[nodiscard]] bool is_in_doubt() const;
    // Whether the next call to the witness should follow the last response without a pause.
    [[nodiscard]] bool needs_more_responses() const;

 private:
    struct Broker {
        kafka::PairHealth health;
        Instant heard;
        Instant had_controller;
        std::int32_t led = 0;  // these two as in kafka::SyncReport
        std::int32_t partitions = 0;
    };
    struct Isolation {
        Instant from;
        Instant to;
    };
    // The standby may have become ready since the witness was last asked.
    [[nodiscard]] bool watches_contact() const { return standby_would_take_over_ || is_leaving_; }
    [[nodiscard]] bool has_successor() const;
    [[nodiscard]] bool doubts_standby() const;
    [[nodiscard]] bool is_flapping() const;
    [[nodiscard]] bool suspects_packet_loss() const;
    // Counts the live brokers that have been silent for so long. 0 if the others lead everything.
    [[nodiscard]] std::size_t unreachable_leaders(Duration silence) const;
    // What the broker reports about its cluster, and then also what this mirror finds.
    [[nodiscard]] static std::string own_fault_of(const Broker& broker);
    [[nodiscard]] std::string fault_of(const Broker& broker) const;

    Duration lease_;
    Instant now_;
    Instant standby_heard_;
    Instant witness_heard_;
    Instant successor_until_;
    Instant in_contact_;  // with either of them
    bool standby_would_take_over_ = false;
    bool has_heard_witness_ = false;
    bool is_leaving_ = false;
    std::optional<Instant> note_waits_since_;
    std::deque<Duration> round_trips_;  // of the latest calls to the witness
    int prompt_responses_ = 0;          // in a row, during the current doubt
    std::map<BrokerId, Broker> brokers_;
    std::map<BrokerId, Instant>
        reached_;                       // each live broker: when it responded or was first listed
    std::deque<Isolation> isolations_;  // the recent ones, in order
};

}  // namespace sealane::mirror
