#include "topology/cli/pair_forms.hpp"

#include "common/config/name_scope.hpp"
#include "common/config/pair_logs.hpp"
#include "topology/cli/link_choice.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/pair_session.hpp"
#include "topology/cli/topics/topic_patterns.hpp"
#include "topology/cli/topology_source.hpp"
#include "topology/links/current_primary.hpp"
#include "topology/links/far_status.hpp"
#include "topology/model/internal_topics.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;

bool is_topic_of(const Pair& pair, const std::string& topic) {
    return selection_covers(pair.topics, topic);
}

// An ordinary listener knows a pair's groups under qualified names.
Result<Invocation> at_cluster(
    Invocation invocation, const CommandSpec& command, const Pair& pair, const std::string& cluster
) {
    const auto qualify = [&pair](std::string& group) {
        const std::string prefix = config::PairKey{pair.name.value, ""}.qualified();
        if (!group.starts_with(prefix)) group.insert(0, prefix);
    };
    invocation.flags["cluster"] = {cluster};
    if (invocation.has("group")) std::ranges::for_each(invocation.flags["group"], qualify);
    if (command.arguments == "GROUP ...") std::ranges::for_each(invocation.arguments, qualify);
    if (command.arguments.starts_with("GROUP") || command.arguments == "TRANSACTIONAL_ID")
        qualify(invocation.arguments.front());
    if (!command.arguments.starts_with("TOPIC")) return invocation;
    for (const std::string& topic : invocation.arguments) {
        if (!is_topic_pattern(topic) && !is_topic_of(pair, topic))
            return fail(
                ErrorCode::kBadConfig,
                "pair " + pair.name.value + " does not replicate " + topic +
                    (config::is_reserved_topic(topic)
                         ? ", because such a topic belongs to one cluster; use --cluster"
                     : topic.starts_with("__") ? "; add a pattern that begins with __ to the "
                                                 "pair's topics, or use --cluster"
                                               : "; add it to the pair's topics, or use --cluster")
            );
        if (command.arguments != "TOPIC ...") break;
    }
    return invocation;
}

Task<ExitCode> run_at_primary_of_pair(CommandContext context, CommandSpec command) {
    if (context.invocation.has("bootstrap"))
        co_return refused(
            {ErrorCode::kBadConfig,
             "--pair finds the primary in the topology; leave out --bootstrap"}
        );
    const auto topology = command_topology(context);
    if (!topology) co_return refused(topology.error());
    co_return co_await with_pair_direction(
        context,
        *topology,
        context.invocation.text("pair"),
        [&](ClusterPool& pool, const Pair& pair, PairDirection direction
        ) -> Task<Result<ExitCode>> {
            const std::string& primary = pair.member(direction.writer()).value;
            if (const Error* silent = pool.silent(primary))
                co_return fail(silent->in("the primary " + primary));
            if (direction.lacks_primary && !direction.far_writes)
                co_return fail(
                    ErrorCode::kLeaderNotAvailable,
                    "pair " + pair.name.value +
                        " has no primary now; see: " + SuggestedCommand{"status"}.text()
                );
            SEALANE_CO_TRY(
                const Invocation invocation, at_cluster(context.invocation, command, pair, primary)
            );
            SEALANE_CO_TRY(const Instant limit, command_deadline(context));
            std::optional<StatusFinding> far;
            if (!pair.far) far = co_await find_far_primary(pool, pair, primary, limit);
            if (far)
                note(
                    "warning: " + far->text +
                    "\nTo use the far standby, pass --cluster=" + far->subject
                );
            co_return co_await command.body(
                {context.world, invocation, context.interrupted, context.commit}
            );
        }
    );
}

}  // namespace

Task<ExitCode> with_pair_direction(
    CommandContext context, const Topology& topology, std::string name, OnPair body
) {
    const auto deadline = command_deadline(context);
    if (!deadline) co_return refused(deadline.error());
    const auto pair = named_pair(topology, name);
    if (!pair) co_return refused(pair.error());
    ClusterPool pool = open_pool(context, topology);
    const PairDirection direction = co_await pair_direction(pool, **pair, *deadline);
    Result<ExitCode> code = fail(ErrorCode::kBadConfig, renamed_links_text(**pair));
    if (!direction.has_renamed_links) code = co_await body(pool, **pair, direction);
    co_await pool.stop();
    co_return code ? *code : refused(code.error());
}

Result<std::function<bool(const std::string&)>> topics_of_chosen_pair(const CommandContext& context
) {
    if (!context.invocation.has("pair")) return [](const std::string&) { return true; };
    SEALANE_TRY(const Topology topology, command_topology(context));
    SEALANE_TRY(const Pair* const pair, named_pair(topology, context.invocation.text("pair")));
    return [pair = *pair](const std::string& topic) { return is_topic_of(pair, topic); };
}

void add_pair_forms(std::vector<CommandSpec>& table) {
    for (CommandSpec& command : table) {
        if (!command.words.starts_with("topic ") && !command.words.starts_with("group ") &&
            !command.words.starts_with("transaction ") && command.words != "backup restore" &&
            command.words != "client list")
            continue;
        command.flags.emplace_back("pair");
        command.body = [plain = command](CommandContext context) {
            return context.invocation.has("pair") ? run_at_primary_of_pair(context, plain)
                                                  : plain.body(context);
        };
    }
}

}  // namespace sealane::topology
