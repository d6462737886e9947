#include "topology/verify/deleted_records.hpp"

#include "common/base/text.hpp"
#include "common/client/list_offsets.hpp"
#include "common/config/retention.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

config::Retention retention_in(const client::TopicSettings* settings) {
    config::Retention values;
    if (settings != nullptr)
        for (const auto& [name, setting] : *settings) values[name] = setting.value;
    return values;
}

}  // namespace

client::TopicSettings excused_retention(
    const config::TopicPolicy& policy,
    const client::TopicSettings* at_source,
    const client::TopicSettings* at_target
) {
    const config::Retention asked = config::asked_retention(retention_in(at_source), policy);
    config::Retention values = at_target == nullptr ? asked : retention_in(at_target);
    for (const std::string& name : config::retention_shortfalls(asked, values))
        values[name] = asked.at(name);
    client::TopicSettings excused;
    for (const auto& [name, value] : values)
        if (at_source != nullptr || !policy.follows(name)) excused[name].value = value;
    return excused;
}

runtime::Task<Result<Offset>> first_required_offset(
    ComparedSides sides, TopicPartition source, std::optional<WallTime> since
) {
    if (!since) co_return sides.source_extent.end;
    const Instant deadline = sides.source.world().now() + sides.timeout;
    SEALANE_CO_TRY(
        const auto found,
        co_await client::list_offset(
            sides.source, std::move(source), client::StartAt::time(*since), deadline
        )
    );
    co_return found.offset == kNoOffset ? sides.source_extent.end : found.offset;
}

void count_deleted(const ComparedSides& sides, LogExtent offsets, PartitionVerdict& verdict) {
    offsets = offsets.overlap(sides.window);
    if (offsets.start >= offsets.end) return;
    const Offset first = std::clamp(sides.first_required, offsets.start, offsets.end);
    verdict.only_at_source += first - offsets.start;
    const std::int64_t count = offsets.end - first;
    if (count == 0) return;
    const std::string which =
        count == 1 ? concat("source offset ", first.value, " is")
                   : concat("source offsets ", first.value, " to ", offsets.end.value - 1, " are");
    verdict.differs(
        which +
            " missing before the start of the target's log; the source's retention does not "
            "explain that",
        count
    );
}

}  // namespace sealane::topology
