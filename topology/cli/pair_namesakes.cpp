#include "topology/cli/pair_namesakes.hpp"

#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/client/admin.hpp"
#include "common/client/client_quotas.hpp"
#include "common/client/scram_users.hpp"
#include "common/config/pair_logs.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/topology_source.hpp"
#include "topology/links/pair_identities.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;

// A lost site must not hold up the work on the other one.
constexpr ResponseTimeout kNamesakeTimeout{2s};

struct CommandSubject {
    enum class Kind : std::uint8_t { kGroup, kUser, kAcl, kQuota };
    Kind kind;
    std::string text;       // "group billing", "ACLs"
    std::string name = {};  // empty: all of that kind
};

enum class Namesake : std::uint8_t { kNone, kUnknown, kExists, kOnlyInPair };

std::optional<CommandSubject> subject_of_command(const Invocation& invocation) {
    using enum CommandSubject::Kind;
    const std::string noun = invocation.words.substr(0, invocation.words.find(' '));
    std::string name = invocation.arguments.empty() ? "" : invocation.arguments.front();
    if (noun == "acl") return CommandSubject{kAcl, "ACLs"};
    if (noun == "quota") return CommandSubject{kQuota, "quotas"};
    if (noun == "user") return CommandSubject{kUser, name.empty() ? "users" : "user " + name, name};
    if (noun != "group") name = invocation.text("group");
    // A cluster's list of groups includes the pair's, under their qualified names.
    if (invocation.words == "group list" || name.empty() || config::PairKey::parse(name))
        return std::nullopt;
    return CommandSubject{kGroup, "group " + name, name};
}

// Only the primary lists the pair's groups, and that may be either cluster.
Task<Namesake> find_group_namesake(
    ClusterPool& pool, const Pair& pair, std::string cluster, std::string group
) {
    if (!pair.groups.selects(group)) co_return Namesake::kNone;
    const std::string qualified = config::PairKey{pair.name.value, group}.qualified();
    const std::vector<std::string> sides{
        cluster, pair.clusters.at(pair.clusters[0] == cluster ? 1 : 0).value
    };
    bool cluster_has_it = false;
    for (const std::string& side : sides) {
        const auto client = pool.get(side);
        if (!client) co_return Namesake::kUnknown;
        client::Admin admin(**client);
        const auto listed = co_await admin.list_groups(pool.world().now() + kNamesakeTimeout);
        if (!listed) co_return Namesake::kUnknown;
        const auto has = [&listed](const std::string& id) {
            return std::ranges::count(
                       *listed, id, &kafka::ListGroupsResponse::ListedGroup::group_id
                   ) > 0;
        };
        if (side == cluster) cluster_has_it = has(group);
        if (has(qualified)) co_return cluster_has_it ? Namesake::kExists : Namesake::kOnlyInPair;
    }
    co_return Namesake::kNone;
}

Task<Result<bool>> has_user_or_quota(client::ClusterClient& of_pair, CommandSubject subject) {
    const Instant deadline = of_pair.world().now() + kNamesakeTimeout;
    if (subject.kind == CommandSubject::Kind::kQuota) {
        SEALANE_CO_TRY(const auto quotas, co_await client::list_quotas(of_pair, deadline));
        co_return !quotas.empty();
    }
    SEALANE_CO_TRY(const auto users, co_await client::list_scram_users(of_pair, deadline));
    co_return std::ranges::any_of(users, [&subject](const client::ScramUser& user) {
        return subject.name.empty() || user.name == subject.name;
    });
}

Task<Namesake> find_namesake(
    ClusterPool& pool, const Pair& pair, std::string cluster, CommandSubject subject
) {
    using enum CommandSubject::Kind;
    if (subject.kind == kGroup)
        co_return co_await find_group_namesake(pool, pair, cluster, subject.name);
    // Without ACLs of its own, the pair listener obeys those of the cluster.
    if (subject.kind == kAcl) co_return pair.acls ? Namesake::kExists : Namesake::kNone;
    // Both clusters store the pair's users and quotas.
    const auto client = pool.get(cluster);
    if (!client) co_return Namesake::kUnknown;
    client::ClusterClient of_pair(pool.world(), for_pair_identities((*client)->options(), pair));
    const Result<bool> exists = co_await has_user_or_quota(of_pair, std::move(subject));
    co_await of_pair.stop();
    if (!exists) co_return Namesake::kUnknown;
    co_return *exists ? Namesake::kExists : Namesake::kNone;
}

Status report_namesake(
    const Invocation& invocation, const Pair& pair, const CommandSubject& subject, Namesake found
) {
    if (found == Namesake::kNone) return {};
    const std::string cluster = invocation.text("cluster");
    const std::string what = printable(subject.text);
    const std::string advice =
        "For the pair's applications, use " + flags_text({{"pair", pair.name.value}});
    if (found == Namesake::kOnlyInPair && invocation.words == "group reset" &&
        !invocation.enabled("force"))
        return fail(
            ErrorCode::kBadConfig,
            concat(what, " belongs to pair ", pair.name.value, ", so nothing was changed. ") +
                advice + ". To create a separate group in cluster " + cluster + ", add --force"
        );
    note(
        concat(
            "warning: pair ", pair.name.value, found == Namesake::kUnknown ? " may have" : " has"
        ) +
        " its own " + what + ", and this command applies only to cluster " + cluster + ". " + advice
    );
    return {};
}

}  // namespace

Task<Status> check_pair_namesakes(CommandContext context, const Topology& topology) {
    const std::string cluster = context.invocation.text("cluster");
    const auto subject = subject_of_command(context.invocation);
    if (!subject) co_return Status{};
    ClusterPool pool = open_pool(context, topology);
    Status verdict{};
    for (const Pair& pair : topology.pairs) {
        if (!verdict || (pair.clusters[0].value != cluster && pair.clusters[1].value != cluster))
            continue;
        const Namesake found = co_await find_namesake(pool, pair, cluster, *subject);
        verdict = report_namesake(context.invocation, pair, *subject, found);
    }
    co_await pool.stop();
    co_return verdict;
}

}  // namespace sealane::topology
