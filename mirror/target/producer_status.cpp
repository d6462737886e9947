// ProducerHalf: how the link stands, for people and scrapers.

#include "common/base/text.hpp"
#include "common/config/drill_topic.hpp"
#include "common/config/scalar.hpp"
#include "common/kafka/records/link_report_codes.hpp"
#include "common/link/kafka_fence.hpp"
#include "common/link/link_advice.hpp"
#include "mirror/target/producer_half.hpp"

#include <algorithm>

namespace sealane::mirror {
namespace {

namespace report_code = kafka::report_code;

// What the consumer half told of the source holds on for no longer than until it tells again.
constexpr Duration kToldAgain = 2s;
constexpr Duration kLagHoldsFor = 5s;  // after the source's last response

LagStatus lag_of(const LagGauge& gauge, Instant began, Instant now, Duration known_for) {
    LagStatus lag;
    lag.age_ms = to_ms(now - gauge.told_at().value_or(began));
    if (!gauge.told_at()) return lag;
    lag.last = Lag{gauge.records(), gauge.bytes(), to_ms(gauge.age(now)), gauge.is_dated()};
    if (now - *gauge.told_at() < known_for) lag.now = lag.last;
    return lag;
}

void add(std::optional<Lag>& sum, const Lag& one) {
    if (!sum) sum.emplace();
    add_saturating(sum->records, one.records);
    add_saturating(sum->bytes, one.bytes);
    sum->ms = std::max(sum->ms, one.ms);
    sum->is_dated = sum->is_dated && one.is_dated;
}

std::string name_of(const PartitionStatus& partition) {
    return partition.source_topic + "-" + std::to_string(partition.partition.value);
}

StopCause with_advice(StopCause stop, const HalfConfig& half) {
    if (is_replaced_log(stop.cause) && half.kind == LinkKind::kAggregate)
        stop.detail += "; " + client::renewal_advice(half.link);
    // For a site behind NAT, this text is all that the status has.
    if (stop.cause == Cause::kExpired && half.kind == LinkKind::kAggregate)
        stop.detail += "; to accept the loss and continue, set on_gap: ledger on the link";
    return stop;
}

std::string undecodable_advice(const std::string& link, const PartitionStatus& partition) {
    const std::string record = concat(
        shell_word(link),
        " ",
        partition.source_topic,
        " --partition=",
        partition.partition.value,
        " --offset=",
        partition.cause.from.value
    );
    return "; to see it in the source's domain, run: sealane link preview " + record +
           "; then correct the rules, or skip only this record with: sealane link skip " + record;
}

void warn_of_deleted_records(LinkStatus& status) {
    if (kafka::has_opened(status.link_state)) return;
    std::map<std::string, std::int64_t> missing;
    for (const PartitionStatus& one : status.partitions)
        if (one.cause.cause == Cause::kTopicDeleted && one.source_end > one.position)
            missing[one.source_topic] += one.source_end - one.position;
    for (const auto& [topic, offsets] : missing)
        status.warnings.push_back(
            std::to_string(offsets) + " offsets of " + topic +
            " had not been replicated when it disappeared from the source"
        );
}

std::string held_back_text(const GroupStatus& group, const std::string& target) {
    const std::string reread = concat(
        "it would read at most ",
        group.reread,
        group.reread == 1 ? " record" : " records",
        " again there"
    );
    if (!group.is_held_back)
        return concat(
            "the offsets of group ",
            group.target_group,
            " are held back at ",
            target,
            ", so ",
            reread
        );
    return concat(
        "group ",
        group.target_group,
        " has members at ",
        target,
        ", so its offsets are not replicated",
        group.reread > 0 ? "; " + reread : ""
    );
}

// The ledger keeps a loss for good, but a warning that never ends would hide the next one.
void warn_of_gaps(
    const std::vector<GapEntry>& ledger,
    const GapExchange& exchange,
    WallTime now,
    LinkStatus& status
) {
    constexpr Duration kWarnsFor = std::chrono::days(7);
    for (const bool of_tombstones : {false, true}) {
        std::int64_t offsets = 0;
        std::int64_t undecodable = 0;
        const GapEntry* latest = nullptr;
        for (const GapEntry& gap : ledger) {
            if (gap.link != status.link ||
                (gap.cause == mirror::name_of(Cause::kPurged)) != of_tombstones)
                continue;
            const std::int64_t resent = exchange.resent_in(gap);
            if (resent > 0 && resent == gap.to - gap.from) continue;
            const std::int64_t missing = gap.to - gap.from - resent;
            offsets += missing;
            if (gap.cause == mirror::name_of(Cause::kUndecodable)) undecodable += missing;
            if (latest == nullptr || latest->noted <= gap.noted) latest = &gap;
        }
        if (latest == nullptr || now.ms - latest->noted.ms > to_ms(kWarnsFor)) continue;
        status.warnings.push_back(concat(
            "the gap ledger has ",
            offsets,
            of_tombstones ? " offsets whose tombstones may have been lost"
                          : " offsets that were lost",
            " before they were replicated, most recently in ",
            latest->source_topic,
            "-",
            latest->partition.value,
            "; sealane link verify lists them",
            undecodable == 0 ? ""
                             : concat(
                                   ". The record rules could not decode ",
                                   undecodable,
                                   " of them; after correcting a rule, run sealane link resend"
                               )
        ));
    }
}

// Whether the link cannot reach a cluster or its other side, so that every partition must wait.
bool lacks_contact(const LinkStatus& status) {
    return std::ranges::any_of(status.findings, [](const LinkFinding& one) {
        return one.code == report_code::kSourceSilent || one.code == report_code::kTargetSilent ||
               one.code == report_code::kBadAddress || one.code == report_code::kNoSession;
    });
}

// A paused or promoted link keeps its verdict, so the faults of its topics are only notes.
bool is_settled(const LinkStatus& status) {
    return status.verdict == Verdict::kPromoted || status.verdict == Verdict::kPaused;
}

void add_lack_of_topics(
    LinkStatus& status, const TopicKeeper& topics, const std::vector<std::string>& unreadable
) {
    const Verdict verdict = status.verdict == Verdict::kOk ? Verdict::kStalled : Verdict::kOk;
    const std::string nothing = topics.nothing_fits();
    if (!nothing.empty() && !unreadable.empty()) {
        status.add({verdict, unreadable.front(), report_code::kSourceWithholds});
    } else if (!nothing.empty()) {
        status.add({verdict, nothing, report_code::kNoTopics});
    } else if (!topics.trouble().empty()) {
        status.add({verdict, "topics cannot be bound: " + topics.trouble(), report_code::kNoTopics}
        );
    }
}

std::int64_t lag_of_running_copies(const LinkBoard& board) {
    std::int64_t records = 0;
    for (const auto& [key, carried] : board.copies)
        if (!carried.copy.cause()) add_saturating(records, carried.copy.lag().records());
    return records;
}

// Names a partition that has stalled for no reason that another finding gives.
void add_slowness(LinkStatus& status) {
    if (status.throttled)
        return status.add(
            {Verdict::kOk,
             "throttled to " + config::format_bytes(status.bandwidth_limit) + "/s",
             report_code::kThrottled}
        );
    std::set<std::string> explained;
    for (const LinkFinding& one : status.findings)
        if (one.code != report_code::kGroupNotReplicated &&
            one.code != report_code::kAclsNotReplicated && one.code != report_code::kSchemaMismatch)
            explained.insert(one.topic);
    if (explained.contains("") || is_settled(status)) return;
    for (const PartitionStatus& one : status.partitions)
        if (one.verdict == Verdict::kStalled && !explained.contains(one.source_topic))
            return status.add(
                {Verdict::kStalled,
                 name_of(one) + ": no progress; check the network between the mirrors",
                 report_code::kNoProgress,
                 one.source_topic}
            );
}

// An omission that is not the link's cause is also a warning, for readers that know no findings.
void add_omission(
    LinkStatus& status,
    std::string_view code,
    const std::string& text,
    const std::string& topic = ""
) {
    status.add({Verdict::kStalled, text, code, topic});
    if (text != status.cause) status.warnings.push_back(text);
}

// The warning outlasts the session, because an expired certificate prevents the next one.
void warn_of_source_certificate(LinkStatus& status, const std::string& expiring) {
    if (expiring.empty()) return;
    const std::string& text = status.warnings.emplace_back(
        "at the source's mirror, the certificate " + expiring +
        "; renew it there. With `renewal: hosts`, sealane-certificates.timer should have run "
        "`sealane domain renew-local` on that host"
    );
    status.warning_codes[text].code = report_code::kSourceCertificate;
}

void warn_of_unreadable_standbys(const LinkBoard& board, Instant now, LinkStatus& status) {
    for (const auto& [member, failure] : board.other_sources) {
        if (!failure.error || now - failure.since < board.context.config.stalled_after) continue;
        const std::string& text = status.warnings.emplace_back(
            "it would not follow a failover to " + member + ": " + failure.error->detail()
        );
        status.warning_codes[text] = {std::string(report_code::kStandbyUnreadable), member};
    }
}

void add_schema_findings(LinkStatus& status, const SchemaWatch& watch) {
    for (const auto& [topic, text] : watch.faults())
        add_omission(status, report_code::kSchemaMismatch, text, topic);
    std::ranges::copy(watch.warnings(), std::back_inserter(status.warnings));
}

std::string unreplicated_acls_text(const RightsStatus& acls, const std::string& target) {
    const auto& error = acls.failure.error;
    return "ACLs are not replicated: " + acls.trouble + "; " + target +
           (error && error->code() == ErrorCode::kInvalidRequest
                ? " refuses an ACL, so replace it at the source"
                : " needs an authorizer that grants the mirror Alter on the cluster") +
           ", or remove acls from the link";
}

// Topics with the same counts share a warning, because a small standby has thousands of them.
void warn_of_replicas(const LinkBoard& board, LinkStatus& status) {
    std::map<std::pair<std::int16_t, std::int16_t>, std::vector<std::string>> by_counts;
    for (const auto& [name, topic] : board.topics)
        if (topic.replicas.differ() && !topic.cause && !config::is_drill_topic(name))
            by_counts[{topic.replicas.at_source, topic.replicas.at_target}].push_back(topic.target);
    for (auto& [counts, topics] : by_counts) {
        // The warning names the first topic, which should be one that the operator knows.
        std::ranges::sort(topics, {}, [](const std::string& one) {
            return std::pair(one.starts_with("__"), std::string_view(one));
        });
        const ReplicaWarning warning = replica_warning(
            topics,
            {.at_source = counts.first, .at_target = counts.second},
            board.context.half.cluster,
            board.context.cluster.metadata().broker_ids().size()
        );
        status.warning_codes[status.warnings.emplace_back(warning.text)].code =
            warning.can_add_replicas ? report_code::kTooFewReplicas : report_code::kReplicasDiffer;
    }
}

void add_unapplied_changes(const TopicKeeper& keeper, Instant now, LinkStatus& status) {
    const auto changes = keeper.unapplied_changes();
    std::erase_if(status.topics, [&](const auto& one) {
        return changes.contains(one.source_topic);
    });
    for (const auto& [name, change] : changes) status.topics.push_back(change);
    // The source's ends are those of another topic, or of only some of its partitions.
    for (PartitionStatus& one : status.partitions)
        if (changes.contains(one.source_topic))
            one.lag = {{}, {}, to_ms(now - keeper.followed_at())};
}

}  // namespace

LinkFacts ProducerHalf::facts(Instant now) const {
    LinkFacts facts;
    facts.state = board_.link_state;
    facts.refused = refused_ || (was_refused_ && apart_since_);
    facts.apart_since = apart_since_;
    facts.source = source_;
    if (source_) facts.source->silence += std::min(now - source_told_, kToldAgain);
    facts.target = Contact{target_.silence(now), ErrorCode::kNone, "", target_.bad_address()};
    if (const auto& trouble = target_.trouble()) {
        facts.target->error = trouble->code();
        facts.target->trouble = trouble->to_string();
    }
    return facts;
}

void ProducerHalf::add_contacts(LinkStatus& status, const LinkFacts& facts, Instant now) const {
    const Duration limit = board_.context.config.stalled_after;
    const std::string& target = board_.context.half.cluster;
    // Each finding gets the verdict that the link would have without the other ones.
    const auto verdict_with = [&](std::optional<Contact> LinkFacts::* side) {
        LinkFacts only{facts.state, facts.refused, facts.apart_since, {}, {}};
        if (side != nullptr) only.*side = facts.*side;
        return verdict_of(only, now, limit);
    };
    const Verdict of_target = verdict_with(&LinkFacts::target);
    const Verdict of_source = verdict_with(&LinkFacts::source);
    const bool is_target_silent = facts.target && facts.target->silence >= limit;
    const bool is_source_silent = facts.source && facts.source->silence >= limit;
    if (is_target_silent)
        status.add(
            {of_target,
             cause_of_silence("target", target, *facts.target),
             report_code::kTargetSilent}
        );
    if (is_source_silent)
        status.add(
            {of_source,
             cause_of_silence("source", source_name_, *facts.source),
             report_code::kSourceSilent}
        );
    if (!is_target_silent && facts.target && !facts.target->bad_address.empty())
        status.add(
            {of_target,
             cause_of_bad_address("target", target, *facts.target),
             report_code::kBadAddress}
        );
    if (!is_source_silent && facts.source && !facts.source->bad_address.empty())
        status.add(
            {of_source,
             cause_of_bad_address("source", source_name_, *facts.source),
             report_code::kBadAddress}
        );
    // A session also ends when a cluster is lost, which is no second fault.
    if (status.findings.empty() || facts.refused)
        status.add(
            {verdict_with(nullptr),
             trouble_,
             met_other_source_ ? name_of(ErrorCode::kInconsistentClusterId)
                               : report_code::kNoSession}
        );
}

void ProducerHalf::add_standby_role(LinkStatus& status) const {
    if (worker_) worker_->add_to(status);
    const auto& trouble = seat_->trouble();
    std::string role;
    if (status.findings.empty())
        role = trouble ? "the active mirror is not known: " + trouble->to_string()
                       : "another mirror is active";
    status.add({trouble ? Verdict::kStalled : Verdict::kStandby, std::move(role)});
}

void ProducerHalf::add_notices(LinkStatus& status, Instant now) const {
    if (board_.link_state == kafka::kLinkRunning) {
        add_omissions(status, now);
        if (intake_ && intake_->schema_watch())
            add_schema_findings(status, *intake_->schema_watch());
        const std::string& notice = board_.direction.notice;
        status.add(
            board_.direction.awaits_rejoin
                ? LinkFinding{Verdict::kStalled, notice, report_code::kAwaitsRejoin}
                : LinkFinding{Verdict::kOk, notice}
        );
    }
    status.add(
        {Verdict::kOk, notice_, is_withheld_ ? report_code::kSourceWithholds : report_code::kOther}
    );
}

LinkStatus ProducerHalf::status() const {
    const HalfConfig& half = board_.context.half;
    const Instant now = board_.world().now();
    const LinkFacts known = facts(now);
    LinkStatus status;
    status.link = half.link;
    status.role = "producer";
    status.cluster = half.cluster;
    status.target = half.own_target();
    status.is_second_target = half.is_for_second_target();
    status.kind = mirror::name_of(half.kind);
    status.socket =
        (half.dials() ? half.socket : *board_.context.config.links->address).to_string();
    status.connected = !apart_since_;
    status.source_cluster_id = board_.source_cluster_id;
    status.target_cluster_id = board_.target_cluster_id;
    status.link_state = board_.link_state;
    status.link_epoch = board_.link_epoch;
    status.changed = changed_;
    if (source_) status.source_heard_ms_ago = to_ms(source_->silence + (now - source_told_));
    if (!stands_by()) status.members = seat_ != nullptr ? seat_->members() : 1;
    status.gaps = board_.gaps;
    status.line_bytes = board_.line.bytes + (worker_ ? worker_->line_bytes() : 0);
    status.groups = groups_.status();
    status.rights = rights_.status();
    status.verdict = verdict_of(known, now, board_.context.config.stalled_after);
    if (const std::string conflict = stands_by() ? source_conflict() : ""; !conflict.empty())
        status.add({Verdict::kBroken, conflict});
    add_contacts(status, known, now);
    if (stands_by()) {
        add_standby_role(status);
        return status;
    }
    warn_of_gaps(ledger_.entries(), gaps_, board_.world().wall(), status);
    if (targets_ && targets_->state().reign > 0 && targets_->role() != TargetRole::kPrimary) {
        const bool waits = targets_->role() == TargetRole::kUndecided;
        status.add({waits ? Verdict::kStarting : Verdict::kStandby, targets_->why_idle()});
        return status;
    }
    warn_of_source_certificate(status, expiring_certificate_);
    if (!apart_since_) warn_of_unreadable_standbys(board_, now, status);
    add_lack_of_topics(status, topics_, unreadable_);
    if (shares_) shares_->add_warnings(status.warnings);
    add_bandwidth(status);
    add_topics(status);
    add_partitions(status, now);
    warn_of_deleted_records(status);
    if (const auto finding = importer_ ? importer_->finding() : std::nullopt) {
        status.add(*finding);
        if (finding->verdict == Verdict::kStalled && finding->text != status.cause)
            status.warnings.push_back(finding->text);
    }
    add_notices(status, now);
    add_slowness(status);
    add_unapplied_changes(topics_, now, status);
    status.lag = lag_of(status, known, now);
    add_trend(status);
    return status;
}

void ProducerHalf::add_bandwidth(LinkStatus& status) const {
    status.bandwidth_limit = board_.context.half.bandwidth;
    if (!bandwidth_) return;
    if (bandwidth_->limit < 0 && status.bandwidth_limit > 0)
        status.warnings.emplace_back(
            "the bandwidth limit is not applied: upgrade the mirror of the source"
        );
    status.bandwidth_limit = std::max<std::int64_t>(0, bandwidth_->limit);
    status.throttled = bandwidth_->throttled;
}

void ProducerHalf::sample_trend() {
    LinkTrend::Sample sample{board_.world().now(), board_.line.bytes};
    for (const auto& [key, carried] : board_.copies)
        add_saturating(sample.lag_records, carried.copy.lag().records());
    trend_.add(sample);
}

void ProducerHalf::add_trend(LinkStatus& status) const {
    // Two sides in one process have no line.
    if (board_.line.bytes > 0) status.line_rate = trend_.line_rate();
    if (status.verdict == Verdict::kLagging && status.lag.now)
        status.catch_up_time = trend_.catch_up_time(status.lag.now->records);
    if (status.verdict == Verdict::kOk && status.lag.now) status.catch_up_time = Duration(0);
}

// What the link should replicate besides records, and cannot.
void ProducerHalf::add_omissions(LinkStatus& status, Instant now) const {
    const Duration limit = board_.context.config.stalled_after;
    const std::string& target = board_.context.half.cluster;
    for (const std::string& text : unreadable_)
        add_omission(status, report_code::kSourceWithholds, text);
    if (is_withheld_) add_omission(status, report_code::kSourceWithholds, notice_);
    if (fence_error_.stalls(now, limit))
        add_omission(
            status,
            report_code::kStandbyNotFenced,
            client::unfenced_standby_text(target, *fence_error_.error)
        );
    for (const auto& [name, topic] : board_.topics) {
        if (topic.cause || !topic.blocker.empty() || board_.direction.held_back.contains(name))
            continue;
        const std::string which = name + (topic.ready ? ": " : " is not replicated: ");
        if (!topic.unapplied.empty())
            add_omission(status, report_code::kSettingNotApplied, which + topic.unapplied, name);
        if (topic.failure.stalls(now, limit))
            add_omission(status, report_code::kTopicFailing, which + topic.trouble, name);
    }
    for (const std::string& field : missing_fields_)
        status.warnings.push_back(
            "no record since the mirrors connected has the field " + field +
            ", which the record rules hash or test; check its spelling"
        );
    status.warnings.insert(status.warnings.end(), rule_warnings_.begin(), rule_warnings_.end());
    groups_.add_warnings(status.warnings);
    const LinkKind kind = board_.context.half.kind;
    for (const GroupStatus& group : status.groups) {
        std::string obstacle = group.obstacle;
        if (group.loses_position)
            obstacle +=
                "; let it finish its backlog, and delete it or exclude it from the link's groups";
        // A standby must be able to take over every group.
        if (group.loses_position && kind == LinkKind::kReplica)
            add_omission(status, report_code::kGroupNotReplicated, obstacle);
        else if (!obstacle.empty())
            status.warnings.push_back(std::move(obstacle));
        if (kind == LinkKind::kGroups && !group.is_held_back && group.reread > 0)
            status.warnings.push_back(concat(
                "group ",
                group.target_group,
                " would reread at most ",
                group.reread,
                group.reread == 1 ? " record at " : " records at ",
                target
            ));
        else if (group.is_held_back || group.reread > 0)
            status.warnings.push_back(held_back_text(group, target));
        if (!group.failure.stalls(now, limit)) continue;
        std::string text =
            "the offsets of group " + group.target_group + " are not replicated: " + group.trouble;
        if (group.failure.is_denied())
            text += "; grant the mirror Read on the group and its topics at " + target;
        add_omission(status, report_code::kGroupNotReplicated, text);
    }
    if (const RightsStatus& acls = status.rights; acls.failure.stalls(now, limit))
        add_omission(status, report_code::kAclsNotReplicated, unreplicated_acls_text(acls, target));
}

void ProducerHalf::add_topics(LinkStatus& status) const {
    const bool settled = is_settled(status);
    // A deleted topic misses no record. If all topics are gone, the source may have lost its data.
    const bool others_flow =
        std::ranges::any_of(board_.topics, [](const auto& entry) { return !entry.second.cause; });
    for (const auto& [name, topic] : board_.topics) {
        std::string trouble = topic.blocker.empty() ? topic.unapplied : topic.blocker;
        for (const std::string* warning : {&topic.trouble, &topic.mismatch}) {
            if (warning->empty() || topic.cause || topic.blocker.contains(*warning)) continue;
            status.warn_of_topic(topic.source, kafka::report_code::kOther, *warning);
            trouble += (trouble.empty() ? "" : "; ") + *warning;
        }
        const StopCause stop = with_advice(topic.cause.value_or(StopCause{}), board_.context.half);
        status.topics.push_back({topic.source, topic.target, stop, std::move(trouble)});
        if (topic.cause && topic.cause->cause == Cause::kTopicDeleted && others_flow && !settled) {
            status.warn_of_topic(topic.source, kafka::report_code::kTopicDeleted, stop.detail);
            continue;
        }
        if (topic.cause)
            status.add(
                {.verdict = settled ? Verdict::kOk : Verdict::kBroken,
                 .text = topic.source + ": " + stop.detail,
                 .topic = topic.source,
                 .stop = stop.cause}
            );
    }
    if (!settled) warn_of_replicas(board_, status);
    for (const auto& [name, topic] : board_.topics)
        if (!topic.blocker.empty() && !settled)
            status.add(
                {Verdict::kStalled,
                 topic.source + ": " + topic.blocker,
                 topic.blocker_code,
                 topic.source}
            );
}

void ProducerHalf::add_partitions(LinkStatus& status, Instant now) const {
    const MirrorConfig& config = board_.context.config;
    const PartitionCopy::Limits limits{
        config.lagging_records, config.lagging_age, config.stalled_after
    };
    const bool settled = is_settled(status);
    const bool has_contact = !lacks_contact(status);
    const bool is_line_full = bandwidth_ && (bandwidth_->throttled || bandwidth_->is_congested);
    const bool is_link_behind = lag_of_running_copies(board_) >= config.lagging_records;
    for (const auto& [key, carried] : board_.copies) {
        const PartitionCopy& copy = carried.copy;
        // A rehearsal takes its probe topic out of the link, and deletes it.
        if (copy.cause() && config::is_drill_topic(key.first)) continue;
        PartitionStatus one;
        one.source_topic = key.first;
        one.target_topic = carried.target_topic;
        one.partition = key.second;
        one.verdict = copy.verdict(now, limits);
        // An undated backlog may be of any age.
        const bool is_behind =
            !copy.lag().is_dated() || (is_link_behind && copy.lag().records() > 0);
        if (one.verdict == Verdict::kOk && is_behind) one.verdict = Verdict::kLagging;
        one.cause = with_advice(copy.cause().value_or(StopCause{}), board_.context.half);
        if (one.cause.cause == Cause::kUndecodable)
            one.cause.detail += undecodable_advice(board_.context.half.link, one);
        one.trouble = copy.trouble();
        one.position = copy.lag().position();
        one.source_end = copy.lag().source_end();
        one.source_rate = copy.lag().source_rate();
        one.lag = mirror::lag_of(copy.lag(), began_, now, config.stalled_after);
        // On a full line a partition may wait long for its turn, although nothing is wrong.
        const bool awaits_turn =
            is_line_full && one.lag.now && copy.is_placed() && one.trouble.empty();
        if (awaits_turn && one.verdict == Verdict::kStalled) one.verdict = Verdict::kLagging;
        barriers_.explain(one);
        one.copied_records = copy.lag().copied_records();
        one.copied_bytes = copy.lag().copied_bytes();
        status.copied_records += one.copied_records;
        status.copied_bytes += one.copied_bytes;
        status.queued_bytes += static_cast<std::int64_t>(copy.queued_bytes());
        // add_topics() has judged a deleted topic.
        const auto topic = board_.topics.find(key.first);
        const bool is_deleted = one.cause.cause == Cause::kTopicDeleted &&
                                topic != board_.topics.end() && topic->second.cause;
        LinkFinding finding{
            settled ? Verdict::kOk : one.verdict,
            "",
            report_code::kTopicFailing,
            key.first,
            one.cause.cause
        };
        if (finding.stop != Cause::kNone)
            finding.text =
                concat(name_of(one), ": ", mirror::name_of(finding.stop), ": ", one.cause.detail);
        else if (has_contact && !one.trouble.empty())
            finding.text = name_of(one) + ": " + one.trouble;
        if (!is_deleted) status.add(std::move(finding));
        status.partitions.push_back(std::move(one));
    }
}

// A stopped partition counts with what was known last: its cause is shown anyway. Everything else
// that nobody can tell makes the sum unknown.
LagStatus ProducerHalf::lag_of(const LinkStatus& status, const LinkFacts& facts, Instant now)
    const {
    const Duration limit =
        std::min(board_.context.config.stalled_after, kLagHoldsFor + slow_heartbeat_);
    const bool apart = facts.apart_since.has_value();
    const std::int64_t unheard_ms = status.source_heard_ms_ago.value_or(0);
    const bool silent = unheard_ms >= to_ms(limit);
    const bool uncarried = std::ranges::any_of(board_.topics, [](const auto& entry) {
        const CarriedTopic& topic = entry.second;
        return !topic.blocker.empty() || (!topic.ready && !topic.cause && topic.may_lose_records) ||
               (topic.cause && !topic.ready && topic.partition_count == 0);
    });
    const bool has_unstarted = topics_.has_unstarted_topics();
    const bool is_current = topics_.are_told() && !has_unstarted && !apart && !silent;
    bool known = is_current && topics_.nothing_fits().empty() && !uncarried;
    LagStatus sum;
    if (!topics_.are_told()) sum.age_ms = to_ms(now - began_);
    if (apart) sum.age_ms = to_ms(now - *facts.apart_since);
    if (apart || silent) sum.age_ms = std::max(sum.age_ms, unheard_ms);
    if (has_unstarted) sum.age_ms = std::max(sum.age_ms, to_ms(now - topics_.followed_at()));
    if (is_current) sum.last.emplace();
    for (const PartitionStatus& one : status.partitions) {
        if (one.lag.last) add(sum.last, *one.lag.last);
        if (one.lag.now || one.cause.cause != Cause::kNone) continue;
        known = false;
        sum.age_ms = std::max(sum.age_ms, one.lag.age_ms);
    }
    if (known) sum.now = sum.last;
    return sum;
}

}  // namespace sealane::mirror
