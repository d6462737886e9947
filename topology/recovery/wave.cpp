#include "topology/recovery/wave.hpp"

#include "common/base/text.hpp"
#include "common/link/groups_of_topics.hpp"
#include "topology/links/link_groups.hpp"
#include "topology/recovery/fence.hpp"
#include "topology/recovery/topic_move.hpp"

#include <algorithm>

namespace sealane::topology {

using runtime::Task;

Result<Link> part_of_link(
    const Link& whole,
    const LinkStatus& state,
    const std::function<bool(const std::string&)>& selects
) {
    Link part = whole;
    part.wave_of = whole.name.value;
    part.topics = {};
    for (const kafka::MirrorLinkTopic& topic : state.bound)
        if (selects(topic.source_topic)) part.topics.include.push_back({topic.source_topic, {}});
    if (!part.topics.include.empty()) return part;
    return fail(
        ErrorCode::kInvalidRequest,
        "link " + whole.name.value +
            " replicates no topic that --topic selects; see: " + SuggestedCommand{"status"}.text()
    );
}

Task<Result<Link>> find_wave(
    ClusterPool& pool, const Link& whole, std::vector<std::string> globs, Instant deadline
) {
    SEALANE_ASSERT(whole.has_kafka());
    Link wave = whole;
    wave.wave_of = whole.name.value;
    wave.topics = {};
    Selection asked;
    std::ranges::sort(globs);
    for (const std::string& glob : globs) {
        wave.name.value += (asked.include.empty() ? "/wave:" : ",") + glob;
        asked.include.push_back({glob, {}});
    }
    SEALANE_CO_TRY(client::ClusterClient* const target, pool.get(whole.to.value));
    SEALANE_CO_CHECK(co_await forget_returned_topics(*target, wave.wave_of, deadline));
    SEALANE_CO_TRY(LinkStatus state, co_await link_state(pool, wave, deadline));
    if (state.bound.empty()) {
        SEALANE_CO_TRY(state, co_await link_state(pool, whole, deadline));
        if (!state.target_follows() || state.switching_over) state.bound.clear();
    }
    const auto is_asked = [&asked](const std::string& topic) { return asked.selects(topic); };
    SEALANE_CO_TRY(const Link part, part_of_link(whole, state, is_asked));
    wave.topics = part.topics;
    co_return wave;
}

Task<Result<std::string>> divided_groups(
    ClusterPool& pool, const Link& wave, const LinkStatus& whole, Instant deadline
) {
    SEALANE_CO_TRY(client::ClusterClient* const source, pool.get(wave.from.value));
    std::string text;
    std::set<std::string> topics;
    for (const kafka::MirrorLinkTopic& topic : whole.bound) topics.insert(topic.source_topic);
    SEALANE_CO_TRY(
        const auto groups,
        co_await client::groups_of_topics(*source, topics, is_group_of(wave), deadline)
    );
    for (const auto& [name, group] : groups) {
        const auto moves = [&wave](const auto& commit) {
            return wave.topics.selects(commit.first.topic);
        };
        const auto stays = [&](const auto& commit) {
            return !moves(commit) && topics.contains(commit.first.topic);
        };
        const auto other = std::ranges::find_if(group.offsets, stays);
        if (other != group.offsets.end() && std::ranges::any_of(group.offsets, moves))
            text += concat(
                "\nwarning: group ",
                name,
                " also reads ",
                other->first.topic,
                ", which stays at ",
                wave.from.value,
                ". Its offsets are not replicated to a cluster where it has members."
            );
    }
    co_return text;
}

Task<Result<std::string>> describe_wave(ClusterPool& pool, const Link& wave, Instant deadline) {
    std::string text = "Topics of this wave:";
    for (const Text& topic : wave.topics.include) text += " " + topic.value;
    SEALANE_CO_TRY(
        const LinkStatus whole,
        co_await link_state(pool, *pool.topology().find_link(wave.wave_of), deadline)
    );
    SEALANE_CO_TRY(const std::string groups, co_await divided_groups(pool, wave, whole, deadline));
    co_return text + groups;
}

Task<Result<kafka::AlterMirrorLinkResponse>> move_wave(
    ClusterPool& pool,
    const Link& wave,
    bool fences,
    std::function<bool()> interrupted,
    Instant deadline
) {
    SEALANE_CO_TRY(client::ClusterClient* const source, pool.get(wave.from.value));
    SEALANE_CO_TRY(client::ClusterClient* const target, pool.get(wave.to.value));
    const Duration timeout = deadline - pool.world().now();
    TopicMove move{wave.wave_of, wave.name.value, {}, fences};
    for (const Text& topic : wave.topics.include) move.topics.push_back(topic.value);
    MoveClusters clusters{*source, *target, std::move(interrupted)};
    auto opened = co_await move_topics(std::move(clusters), std::move(move), deadline);
    if (opened || !fences) co_return opened;
    const Status aborted = co_await abort_wave(pool, wave, pool.world().now() + timeout);
    co_return fail(
        ErrorCode::kInvalidRequest,
        opened.error().to_string() +
            (aborted
                 ? ". The wave is aborted, and clients write to " + wave.from.value + " as before"
                 : ". The wave is unfinished, and its producers may be refused. Rerun the command")
    );
}

Task<Status> abort_wave(ClusterPool& pool, const Link& wave, Instant deadline) {
    SEALANE_CO_TRY(const LinkStatus state, co_await link_state(pool, wave, deadline));
    if (state.bound.empty()) co_return co_await take_back(pool, wave, kNoTakeover, deadline);
    co_return fail(
        ErrorCode::kInvalidRequest,
        wave.to.value +
            " has every record of the wave. Finish it without --abort, and roll it back over the "
            "reverse link"
    );
}

}  // namespace sealane::topology
