#include "topology/recovery/failover_report.hpp"

#include "common/config/name_scope.hpp"
#include "common/config/scalar.hpp"
#include "topology/base/text_format.hpp"

#include <boost/json/array.hpp>

#include <algorithm>

namespace sealane::topology {
namespace {

boost::json::value lost_or_null(std::optional<std::int64_t> records) {
    return records ? boost::json::value(*records) : boost::json::value(nullptr);
}

// While both clusters of a pair are lost, a far link does not know which was the primary.
std::string lost_source_name(const Link& link) {
    return link.or_from ? "the pair" : link.from.value;
}

std::string loss_sentence(const Link& link, const FailoverLoss& loss) {
    const std::string from = lost_source_name(link);
    const LastWord& known = loss.known;
    LossCount total;
    for (const PartitionLoss& one : known.partitions)
        total += one.count.value_or(LossCount{one.records.value_or(0)});
    if (loss.counted)
        return "Lost: " + total.text() + ", counted at " + from + " just now, and whatever " +
               from + " acknowledges until it is fenced.\n";
    std::string text = "Lost: unknown: everything that " + from + " acknowledged ";
    if (const auto blind = known.blind_for()) {
        text += "in the last " + duration_text(*blind);
        const std::int64_t unseen = loss.unseen_estimate().value_or(0);
        if (unseen > 0) text += ", about " + count_text(unseen) + " records at the recent rate";
        text += ".\n";
    } else if (known.heard_ago) {
        text += "and " + link.to.value +
                " does not have. The link was not replicating every partition.\n";
    } else {
        text += "and " + link.to.value + " does not have. The mirror of " + link.to.value +
                " does not report when it last heard " + from + ".\n";
    }
    if (known.records() == 0) return text;
    text += "Also lost: " + count_text(known.records()) +
            " records that were waiting to be replicated before that";
    if (known.span() != Duration(0) && !known.may_be_older())
        text += ", written within " + duration_text(known.span());
    return text + ".\n";
}

// Only partitions that are known to lose records, or of which nothing is known.
std::string loss_details(const Link& link, const LastWord& known) {
    const std::string& to = link.to.value;
    Table table({"PARTITION", to + " ENDS AT", "NOT REPLICATED"});
    std::string notes;
    for (const PartitionLoss& one : known.partitions) {
        if (one.records != 0)
            table.row(
                {one.partition.to_string(),
                 count_text(one.end.value),
                 one.records ? count_text(*one.records) : "unknown"}
            );
        if (one.unended) notes += one.partition.to_string() + ": open transactions are aborted\n";
    }
    for (const std::string& topic : known.not_carried)
        notes += "Topic " + topic + " was never replicated: " + to + " does not have it.\n";
    return (table.empty() ? "" : table.text()) + notes;
}

std::string in_sync_text(const FailoverPlan& plan) {
    const Link& link = plan.link;
    const std::string& from = link.from.value;
    std::string text = link.to.value + " is in sync";
    if (link.witness) text += ", as witness " + link.witness->value + " has recorded";
    text += ". Nothing is lost that " + from + " acknowledged with acks=all" +
            plan.verdict.scope_text();
    if (plan.verdict.unless_waived) {
        const std::optional<Duration>& heard = plan.loss->known.heard_ago;
        text += ",\nunless the link was waived after " + link.to.value + " last heard " + from +
                (heard ? ", " + duration_text(*heard) + " ago" : "") +
                ". If it was, rerun with --was-waived";
    }
    text += ".\n";
    if (plan.verdict.coverage.is_complete) return text;
    LastWord rest = plan.loss->known;
    const auto is_kept = [&plan](const std::string& topic) {
        return config::is_pair_log(topic) ||
               config::patterns_select(plan.verdict.coverage.patterns, topic);
    };
    std::erase_if(rest.partitions, [&](const auto& one) { return is_kept(one.partition.topic); });
    std::erase_if(rest.not_carried, is_kept);
    std::erase_if(rest.recreated, is_kept);
    for (PartitionLoss& one : rest.partitions) one.unended = false;
    return text + "In the pair's asynchronous topics:\n" +
           loss_sentence(link, {rest, plan.loss->counted}) + loss_details(link, rest);
}

std::string loss_text(const FailoverPlan& plan) {
    const Link& link = plan.link;
    const failover::LossVerdict& verdict = plan.verdict;
    if (verdict.is_none() && verdict.coverage.is_complete) return in_sync_text(plan);
    std::string text;
    if (!link.synchronous.include.empty() && !verdict.reason.empty())
        text = link.to.value +
               (verdict.in_sync ? " is in sync, but " : " is not known to be in sync: ") +
               verdict.reason + ".\n";
    text += verdict.is_none()
                ? in_sync_text(plan)
                : loss_sentence(link, *plan.loss) + loss_details(link, plan.loss->known);
    return text + "Lost records stay on the disks of " + lost_source_name(link) +
           ", and can be salvaged when it is back.\n";
}

std::string abandon_text(const AbandonPlan& plan) {
    const std::string& source = plan.link.from.value;
    const std::string& target = plan.link.to.value;
    std::string text = target + (plan.target_is_lost ? " does not answer.\n" : " answers.\n");
    if (plan.unheard_epoch > 0)
        return text + source + " is not fenced, and stays the primary. If " + target +
               " has taken over, everything that clients wrote to it since then is lost.\n"
               "Lost records stay on the disks of " +
               target + ", and can be salvaged when it is back.\n";
    text += "Lost: everything that clients wrote to " + target + " since it took over, because " +
            source + " has not rejoined.\n" + source + " continues from where it was fenced";
    if (plan.records_kept)
        text +=
            ", with " + count_text(*plan.records_kept) + " records that " + target + " never got";
    if (plan.target_has_forgotten) return text + ".\n";
    return text + ".\nLost records stay on the disks of " + target +
           ", and can be salvaged when it is back.\n";
}

}  // namespace

std::string failover_plan_text(const FailoverPlan& plan) {
    const Link& link = plan.link;
    const std::string& from = link.from.value;
    std::string text;
    if (plan.abandon && !plan.abandon->is_done) text += abandon_text(*plan.abandon);
    if (!plan.loss) return text;
    if (!text.empty()) text += "Of the topics that " + from + " has created since:\n";
    text += plan.source_text + ".\n" + loss_text(plan);
    for (const std::string& aggregate : plan.following)
        text += "Not lost: the records of link " + aggregate + ", which " + link.to.value +
                " fetches again if their source still has them.\n";
    for (const std::string& topic : plan.loss->known.recreated)
        text += "Warning: the topic " + topic + " was recreated at " + lost_source_name(link) +
                ", and " + link.to.value +
                " did not replicate the new one.\nApplications will find any records that " +
                link.to.value +
                " has of the deleted one.\nThe salvage will have all records of the new one, even "
                "those that were restored from a backup.\n";
    if (!plan.dropped_copy.empty()) text += "Warning: " + plan.dropped_copy + "\n";
    if (!plan.obstacle.empty()) text += plan.obstacle + "\n";
    if (link.from_kafka)
        return text + "Failing over makes the topics of " + link.to.value + " writable. " + from +
               (plan.is_fenced_by_hand
                    ? " has fence: manual, so you must keep its producers away.\n"
                    : " accepts writes until its fence's ACLs can be set.\n");
    text += "Failing over makes the topics of " + link.to.value + " writable and fences " +
            lost_source_name(link) + ".\n";
    if (plan.options.other_side_is_off && link.lease)
        return text + "Not waiting for the lease of " + from + ". If " + from +
               " is still up, both clusters will accept writes.\n";
    if (!link.lease) return text;
    return text + "First the lease of " + from + " has to run out, within " +
           config::format_duration(*link.lease) +
           (link.witness ? ", and witness " + link.witness->value + " has to consent.\n" : ".\n");
}

std::string failover_sync_text(const FailoverPlan& plan, const FailoverOutcome& outcome) {
    const std::string& to = plan.link.to.value;
    const failover::LossVerdict& verdict = outcome.verdict;
    if (verdict.is_none())
        return "nothing lost" + verdict.scope_text() + ": " + to + " was in sync" +
               (verdict.unless_waived ? ", unless the link was waived\n" : "\n");
    return plan.verdict.is_none() ? "records may be lost at " + to + ": " + verdict.reason + "\n"
                                  : "";
}

boost::json::object failover_loss_json(const FailoverLoss& loss) {
    const LastWord& known = loss.known;
    boost::json::array partitions;
    for (const PartitionLoss& one : known.partitions)
        partitions.push_back(boost::json::object{
            {"partition", one.partition.to_string()},
            {"end", one.end.value},
            {"records", lost_or_null(one.records)},
            {"ms", to_ms(one.span)},
            {"aborts_transactions", one.unended}
        });
    boost::json::object out{
        {"records", nullptr},
        {"exact", loss.counted},
        {"ms", to_ms(known.span())},
        {"may_be_older", known.may_be_older()},
        {"unknown_ms", nullptr},
        {"estimated_records", nullptr}
    };
    if (loss.counted || known.records() > 0) out["records"] = known.records();
    if (const auto blind = known.blind_for()) out["unknown_ms"] = to_ms(*blind);
    if (const auto unseen = loss.unseen_estimate())
        out["estimated_records"] = known.records() + *unseen;
    out["partitions"] = std::move(partitions);
    out["missing_topics"] = boost::json::array(known.not_carried.begin(), known.not_carried.end());
    out["recreated_topics"] = boost::json::array(known.recreated.begin(), known.recreated.end());
    return out;
}

}  // namespace sealane::topology
