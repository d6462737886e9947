#include "broker/config/pair_config.hpp"

#include "broker/config/broker_config.hpp"
#include "common/config/name_scope.hpp"

#include <algorithm>
#include <set>

namespace sealane::broker {
namespace {

bool fits_topic_names(std::string_view name) {
    constexpr std::size_t kLongestName = 200;
    constexpr std::string_view kLegal =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";
    return !name.empty() && name.size() <= kLongestName &&
           name.find_first_not_of(kLegal) == std::string_view::npos;
}

}  // namespace

bool PairConfig::has_topic(std::string_view topic) const {
    return config::covers_topic(topics, topic);
}

bool PairConfig::has_group(std::string_view group) const {
    return config::patterns_select(groups, group);
}

Status check_pairs(const BrokerConfig& config) {
    std::set<std::string_view> names;
    for (const ListenerConfig& listener : config.listeners) {
        if (!listener.pair) continue;
        const PairConfig& pair = *listener.pair;
        const auto wrong = [&listener](const std::string& text) {
            return fail(ErrorCode::kBadConfig, "listener " + listener.name + ": pair: " + text);
        };
        if (config.is_node_listener(listener.name))
            return wrong(
                "the cluster's nodes cannot use a pair listener; list an ordinary listener first, "
                "or name one in inter.broker.listener.name"
            );
        if (!fits_topic_names(pair.name))
            return wrong(
                "the name is part of topic names, so it may have up to 200 letters, digits, '.', "
                "'_' and '-'"
            );
        if (!names.insert(pair.name).second)
            return wrong("pair " + pair.name + " has another listener already");
        if (pair.links.size() != 2)
            return wrong("links must name the two replica links, one for each direction");
        if (pair.is_far && (pair.far_link.empty() || pair.node_id_offset == 0))
            return wrong("far.standby needs far.link, and a node.id.offset above 0");
        for (const runtime::Endpoint& second : pair.second_addresses)
            if (second.port == 0 || second == listener.address)
                return wrong("each of second.addresses needs a port of its own");
        if (pair.node_id_offset > INT32_MAX - config.node_id.value)
            return wrong("node.id.offset plus node.id exceeds 2147483647");
    }
    return {};
}

}  // namespace sealane::broker
