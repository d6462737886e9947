#include "topology/cli/backup/restore_report.hpp"

#include "common/backup/log_reader.hpp"
#include "common/backup/restore_group.hpp"
#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "topology/cli/backup/backup_store.hpp"

#include <boost/json/array.hpp>

#include <algorithm>

namespace sealane::topology {
namespace {

using backup::point_time_text;

std::string restored_acl_text(const identity::AclEntry& acl) {
    return concat(
        acl.permission == identity::AclPermission::kAllow ? "allow " : "deny ",
        acl.principal,
        " from ",
        acl.host,
        " to ",
        name_of(acl.operation),
        " ",
        name_of(acl.resource_type),
        " ",
        acl.resource_name,
        acl.pattern_type == identity::PatternType::kPrefixed ? "*" : ""
    );
}

std::int64_t offsets_in(const backup::PlannedTopic& topic) {
    std::int64_t offsets = 0;
    for (const backup::SavedPartition& partition : topic.saved.partitions)
        offsets += partition.end - partition.start;
    return offsets;
}

}  // namespace

std::vector<std::string> losses_of(const backup::RestorePlan& plan) {
    std::vector<std::string> losses;
    for (const backup::MissingRecords& missing : backup::missing_records(plan))
        losses.push_back(missing.text());
    if (const auto& lost = plan.lost_manifests; !lost.empty())
        losses.push_back(concat(
            "any topics, last records, settings, group offsets and ACLs that only a lost manifest "
            "named (",
            lost.front(),
            lost.size() > 1 ? concat(", and ", lost.size() - 1, " more)") : ")"
        ));
    for (const backup::PlannedTopic& topic : plan.topics)
        if (topic.saved.has_stale_settings)
            losses.push_back(
                "possibly settings of " + topic.saved.name +
                " (the mirror lacked DESCRIBE_CONFIGS at this point)"
            );
    if (!plan.stale_groups_cause.empty())
        losses.push_back(
            "possibly the last offsets of some groups (at this point, " + plan.stale_groups_cause +
            ")"
        );
    return losses;
}

std::string losses_text(const backup::RestorePlan& plan) {
    std::string text;
    for (const std::string& loss : losses_of(plan)) text += "missing: " + printable(loss) + "\n";
    return text;
}

std::string differences_text(const backup::RestoreDifferences& differences) {
    constexpr std::size_t kTopicsNamed = 3;
    std::string text;
    for (const auto& [difference, topics] : differences) {
        text += "differs from the original: " + printable(difference) + " (";
        for (std::size_t i = 0; i < std::min(topics.size(), kTopicsNamed); ++i)
            text += (i == 0 ? "" : ", ") + topics[i];
        text += topics.size() > kTopicsNamed
                    ? concat(" and ", topics.size() - kTopicsNamed, " more)\n")
                    : ")\n";
    }
    return text;
}

std::string restore_plan_text(
    const ClusterSession& session,
    const backup::RestorePlan& plan,
    const backup::RestoreTarget& target
) {
    const std::chrono::milliseconds age(session.context.world.wall().ms - plan.time.ms);
    std::string text = concat(
        target.is_resumed ? "Resume the restore of " : "Restore ",
        "the point ",
        point_time_text(plan.time),
        age > 0ms ? " (" + duration_text(age) + " ago)" : "",
        " into ",
        session.name,
        ":\n\n"
    );
    Table table({"TOPIC", "AS", "PARTITIONS", "OFFSETS", "AT MOST"});
    for (const backup::PlannedTopic& topic : plan.topics)
        table.row(
            {topic.saved.name,
             topic.name,
             std::to_string(topic.saved.partitions.size()),
             count_text(offsets_in(topic)),
             bytes_text(static_cast<double>(topic.bytes))}
        );
    text += table.text() + "\n";
    text += future_point_warning(plan.time, session.context.world.wall());
    for (const auto& [name, offsets] : target.replaced)
        text += offsets == 0 && !plan.choice.replaces_topics
                    ? "replace the existing topic " + name + ", which has never had a record\n"
                    : concat(
                          "replace the existing topic ",
                          name,
                          ", and set aside its records (at most ",
                          count_text(offsets),
                          " so far)\n"
                      );
    for (const backup::SavedGroup& group : target.groups)
        text += backup::group_restore_step(group) + printable(group.name) + "\n";
    for (const std::string& group : target.groups_losing_offsets)
        text += "warning: group " + printable(group) +
                " loses its offsets in a replaced topic, and will start at its auto.offset.reset\n";
    for (const identity::AclEntry& acl : target.missing_acls)
        text += "add the ACL: " + printable(restored_acl_text(acl)) + "\n";
    if (!target.missing_acls.empty())
        text +=
            "The cluster lacks these ACLs now. If they were revoked on purpose, add --skip-acls.\n";
    for (const auto& link : target.aggregates)
        text +=
            "the paused link " + printable(link.name) +
            " will replicate again what came after the point, as far as its source still has it\n";
    for (const std::string& group : target.active_groups)
        text += "warning: group " + printable(group) +
                " has members, so its offsets will not be set and it starts at its "
                "auto.offset.reset; stop its consumers first\n";
    if (std::ranges::any_of(plan.topics, [&session](const backup::PlannedTopic& topic) {
            return backup::replicas_at(session.cluster, topic) < topic.saved.replication_factor;
        }))
        text +=
            "warning: too few brokers are running for the original replication factor; start the "
            "others first, or add replicas with a reassignment afterwards\n";
    if (const std::string losses = losses_text(plan); !losses.empty())
        text += losses +
                "Transactions with missing records are restored in part, and compacted topics may "
                "have outdated values.\n";
    return text;
}

boost::json::object restore_plan_json(
    const backup::RestorePlan& plan,
    const backup::RestoreTarget& target,
    const backup::RestoreDifferences& differences
) {
    boost::json::array topics;
    for (const backup::PlannedTopic& topic : plan.topics) {
        boost::json::array partitions;
        for (const backup::SavedPartition& one : topic.saved.partitions)
            partitions.push_back(
                boost::json::object{{"start", one.start.value}, {"end", one.end.value}}
            );
        topics.push_back(boost::json::object{
            {"topic", topic.saved.name},
            {"as", topic.name},
            {"bytes", topic.bytes},
            {"stale_settings", topic.saved.has_stale_settings},
            {"partitions", std::move(partitions)}
        });
    }
    boost::json::array groups;
    for (const backup::SavedGroup& group : target.groups) groups.emplace_back(group.name);
    boost::json::array acls;
    for (const identity::AclEntry& acl : target.missing_acls)
        acls.emplace_back(restored_acl_text(acl));
    boost::json::array gaps;
    for (const backup::MissingRecords& missing : backup::missing_records(plan)) {
        boost::json::object gap{
            {"topic", missing.partition.topic},
            {"partition", missing.partition.partition.value},
            {"start", missing.from.value},
            {"end", nullptr},
            {"cause", missing.cause}
        };
        if (missing.to) gap["end"] = missing.to->value;
        if (missing.producer != kNoProducerId) gap["producer_id"] = missing.producer.value;
        gaps.push_back(std::move(gap));
    }
    boost::json::array replaced;
    for (const auto& [name, offsets] : target.replaced) replaced.emplace_back(name);
    boost::json::object listed;
    for (const auto& [difference, names] : differences)
        listed[difference] = boost::json::array(names.begin(), names.end());
    return {
        {"point", point_time_text(plan.time)},
        {"point_ms", plan.time.ms},
        {"topics", std::move(topics)},
        {"groups", std::move(groups)},
        {"groups_with_members",
         boost::json::array(target.active_groups.begin(), target.active_groups.end())},
        {"acls", std::move(acls)},
        {"gaps", std::move(gaps)},
        {"lost_manifests",
         boost::json::array(plan.lost_manifests.begin(), plan.lost_manifests.end())},
        {"stale_groups_cause", plan.stale_groups_cause},
        {"groups_losing_offsets",
         boost::json::array(
             target.groups_losing_offsets.begin(), target.groups_losing_offsets.end()
         )},
        {"replaced", std::move(replaced)},
        {"restored", false},
        {"differences", std::move(listed)}
    };
}

}  // namespace sealane::topology
