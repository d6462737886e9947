#include "broker/stepdown/reachability.hpp"

namespace sealane::broker {

namespace {

std::string brokers_in_words(const BrokerIds& brokers) {
    std::string text = brokers.size() == 1 ? "broker " : "brokers ";
    for (const BrokerId id : brokers)
        text += (id == brokers.front() ? "" : ", ") + std::to_string(id.value);
    return text;
}

}  // namespace

Reachability::Reachability(const NodeViews& nodes) {
    std::map<BrokerId, const kafka::NodeStatus*> reported;
    const auto add = [&reported](const NodeView& node) {
        if (node.is_active_broker && node.status) reported.emplace(node.id, &*node.status);
    };
    add(nodes.self);
    std::ranges::for_each(nodes.peers, add);
    for (const auto& [from, status] : reported) {
        brokers_.push_back(from);
        for (const BrokerId to : status->unreachable) {
            // Requests that wait for a slow disk can keep a broker from reading new ones.
            const auto target = reported.find(to);
            if (target != reported.end() && target->second->disk_wait_ms < kSlowDiskMs)
                failures_.emplace(from, to);
        }
    }
}

Reachability::Suspect Reachability::worst_of(const BrokerIds& brokers) const {
    const auto weight = [](const Suspect& one) {
        return std::pair(std::max(one.inbound.size(), one.outbound.size()), one.inbound.size());
    };
    Suspect worst;
    for (const BrokerId id : brokers) {
        Suspect suspect{id, {}, {}};
        for (const BrokerId other : brokers) {
            if (fails(other, id)) suspect.inbound.push_back(other);
            if (fails(id, other)) suspect.outbound.push_back(other);
        }
        if (weight(suspect) >= weight(worst)) worst = std::move(suspect);
    }
    return worst;
}

bool Reachability::has_connection(const BrokerIds& brokers) const {
    return std::ranges::any_of(brokers, [&](BrokerId from) {
        return std::ranges::any_of(brokers, [&](BrokerId to) {
            return from != to && !fails(from, to);
        });
    });
}

std::map<BrokerId, std::string> Reachability::cut_off_brokers() const {
    std::map<BrokerId, std::string> cut_off;
    BrokerIds rest = brokers_;
    while (has_failures() && has_connection(rest)) {
        const Suspect worst = worst_of(rest);
        if (worst.inbound.empty() && worst.outbound.empty()) break;
        cut_off[worst.id] =
            worst.inbound.size() >= std::min<std::size_t>(2, worst.outbound.size())
                ? brokers_in_words(worst.inbound) + " cannot reach its inter-broker listener"
                : "it cannot reach " + brokers_in_words(worst.outbound);
        std::erase(rest, worst.id);
    }
    return cut_off;
}

}  // namespace sealane::broker
