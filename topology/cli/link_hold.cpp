#include "topology/cli/link_hold.hpp"

#include "common/client/list_offsets.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "topology/cli/output.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace sealane::topology {
namespace {

using runtime::Task;

Task<Result<ExitCode>> release(ClusterSession& session) {
    kafka::AlterMirrorLinkRequest request;
    request.link_name = session.context.invocation.arguments.front();
    request.operation = kafka::kLinkRelease;
    SEALANE_CO_TRY(const auto answer, co_await session.cluster.send_any(request, session.deadline));
    if (answer.error_code != ErrorCode::kNone)
        co_return fail(answer.error_code, answer.error_message.value_or(""));
    note(session.name + " keeps nothing for link " + request.link_name + " any more");
    co_return ExitCode::kOk;
}

}  // namespace

Task<std::vector<ExpiredForLink>> expired_for_links(
    client::ClusterClient& source, Instant deadline
) {
    std::vector<ExpiredForLink> all;
    const auto answer = co_await source.send_any(kafka::MirrorLinksRequest{}, deadline);
    if (!answer || answer->holds.empty()) co_return all;
    std::map<TopicPartition, client::StartAt> places;
    for (const kafka::MirrorHold& hold : answer->holds)
        for (const auto& partition : hold.partitions)
            places.emplace(
                TopicPartition{hold.topic, partition.partition_index}, client::StartAt::earliest()
            );
    const auto starts = co_await client::list_offsets(source, std::move(places), false, deadline);
    std::map<std::string, ExpiredForLink> found;
    for (const kafka::MirrorHold& hold : answer->holds) {
        for (const auto& partition : hold.partitions) {
            const TopicPartition id{hold.topic, partition.partition_index};
            const auto start = starts.find(id);
            if (start == starts.end() || !start->second) continue;
            const std::int64_t lost = start->second->offset - partition.carried;
            if (lost <= 0) continue;
            ExpiredForLink& one = found[hold.link];
            one.link = hold.link;
            one.records += lost;
            one.partitions.push_back(id);
        }
    }
    for (auto& [name, one] : found) {
        std::ranges::sort(one.partitions);
        all.push_back(std::move(one));
    }
    co_return all;
}

CommandSpec release_command() {
    return cluster_command({
        .words = "release",
        .arguments = "LINK",
        .summary = "Keep nothing for a link any more that this cluster is the source of",
        .details = "A cluster keeps what links have not carried longer than retention says "
                   "(sealane.mirror.hold.ms),\n"
                   "and reports what expired all the same. For a link that is gone for good, this "
                   "ends both.\n"
                   "Clients need its lease no more, and a witness forgets it.\n"
                   "A mirror that still runs has it kept again.",
        .arguments_min = 1,
        .arguments_max = 1,
        .body = release,
    });
}

}  // namespace sealane::topology
