#include "topology/verify/record_skip.hpp"

#include "common/base/text.hpp"
#include "common/link/link_notebook.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/links/undecodable_stop.hpp"
#include "topology/links/who_asks.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr Duration kLookForSkipEvery = 300ms;
constexpr Duration kMirrorSkipsWithin = 5s;
constexpr Duration kMirrorReportsWithin = 3s;

struct SkipOrder {
    client::ClusterClient& target;
    std::string link;
    TopicPartition source;
    Offset offset;
    Duration timeout;

    [[nodiscard]] Instant deadline() const { return target.world().now() + timeout; }

    Task<Status> write(std::optional<std::string> by) {
        std::vector<kafka::Record> notes(1);
        const std::string subject = kafka::skip_order_subject(source, offset);
        SEALANE_CO_TRY(notes.front(), kafka::skip_order_note(subject, by, target.world().wall()));
        client::LinkNotebook notebook(target, link);
        co_return co_await notebook.write(std::move(notes), deadline());
    }

    // A recreated topic can have an entry of its own at the same offset.
    Task<Result<std::vector<LedgeredGap>>> read_entries() {
        SEALANE_CO_TRY(auto gaps, co_await read_ledgered_gaps(target, link, deadline()));
        std::erase_if(gaps, [this](const LedgeredGap& gap) {
            return !gap.is_undecodable() || gap.source != source || offset < gap.from ||
                   offset >= gap.to;
        });
        co_return gaps;
    }

    // An entry that was there before counts only when the mirror has had its time to add one.
    Task<Result<LedgeredGap>> wait_for_entry(std::size_t known) {
        const Instant until =
            target.world().now() + (known == 0 ? timeout : std::min(timeout, kMirrorSkipsWithin));
        while (true) {
            SEALANE_CO_TRY(const auto gaps, co_await read_entries());
            const bool is_late = target.world().now() >= until;
            if (gaps.size() > known || (is_late && !gaps.empty())) co_return gaps.back();
            if (is_late) break;
            if (!co_await target.pause(kLookForSkipEvery)) co_return fail(Error::stopped());
        }
        co_return fail(
            ErrorCode::kDeadlineExceeded,
            concat(
                "the mirror has not skipped offset ",
                offset.value,
                " of ",
                source.to_string(),
                ", and the order is withdrawn. It skips only a record at which the link has "
                "stopped with RECORD_UNDECODABLE, and needs a version after 0.4.0; see ",
                SuggestedCommand{"status"}.text()
            )
        );
    }
};

}  // namespace

Task<Status> check_skipped_offset(
    ClusterPool& pool, const Link& link, TopicPartition source, Offset offset, Duration timeout
) {
    SEALANE_CO_TRY(client::ClusterClient* const target, pool.get(link.to.value));
    const auto stop = co_await read_undecodable_offset(
        pool, link, source, pool.world().now() + kMirrorReportsWithin
    );
    if (!stop || *stop == offset) co_return Status{};
    // The command may be a rerun, or the report may be older than the previous skip.
    for (const Offset skipped : {offset, *stop}) {
        SkipOrder order{*target, link.name.value, source, skipped, timeout};
        SEALANE_CO_TRY(const auto entries, co_await order.read_entries());
        if (!entries.empty()) co_return Status{};
    }
    const SuggestedCommand right{
        "link skip",
        {link.name.value, source.topic},
        {{"partition", concat(source.partition.value)}, {"offset", concat(stop->value)}}
    };
    co_return fail(
        ErrorCode::kInvalidRequest,
        concat(source.to_string(), " has stopped at offset ", stop->value, ", not ", offset.value) +
            ". Nothing was changed. To skip that record, run: " + right.text()
    );
}

Task<Result<LedgeredGap>> skip_record(
    ClusterPool& pool, const Link& link, TopicPartition source, Offset offset, Duration timeout
) {
    SEALANE_CO_TRY(client::ClusterClient* const target, pool.get(link.to.value));
    SkipOrder order{*target, link.name.value, std::move(source), offset, timeout};
    SEALANE_CO_TRY(const auto known, co_await order.read_entries());
    SEALANE_CO_CHECK(co_await order.write(who_asks(pool.topology(), link.to.value)));
    auto entry = co_await order.wait_for_entry(known.size());
    const Status removed = co_await order.write(std::nullopt);
    if (!entry && !removed) co_return fail(removed.error().in("the order to skip is still stored"));
    co_return entry;
}

}  // namespace sealane::topology
