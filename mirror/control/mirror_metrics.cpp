#include "mirror/control/mirror_metrics.hpp"

#include "common/kafka/messages/mirror_types.hpp"

#include <algorithm>
#include <limits>

namespace sealane::mirror {
namespace {

double number(std::int64_t value) {
    return static_cast<double>(value);
}

// One process may run the halves for both targets of a link, and their series must differ.
std::string label_of(const LinkStatus& link) {
    return link.is_second_target ? link.link + "@" + link.target : link.link;
}

void collect_consumer(const LinkStatus& link, runtime::MetricSink& sink) {
    sink.counter(
        "sealane_mirror_sent_bytes_total",
        "Record bytes sent to the producer half.",
        number(link.sent_bytes),
        {{"link", label_of(link)}}
    );
}

// A link whose cluster is lost is stalled as well: alerts on that verdict hold for it.
void collect_verdict(const LinkStatus& link, runtime::MetricSink& sink) {
    std::vector<Verdict> verdicts{link.verdict};
    if (link.verdict == Verdict::kSourceLost || link.verdict == Verdict::kTargetLost)
        verdicts.push_back(Verdict::kStalled);
    for (const Verdict verdict : verdicts)
        sink.gauge(
            "sealane_mirror_link_verdict",
            "1 for the verdict that holds.",
            1,
            {{"link", label_of(link)}, {"verdict", std::string(name_of(verdict))}}
        );
}

void collect_lag(const LinkStatus& link, runtime::MetricSink& sink) {
    constexpr double kUnknown = std::numeric_limits<double>::quiet_NaN();
    const LagStatus& lag = link.lag;
    const auto add = [&](std::string_view name, std::string_view help, double value) {
        // A promoted link replicates nothing, and its source follows the target by now.
        const bool is_idle = kafka::has_opened(link.link_state);
        sink.gauge(name, help, is_idle ? kUnknown : value, {{"link", label_of(link)}});
    };
    add("sealane_mirror_lag_records",
        "Source offsets not durable at the target; NaN: not known.",
        lag.now ? number(lag.now->records) : kUnknown);
    add("sealane_mirror_lag_bytes",
        "The same in bytes, from the mean size.",
        lag.now ? number(lag.now->bytes) : kUnknown);
    // Whatever the source has written since it was heard last may be missing.
    const std::int64_t since = lag.now ? 0 : lag.age_ms;
    add("sealane_mirror_lag_seconds",
        "Age of the oldest unreplicated record, as far as the mirror knows it.",
        number(std::max(since, lag.last ? lag.last->ms : 0)) / 1000);
    add("sealane_mirror_catch_up_seconds",
        "Estimated time until the backlog is replicated; NaN: the lag is unknown or not falling.",
        link.catch_up_time ? number(to_ms(*link.catch_up_time)) / 1000 : kUnknown);
    add("sealane_mirror_last_lag_records",
        "The lag in source offsets when it was known last.",
        lag.last ? number(lag.last->records) : kUnknown);
    add("sealane_mirror_last_lag_age_seconds",
        "How long ago that was; 0 while the lag is known.",
        number(since) / 1000);
}

void collect_members(const LinkStatus& link, runtime::MetricSink& sink) {
    if (link.members > 0)
        sink.gauge(
            "sealane_mirror_link_members",
            "Mirrors that run the link at its target, as the leading one knows them.",
            static_cast<double>(link.members),
            {{"link", label_of(link)}}
        );
}

}  // namespace

void collect_connection(const LinkStatus& link, runtime::MetricSink& sink) {
    const std::string name = label_of(link);
    sink.gauge(
        "sealane_mirror_link_connected",
        "1 while the link's halves are joined.",
        link.connected ? 1 : 0,
        {{"link", name}, {"role", link.role}}
    );
    if (link.kind != "backup")
        sink.counter(
            "sealane_mirror_line_bytes_total",
            "Bytes between the mirrors in both directions, after compression and without TLS.",
            number(link.line_bytes),
            {{"link", name}, {"role", link.role}}
        );
}

void collect_link(const LinkStatus& link, runtime::MetricSink& sink) {
    const std::string name = label_of(link);
    collect_connection(link, sink);
    if (link.role == "consumer") return collect_consumer(link, sink);
    collect_verdict(link, sink);
    collect_lag(link, sink);
    collect_members(link, sink);
    if (link.kind == "backup")
        sink.gauge(
            "sealane_mirror_backup_age_seconds",
            "How long ago the source was last as the newest restore point has it.",
            number(link.lag.last ? link.lag.last->ms : link.lag.age_ms) / 1000,
            {{"link", name}}
        );
    sink.counter(
        "sealane_mirror_copied_records_total",
        "Source offsets made durable at the target.",
        number(link.copied_records),
        {{"link", name}}
    );
    sink.counter(
        "sealane_mirror_copied_bytes_total",
        "Record bytes made durable at the target.",
        number(link.copied_bytes),
        {{"link", name}}
    );
    sink.gauge(
        "sealane_mirror_queued_bytes",
        "Record bytes read and not sent to the target.",
        number(link.queued_bytes),
        {{"link", name}}
    );
    sink.counter(
        "sealane_mirror_gaps_total",
        "Gaps written to the ledger.",
        number(link.gaps),
        {{"link", name}}
    );
    sink.gauge(
        "sealane_mirror_bandwidth_limit_bytes",
        "The link's bandwidth limit in bytes per second; 0: it has none.",
        number(link.bandwidth_limit),
        {{"link", name}}
    );
    sink.gauge(
        "sealane_mirror_link_throttled",
        "1 while records wait because of the bandwidth limit.",
        link.throttled ? 1 : 0,
        {{"link", name}}
    );
    sink.gauge(
        "sealane_mirror_link_warnings",
        "Warnings in the link's status, such as different partition counts.",
        number(std::ssize(link.warnings)),
        {{"link", name}}
    );
    const auto stopped =
        std::ranges::count(link.partitions, Verdict::kBroken, &PartitionStatus::verdict);
    sink.gauge(
        "sealane_mirror_stopped_partitions",
        "Partitions that are not copied, with a cause.",
        number(stopped),
        {{"link", name}}
    );
}

}  // namespace sealane::mirror
