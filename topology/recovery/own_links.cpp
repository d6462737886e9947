#include "topology/recovery/own_links.hpp"

#include "common/base/text.hpp"
#include "topology/judge/next_step.hpp"
#include "topology/judge/places.hpp"
#include "topology/model/patterns_text.hpp"
#include "topology/model/reverse_link.hpp"
#include "topology/recovery/wave.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

NameSet topics_without(const Link& link, const NameSet& moved) {
    NameSet rest = source_topics(link);
    for (const std::string& topic : moved.include) {
        std::erase(rest.include, topic);
        if (has_name(rest, topic)) rest.exclude.push_back(topic);
    }
    return rest;
}

std::string own_link_name(const Topology& topology, const Link& link, const NameSet& moved) {
    // A link's name has at most 64 characters, and a topic's up to 249.
    const std::string plain =
        concat(moved.include.front().substr(0, 28), "-to-", link.to.value.substr(0, 28));
    std::string name = plain;
    for (int number = 2; topology.find_link(name) != nullptr; ++number)
        name = concat(plain, "-", number);
    return name;
}

std::string edit_step(
    const Topology& topology, const Link& link, const NameSet& moved, LastStep last
) {
    const Link* const reverse = reverse_link(topology, link);
    std::string text = "1. In the topology file, give " + link.name.value;
    if (reverse != nullptr) text += " and " + reverse->name.value;
    text += " these topics:\n     topics: " + patterns_text(topics_without(link, moved));
    std::vector copied{&link};
    // Nothing flows back from an independent copy.
    if (reverse != nullptr && last == LastStep::kSwitchover) copied.push_back(reverse);
    text += copied.size() == 1 ? "\n   Add a copy of this link" : "\n   Add a copy of each link";
    text += ", in which you set these keys:\n";
    for (const Link* one : copied)
        text += concat(
            "     ",
            one->name.value,
            ": {name: ",
            own_link_name(topology, *one, moved),
            ", topics: ",
            patterns_text(moved),
            "}\n"
        );
    return text;
}

std::string own_links_steps(
    const Topology& topology, const Link& link, const NameSet& moved, LastStep last
) {
    const std::string& from = link.from.value;
    const std::string& to = link.to.value;
    const std::string own = own_link_name(topology, link, moved);
    std::string text = edit_step(topology, link, moved, last);
    text += "2. Apply the file: " + SuggestedCommand{"topology apply"}.text();
    text += "\n3. Delete the standby's copy: " +
            SuggestedCommand{"topic delete", moved.include, {{"cluster", to}}}.text();
    text +=
        "\n   The new link replicates it again, and may be BROKEN for up to a minute before "
        "that.\n   Until its lag is 0, only " +
        from + " has all records.";
    text += "\n   Records that only " + to + " has kept, under a longer retention, are lost.";
    if (last == LastStep::kSwitchover)
        return text + "\n4. When the link is OK and its lag is 0, run: " +
               SuggestedCommand{"link switchover", {own}}.text();
    return text + "\n4. Stop the producers, because " + from +
           " is not fenced. When the link is OK and its lag is 0, run: " +
           SuggestedCommand{"link promote", {own}, {{"yes"}}}.text();
}

Task<Result<std::string>> way_to_move(
    ClusterPool& pool, const Link& link, NameSet asked, LastStep last, Instant deadline
) {
    if (!link.common_pair().empty() || link.or_from)
        co_return "The topics of a pair move together, so rerun the command without --topic.";
    if (last == LastStep::kOther) co_return "Rerun the command without --topic.";
    const LinkStatus state = co_await link_status(pool, link, deadline);
    if (state.has_left_source() || state.switching_over)
        co_return "They have moved or are moving together, so rerun the command without --topic.";
    // The steps delete copies, which may be the only ones if the source has lost records.
    if (!state.runs() || !state.deleted.empty())
        co_return concat(
            "Single topics can move only while the link is healthy and its source has all "
            "topics; see: ",
            SuggestedCommand{"status"}.text()
        );
    const auto moves = [&](const std::string& topic) {
        return link.topics.selects(topic) && has_name(asked, topic);
    };
    const auto stays = [&](const std::string& topic) {
        return link.topics.selects(topic) && !has_name(asked, topic);
    };
    SEALANE_CO_TRY(const Link part, part_of_link(link, state, moves));
    if (std::ranges::none_of(state.bound, stays, &kafka::MirrorLinkTopic::source_topic))
        co_return "You have selected all of them, so rerun the command without --topic.";
    NameSet moved;
    for (const Text& topic : part.topics.include) moved.include.push_back(topic.value);
    SEALANE_CO_TRY(const std::string groups, co_await divided_groups(pool, part, state, deadline));
    co_return concat(
        "To move only ",
        few_names({moved.include.begin(), moved.include.end()}),
        ", use separate links:\n",
        own_links_steps(pool.topology(), link, moved, last),
        groups
    );
}

}  // namespace

Task<Error> refuse_some_topics(
    ClusterPool& pool,
    const Link& link,
    std::vector<std::string> globs,
    LastStep last,
    Instant deadline
) {
    if (const Status is_replica = check_is_replica(link); !is_replica) co_return is_replica.error();
    NameSet asked{std::move(globs), {}};
    const auto way = co_await way_to_move(pool, link, std::move(asked), last, deadline);
    if (!way) co_return way.error();
    co_return Error{
        ErrorCode::kInvalidRequest,
        concat(
            "between Sealane clusters, all topics of link ",
            link.name.value,
            " have one primary. Nothing was changed.\n",
            *way
        )
    };
}

}  // namespace sealane::topology
