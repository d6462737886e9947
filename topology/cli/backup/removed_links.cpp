#include "topology/cli/backup/removed_links.hpp"

#include "common/backup/restore_target.hpp"
#include "common/base/printable.hpp"
#include "common/link/link_order.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/topology_source.hpp"
#include "topology/links/who_asks.hpp"
#include "topology/model/load.hpp"

#include <algorithm>

namespace sealane::topology {

using runtime::Task;

Task<Result<std::set<std::string>>> find_removed_links(
    const ClusterSession& session, const backup::RestorePlan& plan, Instant deadline
) {
    std::set<std::string> removed;
    const Invocation& invocation = session.context.invocation;
    if (plan.choice.has_new_offsets || !has_topology(invocation)) co_return removed;
    SEALANE_CO_TRY(const auto file, topology_file(invocation));
    SEALANE_CO_TRY(const Topology topology, load_topology(file));
    SEALANE_CO_TRY(const auto links, co_await backup::links_of_target(session.cluster, deadline));
    std::set<std::string> restored;
    for (const backup::PlannedTopic& topic : plan.topics) restored.insert(topic.name);
    const auto is_restored = [&restored](const kafka::MirrorLinkTopic& pin) {
        return restored.contains(pin.target_topic);
    };
    for (const auto& link : links)
        if (link.kind == kafka::kAggregateLink && topology.find_link(link.name) == nullptr &&
            std::ranges::any_of(link.topics, is_restored))
            removed.insert(link.name);
    co_return removed;
}

Task<Status> pause_removed_links(const ClusterSession& session, std::set<std::string> links) {
    for (const std::string& name : links) {
        kafka::AlterMirrorLinkRequest request;
        request.link_name = name;
        request.operation = kafka::kLinkPause;
        request.asked_by = who_sits_here();
        SEALANE_CO_TRY(const Instant deadline, command_deadline(session.context));
        const auto paused =
            co_await client::send_link_order(session.cluster, std::move(request), deadline);
        if (!paused) co_return fail(paused.error().in("link " + name));
        note(
            "The link " + printable(name) +
            " stays paused. If it is still in use, resume it after the restore."
        );
    }
    co_return Status{};
}

}  // namespace sealane::topology
