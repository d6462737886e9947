#include "topology/status/waiting_salvage.hpp"

#include "common/config/drill_topic.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/base/text_format.hpp"
#include "topology/cluster/cluster_findings.hpp"
#include "topology/recovery/salvage_catalog.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr ResponseTimeout kSalvageCountTimeout{5s};
constexpr std::int64_t kMostCountedSalvage = 100'000;

Task<Result<WaitingSalvage>> count_waiting_salvage(ClusterPool& pool, const Link& link) {
    SEALANE_CO_TRY(
        auto catalog, co_await read_salvage_catalog(pool, link, {}, kSalvageCountTimeout)
    );
    if (catalog.silent_target) co_return fail(*catalog.silent_target);
    // The report of a drill has accounted for its probes.
    std::erase_if(catalog.tails, [](const SalvageTail& tail) {
        return config::is_drill_topic(tail.part.partition.topic);
    });
    std::int64_t offsets = 0;
    for (const SalvageTail& tail : catalog.tails) offsets += tail.stored_offsets();
    if (offsets > kMostCountedSalvage) co_return WaitingSalvage{offsets, true};
    SEALANE_CO_TRY(
        const auto tails, co_await summarize_tails(pool, catalog, {}, kSalvageCountTimeout)
    );
    WaitingSalvage waiting;
    for (const TailSummary& tail : tails) waiting.records += tail.waiting;
    co_return waiting;
}

}  // namespace

std::set<std::string> links_with_salvage(const Topology& topology, const ClusterState& cluster) {
    const std::set<std::string> topics = topic_names_of(cluster);
    const auto has_topic = [&topics](const std::string& prefix) {
        const auto first = topics.lower_bound(prefix);
        return first != topics.end() && first->starts_with(prefix);
    };
    std::set<std::string> links;
    if (!has_topic("salvage.")) return links;
    for (const Link& link : topology.links)
        if (link.kind == LinkKind::kReplica &&
            has_topic(client::kept_index_topic(link.name.value + "@")))
            links.insert(link.name.value);
    return links;
}

Task<std::map<std::string, Result<WaitingSalvage>>> read_waiting_salvage(
    ClusterPool& pool, std::set<std::string> links
) {
    std::map<std::string, Result<WaitingSalvage>> all;
    runtime::TaskGroup requests(pool.world());
    for (const std::string& name : links) {
        const Link* const link = pool.topology().find_link(name);
        if (pool.silent(link->from.value) != nullptr || pool.silent(link->to.value) != nullptr)
            continue;
        requests.spawn([&, link]() -> Task<void> {
            all.emplace(name, co_await count_waiting_salvage(pool, *link));
        });
    }
    co_await requests.join();
    co_return all;
}

StatusFindings judge_salvage(const std::string& link, const Result<WaitingSalvage>& salvage) {
    if (salvage && salvage->records == 0) return {};
    std::string text =
        salvage
            ? (salvage->is_upper_bound ? "up to " : "") + count_text(salvage->records) +
                  (salvage->records == 1 ? " record waits" : " records wait") + " in the salvage"
            : "records may wait in the salvage (" + salvage.error().to_string() + ")";
    text += "; delete the salvage.* topics if you no longer need them, or run: " +
            SuggestedCommand{"salvage produce", {link}}.text();
    // Producers may have sent these records again, so the operator must look at them first.
    return {
        {FindingKind::kSalvageWaiting, "", std::move(text), SuggestedCommand{"salvage list", {link}}
        }
    };
}

}  // namespace sealane::topology
