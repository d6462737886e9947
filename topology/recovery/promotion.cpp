#include "topology/recovery/promotion.hpp"

#include "topology/base/response_timeout.hpp"
#include "topology/links/link_lag.hpp"
#include "topology/links/lost_records.hpp"
#include "topology/links/mirror_word.hpp"
#include "topology/recovery/wave.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;
using Answer = kafka::AlterMirrorLinkResponse;

constexpr ResponseTimeout kSourcePatience{10s};

Task<Result<MissingAtTarget>> ask_source(ClusterPool& pool, const Link& link, Instant deadline) {
    SEALANE_CO_TRY(client::ClusterClient* const source, pool.get(link.from.value));
    SEALANE_CO_TRY(client::ClusterClient* const target, pool.get(link.to.value));
    SEALANE_CO_TRY(LinkStatus state, co_await link_state(pool, link, deadline));
    SEALANE_CO_TRY(const auto topics, co_await carried_topics(*source, link, deadline));
    MissingAtTarget missing;
    std::vector<std::string>& absent = missing.topics.emplace();
    std::vector<client::TopicInfo> opened;
    for (const client::TopicInfo& topic : topics) {
        if (std::ranges::count(state.ends, topic.name, &kafka::MirrorLinkEnd::topic) > 0)
            opened.push_back(topic);
        else
            absent.push_back(topic.name);
    }
    SEALANE_CO_TRY(
        state.partitions, co_await read_partitions(*source, *target, link, opened, state, deadline)
    );
    LossCount lost;
    for (const auto& [partition, count] : co_await count_lost_records(pool, link, state, deadline))
        lost += count;
    missing.records = lost.estimate();
    co_return missing;
}

}  // namespace

Task<Result<Answer>> promote_link(ClusterPool& pool, const Link& link, Instant deadline) {
    // Brokers refuse this too, unless they are an earlier version.
    if (!link.pair.empty())
        co_return fail(
            ErrorCode::kPolicyViolation,
            "promoting link " + link.name.value + " would leave pair " + link.pair +
                " with two primaries. Nothing was changed.\nTo make " + link.to.value +
                " the primary: " +
                SuggestedCommand{"pair switchover", {link.pair, link.to.value}}.text() + "\nIf " +
                link.from.value +
                " is lost: " + SuggestedCommand{"pair failover", {link.pair, link.to.value}}.text()
        );
    if (!link.wave_of.empty())
        co_return co_await move_wave(pool, link, false, [] { return false; }, deadline);
    SEALANE_CO_TRY(const LinkStatus before, co_await link_state(pool, link, deadline));
    const bool open = !before.has_left_source();
    if (open && before.state != LinkState::kAbsent && before.bound.empty()) {
        std::vector<const Link*> one{&link};
        const auto status = co_await ask_links(pool, std::move(one), deadline);
        const std::string& cause = status.front().cause;
        co_return fail(
            ErrorCode::kInvalidRequest,
            "link " + link.name.value + " has replicated no topic, so there is nothing to promote" +
                (cause.empty() ? "" : ": " + cause)
        );
    }
    co_return co_await order_link(pool, link, kafka::kLinkPromote, deadline);
}

Task<MissingAtTarget> find_missing(ClusterPool& pool, const Link& link, Instant deadline) {
    const Instant limit = std::min(deadline, pool.world().now() + kSourcePatience);
    co_await pool.call({link.from.value}, limit);
    MissingAtTarget missing;
    if (pool.silent(link.from.value) == nullptr) {
        auto compared = co_await ask_source(pool, link, limit);
        if (compared) co_return *std::move(compared);
        missing.obstacle = compared.error();
    }
    missing.by_mirror.link = link.name.value;
    const auto pages = co_await ask_mirrors(pool, {&link}, limit);
    add_mirror_word(pool.topology(), pool.mirrors(), pages, missing.by_mirror);
    co_return missing;
}

}  // namespace sealane::topology
