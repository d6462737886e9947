#include "topology/verify/ledgered_gaps.hpp"

#include "common/kafka/records/link_note.hpp"
#include "common/kafka/records/link_position.hpp"
#include "common/kafka/records/versioned_record.hpp"
#include "common/link/link_topic.hpp"

#include <boost/json/parse.hpp>

#include <algorithm>

namespace sealane::topology {
namespace {

Result<LedgeredGap> parse_ledgered_gap(std::string_view line) {
    boost::system::error_code error;
    boost::json::value value = boost::json::parse(line, error);
    boost::json::object& entry = value.is_object() ? value.get_object() : value.emplace_object();
    const auto is_number = [&entry](const char* key) { return entry[key].is_int64(); };
    if (!entry["topic"].is_string() || !entry["cause"].is_string() ||
        !std::ranges::all_of(std::array{"partition", "from", "to", "noted_ms"}, is_number))
        return fail(ErrorCode::kMalformed, "a note of the link is not a ledger entry");
    const PartitionId partition(static_cast<std::int32_t>(entry["partition"].get_int64()));
    const auto text = [&entry](const char* key) {
        return entry[key].is_string() ? std::string(entry[key].get_string()) : std::string();
    };
    return LedgeredGap{
        {std::string(entry["topic"].get_string()), partition},
        Offset(entry["from"].get_int64()),
        Offset(entry["to"].get_int64()),
        std::string(entry["cause"].get_string()),
        WallTime{entry["noted_ms"].get_int64()},
        Uuid::parse(text("topic_id")).value_or(Uuid{}),
        text("detail")
    };
}

void add_resent_range(const kafka::LinkResent& resent, std::vector<LedgeredGap>& gaps) {
    for (LedgeredGap& gap : gaps)
        if (gap.topic_id == resent.topic_id && gap.source.partition == resent.partition)
            gap.resent.add(std::max(gap.from, resent.from), std::min(gap.to, resent.to));
}

}  // namespace

runtime::Task<Result<std::vector<LedgeredGap>>> read_ledgered_gaps(
    client::ClusterClient& target, std::string link, Instant deadline
) {
    const TopicPartition notes{kafka::positions_topic_of(link), kafka::kLinkNotes};
    std::vector<LedgeredGap> gaps;
    SEALANE_CO_CHECK(co_await target.refresh({notes.topic}, deadline));
    if (target.metadata().topic(notes.topic) == nullptr &&
        target.metadata().topic_error(notes.topic) == ErrorCode::kUnknownTopicOrPartition)
        co_return gaps;
    SEALANE_CO_TRY(const client::TopicInfo topic, co_await target.topic(notes.topic, deadline));
    if (std::ssize(topic.partitions) <= notes.partition.value) co_return gaps;
    std::set<std::string> subjects;  // several mirrors may have written the same note
    std::vector<kafka::LinkResent> resent;
    const auto take = [&](const kafka::Record& note) -> Status {
        SEALANE_TRY(const auto key, kafka::read_versioned<kafka::LinkNoteKey>(note.key));
        if (key.kind == kafka::LinkNoteKey::kResent && note.value) {
            SEALANE_TRY(
                resent.emplace_back(), kafka::read_versioned<kafka::LinkResent>(note.value)
            );
        }
        if (key.kind != kafka::LinkNoteKey::kGap || !note.value ||
            !subjects.insert(key.subject).second)
            return {};
        SEALANE_TRY(LedgeredGap gap, parse_ledgered_gap(note.value->text()));
        gaps.push_back(std::move(gap));
        return {};
    };
    Offset next{0};
    SEALANE_CO_CHECK(co_await client::read_on(target, notes, next, take, deadline));
    for (const kafka::LinkResent& range : resent) add_resent_range(range, gaps);
    std::ranges::sort(gaps, {}, &LedgeredGap::noted);
    co_return gaps;
}

}  // namespace sealane::topology
