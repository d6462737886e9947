#include "topology/verify/verification_report.hpp"

#include "common/base/text.hpp"
#include "common/client/admin.hpp"
#include "common/client/list_offsets.hpp"
#include "common/config/name_scope.hpp"
#include "common/config/retention.hpp"
#include "topology/base/progress_meter.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/base/text_format.hpp"
#include "topology/links/hidden_topics.hpp"
#include "topology/links/kafka_standby.hpp"
#include "topology/links/link_lag.hpp"
#include "topology/links/mirror_word.hpp"
#include "topology/links/shrunk_copies.hpp"
#include "topology/links/written_side.hpp"
#include "topology/model/declared_settings.hpp"
#include "topology/model/reverse_link.hpp"
#include "topology/model/schema_sharing.hpp"
#include "topology/verify/rule_comparison.hpp"
#include "topology/verify/schema_comparison.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

namespace sealane::topology {
namespace {

// The total only serves the progress line.
constexpr Duration kLookForTotal = 2s;

// The offsets that the link's topics hold at the source. Nothing if some are not known.
runtime::Task<std::optional<std::int64_t>> offsets_to_verify(
    client::ClusterClient& source, const Link& link, VerifiedTimes times, Instant deadline
) {
    if (!times.is_everything()) co_return std::nullopt;
    const auto topics = co_await carried_topics(source, link, deadline);
    if (!topics) co_return std::nullopt;
    std::int64_t total = 0;
    for (const bool at_end : {false, true}) {
        std::map<TopicPartition, client::StartAt> asked;
        for (const client::TopicInfo& topic : *topics)
            for (const client::PartitionInfo& partition : topic.partitions)
                asked.emplace(
                    TopicPartition{topic.name, partition.id},
                    at_end ? client::StartAt::latest() : client::StartAt::earliest()
                );
        const auto listed =
            co_await client::list_offsets(source, std::move(asked), false, deadline);
        for (const auto& [partition, found] : listed) {
            if (!found) co_return std::nullopt;
            total += at_end ? found->offset.value : -found->offset.value;
        }
    }
    co_return total;
}

// A retention that the reverse link gave only to its standby does not flow back.
void exclude_local_retention(const Link* reverse, Link& link) {
    if (reverse == nullptr || link.kind != LinkKind::kReplica) return;
    for (const std::string_view name : config::kRetentionSettings)
        if (!reverse->topic_policy.follows(name)) link.topic_policy.exclude.emplace_back(name);
}

std::set<std::string> equal_topics(const LinkVerdict& verdict) {
    std::set<std::string> topics;
    for (const PartitionVerdict& one : verdict.partitions) topics.insert(one.target.topic);
    for (const PartitionVerdict& one : verdict.partitions)
        if (one.different > 0) topics.erase(one.target.topic);
    return topics;
}

// Kafka does not list the topics that it hides, but refuses any name that it would hide.
runtime::Task<Status> check_globs_are_visible(
    client::ClusterClient& source, const Link& link, Instant deadline
) {
    for (const Text& glob : link.topics.include) {
        std::string example = glob.value;
        std::ranges::replace_if(example, [](char c) { return c == '*' || c == '?'; }, 'x');
        if (example == glob.value || !link.topics.selects(example)) continue;
        SEALANE_CO_CHECK(co_await source.refresh({example}, deadline));
        if (source.metadata().topic_error(example) == ErrorCode::kTopicAuthorizationFailed)
            co_return fail(
                ErrorCode::kTopicAuthorizationFailed,
                link.from.value + " may hide topics that match '" + glob.value +
                    "', so they were not compared; grant Describe on all of them, or narrow the "
                    "link's patterns"
            );
    }
    co_return Status{};
}

runtime::Task<Status> check_nothing_is_hidden(
    ClusterPool& pool,
    client::ClusterClient& source,
    const Link& link,
    const LinkVerdict& verdict,
    Duration timeout
) {
    const auto deadline = [&] { return pool.world().now() + timeout; };
    // The link's state may be closed to a client that can compare its topics.
    if (const auto state = co_await link_state(pool, link, deadline())) {
        SEALANE_CO_TRY(const auto listed, co_await carried_topics(source, link, deadline()));
        SEALANE_CO_CHECK(co_await check_not_hidden(source, link, *state, listed, deadline()));
    }
    if (!link.from_kafka || verdict.different() != 0) co_return Status{};
    co_return co_await check_globs_are_visible(source, link, deadline());
}

// Each cluster may have a salvage of its own under the same name, which the link leaves alone. If
// its state cannot be read, everything is compared.
runtime::Task<void> exclude_own_salvage(ClusterPool& pool, Link& link, Instant deadline) {
    const auto target = pool.get(link.to.value);
    const auto state = co_await link_state(pool, link, deadline);
    if (!target || !state) co_return;
    client::Admin admin(**target);
    const auto topics = co_await admin.list_topics(deadline);
    if (!topics) co_return;
    for (const client::TopicInfo& topic : *topics)
        if (state->may_be_own_salvage(topic.name)) link.topics.exclude.push_back({topic.name, {}});
}

runtime::Task<Result<Link>> link_as_compared(
    ClusterPool& pool, const Link& asked, Duration timeout
) {
    runtime::World& world = pool.world();
    Link read = co_await written_side(pool, asked, world.now() + timeout);
    read.topic_policy = policy_at_target(pool.topology(), read);
    if (reverse_link(pool.topology(), asked) != nullptr)
        co_await exclude_own_salvage(pool, read, world.now() + timeout);
    if (read.has_kafka()) {
        SEALANE_CO_TRY(LinkStatus state, co_await link_state(pool, read, world.now() + timeout));
        co_await add_reversed_topics(pool, read, state, world.now() + timeout);
        for (const std::string& moved : state.drilled) read.topics.exclude.push_back({moved, {}});
        // Kafka's offsets differ, so its records are compared by their contents.
        if (read.into_kafka) read.kind = LinkKind::kAggregate;
    }
    exclude_local_retention(reverse_link(pool.topology(), asked), read);
    co_return read;
}

// What a BROKEN link has not delivered is no lag, because it does not arrive by itself.
runtime::Task<void> note_broken_link(
    ClusterPool& pool, const Link& link, LinkVerdict& verdict, Instant deadline
) {
    if (verdict.different() > 0 || (verdict.behind() == 0 && verdict.compared() > 0)) co_return;
    const std::vector<const Link*> links{&link};
    const auto statuses = co_await ask_links(pool, links, deadline);
    if (statuses.front().verdict == LinkHealth::kBroken)
        verdict.not_verified = statuses.front().verdict_and_cause();
}

struct LinkToVerify {
    const Link& asked;
    const Link& read;  // as link_as_compared() returns it
    VerifyBy method;
    VerifiedTimes times;
    Duration timeout;
};

runtime::Task<Result<LinkVerdict>> verify_from(
    ClusterPool& pool, LinkSource& link_source, LinkToVerify task, ProgressSink& progress
) {
    runtime::World& world = pool.world();
    const Link& read = task.read;
    const Duration timeout = task.timeout;
    SEALANE_CO_TRY(const auto schemas, SchemaComparison::open(world, pool.topology(), read));
    SEALANE_CO_TRY(client::ClusterClient* const source, co_await link_source.open(timeout));
    SEALANE_CO_TRY(client::ClusterClient* const target, pool.get(read.to.value));
    RuleComparison rules(world, pool.topology(), read, link_source.form());
    const std::string name = read.name.value;
    const auto total = co_await offsets_to_verify(
        *source, read, task.times, world.now() + std::min<Duration>(timeout, kLookForTotal)
    );
    ProgressMeter meter(progress, "verifying " + name, "records", total, world.now());
    const auto told = [&meter, &world](std::int64_t compared) {
        meter.update(compared, world.now());
    };
    const auto is_idle = [&] { return is_idle_link(pool, task.asked, world.now() + timeout); };
    const auto compare = [&] {
        return verify_link(
            *source,
            *target,
            read,
            told,
            world.now() + timeout,
            task.method,
            is_idle,
            schemas.get(),
            &rules,
            task.times
        );
    };
    auto verdict = co_await compare();
    // Only a difference is worth the requests to the other paths' clusters.
    if (verdict && verdict->different() > 0 && co_await rules.load_other_paths(pool, timeout))
        verdict = co_await compare();
    if (!verdict) co_return fail(verdict.error().in("verifying " + name));
    if (read.pair.empty() && task.times.is_everything())
        SEALANE_CO_CHECK(co_await note_verified_copies(
            *target, name, equal_topics(*verdict), world.now() + timeout
        ));
    SEALANE_CO_CHECK(co_await check_nothing_is_hidden(pool, *source, read, *verdict, timeout));
    const std::string registry_topic = schemas::registry_topic_in(source->metadata());
    if (schemas && link_source.form() == SourceForm::kDigests) {
        // A digest does not show whether a part is a number that only looks like an ID.
        verdict->unknown_schemas.emplace_back(
            "subjects and untranslated schema IDs were not checked through the site's mirror; "
            "sealane status checks them"
        );
    } else if (schemas && !replicates_registry(pool.topology(), task.asked, registry_topic)) {
        co_await schemas->check_ids(*source, *verdict, world.now() + timeout);
    }
    co_await note_broken_link(pool, task.asked, *verdict, world.now() + timeout);
    progress.done(
        verdict->not_verified
            ? "could not verify " + name
            : "verified " + name + ": " + count_text(verdict->compared()) + " records equal, " +
                  count_text(verdict->different()) + " different"
    );
    verdict->missing_fields = rules.fields().missing_fields();
    co_return verdict;
}

std::string record_rule_notes(const PartitionVerdict& one) {
    const auto note = [&one](std::int64_t count, const char* what) {
        return count == 0 ? "" : concat(one.target.to_string(), ": ", count_text(count), what);
    };
    return note(one.filtered, " records are filtered out by the record rules\n") +
           note(
               one.undecodable,
               " records stay at the source, because the record rules cannot decode them\n"
           ) +
           note(
               one.under_earlier_rules,
               " offsets were not compared: they were replicated before the record rules changed, "
               "and may hold what the rules hide now\n"
           );
}

// The result is null if the ledger cannot be read.
boost::json::value ledgered_gaps_json(const LinkVerdict& verdict) {
    if (!verdict.gaps) return nullptr;
    boost::json::array gaps;
    for (const LedgeredGap& gap : *verdict.gaps)
        gaps.push_back(boost::json::object{
            {"source", gap.source.to_string()},
            {"from", gap.from.value},
            {"to", gap.to.value},
            {"cause", gap.cause},
            {"noted_ms", gap.noted.ms},
            {"detail", gap.detail},
            {"resent", gap.resent.count()}
        });
    return gaps;
}

}  // namespace

runtime::Task<bool> is_idle_link(ClusterPool& pool, const Link& link, Instant deadline) {
    if (link.kind != LinkKind::kReplica || reverse_link(pool.topology(), link) == nullptr)
        co_return false;
    const LinkStatus status = co_await link_status(pool, link, deadline);
    // A pair's direction changes with the failover, even if the old primary has not rejoined.
    if (!link.pair.empty()) {
        if (status.writes_at_target()) co_return true;
        const Link& reverse = *reverse_link(pool.topology(), link);
        const auto other = co_await link_state(pool, reverse, deadline);
        if (other && other->writes_at_target()) co_return false;
    }
    co_return status.rests || status.has(FindingKind::kSourceFollows);
}

std::vector<const Link*> links_to_verify(
    const Topology& topology, std::vector<const Link*> links, const std::set<const Link*>& idle
) {
    std::erase_if(links, [&](const Link* link) {
        if (link->kind == LinkKind::kGroups) return true;
        return idle.contains(link) && !idle.contains(reverse_link(topology, *link));
    });
    return links;
}

runtime::Task<Result<std::vector<LinkVerdict>>> verify_links(
    ClusterPool& pool,
    std::vector<const Link*> links,
    ProgressSink& progress,
    Instant deadline,
    VerifyBy method,
    VerifiedTimes times
) {
    std::vector<LinkVerdict> verdicts;
    const Duration timeout = deadline - pool.world().now();
    for (const Link* asked : links) {
        SEALANE_CO_TRY(const Link read, co_await link_as_compared(pool, *asked, timeout));
        LinkSource source(pool, read, SourceForm::kDigests);
        const LinkToVerify task{*asked, read, method, times, timeout};
        auto verdict = co_await verify_from(pool, source, task, progress);
        co_await source.stop();
        SEALANE_CO_CHECK(verdict);
        verdicts.push_back(*std::move(verdict));
    }
    co_return verdicts;
}

std::string unknown_schemas_text(const LinkVerdict& verdict) {
    std::string text;
    for (const std::string& what : verdict.unknown_schemas)
        text += concat("warning: ", verdict.link, ": ", what, "\n");
    return text;
}

std::string ledgered_gaps_text(const LinkVerdict& verdict) {
    if (!verdict.gaps)
        return verdict.link + ": the gap ledger cannot be read, so earlier losses are unknown: " +
               verdict.gaps.error().to_string() + "\n";
    std::string text;
    for (const LedgeredGap& gap : *verdict.gaps)
        text += concat(
            verdict.link,
            ": the gap ledger has up to ",
            count_text(gap.to - gap.from),
            gap.resent.count() == 0 ? " lost records of " : " skipped records of ",
            gap.source.to_string(),
            ", at offsets ",
            gap.from.value,
            " to ",
            gap.to.value - 1,
            " (",
            gap.cause,
            ", ",
            utc_text(gap.noted),
            ")",
            gap.resent.count() == 0 ? ""
                                    : ", of which " + count_text(gap.resent.count()) +
                                          " were sent again or need no sending",
            "\n"
        );
    const auto is_open = [](const LedgeredGap& gap) {
        return gap.is_undecodable() && gap.resent.count() < gap.to - gap.from;
    };
    if (std::ranges::any_of(*verdict.gaps, is_open))
        text += verdict.link +
                ": to send the skipped records that the rules can decode now, run: " +
                SuggestedCommand{"link resend", {verdict.link}}.text() + "\n";
    return text;
}

std::string link_verdicts_text(const std::vector<LinkVerdict>& verdicts) {
    Table table({"LINK", "SOURCE", "TARGET", "EQUAL", "DIFFERENT", "BEHIND"});
    std::string differences;
    std::string notes;
    for (const LinkVerdict& verdict : verdicts) {
        for (const PartitionVerdict& one : verdict.partitions) {
            table.row(
                {verdict.link,
                 one.source.to_string(),
                 one.target.to_string(),
                 count_text(one.compared),
                 count_text(one.different),
                 count_text(one.behind)}
            );
            for (const std::string& what : one.differences)
                differences += "  " + one.target.to_string() + ": " + what + "\n";
            if (one.never_replicated > 0)
                notes += one.target.to_string() + ": the source has deleted " +
                         count_text(one.never_replicated) +
                         " offsets before they were replicated; see sealane status\n";
            if (one.only_at_source > 0)
                notes += one.target.to_string() + ": " + count_text(one.only_at_source) +
                         " offsets were not compared: they precede the target's log, as its "
                         "retention or the link's start position allows\n";
            notes += record_rule_notes(one);
            if (one.not_compared > 0)
                notes += one.target.to_string() + ": " + count_text(one.not_compared) +
                         " records were checked only for trims and compaction: the link no longer "
                         "knows their target offsets\n";
        }
        notes += ledgered_gaps_text(verdict) + unknown_schemas_text(verdict);
        for (const std::string& field : verdict.missing_fields)
            notes += concat(
                "warning: no record that was read has the field ",
                field,
                ", which the record rules of ",
                verdict.link,
                " hash or test; check its spelling\n"
            );
        if (verdict.by_digest() > 0)
            notes += verdict.link + ": " + count_text(verdict.by_digest()) +
                     " offsets, including any transaction markers, have equal digests and were "
                     "not read; --records reads them\n";
    }
    return table.text() + notes + (differences.empty() ? "" : "differences\n" + differences);
}

boost::json::value link_verdicts_json(const std::vector<LinkVerdict>& verdicts) {
    boost::json::array rows;
    for (const LinkVerdict& verdict : verdicts) {
        boost::json::array partitions;
        for (const PartitionVerdict& one : verdict.partitions) {
            boost::json::array differences;
            for (const std::string& what : one.differences)
                differences.push_back(boost::json::string(what));
            partitions.push_back(boost::json::object{
                {"source", one.source.to_string()},
                {"target", one.target.to_string()},
                {"equal", one.compared},
                {"by_digest", one.by_digest},
                {"different", one.different},
                {"behind", one.behind},
                {"only_at_target", one.only_at_target},
                {"only_at_source", one.only_at_source},
                {"never_replicated", one.never_replicated},
                {"target_exists", one.target_exists},
                {"superseded", one.superseded},
                {"filtered", one.filtered},
                {"undecodable", one.undecodable},
                {"under_earlier_rules", one.under_earlier_rules},
                {"not_compared", one.not_compared},
                {"differences", std::move(differences)}
            });
        }
        rows.push_back(boost::json::object{
            {"link", verdict.link},
            {"equal", verdict.compared()},
            {"by_digest", verdict.by_digest()},
            {"different", verdict.different()},
            {"behind", verdict.behind()},
            {"gaps", ledgered_gaps_json(verdict)},
            {"missing_fields",
             boost::json::array(verdict.missing_fields.begin(), verdict.missing_fields.end())},
            {"partitions", std::move(partitions)}
        });
        if (const auto& unknown = verdict.unknown_schemas; !unknown.empty())
            rows.back().as_object()["unknown_schemas"] =
                boost::json::array(unknown.begin(), unknown.end());
        if (verdict.not_verified) rows.back().as_object()["not_verified"] = *verdict.not_verified;
        if (verdict.times.since) rows.back().as_object()["since_ms"] = verdict.times.since->ms;
        if (verdict.times.until) rows.back().as_object()["until_ms"] = verdict.times.until->ms;
    }
    return boost::json::object{{"links", std::move(rows)}};
}

}  // namespace sealane::topology
