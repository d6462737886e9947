// ProducerHalf: stores the link's status at the target, where `sealane link status` finds it if it
// cannot query this mirror.

#include "common/link/link_topic.hpp"
#include "mirror/target/producer_half.hpp"

namespace sealane::mirror {
namespace {

kafka::LinkReport stored_report_of(const LinkStatus& status, WallTime now) {
    constexpr std::size_t kMostMissingTopics = 10;
    kafka::LinkReport report = report_of(status);
    report.at_ms = now.ms;
    report.missing_topics.resize(std::min(report.missing_topics.size(), kMostMissingTopics));
    return report;
}

// Texts hold durations and notes come and go, so neither is a reason to store a report early.
std::set<std::pair<std::string, std::string>> reported_faults(const kafka::LinkReport& report) {
    std::set<std::pair<std::string, std::string>> faults;
    for (const kafka::LinkFinding& one : report.findings)
        if (one.verdict != name_of(Verdict::kOk)) faults.emplace(one.code, one.topic);
    return faults;
}

runtime::Task<Status> store_report(
    client::ClusterClient& target, client::Producer& producer, std::string link, kafka::Record note
) {
    const Instant deadline = target.world().now() + kPatience;
    const std::string topic = kafka::positions_topic_of(link);
    SEALANE_CO_CHECK(co_await client::make_link_topic(target, topic, deadline));
    const auto sent = co_await producer.send(topic, kafka::kLinkNotes, std::move(note), deadline);
    if (!sent) co_return fail(sent.error());
    co_return Status{};
}

}  // namespace

runtime::Task<void> ProducerHalf::report_loop(AddWarnings add_warnings) {
    const client::LinkNotebook notebook(board_.context.cluster, board_.context.half.link);
    // Its connection stays open, so that it can report that new connections fail.
    client::Producer producer(
        board_.context.cluster, {.idempotent = false, .linger = 0ms, .delivery_timeout = kPatience}
    );
    kafka::LinkReport stored;
    while (co_await tasks_.sleep(1s)) {
        // A cluster that the link has never used may be the wrong one.
        const bool is_target = board_.link_state != kafka::kLinkAbsent || notebook.is_listed();
        if (stands_by() || !is_target) continue;
        LinkStatus current = status();
        add_warnings(current);
        if (current.verdict == Verdict::kTargetLost) continue;
        const WallTime now = board_.world().wall();
        kafka::LinkReport report = stored_report_of(current, now);
        const bool is_due = report.verdict != stored.verdict ||
                            reported_faults(report) != reported_faults(stored) ||
                            report.warnings.size() != stored.warnings.size() ||
                            std::abs(now.ms - stored.at_ms) >= kafka::LinkReport::kRepeatMs;
        auto note = kafka::note_of(report, now);
        if (!is_due || !note) continue;
        const Status written =
            co_await store_report(board_.context.cluster, producer, current.link, *std::move(note));
        if (written) {
            stored = std::move(report);
        } else if (co_await tasks_.sleep(5s)) {
            log_.info(
                "the status was not stored at the target",
                {{"link", current.link}, {"error", written.error()}}
            );
        }
    }
    co_await producer.stop();
}

}  // namespace sealane::mirror
