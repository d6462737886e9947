#include "topology/cli/topics/topic_removal.hpp"

#include "common/base/printable.hpp"
#include "common/client/admin.hpp"
#include "common/config/pair_logs.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/cli/link_choice.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/question.hpp"
#include "topology/cli/topics/offset_choice.hpp"
#include "topology/cli/topics/topic_patterns.hpp"
#include "topology/cluster/group_lag.hpp"
#include "topology/links/link_topics.hpp"
#include "topology/model/reverse_link.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include <set>

namespace sealane::topology {
namespace {

using runtime::Task;

// A topic must remain deletable when some of its partitions do not answer.
constexpr ResponseTimeout kLookAtDoomedTopic{3s};

Task<Result<std::string>> topic_contents_text(ClusterSession& session, std::string name) {
    SEALANE_CO_TRY(const auto topic, co_await session.cluster.topic(name, session.deadline));
    std::map<TopicPartition, client::StartAt> first;
    std::map<TopicPartition, client::StartAt> last;
    for (const auto& partition : topic.partitions) {
        first.emplace(TopicPartition{name, partition.id}, client::StartAt::earliest());
        last.emplace(TopicPartition{name, partition.id}, client::StartAt::latest());
    }
    const Instant deadline = session.context.world.now() + kLookAtDoomedTopic;
    const auto starts = co_await client::list_offsets(session.cluster, first, false, deadline);
    const auto ends = co_await client::list_offsets(session.cluster, last, false, deadline);
    std::int64_t offsets = 0;
    bool is_known = true;
    for (const auto& [partition, start] : starts) {
        is_known = is_known && start && ends.at(partition);
        if (is_known) offsets += ends.at(partition)->offset - start->offset;
    }
    co_return name + " in " + session.name + " holds " +
        (is_known ? count_text(offsets) : "an unknown number of") + " offsets in " +
        count_text(std::ssize(topic.partitions)) + " partition(s)." +
        (topic.internal ? "\n  It is an internal topic: the cluster keeps its own state in it, "
                          "such as committed offsets or transactions."
                        : "");
}

// The cluster knows the links that write a topic. Only the topology knows those that read it.
Task<std::string> links_of_topic_text(ClusterSession& session, std::string topic) {
    std::string text;
    const auto kept = co_await session.cluster.send_any(
        kafka::MirrorLinksRequest{}, session.context.world.now() + kLookAtDoomedTopic
    );
    std::set<std::string> writers;
    for (const auto& link : kept.value_or(kafka::MirrorLinksResponse{}).links)
        for (const kafka::MirrorLinkTopic& bound : link.topics)
            if (bound.target_topic == topic && !kafka::has_opened(link.state))
                writers.insert(link.name);
    for (const std::string& link : writers) text += "\n  Link " + link + " replicates into it.";
    if (!has_topology(session.context.invocation))
        co_return text + "\n  Without --topology, the links that replicate from it are not known.";
    const auto topology = command_topology(session.context);
    if (!topology) co_return text + "\n  " + topology.error().detail();
    for (const Link& link : topology->links) {
        const bool reads_here = std::ranges::count(link.sources(), session.name, &Text::value) > 0;
        // At a standby, the reverse link is idle.
        const Link* const reverse = reverse_link(*topology, link);
        const bool is_idle = reverse != nullptr && writers.contains(reverse->name.value);
        if (reads_here && !is_idle && link.kind != LinkKind::kGroups && link.topics.selects(topic))
            text += "\n  Link " + link.name.value + " replicates it to " +
                    target_topic_of(link, topic) + " in " + link.to.value +
                    (link.pair.empty()
                         ? ". That copy is not deleted."
                         : ". That copy is set aside, unless it has a retention of its own.");
    }
    co_return text.empty() ? "\n  No link replicates it." : text;
}

// Returns one line for each group that has not read these topics to their end, or may not have.
Task<std::string> unread_records_text(ClusterSession& session, std::set<std::string> topics) {
    const Instant deadline = session.context.world.now() + kLookAtDoomedTopic;
    client::Admin admin(session.cluster);
    const auto groups = co_await admin.list_groups(deadline);
    if (!groups) co_return "It is unknown which groups have unread records.\n";
    std::vector<std::string> names;
    for (const auto& group : *groups) names.push_back(group.group_id);
    OffsetsByGroup committed =
        co_await read_group_offsets(session.cluster, names, *groups, deadline);
    const auto is_kept = [&topics](const auto& entry) {
        return !topics.contains(entry.first.topic);
    };
    for (auto& [group, offsets] : committed)
        if (offsets) std::erase_if(*offsets, is_kept);
    const PartitionLags ends = co_await read_partition_lags(session.cluster, committed, deadline);
    std::string text;
    for (const auto& [group, offsets] : committed)
        if (const auto lag = offsets ? consumer_lag(ends, *offsets) : std::nullopt; lag != 0)
            text += "Group " + printable(group) + (lag ? " has " + count_text(*lag) : " may have") +
                    " unread record(s).\n";
    co_return text;
}

// What a pattern matches can be a surprise, so a script has to confirm it too.
bool asks_before_deleting(const ClusterSession& session) {
    const Invocation& invocation = session.context.invocation;
    return !invocation.enabled("yes") &&
           (can_ask() || is_typed_at_prompt() ||
            std::ranges::any_of(invocation.arguments, is_topic_pattern));
}

Task<Result<std::optional<ExitCode>>> ask_before_deleting(
    ClusterSession& session, const std::vector<std::string>& topics
) {
    if (topics.empty() || !asks_before_deleting(session)) co_return std::nullopt;
    std::string question;
    for (const std::string& topic : topics) {
        SEALANE_CO_TRY(const std::string contents, co_await topic_contents_text(session, topic));
        question += contents + co_await links_of_topic_text(session, topic) + "\n";
    }
    question += co_await unread_records_text(session, {topics.begin(), topics.end()});
    question += "Deleted records cannot be restored.";
    if (!can_ask() && is_typed_at_prompt())
        co_return co_await confirm_on_terminal(session.context, std::move(question));
    if (!can_ask()) note(question);
    co_return co_await confirm(session.context, std::move(question));
}

// Call it for a topic that the cluster lacks. A pair's standby accepts its deletion if it has
// followed the primary's.
Task<bool> has_followed_deletion(ClusterSession& session, std::string topic, Instant deadline) {
    const auto kept = co_await session.cluster.send_any(kafka::MirrorLinksRequest{}, deadline);
    const auto leads_to_standby = [](const kafka::MirrorLinksResponse::Link& link) {
        return kafka::follows_source(link.state) &&
               std::ranges::any_of(
                   link.topics, config::is_pair_log, &kafka::MirrorLinkTopic::target_topic
               );
    };
    if (!kept || std::ranges::none_of(kept->links, leads_to_standby)) co_return false;
    client::Admin admin(session.cluster);
    co_return (co_await admin.delete_topic(std::move(topic), deadline)).has_value();
}

// One mistyped name must not leave a list half deleted.
Task<Result<std::vector<std::string>>> topics_left_to_delete(
    ClusterSession& session, std::vector<std::string> topics
) {
    std::vector<std::string> left;
    for (std::string& name : topics) {
        SEALANE_CO_TRY(const Instant deadline, command_deadline(session.context));
        const auto topic = co_await session.cluster.topic(name, deadline);
        if (topic) {
            left.push_back(std::move(name));
            continue;
        }
        if (topic.error().code() != ErrorCode::kUnknownTopicOrPartition ||
            !co_await has_followed_deletion(session, name, deadline))
            co_return fail(topic.error().in("nothing was deleted"));
        note("topic " + name + " deleted in " + session.name + " already, as at the primary");
    }
    co_return left;
}

// If the settings cannot be read, the broker decides.
Task<Status> check_trimmable(ClusterSession& session, const std::string& topic) {
    client::Admin admin(session.cluster);
    const auto settings = co_await admin.describe_configs(
        {client::ConfigResource::Type::kTopic, topic}, session.deadline
    );
    if (!settings || !settings->contains("cleanup.policy")) co_return Status{};
    if (settings->at("cleanup.policy").value != "compact") co_return Status{};
    co_return fail(
        ErrorCode::kPolicyViolation,
        topic +
            " has cleanup.policy=compact, and only a topic whose policy includes delete can be "
            "trimmed. To remove a key, produce a tombstone for it with --tombstone"
    );
}

}  // namespace

Task<Result<ExitCode>> delete_topics(ClusterSession& session) {
    SEALANE_CO_TRY(std::vector<std::string> topics, co_await named_topics(session));
    if (topics.size() > 1 || asks_before_deleting(session)) {
        SEALANE_CO_TRY(topics, co_await topics_left_to_delete(session, topics));
    }
    SEALANE_CO_TRY(const auto declined, co_await ask_before_deleting(session, topics));
    if (declined) co_return *declined;
    client::Admin admin(session.cluster);
    for (auto name = topics.begin(); name != topics.end(); ++name) {
        SEALANE_CO_TRY(const Instant deadline, command_deadline(session.context));
        if (const Status deleted = co_await admin.delete_topic(*name, deadline); !deleted) {
            while (++name != topics.end()) note("topic " + *name + " was not deleted");
            co_return fail(deleted.error());
        }
        note("topic " + *name + " deleted in " + session.name);
    }
    co_return ExitCode::kOk;
}

Task<Result<ExitCode>> trim_topic(ClusterSession& session) {
    const Invocation& invocation = session.context.invocation;
    const std::string& topic = invocation.arguments.front();
    if (!invocation.has("offset"))
        co_return fail(
            ErrorCode::kBadConfig,
            "name the first offset to keep with --offset: a number, a time, or end to empty the "
            "topic"
        );
    SEALANE_CO_TRY(
        const OffsetChoice choice,
        parse_offset_choice(invocation.text("offset"), session.context.world.wall())
    );
    SEALANE_CO_TRY(
        const auto partitions, co_await chosen_partitions_of(session, invocation.arguments)
    );
    SEALANE_CO_CHECK(co_await check_trimmable(session, topic));
    SEALANE_CO_TRY(const auto starts, co_await find_offsets(session, partitions, {}));
    SEALANE_CO_TRY(const auto wanted, co_await find_offsets(session, partitions, choice));
    Table table({"PARTITION", "START", "NEW START", "OFFSETS DELETED"});
    for (const auto& [partition, offset] : wanted) {
        const Offset start = starts.at(partition);
        // A mistyped number must not empty a partition.
        if (choice.place.kind == client::StartAt::Kind::kOffset && choice.place.offset > offset)
            co_return fail(
                ErrorCode::kOffsetOutOfRange,
                partition.to_string() + " ends at offset " + std::to_string(offset.value) +
                    "; nothing was deleted. Choose partitions with --partition, or use --offset=end"
            );
        table.row(
            {std::to_string(partition.partition.value),
             count_text(start.value),
             count_text(offset.value),
             count_text(offset - start)}
        );
    }
    print(table.text());
    if (const auto declined =
            co_await confirm(session.context, "These records of " + topic + " will be deleted."))
        co_return *declined;
    client::Admin admin(session.cluster);
    boost::json::array rows;
    for (const auto& [partition, offset] : wanted) {
        SEALANE_CO_TRY(const Instant deadline, command_deadline(session.context));
        const auto deleted = co_await admin.delete_records(partition, offset, deadline);
        // Kafka's response has no room for the reason.
        if (!deleted && deleted.error().code() == ErrorCode::kPolicyViolation)
            co_return fail(
                ErrorCode::kPolicyViolation,
                partition.to_string() +
                    " was not trimmed: either it is a replica, which follows a trim at the "
                    "primary, or its cleanup.policy has no delete"
            );
        SEALANE_CO_TRY(const Offset start, deleted);
        rows.push_back(boost::json::object{
            {"partition", partition.partition.value},
            {"old_start", starts.at(partition).value},
            {"start", start.value}
        });
    }
    note("topic " + topic + " trimmed in " + session.name);
    if (invocation.json())
        print_json(boost::json::object{
            {"cluster", session.name}, {"topic", topic}, {"partitions", std::move(rows)}
        });
    co_return ExitCode::kOk;
}

}  // namespace sealane::topology
