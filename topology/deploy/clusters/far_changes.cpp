#include "topology/deploy/clusters/far_changes.hpp"

#include "common/base/text.hpp"
#include "common/client/admin.hpp"
#include "common/client/group_kinds.hpp"
#include "common/config/name_scope.hpp"
#include "common/config/pair_logs.hpp"
#include "common/kafka/messages/pair.hpp"
#include "common/link/far_role.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/deploy/short_list.hpp"
#include "topology/model/internal_topics.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using failover::FarSide;
using runtime::Task;

constexpr ResponseTimeout kFarLookTimeout{5s};

class FarComparison {
 public:
    FarComparison(ClusterPool& pool, std::vector<AppliedLink> departed, PairChanges& changes)
        : pool_(pool), topology_(pool.topology()), departed_(std::move(departed)), out_(changes) {}

    Task<void> run() {
        for (const AppliedLink& link : departed_)
            if (loses_far_standby(topology_, link) && link.to == link.far_standby)
                co_await check_removal(link);
        for (const Pair& pair : topology_.pairs)
            if (pair.far && keeps_link_names(pair)) {
                co_await check_far_cluster(pair);
                co_await check_share_groups(pair);
            }
    }

 private:
    // The result is empty if the cluster is down, or fails to respond.
    template <class T>
    Task<std::optional<T>> read(
        std::string cluster, Task<Result<T>> (*ask)(ClusterPool&, std::string)
    ) {
        if (!out_.clusters.contains(cluster)) co_return std::nullopt;
        Result<T> response = co_await ask(pool_, cluster);
        if (response) co_return *std::move(response);
        if (!out_.trouble) out_.trouble = response.error().in(cluster);
        co_return std::nullopt;
    }

    Task<void> check_removal(const AppliedLink& outward) {
        RemovedFarStandby& far = out_.far_standbys[outward.far_pair];
        far.cluster = outward.far_standby;
        far.keeps_copying = topology_.find_link(outward.name) != nullptr;
        std::set<std::string> members;
        for (const AppliedLink& link : departed_) {
            if (link.far_pair != outward.far_pair || link.far_standby != far.cluster) continue;
            members.insert(link.to);
            if (topology_.find_link(link.name) == nullptr) far.links.insert(link.name);
        }
        std::map<std::string, failover::FarRole> roles;
        AuthorityEpoch latest;
        for (const std::string& member : members) {
            const auto report = co_await read(member, stored_links_of);
            if (!report) continue;
            const FarSide side = member == far.cluster ? FarSide::kFar : FarSide::kNear;
            roles[member] = client::far_role_of(*report, outward.name, side);
            latest = std::max(latest, roles[member].turn);
        }
        const std::string& pair = outward.far_pair;
        if (const std::string why = why_far_must_stay(pair, far, roles, latest); !why.empty()) {
            out_.refusals.push_back(
                concat("pair ", pair, " would lose its far standby ", far.cluster, ", which ", why)
            );
            co_return;
        }
        if (!roles.contains(far.cluster) && latest.value > 0)
            out_.warnings.push_back(concat(
                far.cluster,
                " has been the primary of pair ",
                pair,
                ". If it was lost in that role, it will accept writes when it returns. Remove it "
                "from the applications' bootstrap.servers, and do not start its brokers again"
            ));
        warn_of_leftovers(pair, far, co_await is_member(far.cluster, pair));
    }

    static std::string why_far_must_stay(
        const std::string& pair,
        const RemovedFarStandby& far,
        const std::map<std::string, failover::FarRole>& roles,
        AuthorityEpoch latest
    ) {
        const auto first = [&pair](const std::string& what, const std::string& verb) {
            return concat(
                ". Put it back into the file, and first ",
                what,
                ": ",
                SuggestedCommand{verb, {pair}}.text()
            );
        };
        const auto own = roles.find(far.cluster);
        const bool is_handing_over = std::ranges::any_of(roles, [latest](const auto& entry) {
            const failover::FarRole& role = entry.second;
            return role.side == FarSide::kNear && role.turn == latest && !role.is_open;
        });
        if (latest.target_writes() || is_handing_over)
            return own == roles.end()
                       ? "is the primary and does not respond" + first("fail over", "failover")
                       : "is the primary" + first("fail back", "failback");
        if (own != roles.end() && own->second.is_open)
            return "still accepts writes after the pair has taken over" +
                   first("save its records", "rejoin");
        return {};
    }

    // Empty if the cluster does not tell.
    Task<std::optional<bool>> is_member(std::string cluster, std::string pair) {
        if (!out_.clusters.contains(cluster)) co_return std::nullopt;
        const auto state =
            co_await (*pool_.get(cluster))
                ->send_any(kafka::DescribePairRequest{pair}, pool_.world().now() + kFarLookTimeout);
        const ErrorCode code = state ? state->error_code : state.error().code();
        if (code == ErrorCode::kResourceNotFound || code == ErrorCode::kUnsupportedVersion)
            co_return false;
        if (!state && !out_.trouble) out_.trouble = state.error().in(cluster);
        co_return state ? std::optional(true) : std::nullopt;
    }

    void warn_of_leftovers(
        const std::string& pair, const RemovedFarStandby& far, std::optional<bool> serves_pair
    ) {
        if (!far.keeps_copying && serves_pair == true) {
            out_.warnings.push_back(
                concat(far.cluster, " keeps its read-only copies of the topics of pair ", pair)
            );
            return;
        }
        out_.warnings.push_back(concat(
            far.cluster,
            " keeps the SCRAM credentials and ACLs of pair ",
            pair,
            " on its disks, because ",
            far.keeps_copying ? "its links stay"
            : serves_pair     ? "its brokers have already left the pair"
                              : "it does not respond"
        ));
    }

    // The members keep the copies and the roles under the names of the links.
    bool keeps_link_names(const Pair& pair) {
        const std::string& far = pair.far->cluster.value;
        std::set<std::string> names;
        for (const AppliedLink& link : departed_)
            if (link.kind == name_of(LinkKind::kReplica) &&
                (link.from == far) != (link.to == far) && pair.index_of(link.from) &&
                pair.index_of(link.to) && topology_.find_link(link.name) == nullptr &&
                find_name({NameSet{link.include, link.exclude}, NameSet::of(pair.topics)}))
                names.insert(link.name);
        if (names.empty()) return true;
        out_.refusals.push_back(concat(
            "the file has dropped or renamed ",
            short_list(names),
            ", under which the members of pair ",
            pair.name.value,
            " know their far standby ",
            far,
            ". Keep these links in the file with their names: `far_standby` adopts them, and "
            "copies nothing again"
        ));
        return false;
    }

    Task<void> check_far_cluster(const Pair& pair) {
        const std::string& far = pair.far->cluster.value;
        const auto report = co_await read(far, stored_links_of);
        if (!report) co_return;
        if (client::far_role_of(*report, pair.far->link.value, FarSide::kFar)
                .turn.target_writes()) {
            co_await check_is_member(pair);
        } else if (const auto topics = co_await read(far, ordinary_topics_of)) {
            check_topics(pair, *report, *topics);
        }
    }

    // The pair would stop serving its workers. Only the primary lists the pair's groups.
    Task<void> check_share_groups(const Pair& pair) {
        const std::string& far = pair.far->cluster.value;
        if (!out_.clusters.contains(far)) co_return;
        const auto served = co_await client::Admin(**pool_.get(far))
                                .api_versions(std::nullopt, pool_.world().now() + kFarLookTimeout);
        if (!served && !out_.trouble) out_.trouble = served.error().in(far);
        if (!served || !client::obstacle_for_group("", {client::GroupKind::kShare}, far, *served))
            co_return;
        std::set<std::string> names;
        for (const Text& member : pair.clusters) {
            if (!out_.clusters.contains(member.value)) continue;
            client::Admin admin(**pool_.get(member.value));
            const auto listed = co_await admin.list_groups(pool_.world().now() + kFarLookTimeout);
            if (!listed) continue;
            for (const auto& [name, type] : client::types_of_groups(*listed))
                if (const auto key = config::PairKey::parse(name);
                    key && key->pair == pair.name.value && type.kind == client::GroupKind::kShare)
                    names.emplace(key->key);
        }
        if (names.empty()) co_return;
        out_.refusals.push_back(concat(
            "far standby ",
            far,
            " serves no share groups, and pair ",
            pair.name.value,
            " has ",
            short_list(names),
            ". First run: ",
            SuggestedCommand{"cluster upgrade finish", {}, {{"cluster", far}}}.text()
        ));
    }

    // As a new member it would serve the pair's clients without their users, ACLs and offsets.
    Task<void> check_is_member(const Pair& pair) {
        const std::string& far = pair.far->cluster.value;
        if ((co_await is_member(far, pair.name.value)).value_or(true)) co_return;
        out_.refusals.push_back(concat(
            far,
            " has taken over from pair ",
            pair.name.value,
            ", and lacks its users, ACLs and groups. Remove `far_standby` for now, and first fail "
            "back: ",
            SuggestedCommand{"failback", {pair.far->link.value}}.text()
        ));
    }

    void check_topics(
        const Pair& pair, const kafka::MirrorLinksResponse& report, std::set<std::string> topics
    ) {
        const Link& outward = *topology_.find_link(pair.far->link.value);
        std::erase_if(topics, [&outward](const std::string& topic) {
            return !selection_covers(outward.topics, topic);
        });
        std::string owner;
        for (const auto& link : report.links) {
            const bool is_own = outward.name == link.name;
            if (is_own)
                std::erase_if(topics, [&link](const std::string& topic) {
                    return config::scope_covers(link.scope, topic);
                });
            for (const kafka::MirrorLinkTopic& bound : link.topics) {
                if (is_own) topics.erase(bound.target_topic);
                if (!is_own && topics.contains(bound.target_topic)) owner = link.name;
            }
        }
        if (topics.empty()) return;
        out_.refusals.push_back(concat(
            "pair ",
            pair.name.value,
            " would cover ",
            short_list(topics),
            " at its far standby ",
            pair.far->cluster.value,
            ", and cannot replicate a topic that exists there; ",
            owner.empty() ? "exclude such topics"
                          : "list the link to the far standby under its former name " + owner,
            ", or delete the topics there"
        ));
    }

    ClusterPool& pool_;
    const Topology& topology_;
    std::vector<AppliedLink> departed_;
    PairChanges& out_;
};

}  // namespace

Task<void> look_at_far_standbys(
    ClusterPool& pool, std::vector<AppliedLink> departed, PairChanges& changes
) {
    FarComparison comparison(pool, std::move(departed), changes);
    co_await comparison.run();
}

bool loses_far_standby(const Topology& topology, const AppliedLink& link) {
    if (link.far_pair.empty()) return false;
    const Pair* const pair = topology.find_pair(link.far_pair);
    return pair == nullptr || !pair->far || pair->far->cluster != link.far_standby;
}

}  // namespace sealane::topology
