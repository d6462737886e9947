#include "topology/cli/link_promotion.hpp"

#include "common/client/admin.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/topology_source.hpp"
#include "topology/links/link_report.hpp"
#include "topology/links/mirror_word.hpp"

#include <boost/json/array.hpp>

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;
using Answer = kafka::AlterMirrorLinkResponse;

constexpr Duration kSourcePatience = 10s;

// What the target lacks of the source.
struct Missing {
    std::vector<std::string> topics;      // never carried
    std::optional<std::int64_t> records;  // of the others; nothing: the source does not say
};

Task<Result<Missing>> ask_source(
    client::ClusterClient& source, const Link& link, const Answer& answer, Instant deadline
) {
    client::Admin admin(source);
    SEALANE_CO_TRY(const auto topics, co_await admin.list_topics(deadline));
    Missing missing;
    std::map<TopicPartition, client::StartAt> asked;
    for (const client::TopicInfo& topic : topics) {
        if (topic.internal || topic.name.starts_with("__") || !link.topics.selects(topic.name))
            continue;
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

std::string words_for(const Missing& missing, const LinkStatus& mirror) {
    std::string text;
    for (const std::string& topic : missing.topics)
        text += "  " + topic + " was never carried: the target does not have it from this link\n";
    if (missing.records == 0) return text;
    if (missing.records)
        return text + "  " + count_text(*missing.records) +
               " records of the source were not carried\n";
    return text + "  the source does not answer: records not carried: " + lag_text(mirror) + "\n";
}

Task<ExitCode> refuse_empty(ClusterPool& pool, const Link& link, Instant deadline) {
    std::vector<const Link*> one{&link};
    const auto status = co_await ask_links(pool, std::move(one), deadline);
    const std::string& cause = status.front().cause;
    co_return refused(
        {ErrorCode::kInvalidRequest,
         "link " + link.name.value + " has carried no topic, so there is nothing to promote" +
             (cause.empty() ? "" : ": " + cause)}
    );
}

Task<ExitCode> promote(
    CommandContext context, ClusterPool& pool, const Link& link, Instant deadline
) {
    // The target alone decides: a source that is gone must not hold a failover up.
    const auto before = co_await link_state(pool, link, deadline);
    if (!before) co_return refused(before.error());
    const bool open = before->state != "promoted" && before->state != "promoting";
    if (open && before->state != "absent" && before->bound.empty())
        co_return co_await refuse_empty(pool, link, deadline);
    kafka::AlterMirrorLinkRequest request;
    request.link_name = link.name.value;
    request.operation = kafka::kLinkPromote;
    const auto answer = co_await alter_link(pool, link, std::move(request), deadline);
    if (!answer) co_return refused(answer.error());
    if (!context.invocation.json()) print(altered_text(link, *answer));

    const Instant limit = std::min(deadline, context.world.now() + kSourcePatience);
    co_await pool.call({link.from.value}, limit);
    Missing missing;
    LinkStatus mirror;
    mirror.link = link.name.value;
    mirror.verdict = "UNREACHABLE";
    const auto source = pool.get(link.from.value);
    if (source && pool.silent(link.from.value) == nullptr) {
        auto found = co_await ask_source(**source, link, *answer, limit);
        if (found) missing = *std::move(found);
    }
    if (!missing.records) {
        const auto pages = co_await ask_mirrors(pool, {&link}, limit);
        add_mirror_word(pool.topology(), pool.mirrors(), pages, mirror);
    }
    if (context.invocation.json()) {
        boost::json::object out = altered_json(link, *answer);
        boost::json::array topics;
        for (const std::string& topic : missing.topics) topics.emplace_back(topic);
        out["topics_not_carried"] = std::move(topics);
        out["records_not_carried"] =
            missing.records ? boost::json::value(*missing.records) : boost::json::value();
        print_json(out);
    } else {
        print(words_for(missing, mirror));
    }
    co_return missing.topics.empty() ? ExitCode::kOk : ExitCode::kObjectiveMissed;
}

}  // namespace

Task<ExitCode> promote_link(CommandContext context, const Topology& topology, const Link& link) {
    const auto deadline = command_deadline(context);
    if (!deadline) co_return refused(deadline.error());
    ClusterPool pool = open_pool(context, topology);
    const ExitCode code = co_await promote(context, pool, link, *deadline);
    co_await pool.stop();
    co_return code;
}

std::string altered_text(const Link& link, const Answer& answer) {
    std::string text = "link " + link.name.value + " is " + link_state_text(answer.link_state) +
                       ", epoch " + std::to_string(answer.link_epoch) + "\n";
    for (const auto& partition : answer.promoted)
        text += "  " + partition.topic + "-" + std::to_string(partition.partition_index.value) +
                " writable from offset " + std::to_string(partition.end_offset.value) +
                ", leader epoch " + std::to_string(partition.leader_epoch.value) + "\n";
    return text;
}

boost::json::object altered_json(const Link& link, const Answer& answer) {
    return {
        {"link", link.name.value},
        {"state", link_state_text(answer.link_state)},
        {"epoch", answer.link_epoch},
        {"promoted_partitions", answer.promoted.size()}
    };
}

}  // namespace sealane::topology
