#include "topology/judge/takeover_advice.hpp"

#include "common/failover/lost_successor.hpp"
#include "topology/model/kafka_fencing.hpp"

namespace sealane::topology {
namespace {

std::string abandon_advice(const Link& link) {
    const SuggestedCommand abandon{
        "pair failover", {link.pair, link.from.value}, {{"down", link.to.value}}
    };
    return "If " + link.to.value +
           " is beyond repair, and you accept losing all that clients wrote to it, make sure that "
           "it is off, and run: " +
           abandon.text();
}

}  // namespace

std::string unheard_takeover_text(const Link& link) {
    const std::string& now = link.to.value;
    return now + " has taken over, as the witness has recorded, so " + link.from.value +
           " is outdated. Start " + now +
           " and its mirrors. If they run but a disk there has stalled or failed, repair it and "
           "restart its broker, which completes the failover. " +
           abandon_advice(link);
}

bool has_lost_successor(
    const kafka::WitnessAnswer& witness, const Link& link, const kafka::SyncState& source
) {
    const kafka::WitnessRecord::Link* const known = witness.record.find(link.name.value);
    return known != nullptr && known->note.reason == failover::kLostSuccessor &&
           source.is_behind(known->note.mark);
}

std::string lost_successor_text(const Link& link) {
    return link.to.value + " had taken over and has returned with empty or older disks, so " +
           link.from.value + " is outdated and serves no clients. Start " + link.to.value +
           " with its latest disks. If they are gone, and you accept losing all that clients wrote "
           "to it, "
           "run: " +
           SuggestedCommand{"pair waive", {link.pair}}.text();
}

std::string awaited_consent_text(const Link& link) {
    return "witness " + link.witness->value + " has not consented to the failover yet. It does " +
           "when the lease of " + link.from.value + " has expired, if it runs with its mirror " +
           "and that of " + link.to.value + ". If they cannot run, " + override_advice(link);
}

std::string offline_log_advice(const Link& link) {
    return "A rejoin needs every log, so repair that disk and restart its broker first" +
           (link.pair.empty() ? "" : ". " + abandon_advice(link));
}

std::string two_histories_reason(const Link& link) {
    return link.from.value + " and " + link.to.value + " hold different histories of the pair";
}

std::string unfenced_text(const Topology& topology, const std::string& from, const Error* refusal) {
    if (refusal != nullptr)
        return from +
               " runs and cannot be fenced; its clients may still be writing until this is " +
               "fixed: " + refusal->to_string();
    if (is_fenced_by_hand(topology, from))
        return from +
               " does not answer. It has fence: manual, so it accepts writes when it is back: keep "
               "its producers away";
    if (const Cluster* cluster = topology.find_cluster(from);
        cluster != nullptr && cluster->kind == ClusterKind::kKafka)
        return from +
               " does not answer. When it is back, it accepts writes until the mirrors have set "
               "the fence's ACLs";
    return from + " does not answer; it will be fenced when it is back";
}

}  // namespace sealane::topology
