// ProducerHalf: stores the link's status at the target, where `sealane link status` finds it if it
// cannot query this mirror.

#include "common/link/link_topic.hpp"
#include "mirror/target/producer_half.hpp"

namespace sealane::mirror {
namespace {

kafka::LinkReport stored_report_of(const LinkStatus& status, WallTime now) {
    constexpr std::size_t kMostListed = 10;
    kafka::LinkReport report{
        now.ms, std::string(name_of(status.verdict)), status.cause, status.warnings, {}
    };
    report.warnings.resize(std::min(report.warnings.size(), kMostListed));
    report.cause_code = status.cause_code();
    for (const std::string& warning : report.warnings)
        report.warning_codes.push_back(status.code_of_warning(warning));
    for (const TopicStatus& topic : status.topics)
        if (topic.cause.cause == Cause::kTopicDeleted && report.missing_topics.size() < kMostListed)
            report.missing_topics.push_back(topic.source_topic);
    return report;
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
