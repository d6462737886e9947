#include "broker/pair/shown_ids.hpp"

#include "broker/pair/pair.hpp"
#include "common/base/text.hpp"

#include <charconv>
#include <limits>

namespace sealane::broker {
namespace {

BrokerId own_id_of(const PairConfig& pair, BrokerId shown) {
    return shown.value < pair.node_id_offset ? kNoBroker
                                             : BrokerId(shown.value - pair.node_id_offset);
}

// The list has entries of the form PARTITION:BROKER. Whatever is malformed stays as it is.
template <class Translate>
std::string renumber_throttled(std::string_view setting, std::string list, Translate translate) {
    if (!setting.ends_with(".throttled.replicas")) return list;
    for (auto at = list.find(':'); at != std::string::npos; at = list.find(':', at)) {
        const char* const digits = list.data() + ++at;
        BrokerId id = kNoBroker;
        const auto [end, error] = std::from_chars(digits, list.data() + list.size(), id.value);
        if (error != std::errc{}) continue;
        const auto length = static_cast<std::size_t>(end - digits);
        list.replace(at, length, std::to_string(translate(id).value));
    }
    return list;
}

}  // namespace

std::optional<std::string> to_own_replicas(Pair& pair, std::vector<BrokerId>& shown) {
    std::optional<std::string> reason;
    for (const BrokerId id : shown) {
        if (pair.services().metadata.image()->broker(own_id_of(pair.config(), id)) != nullptr)
            continue;
        const auto has_it = [id](const HeardView& view) {
            return view && broker_in(*view, id) != nullptr;
        };
        const bool is_standby = has_it(pair.partner()) || has_it(pair.across());
        reason = concat(
            "Broker ",
            id.value,
            is_standby ? " belongs to the standby. " : " is not registered at the primary. ",
            primary_brokers_text(pair)
        );
        break;
    }
    for (BrokerId& id : shown) id = own_id_of(pair.config(), id);
    return reason;
}

std::string primary_brokers_text(const Pair& pair) {
    std::string ids;
    for (const auto& [id, broker] : pair.services().metadata.image()->brokers())
        ids += concat(ids.empty() ? "" : ", ", pair.config().shown(id).value);
    return "Only the brokers of the primary of pair " + pair.config().name + " take replicas (" +
           ids + "), because the standby keeps its own copy of every partition.";
}

std::string with_own_ids(const PairConfig& pair, std::string_view setting, std::string value) {
    return renumber_throttled(setting, std::move(value), [&pair](BrokerId id) {
        return own_id_of(pair, id);
    });
}

std::string with_shown_ids(const PairConfig& pair, std::string_view setting, std::string value) {
    return renumber_throttled(setting, std::move(value), [&pair](BrokerId id) {
        const bool fits =
            id.value <= std::numeric_limits<std::int32_t>::max() - pair.node_id_offset;
        return fits ? pair.shown(id) : id;
    });
}

}  // namespace sealane::broker
