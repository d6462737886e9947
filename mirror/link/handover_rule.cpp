#include "mirror/link/handover_rule.hpp"

#include <algorithm>

namespace sealane::mirror {
namespace {

// The standby is heard every second. When it is late, the witness is asked as often.
constexpr Duration kStandbyLate = 1250ms;
constexpr Duration kShortestIsolation = 2750ms;
constexpr Duration kSteadyAfter = 10s;
constexpr Duration kFlappingWindow = 45s;
constexpr Duration kFlappingIsolation = 8s;
// Linux waits at least 200 ms before it retransmits a lone segment.
constexpr Duration kPromptWithin = 150ms;
// At 60 % loss in each direction, one attempt in 1,500 gets so many.
constexpr int kPromptResponses = 4;
constexpr std::size_t kRoundTripsKept = 32;
// Much longer than an election of the controller.
constexpr Duration kLongestWithoutController = 30s;
// Brokers are asked at every tick.
constexpr Duration kBrokerLate = 1s;
constexpr Duration kBrokerLost = 3s;
constexpr Duration kLongestWithoutMostBrokers = 3s;
// Much longer than the cluster takes to replace a crashed leader.
constexpr Duration kLongestWithoutOneLeader = 30s;

}  // namespace

void HandoverRule::tick() {
    now_ = now_ + kTick;
    in_contact_ = std::max({in_contact_, witness_heard_, is_leaving_ ? Instant{} : standby_heard_});
    if (watches_contact() && now_ - in_contact_ >= kShortestIsolation) {
        // Unless the witness was heard in between, it may be down while the standby flaps.
        if (isolations_.empty() || witness_heard_ >= isolations_.back().to)
            isolations_.emplace_back();
        isolations_.back() = {in_contact_, now_};
    }
    // The window outlasts a lease, or withholding one would have no effect.
    std::erase_if(isolations_, [this](const Isolation& one) {
        return now_ - one.to > kFlappingWindow + lease_;
    });
    std::erase_if(brokers_, [this](const auto& entry) {
        return now_ - entry.second.heard > lease_;
    });
    if (!is_in_doubt() || now_ - witness_heard_ >= kShortestIsolation) prompt_responses_ = 0;
}

void HandoverRule::set_note_waits(bool waits) {
    note_waits_since_ = waits ? std::optional(note_waits_since_.value_or(now_)) : std::nullopt;
}

void HandoverRule::hear_witness(bool standby_would_take_over, Duration round_trip) {
    round_trips_.push_back(round_trip);
    if (round_trips_.size() > kRoundTripsKept) round_trips_.pop_front();
    const bool is_prompt = round_trip <= std::ranges::min(round_trips_) + kPromptWithin;
    prompt_responses_ = is_prompt ? std::min(prompt_responses_ + 1, kPromptResponses) : 0;
    witness_heard_ = now_;
    has_heard_witness_ = true;
    standby_would_take_over_ = standby_would_take_over;
}

void HandoverRule::list_brokers(const std::vector<BrokerId>& brokers) {
    std::erase_if(reached_, [&brokers](const auto& entry) {
        return std::ranges::count(brokers, entry.first) == 0;
    });
    for (const BrokerId broker : brokers) reached_.try_emplace(broker, now_);
}

void HandoverRule::hear_broker(
    BrokerId broker, const kafka::DescribePairResponse& report, bool lacks_controller
) {
    Broker& known = brokers_.try_emplace(broker, report.health, now_, now_).first->second;
    const Instant had_controller = lacks_controller ? known.had_controller : now_;
    known = {report.health, now_, had_controller, report.sync.led, report.sync.partitions};
}

std::size_t HandoverRule::unreachable_leaders(Duration silence) const {
    std::size_t silent = 0;
    std::int64_t led = 0;
    std::int32_t partitions = 0;
    for (const auto& [id, reached] : reached_) {
        if (now_ - reached >= silence) {
            ++silent;
        } else if (const auto broker = brokers_.find(id); broker != brokers_.end()) {
            led += broker->second.led;
            partitions = std::max(partitions, broker->second.partitions);
        }
    }
    return led < partitions ? silent : 0;
}

// An isolated site cannot ask, so the witness's last response holds for longer than a failover
// takes. If only the witness is silent, it may be unable to grant one, and renewals resume in time.
bool HandoverRule::has_successor() const {
    const Instant isolated = isolations_.empty() ? Instant{} : isolations_.back().to;
    if (standby_heard_ - std::max(witness_heard_, isolated) > lease_ / 2) return false;
    return standby_would_take_over_ && now_ - witness_heard_ < 2 * lease_ + kSteadyAfter &&
           !doubts_standby();
}

// A lost broker cannot report that the standby has recovered.
bool HandoverRule::doubts_standby() const {
    return std::ranges::any_of(brokers_, [this](const auto& entry) {
        const auto& [id, broker] = entry;
        const Instant reached = reached_.contains(id) ? reached_.at(id) : Instant{};
        return broker.health.other_is_impaired &&
               now_ - std::max(broker.heard, reached) < kBrokerLost;
    });
}

bool HandoverRule::witness_vouches() const {
    return standby_would_take_over_ && now_ - witness_heard_ < kShortestIsolation;
}

bool HandoverRule::is_flapping() const {
    Duration total{0};
    for (const Isolation& one : isolations_) total += one.to - one.from;
    return isolations_.size() >= 2 && total >= kFlappingIsolation;
}

bool HandoverRule::suspects_packet_loss() const {
    return note_waits_since_ && now_ - *note_waits_since_ < kSteadyAfter &&
           prompt_responses_ < kPromptResponses;
}

bool HandoverRule::needs_more_responses() const {
    return standby_would_take_over_ && is_in_doubt() && prompt_responses_ > 0 &&
           prompt_responses_ < kPromptResponses;
}

std::string HandoverRule::own_fault_of(const Broker& broker) {
    if (broker.health.cannot_serve)
        return broker.health.impairment.empty() ? "the pair listener's certificate is not valid"
                                                : broker.health.impairment;
    const bool lacks_controller = broker.heard - broker.had_controller >= kLongestWithoutController;
    return lacks_controller ? "it has no controller" : "";
}

std::string HandoverRule::fault_of(const Broker& broker) const {
    if (std::string fault = own_fault_of(broker); !fault.empty()) return fault;
    if (2 * unreachable_leaders(kLongestWithoutMostBrokers) > reached_.size() ||
        unreachable_leaders(kLongestWithoutOneLeader) > 0)
        return "this mirror cannot reach other brokers that lead partitions of the pair";
    return is_flapping() ? "this site keeps losing both the standby and the witness" : "";
}

std::string HandoverRule::why_withheld(BrokerId broker) const {
    const auto found = brokers_.find(broker);
    if (found == brokers_.end()) return "";
    if (has_successor()) return fault_of(found->second);
    // This mirror's own bad connections are no fault of the cluster.
    const bool is_vouched_for = now_ < successor_until_ && !doubts_standby();
    return is_vouched_for ? own_fault_of(found->second) : "";
}

bool HandoverRule::may_continue_alone() const {
    if (!has_heard_witness_) return true;  // one of version 0.2 answers no such question
    if (now_ - witness_heard_ >= kShortestIsolation) return false;
    // An older response may date from a join that has ended since.
    if (!has_successor()) return now_ - witness_heard_ <= kStandbyLate;
    if (unreachable_leaders(kBrokerLate) > 0 || suspects_packet_loss()) return false;
    const bool is_steady = isolations_.empty() || now_ - isolations_.back().to > kSteadyAfter;
    return is_steady && std::ranges::any_of(brokers_, [this](const auto& entry) {
               return fault_of(entry.second).empty();
           });
}

bool HandoverRule::may_ask_witness_for_lease() const {
    return !has_heard_witness_ || !watches_contact() || now_ - witness_heard_ < lease_;
}

bool HandoverRule::is_in_doubt() const {
    return is_leaving_ || note_waits_since_ ||
           (watches_contact() && now_ - standby_heard_ > kStandbyLate) ||
           std::ranges::any_of(brokers_, [this](const auto& entry) {
               return !fault_of(entry.second).empty();
           });
}

}  // namespace sealane::mirror
