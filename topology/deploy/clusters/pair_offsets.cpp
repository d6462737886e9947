#include "topology/deploy/clusters/pair_offsets.hpp"

#include "common/client/admin.hpp"
#include "common/client/group_kinds.hpp"
#include "common/config/pair_logs.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;

// Returns what the operator should know about the group, or an empty text.
Task<Result<std::string>> copy_group_offsets(
    client::ClusterClient& cluster,
    std::string from,
    std::string to,
    client::GroupKind kind,
    Instant deadline
) {
    const client::GroupTypes types{{from, {kind}}};
    auto of_pair = co_await client::fetch_group_offsets(
        cluster, std::vector(1, from), types, client::UnsetStart::kZero, deadline
    );
    SEALANE_CO_TRY(auto offsets, std::move(of_pair.at(from)));
    SEALANE_CO_TRY(const auto own, co_await client::fetch_offsets_of(cluster, to, kind, deadline));
    std::string ahead;
    for (const auto& [partition, committed] : own) {
        const auto found = offsets.find(partition);
        if (found == offsets.end() || found->second.offset > committed.offset) continue;
        if (found->second.offset < committed.offset)
            ahead = "keeps its own offset in " + partition.to_string() +
                    ", which is ahead of the pair's";
        offsets.erase(found);
    }
    if (offsets.empty()) co_return ahead;
    const Status done =
        co_await client::set_group_offsets(cluster, to, kind, std::move(offsets), deadline);
    if (!done && (done.error().code() == ErrorCode::kUnknownMemberId ||
                  done.error().code() == ErrorCode::kNonEmptyGroup))
        co_return "keeps its own offsets, because it has members on the ordinary listeners";
    SEALANE_CO_CHECK(done);
    co_return "continues from the pair's offsets" + (ahead.empty() ? "" : ", but " + ahead);
}

}  // namespace

Task<Status> copy_pair_offsets(
    client::ClusterClient& cluster, std::string pair, ProgressSink& progress, Instant deadline
) {
    client::Admin admin(cluster);
    SEALANE_CO_TRY(const auto groups, co_await admin.list_groups(deadline));
    for (const auto& group : groups) {
        const auto key = config::PairKey::parse(group.group_id);
        if (!key || key->pair != pair) continue;
        const std::string name(key->key);
        const client::GroupKind kind = client::classify_group(group.group_type).kind;
        const auto outcome =
            co_await copy_group_offsets(cluster, group.group_id, name, kind, deadline);
        if (!outcome) co_return fail(outcome.error().in("copying the offsets of group " + name));
        if (!outcome->empty()) progress.done("group " + name + " " + *outcome);
    }
    co_return Status{};
}

}  // namespace sealane::topology
