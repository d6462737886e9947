#include "topology/links/link_mirrors.hpp"

#include "common/client/admin.hpp"
#include "common/kafka/records/link_position.hpp"
#include "common/link/worker_assignment.hpp"

#include <algorithm>
#include <functional>

namespace sealane::topology {

runtime::Task<Result<std::vector<LinkMirror>>> link_mirrors(
    client::ClusterClient& target, std::string link, Instant deadline
) {
    std::vector<LinkMirror> mirrors;
    client::Admin admin(target);
    const auto group = co_await admin.describe_group(kafka::positions_topic_of(link), deadline);
    if (!group && group.error().code() == ErrorCode::kGroupIdNotFound) co_return mirrors;
    if (!group) co_return fail(group.error());
    for (const auto& member : group->members) {
        // Kafka writes a slash before the address.
        const std::string& host = member.client_host;
        const std::string_view assignment = member.member_assignment.text();
        const bool is_worker = assignment.starts_with(client::kWorkerReplicates);
        mirrors.push_back(
            {host.starts_with('/') ? host.substr(1) : host,
             is_worker || assignment == kafka::kMirrorCarries,
             is_worker}
        );
    }
    std::ranges::sort(mirrors, {}, [](const LinkMirror& one) {
        return std::pair(!one.carries, one.is_worker);
    });
    co_return mirrors;
}

}  // namespace sealane::topology
