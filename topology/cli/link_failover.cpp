#include "topology/cli/link_failover.hpp"

#include "topology/cli/cluster_session.hpp"
#include "topology/cli/link_fail_back.hpp"
#include "topology/cli/link_promotion.hpp"
#include "topology/cli/link_waiver.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/question.hpp"
#include "topology/cli/topology_source.hpp"
#include "topology/links/link_fence.hpp"
#include "topology/links/link_lease.hpp"
#include "topology/recovery/last_word.hpp"

#include <boost/json/array.hpp>

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr Duration kLookAgain = 500ms;
constexpr Duration kTryAgain = 500ms;
constexpr Duration kLastLook = 2s;

struct Source {
    SourceLife life = SourceLife::kLost;
    std::string sign;  // of life
    std::optional<LastWord> word;
};

// Until it is clear whether the source lives: that takes no longer than its link's `detection`.
Task<Source> look_at_source(ClusterPool& pool, const Link& link, Instant deadline) {
    const Instant began = pool.world().now();
    const std::string& name = link.from.value;
    co_await pool.call({name}, deadline);
    const Error* silent = pool.silent(name);
    SourceSigns signs;
    signs.answers = silent == nullptr || pool.refusal(name) != nullptr;
    Source source;
    source.sign = name + " answers" + (silent == nullptr ? "" : ": " + silent->to_string());
    while (true) {
        source.word = co_await ask_last_word(pool, link, deadline);
        signs.heard_ago = source.word ? source.word->heard_ago : std::nullopt;
        signs.watched = pool.world().now() - began;
        source.life = judge_source(signs, link.detection);
        const bool clear = source.life != SourceLife::kSilent;
        if (clear || pool.world().now() + kLookAgain >= deadline) break;
        co_await pool.world().sleep(kLookAgain);
    }
    if (!signs.answers) source.sign = name + " does not answer here, but its link still hears it";
    co_return source;
}

std::string command_for(const Link& link, std::string_view verb, std::string_view flags = "") {
    return "sealane link " + std::string(verb) + " '" + link.name.value + "'" + std::string(flags);
}

ExitCode refuse_alive(const Link& link, const Source& source) {
    print_error(
        {ErrorCode::kBadConfig,
         source.sign + ", so nothing need be lost: " + command_for(link, "switchover") +
             "\nTo give up what is not carried yet: " + command_for(link, "failover", " --force")}
    );
    return ExitCode::kFailed;
}

std::string time_text(Duration span) {
    return span == Duration(0) ? "-" : duration_text(span);
}

std::string cost_text(const Link& link, const Source& source) {
    const std::string& from = link.from.value;
    const std::string& to = link.to.value;
    std::string text =
        source.life == SourceLife::kAlive ? source.sign + ".\n" : from + " does not answer.\n";
    if (!source.word || source.word->partitions.empty())
        return text + "The mirror of " + to + " does not say what is lost: everything that " +
               from + " acknowledged and " + to + " does not have.\n";
    const LastWord& word = *source.word;
    Table table({"PARTITION", to + " ENDS AT", "RECORDS LOST", "OF THE LAST"});
    for (const PartitionLoss& one : word.partitions)
        table.row(
            {one.partition.to_string(),
             count_text(one.end.value),
             one.records ? count_text(*one.records) : "unknown",
             time_text(one.span)}
        );
    text += table.text();
    for (const PartitionLoss& one : word.partitions)
        if (one.unended)
            text += one.partition.to_string() + ": the transactions that are open are aborted\n";
    for (const std::string& topic : word.not_carried)
        text += topic + " was never carried: " + to + " does not have it\n";
    text += count_text(word.records()) + " records are lost";
    if (word.span() != Duration(0)) text += ", of the last " + duration_text(word.span());
    if (word.heard_ago)
        text += ", as the mirror knew " + from + " " + duration_text(*word.heard_ago) + " ago";
    return text + ". What " + from +
           " acknowledged since is lost as well.\nIf it comes back it still has them, and lets no "
           "client write.\n";
}

boost::json::object cost_json(const Source& source) {
    boost::json::object out;
    boost::json::array partitions;
    if (source.word) {
        for (const PartitionLoss& one : source.word->partitions)
            partitions.push_back(boost::json::object{
                {"partition", one.partition.to_string()},
                {"end", one.end.value},
                {"records",
                 one.records ? boost::json::value(*one.records) : boost::json::value(nullptr)},
                {"ms", to_ms(one.span)},
                {"aborts_transactions", one.unended}
            });
        out["records"] = source.word->records();
        out["ms"] = to_ms(source.word->span());
    }
    out["partitions"] = std::move(partitions);
    return out;
}

// The target's controller may change meanwhile: the next one goes on with the promotion.
Task<Result<kafka::AlterMirrorLinkResponse>> promote_target(
    ClusterPool& pool, const Link& link, bool source_is_off, Instant deadline
) {
    while (true) {
        kafka::AlterMirrorLinkRequest request;
        request.link_name = link.name.value;
        request.operation = kafka::kLinkPromote;
        request.takes_authority = true;
        request.source_is_off = source_is_off;
        auto answer = co_await alter_link(pool, link, std::move(request), deadline);
        const bool passes = !answer && (is_retriable(answer.error().code()) ||
                                        answer.error().code() == ErrorCode::kConnectionReset);
        if (!passes || pool.world().now() + kTryAgain >= deadline) co_return answer;
        co_await pool.world().sleep(kTryAgain);
    }
}

// Nothing: go on.
Task<std::optional<ExitCode>> say_cost(
    CommandContext context, const Link& link, const Source& source
) {
    if (source.life != SourceLife::kLost && !context.invocation.enabled("force"))
        co_return refuse_alive(link, source);
    const std::string cost = cost_text(link, source);
    note(
        cost + "Failing over makes the topics of " + link.to.value + " writable and ends the link."
    );
    std::string flags = context.invocation.enabled("force") ? " --force" : "";
    if (context.invocation.enabled(kOtherSideIsOff)) {
        flags += " --other-side-is-off";
        note("It is your word that " + link.from.value + " is off: no lease is waited for.");
    } else if (link.lease) {
        note(
            "First the lease of " + link.from.value + " has to run out, within " +
            config::format_duration(*link.lease) +
            (link.witness ? ", and witness " + link.witness->value + " has to consent." : ".")
        );
    }
    co_return co_await confirm(
        context,
        "Fail over to " + link.to.value + "?",
        command_for(link, "failover", flags + " --yes")
    );
}

Task<ExitCode> break_off(ClusterPool& pool, const Link& link, Error why) {
    if (why.code() == ErrorCode::kPolicyViolation) co_return refused(why);
    if (link.witness) {
        const auto state = co_await link_state(pool, link, pool.world().now() + kLastLook);
        if (state && state->awaits_witness)
            why = Error(
                ErrorCode::kDeadlineExceeded,
                "witness " + link.witness->value +
                    " has not consented: it must run, with its mirror and that of " +
                    link.to.value + ".\nIf that cannot be, and " + link.from.value +
                    " is off: " + command_for(link, "failover", " --other-side-is-off")
            );
    }
    const ExitCode code = refused(why);
    note("to go on, type it again: " + command_for(link, "failover"));
    co_return code;
}

// A target that has taken over once may have been away while the source did so.
Task<Result<LinkStatus>> newest_state(
    ClusterPool& pool, const Link& link, const Link* back, Instant deadline
) {
    SEALANE_CO_TRY(LinkStatus state, co_await link_state(pool, link, deadline));
    if (back == nullptr || !state.writes_at_target()) co_return state;
    co_await tell_of_move(pool, *back, deadline);
    co_return co_await link_state(pool, link, deadline);
}

Task<ExitCode> run_failover(
    CommandContext context, ClusterPool& pool, const Link& link, Instant deadline
) {
    const Link* const moved = way_back(pool.topology(), link);
    // The target alone decides; a source that is gone holds nothing up.
    const auto state = co_await newest_state(pool, link, moved, deadline);
    if (!state) co_return refused(state.error());
    const bool begun = state->is_taken() && !state->switching_over && state->taken_back_by.empty();
    if (!begun && (state->bound.empty() || state->awaits_rejoin) && moved != nullptr) {
        const ExitCode code = co_await fail_back(context, pool, *moved, deadline);
        // Topics that the other side has made since it took over fail over as usual.
        if (code != ExitCode::kOk || state->bound.empty()) co_return code;
    }
    if (!begun && state->bound.empty())
        co_return refused(
            {ErrorCode::kInvalidRequest,
             "link " + link.name.value + " has carried no topic: there is nothing to fail over to"}
        );
    Source source;
    if (!begun) {
        source = co_await look_at_source(pool, link, deadline);
        // What the link carried once says nothing of what the source has got since.
        if (!state->taken_back_by.empty()) source.word.reset();
        if (source.word) co_await add_unended(pool, link, *source.word, deadline);
        if (const auto end = co_await say_cost(context, link, source)) co_return *end;
    }
    // Whoever was asked had time to think.
    const Instant limit =
        command_deadline(context).value_or(deadline) + link.lease.value_or(Duration(0));
    const auto answer =
        co_await promote_target(pool, link, context.invocation.enabled(kOtherSideIsOff), limit);
    if (!answer) co_return co_await break_off(pool, link, answer.error());
    const std::string fence = co_await fence_source(pool, link, limit);
    if (context.invocation.json()) {
        boost::json::object out = altered_json(link, *answer);
        if (!begun) out["lost"] = cost_json(source);
        out["source"] = fence;
        print_json(out);
    } else {
        print(
            altered_text(link, *answer) + "clients may write to " + link.to.value + " now\n" +
            fence + "\n"
        );
    }
    co_return ExitCode::kOk;
}

}  // namespace

Task<ExitCode> fail_over(CommandContext context, const Topology& topology, const Link& link) {
    if (link.kind != LinkKind::kReplica)
        co_return refused(
            {ErrorCode::kInvalidRequest,
             "topics of an aggregate link are writable already: " + link.name.value}
        );
    const auto deadline = command_deadline(context);
    if (!deadline) co_return refused(deadline.error());
    ClusterPool pool = open_pool(context, topology);
    const ExitCode code = co_await run_failover(context, pool, link, *deadline);
    co_await pool.stop();
    co_return code;
}

}  // namespace sealane::topology
