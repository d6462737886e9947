#include "topology/links/dropped_copies.hpp"

#include "common/base/text.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

enum class Original : std::uint8_t { kExists, kDeleted, kUnknown };

Task<Original> look_for_original(
    ClusterPool& pool, const Link& link, kafka::MirrorLinkTopic topic, Instant deadline
) {
    const auto source = pool.get(link.from.value);
    if (!source || pool.silent(link.from.value) != nullptr ||
        !co_await (*source)->refresh_all(deadline))
        co_return Original::kUnknown;
    const client::TopicInfo* const found = (*source)->metadata().topic(topic.source_topic);
    co_return found != nullptr && found->id == topic.source_topic_id ? Original::kExists
                                                                     : Original::kDeleted;
}

bool has_moved_to_other_link(const Topology& topology, const Link& link, const std::string& topic) {
    return !link.has_kafka() && std::ranges::any_of(topology.links, [&](const Link& other) {
        return other.kind == LinkKind::kReplica && other.name != link.name.value &&
               other.from == link.from.value && other.to == link.to.value &&
               other.topics.selects(topic);
    });
}

std::string advice_for(
    const Link& link, const std::string& topic, Original original, bool is_open
) {
    const std::string& from = link.from.value;
    const std::string& to = link.to.value;
    std::string text = concat(
        "topic ",
        topic,
        link.pair.empty() ? " has moved to another link" : " is no longer in the pair",
        ", so its copy at ",
        to,
        is_open ? " is outdated, and accepts writes since the failover"
                : " is outdated, and would accept writes after a switchover or failover"
    );
    if (original == Original::kDeleted) text += concat(". ", from, " has deleted the original");
    if (original == Original::kUnknown) text += concat(". ", from, " may have lost the original");
    const bool may_be_needed = is_open || original != Original::kExists;
    return text + (may_be_needed ? ". Unless you need its records, run: " : "; delete the copy: ") +
           SuggestedCommand{"topic delete", {topic}, {{"cluster", to}}}.text();
}

}  // namespace

Task<Result<std::string>> dropped_copy_advice(
    ClusterPool& pool, const Link& link, const LinkStatus& state, Instant deadline
) {
    std::vector<kafka::MirrorLinkTopic> dropped;
    for (const kafka::MirrorLinkTopic& topic : state.bound)
        if (state.has_dropped(topic.source_topic) &&
            (!link.pair.empty() ||
             has_moved_to_other_link(pool.topology(), link, topic.source_topic)))
            dropped.push_back(topic);
    if (dropped.empty()) co_return "";
    SEALANE_CO_TRY(client::ClusterClient* const target, pool.get(link.to.value));
    SEALANE_CO_CHECK(co_await target->refresh_all(deadline));
    for (const kafka::MirrorLinkTopic& topic : dropped) {
        if (target->metadata().topic(topic.target_topic) == nullptr) continue;
        const Original original = co_await look_for_original(pool, link, topic, deadline);
        const bool is_open = state.has_opened();
        // The operator has chosen the copy.
        if (is_open && original == Original::kDeleted) continue;
        co_return advice_for(link, topic.target_topic, original, is_open);
    }
    co_return "";
}

}  // namespace sealane::topology
