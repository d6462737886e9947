// mirror_grants: the permissions that follow from a cluster's links.

#include "common/config/pair_logs.hpp"
#include "topology/deploy/access/access_plan.hpp"

namespace sealane::topology {
namespace {

class MirrorGrants {
 public:
    void add_source(const Selection& topics, const Selection& groups) {
        add_own();
        add(kTopic, {kRead, kDescribeConfigs}, topics);
        add(kGroup, {kDescribeConfigs}, groups);
        add(kGroup, {kDescribeConfigs}, of_pair(groups, "*"));
        add(kTransactionalId, {}, named({"*"}));
    }
    void add_backup(const BackupLink& link) {
        add_source(link.topics, link.groups);
        add(kTopic, {kRead, kDescribeConfigs}, named({"__backup_drill.*"}));
    }
    void add_target(const Link& link) {
        add_own();
        Selection topics = at_target(link.topics, link.target_topic);
        for (const config::RenameRule& rule : link.renames) topics.include.push_back({rule.to, {}});
        if (!link.renames.empty() || link.naming().merges()) topics.exclude.clear();
        if (link.kind == LinkKind::kGroups) {
            add(kTopic, {kRead}, topics);
        } else {
            add(kTopic, {kRead, kWrite, kDelete, kAlter, kDescribeConfigs, kAlterConfigs}, topics);
        }
        add(kGroup,
            {kRead, kDelete, kDescribeConfigs, kAlterConfigs},
            at_target(link.groups, link.group_prefix + "{topic}"));
        if (!link.common_pair().empty())
            add(kGroup, {kDescribeConfigs, kAlterConfigs}, of_pair(link.groups, link.common_pair())
            );
        add(kCluster, {kCreate}, named({"*"}));
        if (link.acls) add(kCluster, {kAlter}, named({"*"}));
        // It adds the partition for its progress to its own topic.
        if (link.kind == LinkKind::kAggregate) add(kTopic, {kAlter}, named({"__sealane_link.*"}));
    }
    // What a mirror needs in every role.
    void add_own() {
        add(kCluster, {kDescribeConfigs, kIdempotentWrite}, named({"*"}));
        add(kTopic,
            {kRead, kWrite, kCreate, kDelete, kDescribeConfigs, kAlterConfigs},
            named({"__sealane_link.*"}));
        add(kTopic, {}, named({"__consumer_offsets", "__sealane_roles", "__transaction_state"}));
    }
    [[nodiscard]] std::vector<AccessPolicy::Grant> all() const {
        return {grants_.begin(), grants_.end()};
    }

 private:
    using enum identity::AclOperation;
    using Type = identity::ResourceType;
    static constexpr Type kTopic = Type::kTopic;
    static constexpr Type kGroup = Type::kGroup;
    static constexpr Type kCluster = Type::kCluster;
    static constexpr Type kTransactionalId = Type::kTransactionalId;

    static Selection named(std::initializer_list<const char*> globs) {
        Selection names;
        for (const char* const glob : globs) names.include.push_back({glob, {}});
        return names;
    }
    static Selection at_target(Selection names, const std::string& pattern) {
        const config::TopicNaming naming({}, pattern);
        for (auto* globs : {&names.include, &names.exclude})
            for (Text& glob : *globs) glob.value = naming.target_of(glob.value);
        return names;
    }
    static Selection of_pair(Selection groups, const std::string& pair) {
        for (auto* globs : {&groups.include, &groups.exclude})
            for (Text& glob : *globs) glob.value = config::PairKey{pair, glob.value}.qualified();
        return groups;
    }
    // Every grant includes DESCRIBE.
    void add(
        Type type, std::initializer_list<identity::AclOperation> operations, const Selection& names
    ) {
        AccessPolicy::Grant grant{
            static_cast<std::int8_t>(type), 1 << static_cast<int>(kDescribe), {}, {}
        };
        for (const auto operation : operations)
            grant.operations |= 1 << static_cast<int>(operation);
        for (const Text& glob : names.include) grant.include.push_back(glob.value);
        for (const Text& glob : names.exclude) grant.exclude.push_back(glob.value);
        if (!grant.include.empty()) grants_.insert(std::move(grant));
    }

    std::set<AccessPolicy::Grant> grants_;
};

}  // namespace

std::vector<AccessPolicy::Grant> mirror_grants(const Topology& topology, const Cluster& cluster) {
    if (!cluster.has_authorizer() && !cluster.access.trial) return {};
    const std::string& name = cluster.name.value;
    MirrorGrants grants;
    for (const Link& link : topology.flows_at(cluster.domain.value)) {
        if (link.from == name) grants.add_source(link.topics, link.groups);
        if (link.to == name) grants.add_target(link);
        if (link.witness && *link.witness == name) grants.add_own();
    }
    for (const BackupLink& link : topology.backups)
        if (link.from == name) grants.add_backup(link);
    return grants.all();
}

}  // namespace sealane::topology
