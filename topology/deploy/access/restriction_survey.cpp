#include "topology/deploy/access/restriction_survey.hpp"

#include "common/client/admin.hpp"
#include "common/runtime/at_once.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/deploy/certificates/certificate_names.hpp"
#include "topology/links/cluster_pool.hpp"

#include <algorithm>
#include <filesystem>

namespace sealane::topology {
namespace {

constexpr ResponseTimeout kTopicListTimeout{5s};

bool names_principals(const Topology& topology) {
    const auto has_people = [](const Domain& one) {
        return !one.revoked.empty() || !one.admins.empty();
    };
    const auto has_acls = [](const auto& one) { return !one.access.acls.empty(); };
    return std::ranges::any_of(topology.domains, has_people) ||
           std::ranges::any_of(topology.clusters, has_acls) ||
           std::ranges::any_of(topology.pairs, has_acls);
}

std::map<std::string, std::string> issued_certificates(
    const Topology& topology, const Domain& domain
) {
    std::map<std::string, std::string> files;
    std::error_code absent;
    const std::filesystem::path base =
        std::filesystem::absolute(topology.file, absent).parent_path();
    for (const auto& entry : std::filesystem::directory_iterator(domain.secrets.value, absent)) {
        if (entry.path().extension() != ".crt") continue;
        const auto chain = certificates_of_file(entry.path());
        if (chain && !chain->front().is_authority)
            files[chain->front().principal()] =
                entry.path().lexically_proximate(base.lexically_normal());
    }
    return files;
}

}  // namespace

runtime::Task<RestrictionFacts> read_restriction_facts(
    runtime::World& world, const Topology& topology, std::set<std::string> silent
) {
    RestrictionFacts facts;
    if (names_principals(topology))
        for (const Domain& domain : topology.domains)
            facts.certificates[domain.name.value] = issued_certificates(topology, domain);
    std::vector<std::string> names;
    std::ranges::set_difference(
        clusters_with_restricted_topics(topology), silent, std::back_inserter(names)
    );
    ClusterPool pool(world, topology);
    const auto list = [&](std::string name) -> runtime::Task<void> {
        const auto cluster = pool.get(name);
        if (!cluster) co_return;
        client::Admin admin(**cluster);
        const auto topics = co_await admin.list_topics(world.now() + kTopicListTimeout);
        if (!topics) co_return;
        std::set<std::string>& listed = facts.topics[name];
        for (const client::TopicInfo& topic : *topics) listed.insert(topic.name);
    };
    co_await runtime::for_each_at_once<std::string>(world, std::move(names), list);
    co_await pool.stop();
    co_return facts;
}

}  // namespace sealane::topology
