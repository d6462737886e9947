// sealane transaction list, abort, abort-hanging.

#include "common/base/text.hpp"
#include "common/client/transaction_list.hpp"
#include "common/client/transactional_producer.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/question.hpp"
#include "topology/cluster/hanging_transactions.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

namespace sealane::topology {
namespace {

using client::TransactionDescription;
using runtime::Task;

// The command begins no transaction, and the timeout must be within the limit of any broker.
constexpr Duration kTransactionTimeout = 1ms;

std::string partitions_of(const TransactionDescription& transaction) {
    std::string text;
    for (const auto& topic : transaction.topics) {
        for (const PartitionId partition : topic.partitions)
            text += (text.empty() ? "" : ", ") + TopicPartition{topic.topic, partition}.to_string();
    }
    return text;
}

Task<Result<ExitCode>> show_transactions(ClusterSession& session) {
    SEALANE_CO_TRY(
        const auto all, co_await client::list_transactions(session.cluster, session.deadline)
    );
    Table table({"TRANSACTIONAL ID", "STATE", "OPEN FOR", "TIMEOUT", "PARTITIONS"});
    boost::json::array rows;
    const Invocation& invocation = session.context.invocation;
    const std::string prefix = pair_prefix(invocation);
    for (TransactionDescription one : all) {
        if (!one.transactional_id.starts_with(prefix)) continue;
        one.transactional_id.erase(0, prefix.size());
        const bool begun =
            one.transaction_start_time_ms > 0 && !one.transaction_state.starts_with("Complete");
        const std::int64_t open_ms =
            begun ? session.context.world.wall().ms - one.transaction_start_time_ms : 0;
        table.row(
            {one.transactional_id,
             one.transaction_state,
             begun ? duration_text(std::chrono::milliseconds(open_ms)) : "-",
             duration_text(std::chrono::milliseconds(one.transaction_timeout_ms)),
             partitions_of(one)}
        );
        rows.push_back(boost::json::object{
            {"transactional_id", one.transactional_id},
            {"state", one.transaction_state},
            {"producer_id", one.producer_id.value},
            {"open_ms", open_ms},
            {"timeout_ms", one.transaction_timeout_ms},
            {"partitions", partitions_of(one)}
        });
    }
    if (session.context.invocation.json()) {
        print_json(boost::json::object{{"cluster", session.name}, {"transactions", std::move(rows)}}
        );
    } else {
        print(table.text());
    }
    co_return ExitCode::kOk;
}

Task<Result<ExitCode>> abort(ClusterSession& session) {
    const std::string& id = session.context.invocation.arguments.front();
    SEALANE_CO_TRY(
        const auto all, co_await client::list_transactions(session.cluster, session.deadline)
    );
    if (std::ranges::find(all, id, &TransactionDescription::transactional_id) == all.end())
        co_return fail(ErrorCode::kResourceNotFound, "no producer has the transactional id " + id);
    const auto no = co_await confirm(
        session.context, "The producer " + id + " will be fenced, and its open transaction aborted."
    );
    if (no) co_return *no;
    SEALANE_CO_TRY(const Instant limit, command_deadline(session.context));
    client::TransactionalProducer heir(session.cluster, id, kTransactionTimeout);
    SEALANE_CO_CHECK(co_await heir.begin_anew(limit));
    note(
        "fenced " + id + " in " + session.name +
        "; its coordinator has no open transaction for it now"
    );
    co_return ExitCode::kOk;
}

Task<Result<ExitCode>> abort_hanging(ClusterSession& session) {
    SEALANE_CO_TRY(
        const auto shown, co_await find_hanging_transactions(session.cluster, session.deadline)
    );
    if (shown.empty()) {
        note("the coordinators of " + session.name + " know every open transaction");
        co_return ExitCode::kOk;
    }
    const auto text_of = [](const OpenTransaction& one) {
        return concat(
            "the transaction of producer ",
            one.producer.producer_id.value,
            " from offset ",
            one.producer.current_txn_start_offset.value,
            " of ",
            one.partition.to_string()
        );
    };
    for (const OpenTransaction& one : shown) note("no coordinator knows " + text_of(one));
    const auto no = co_await confirm(
        session.context,
        "These will be aborted. If the lost decision was a commit, their records are lost to "
        "read_committed consumers."
    );
    if (no) co_return *no;
    SEALANE_CO_TRY(const Instant limit, command_deadline(session.context));
    SEALANE_CO_TRY(const auto hanging, co_await find_hanging_transactions(session.cluster, limit));
    for (const OpenTransaction& one : hanging) {
        if (std::ranges::find(shown, one) == shown.end()) continue;
        SEALANE_CO_CHECK(co_await abort_in_partition(session.cluster, one, limit));
        note("aborted " + text_of(one));
    }
    co_return ExitCode::kOk;
}

}  // namespace

std::vector<CommandSpec> transaction_commands() {
    return {
        {.words = "transaction list",
         .arguments = "",
         .summary = "List transactional ids and their open transactions",
         .details = "An open transaction blocks read_committed consumers.",
         .flags = with_access(),
         .body = [](CommandContext context) { return with_cluster(context, show_transactions); }},
        {.words = "transaction abort",
         .arguments = "TRANSACTIONAL_ID",
         .summary = "Fence a producer and abort its open transaction",
         .details = "",
         .flags = with_access({"yes"}),
         .arguments_min = 1,
         .arguments_max = 1,
         .body = [](CommandContext context) { return with_cluster(context, abort); }},
        {.words = "transaction abort-hanging",
         .arguments = "",
         .summary = "Abort open transactions that no coordinator knows",
         .details = "It lists them and asks first. It needs a super user.",
         .flags = with_access({"yes"}),
         .body = [](CommandContext context) { return with_cluster(context, abort_hanging); }},
    };
}

}  // namespace sealane::topology
