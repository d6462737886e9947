#include "topology/recovery/promotion.hpp"

#include "common/client/list_offsets.hpp"
#include "topology/links/link_lag.hpp"
#include "topology/links/mirror_word.hpp"
#include "topology/recovery/wave.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;
using Answer = kafka::AlterMirrorLinkResponse;

constexpr Duration kSourcePatience = 10s;

Task<Result<MissingAtTarget>> ask_source(
    client::ClusterClient& source, const Link& link, const Answer& answer, Instant deadline
) {
    SEALANE_CO_TRY(const auto topics, co_await carried_topics(source, link, deadline));
    MissingAtTarget missing;
    std::map<TopicPartition, client::StartAt> asked;
    for (const client::TopicInfo& topic : topics) {
        const bool opened = std::ranges::any_of(answer.promoted, [&topic](const auto& one) {
            return one.topic == topic.name;
        });
        if (!opened) missing.topics.push_back(topic.name);
    }
    for (const auto& opened : answer.promoted)
        asked.emplace(
            TopicPartition{opened.topic, opened.partition_index}, client::StartAt::latest()
        );
    const auto ends = co_await client::list_offsets(source, std::move(asked), false, deadline);
    missing.records = 0;
    for (const auto& opened : answer.promoted) {
        const auto& end = ends.at({opened.topic, opened.partition_index});
        if (!end) co_return fail(end.error());
        *missing.records += std::max<std::int64_t>(0, end->offset - opened.end_offset);
    }
    co_return missing;
}

Task<Result<Answer>> in_source_offsets(
    ClusterPool& pool, const Link& link, Answer answer, Instant deadline
) {
    if (!link.into_kafka) co_return answer;
    SEALANE_CO_TRY(const LinkStatus state, co_await link_state(pool, link, deadline));
    answer.promoted.clear();
    for (const kafka::MirrorLinkEnd& end : state.ends)
        answer.promoted.push_back({end.topic, end.partition_index, end.end_offset});
    co_return answer;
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
    kafka::AlterMirrorLinkRequest request;
    request.link_name = link.name.value;
    request.operation = kafka::kLinkPromote;
    co_return co_await alter_link(pool, link, std::move(request), deadline);
}

Task<MissingAtTarget> find_missing(
    ClusterPool& pool, const Link& link, const Answer& promoted, Instant deadline
) {
    const Instant limit = std::min(deadline, pool.world().now() + kSourcePatience);
    co_await pool.call({link.from.value}, limit);
    const auto source = pool.get(link.from.value);
    if (source && pool.silent(link.from.value) == nullptr) {
        auto found = co_await in_source_offsets(pool, link, promoted, limit);
        Result<MissingAtTarget> missing = fail(ErrorCode::kNotFound);
        if (found) missing = co_await ask_source(**source, link, *found, limit);
        if (missing) co_return *std::move(missing);
    }
    MissingAtTarget missing;
    missing.by_mirror.link = link.name.value;
    const auto pages = co_await ask_mirrors(pool, {&link}, limit);
    add_mirror_word(pool.topology(), pool.mirrors(), pages, missing.by_mirror);
    co_return missing;
}

}  // namespace sealane::topology
