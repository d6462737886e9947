#include "broker/audit/drill_verdicts.hpp"

#include "common/base/own_topics.hpp"
#include "common/kafka/records/batch_cursor.hpp"
#include "common/kafka/records/record_reader.hpp"

namespace sealane::broker {
namespace {

constexpr Duration kReadVerdictsEvery = 2s;
constexpr Duration kVerdictClockSkew = std::chrono::days(1);
constexpr std::size_t kVerdictReadBytes = 1U << 20U;
constexpr std::size_t kMostDrillSeries = 1000;

}  // namespace

std::vector<StoredVerdict> verdicts_in(const BufferSlice& batches) {
    std::vector<StoredVerdict> verdicts;
    kafka::BatchCursor cursor(batches, kafka::Truncation::kIsEnd);
    for (auto batch = cursor.next(); batch && *batch; batch = cursor.next()) {
        const auto records = kafka::read_records(**batch, kVerdictReadBytes);
        if (!records) continue;
        for (const kafka::Record& record : *records) {
            if (!record.key || !record.value) continue;
            const std::string_view key = record.key->text();
            const bool is_copy = key.ends_with(audit::kCopiedVerdictKeySuffix);
            if (!is_copy && !key.ends_with(audit::kVerdictKeySuffix) &&
                !key.ends_with(audit::kStartKeySuffix))
                continue;
            if (auto verdict = audit::parse_verdict(record.value->text()))
                verdicts.push_back({*std::move(verdict), is_copy});
        }
    }
    return verdicts;
}

runtime::Task<void> DrillVerdicts::follow() {
    while (co_await services_.tasks.sleep(kReadVerdictsEvery)) {
        const PartitionPtr partition = services_.partitions.find(kDrillTopic, PartitionId(0));
        const Uuid led =
            partition != nullptr && partition->leads() ? partition->topic_id() : Uuid{};
        if (std::exchange(topic_id_, led) != led) {
            latest_.clear();
            next_ = Offset(0);
        }
        if (!led.is_zero()) co_await read_on(partition);
    }
}

runtime::Task<void> DrillVerdicts::read_on(PartitionPtr partition) {
    next_ = std::max(next_, partition->log_start());
    while (!services_.tasks.stopping() && partition->leads() && next_ < partition->high_watermark()
    ) {
        const auto read =
            co_await partition->read(next_, kVerdictReadBytes, true, Partition::UpTo::kLastStable);
        if (!read || read->records.empty()) co_return;
        next_ = read->next_offset;
        for (const auto& [verdict, is_copy] : verdicts_in(read->records.joined())) {
            if (verdict.verdict == audit::kDrillStarted) continue;
            const std::pair key(verdict.subject, verdict.kind);
            if (latest_.size() >= kMostDrillSeries && !latest_.contains(key)) continue;
            Latest& latest = latest_[key];
            const bool has_passed = verdict.verdict == audit::kDrillPassed;
            if (is_copy && verdict.time < latest.attempted_at) {
                if (has_passed) latest.passed_at = std::max(latest.passed_at, verdict.time);
                continue;
            }
            latest.has_passed = has_passed;
            // A date from a wrong clock would keep the drill from ever being overdue.
            const WallTime now = services_.world.wall();
            const bool is_plausible = verdict.time.ms <= now.ms + to_ms(kVerdictClockSkew);
            if (is_plausible || !latest.has_passed)
                latest.attempted_at = std::min(verdict.time, now);
            if (is_plausible && latest.has_passed) latest.passed_at = latest.attempted_at;
        }
    }
}

void DrillVerdicts::collect(runtime::MetricSink& sink) const {
    for (const auto& [key, latest] : latest_) {
        const runtime::MetricLabels labels{{"subject", key.first}, {"kind", key.second}};
        sink.gauge(
            "sealane_drill_passed",
            "1 if the last attempt met its objectives.",
            latest.has_passed ? 1 : 0,
            labels
        );
        sink.gauge(
            "sealane_drill_last_attempt_timestamp_seconds",
            "When the last attempt that this cluster knows of ended.",
            static_cast<double>(latest.attempted_at.ms) / 1000,
            labels
        );
        if (latest.passed_at.ms <= 0) continue;
        const auto age_ms = static_cast<double>(services_.world.wall().ms - latest.passed_at.ms);
        sink.gauge(
            "sealane_drill_last_passed_age_seconds",
            "The time since a drill last met its objectives.",
            age_ms / 1000,
            labels
        );
    }
}

}  // namespace sealane::broker
