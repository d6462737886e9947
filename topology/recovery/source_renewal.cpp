#include "topology/recovery/source_renewal.hpp"

#include "common/base/text.hpp"
#include "common/client/admin.hpp"
#include "common/client/topic_settings.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/kafka/records/link_report_codes.hpp"
#include "common/link/many_partitions.hpp"
#include "common/link/pair_of_clusters.hpp"
#include "common/link/root_queries.hpp"
#include "topology/base/text_format.hpp"
#include "topology/judge/cloned_source.hpp"
#include "topology/links/link_lag.hpp"
#include "topology/links/link_topics.hpp"
#include "topology/links/mirror_page.hpp"
#include "topology/links/mirror_word.hpp"
#include "topology/links/written_side.hpp"
#include "topology/model/far_standby.hpp"
#include "topology/verify/rule_comparison.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

class RenewalPlanner {
 public:
    RenewalPlanner(
        ClusterPool& pool,
        client::ClusterClient& source,
        SourceForm form,
        client::ClusterClient& target,
        SourceRenewal& plan,
        Duration timeout
    )
        : pool_(pool),
          source_(source),
          target_(target),
          plan_(plan),
          link_(plan.link),
          timeout_(timeout),
          rules_(pool.world(), pool.topology(), plan.link, form) {}

    Task<Status> run(std::optional<std::string> only_topic) {
        SEALANE_CO_CHECK(co_await read_source());
        if (only_topic) SEALANE_CO_CHECK(narrow_to(*only_topic));
        SEALANE_CO_CHECK(co_await compare_topics());
        SEALANE_CO_CHECK(co_await (plan_.state.kept ? read_kafka_copies() : read_sealane_copies()));
        SEALANE_CO_CHECK(co_await read_target_settings());
        SEALANE_CO_CHECK(co_await add_record_rules());
        co_await add_mirror_findings();
        co_return co_await compare_partitions();
    }

    [[nodiscard]] bool is_source(const std::string& cluster_id) const {
        return cluster_id == plan_.source_id || std::ranges::count(pair_ids_, cluster_id) > 0;
    }

 private:
    [[nodiscard]] Instant deadline() const { return pool_.world().now() + timeout_; }

    Task<Status> read_source() {
        const auto topics = co_await carried_topics(source_, link_, deadline(), plan_.state);
        if (!topics) co_return fail(topics.error().in(link_.from.value));
        for (const client::TopicInfo& topic : *topics) topics_[topic.name] = topic;
        plan_.source_id = source_.metadata().cluster_id();
        SEALANE_CO_CHECK(co_await target_.refresh_all(deadline()));
        if (plan_.source_id == target_.metadata().cluster_id())
            co_return fail(
                ErrorCode::kInvalidRequest,
                "source and target are the same cluster; check their addresses in the topology"
            );
        if (link_.or_from) co_return co_await use_ids_of_pair();
        co_return co_await refuse_cloned_site();
    }

    Task<Status> refuse_cloned_site() {
        if (!may_have_cloned_source(pool_.topology(), link_, plan_.state)) co_return Status{};
        const kafka::MirrorLinksRequest request{std::nullopt, plan_.source_id};
        SEALANE_CO_TRY(const auto report, co_await target_.send_any(request, deadline()));
        LinkTopicFacts source{plan_.source_id};
        for (const auto& [name, topic] : topics_) source.at_source[name] = topic.id;
        co_return check_source_is_no_clone(pool_.topology(), link_, source, report);
    }

    // The target knows a pair by the IDs of the cluster that the link read first.
    Task<Status> use_ids_of_pair() {
        SEALANE_CO_TRY(
            auto report, co_await source_.send_any(kafka::MirrorLinksRequest{}, deadline())
        );
        std::vector<std::string> between;
        for (const Link* one : pool_.topology().pair_links(link_))
            between.push_back(one->name.value);
        client::FarLinks far{far_link_names(pool_.topology(), link_.third_from)};
        if (link_.third_from &&
            pool_.topology().find_pair(link_.third_from->pair)->far->cluster == link_.from.value)
            far.side = failover::FarSide::kFar;
        const client::PairOfClusters pair(std::move(report), std::move(between), far);
        pair_ids_ = pair.cluster_ids();
        const auto id_here = [this](const std::string& topic) {
            return topics_.contains(topic) ? topics_.at(topic).id : Uuid{};
        };
        if (pair.is_known_as(plan_.state.source_cluster_id, plan_.state.bound, id_here))
            plan_.source_id = plan_.state.source_cluster_id;
        for (const kafka::MirrorLinkTopic& bound : plan_.state.bound) {
            const auto now = topics_.find(bound.source_topic);
            if (now != topics_.end() &&
                pair.continues(now->first, now->second.id, bound.source_topic_id))
                now->second.id = bound.source_topic_id;
        }
        co_return Status{};
    }

    Status narrow_to(const std::string& topic) {
        if (plan_.replaces_source())
            return fail(
                ErrorCode::kInvalidRequest,
                link_.from.value +
                    " has a new cluster ID, which affects all topics. Nothing was changed. Run: " +
                    link_command("renew", link_.name.value)
            );
        if (!plan_.state.binds(topic) && !topics_.contains(topic))
            return fail(
                ErrorCode::kNotFound,
                "link " + link_.name.value + " does not replicate topic " + topic
            );
        std::erase_if(topics_, [&](const auto& entry) { return entry.first != topic; });
        std::erase_if(plan_.state.bound, [&](const auto& one) {
            return one.source_topic != topic;
        });
        return {};
    }

    Task<Status> compare_topics() {
        for (const auto& [name, topic] : topics_)
            plan_.topics.push_back({name, topic.id, target_topic_of(link_, name)});
        std::set<std::string> unlisted;
        for (const kafka::MirrorLinkTopic& bound : plan_.state.bound) {
            if (!plan_.state.covers(link_, bound.source_topic)) continue;
            const auto now = topics_.find(bound.source_topic);
            if (now == topics_.end()) {
                plan_.deleted.push_back(bound);
                unlisted.insert(bound.source_topic);
            } else if (now->second.id != bound.source_topic_id) {
                plan_.recreated.push_back(bound);
            }
        }
        // A listing also omits the topics that ACLs hide.
        if (!unlisted.empty()) SEALANE_CO_CHECK(co_await source_.refresh(unlisted, deadline()));
        for (const std::string& name : unlisted)
            if (source_.metadata().topic(name) != nullptr ||
                source_.metadata().topic_error(name) != ErrorCode::kUnknownTopicOrPartition)
                co_return fail(
                    ErrorCode::kInvalidRequest,
                    link_.from.value + " does not confirm that " + name +
                        " is deleted. Nothing was changed. Check the ACLs, and rerun the command"
                );
        co_return Status{};
    }

    // Returns null if the link does not replicate such a topic into that target topic.
    PartitionCopies* history_for(
        const kafka::MirrorOrigin& origin, const std::string& target_topic
    ) {
        const auto topic = topics_.find(origin.topic_name);
        if (topic == topics_.end() || target_topic_of(link_, topic->first) != target_topic)
            return nullptr;
        PartitionCopies& history = histories_[{origin.topic_name, origin.partition_index}];
        history.origin = {plan_.source_id, topic->second.id, topic->first, origin.partition_index};
        history.target_topic = target_topic;
        history.exists = origin.partition_index.value < std::ssize(topic->second.partitions);
        history.has_schema_ids = link_.schemas.framing_of(topic->first).has_ids();
        return &history;
    }

    Task<Status> add_record_rules() {
        SEALANE_CO_CHECK(co_await rules_.load(target_, deadline()));
        for (auto& [partition, history] : histories_) {
            SEALANE_CO_TRY(const auto rules, rules_.of(partition, history.target_topic));
            history.rule_filter = rules.filter;
            history.rules_from = rules.is_applied ? rules.from : Offset(INT64_MAX);
        }
        co_return Status{};
    }

    void add_copy(CopiedLog copy) {
        PartitionCopies* const history = history_for(copy.origin, copy.position.target_topic);
        if (history == nullptr) return;
        if (copy.origin == history->origin ||
            (!history->own && copy.origin.cluster_id == plan_.state.source_cluster_id))
            history->target_partition = copy.target_partition;
        if (copy.origin == history->origin) {
            history->own = std::move(copy);
        } else {
            history->earlier.push_back(std::move(copy));
        }
    }

    Task<Status> read_kafka_copies() {
        for (const auto& [origin, position] : plan_.state.kept->positions)
            add_copy({origin, position, true});
        std::set<std::string> current;
        for (const Link& one : pool_.topology().links) current.insert(one.name.value);
        SEALANE_CO_TRY(
            const auto former, co_await client::read_former_positions(target_, current, timeout_)
        );
        for (const client::FormerPosition& one : former) {
            const PartitionCopies* const history =
                history_for(one.origin, one.position.target_topic);
            if (history == nullptr || history->own || history->origin != one.origin) continue;
            add_copy({one.origin, one.position, true});
            plan_.adopted.push_back(one);
        }
        co_return Status{};
    }

    // Equal records of another site are no copies of this site's records.
    Task<Result<std::set<std::string>>> read_other_sites() {
        SEALANE_CO_TRY(
            const auto report, co_await target_.send_any(kafka::MirrorLinksRequest{}, deadline())
        );
        std::set<std::string> ids;
        for (const auto& known : report.links)
            if (pool_.topology().find_link(known.name) != nullptr)
                ids.insert(known.source_cluster_id);
        ids.erase(plan_.state.source_cluster_id);
        ids.erase(plan_.source_id);
        co_return ids;
    }

    Task<Status> read_sealane_copies() {
        SEALANE_CO_TRY(const auto other_sites, co_await read_other_sites());
        std::set<std::string> names;
        for (const kafka::MirrorLinkTopic& topic : plan_.topics) names.insert(topic.target_topic);
        SEALANE_CO_TRY(
            const auto logs, co_await read_target_positions(target_, link_, names, deadline())
        );
        for (const auto& [partition, log] : logs) {
            if (log.error_code != ErrorCode::kNone)
                co_return fail(log.error_code, "reading the origins of " + partition.to_string());
            for (const auto& known : log.origins) {
                if (other_sites.contains(client::cluster_id_of(known.origin))) continue;
                CopiedLog copy{known.origin, {}, false, partition.partition};
                copy.position.target_topic = partition.topic;
                copy.position.next = known.next_source_offset;
                copy.position.last_epoch = known.last_source_epoch;
                add_copy(std::move(copy));
            }
        }
        // With `partitions: spread`, the copies in other partitions are those of other sites.
        for (auto& [source, history] : histories_)
            std::erase_if(history.earlier, [&](const CopiedLog& copy) {
                return copy.target_partition != history.target_partition.value_or(source.partition);
            });
        co_return Status{};
    }

    Task<Status> read_target_settings() {
        std::set<std::string> distinct;
        for (const auto& [partition, history] : histories_) distinct.insert(history.target_topic);
        if (distinct.empty()) co_return Status{};
        const std::vector<std::string> names(distinct.begin(), distinct.end());
        const std::vector<std::string> keys{"cleanup.policy", "message.timestamp.type"};
        SEALANE_CO_TRY(
            auto settings, co_await client::read_topic_settings(target_, names, keys, deadline())
        );
        for (auto& [partition, history] : histories_) {
            client::TopicSettings& topic = settings[history.target_topic];
            history.is_compacted = topic["cleanup.policy"].value.contains("compact");
            history.is_restamped =
                plan_.state.kept && topic["message.timestamp.type"].value == "LogAppendTime";
        }
        co_return Status{};
    }

    Task<void> add_mirror_findings() {
        const auto entry = co_await ask_leading_mirror(
            pool_.world(),
            addresses_in(pool_.mirrors(), pool_.topology().domain_of(link_.to.value)),
            link_.name.value,
            link_.to.value,
            deadline()
        );
        const boost::json::value* const list = entry ? entry->if_contains("partitions") : nullptr;
        if (list == nullptr || !list->is_array()) co_return;
        for (const boost::json::value& value : list->get_array()) {
            const boost::json::object* const one = value.if_object();
            if (one == nullptr || text_of(*one, "cause") != kafka::report_code::kSourceTruncated)
                continue;
            const PartitionId index(
                static_cast<std::int32_t>(number_of(*one, "partition").value_or(-1))
            );
            const auto found = histories_.find({text_of(*one, "topic"), index});
            if (found != histories_.end()) found->second.is_reported_truncated = true;
        }
    }

    Task<Status> compare_partitions() {
        constexpr std::size_t kComparedAtOnce = 32;
        std::vector<TopicPartition> partitions;
        for (const auto& [partition, history] : histories_) partitions.push_back(partition);
        std::vector<PartitionFinding> findings(partitions.size());
        const auto compare = [&](std::size_t i) -> Task<Status> {
            auto found = co_await find_resume_point(
                source_, target_, histories_.at(partitions[i]), timeout_
            );
            if (!found)
                co_return fail(found.error().in(
                    "nothing was changed, because " + partitions[i].to_string() +
                    " cannot be compared"
                ));
            findings[i] = *std::move(found);
            co_return Status{};
        };
        SEALANE_CO_CHECK(co_await client::for_each_index(
            pool_.world(), partitions.size(), kComparedAtOnce, compare
        ));
        for (std::size_t i = 0; i < partitions.size(); ++i) {
            if (findings[i].resume) plan_.resumed.push_back(*findings[i].resume);
            if (findings[i].is_unchecked) plan_.unchecked.push_back(partitions[i]);
        }
        co_return Status{};
    }

    ClusterPool& pool_;
    client::ClusterClient& source_;
    client::ClusterClient& target_;
    SourceRenewal& plan_;
    const Link& link_;
    Duration timeout_;
    RuleComparison rules_;
    std::vector<std::string> pair_ids_;  // of both clusters, if the source is a pair
    std::map<std::string, client::TopicInfo> topics_;
    std::map<TopicPartition, PartitionCopies> histories_;  // by source partition
};

Task<Status> compare_with_source(
    ClusterPool& pool,
    LinkSource& link_source,
    SourceRenewal& plan,
    std::optional<std::string> only_topic,
    Duration timeout
) {
    SEALANE_CO_TRY(client::ClusterClient* const source, co_await link_source.open(timeout));
    SEALANE_CO_TRY(client::ClusterClient* const target, pool.get(plan.link.to.value));
    RenewalPlanner planner(pool, *source, link_source.form(), *target, plan, timeout);
    SEALANE_CO_CHECK(co_await planner.run(std::move(only_topic)));
    for (const Link& to_standby : plan.link.per_target()) {
        if (to_standby.to == plan.link.to.value) continue;
        const auto standby = co_await link_state(pool, to_standby, pool.world().now() + timeout);
        if (standby ? standby->target_follows() && !planner.is_source(standby->source_cluster_id)
                    : plan.replaces_source())
            plan.outdated_standbys.push_back(to_standby.to.value);
    }
    co_return Status{};
}

std::string resume_point_text(const ResumePoint& point, const std::string& target) {
    std::string text = concat(
        point.origin.topic_name,
        "-",
        point.origin.partition_index.value,
        ": resumes at offset ",
        point.after.next.value
    );
    if (point.before) {
        text += concat(" instead of ", point.before->next.value);
    } else if (point.uncertain == 0) {
        text += concat(", because ", target, " has the records before it");
    }
    if (point.uncertain > 0)
        text += concat(
            "; up to ",
            count_text(point.uncertain),
            " records may arrive a second time, because retention or compaction limits the "
            "comparison"
        );
    if (point.may_have_expired)
        text +=
            "; the source has deleted its earlier records, and some may never have been replicated";
    return text + "\n";
}

}  // namespace

Task<Result<SourceRenewal>> plan_source_renewal(
    ClusterPool& pool, Link link, std::optional<std::string> only_topic, Duration timeout
) {
    SourceRenewal plan;
    plan.link = co_await written_side(pool, link, pool.world().now() + timeout);
    SEALANE_CO_TRY(plan.state, co_await link_state(pool, plan.link, pool.world().now() + timeout));
    if (!plan.state.target_follows())
        co_return fail(
            ErrorCode::kInvalidRequest,
            concat(
                "link ",
                link.name.value,
                " is ",
                name_of(plan.state.state),
                " at ",
                plan.link.to.value,
                ", so it cannot be renewed. See: ",
                SuggestedCommand{"status"}.text()
            )
        );
    LinkSource source(pool, plan.link, SourceForm::kAfterRules);
    const Status planned =
        co_await compare_with_source(pool, source, plan, std::move(only_topic), timeout);
    co_await source.stop();
    SEALANE_CO_CHECK(planned);
    co_return plan;
}

std::string renewal_text(const SourceRenewal& plan) {
    const std::string& source = plan.link.from.value;
    const std::string& target = plan.link.to.value;
    std::string text;
    if (plan.replaces_source())
        text += concat(
            source,
            ": cluster ",
            plan.source_id,
            " replaces cluster ",
            plan.state.source_cluster_id,
            "\n"
        );
    for (const std::string& standby : plan.outdated_standbys)
        text +=
            concat(standby, ": the standby accepts cluster ", plan.source_id, " as the source\n");
    std::set<std::string> former;
    for (const client::FormerPosition& one : plan.adopted)
        if (former.insert(one.link).second)
            text += concat(
                "the link takes over the positions of link ",
                one.link,
                ", which must not run any more\n"
            );
    for (const kafka::MirrorLinkTopic& topic : plan.recreated)
        text += concat(
            topic.source_topic,
            ": recreated at ",
            source,
            "; its new records are appended to ",
            topic.target_topic,
            "\n"
        );
    for (const kafka::MirrorLinkTopic& topic : plan.deleted)
        text += concat(
            topic.source_topic,
            ": deleted at ",
            source,
            "; the link continues with a later topic of this name\n"
        );
    for (const ResumePoint& point : plan.resumed) text += resume_point_text(point, target);
    for (const TopicPartition& partition : plan.unchecked)
        text += concat(
            partition.to_string(),
            ": keeps its position unchecked, because ",
            target,
            " has none of its records to compare\n"
        );
    return text;
}

}  // namespace sealane::topology
