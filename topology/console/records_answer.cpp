#include "topology/console/records_answer.hpp"

#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/client/consumer.hpp"
#include "common/client/list_offsets.hpp"
#include "common/config/scalar.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/cluster/record_decoder.hpp"
#include "topology/cluster/record_json.hpp"
#include "topology/cluster/start_place.hpp"
#include "topology/console/record_search.hpp"
#include "topology/links/record_origins.hpp"

#include <boost/json/serialize.hpp>

#include <algorithm>

namespace sealane::topology {
namespace {

namespace json = boost::json;
using client::ConsumerRecord;
using client::StartAt;
using runtime::Task;

constexpr ResponseTimeout kRecordsPatience{8s};
constexpr std::int64_t kCountUsual = 50;
constexpr std::int64_t kCountMax = 500;
constexpr std::size_t kBytesRead = 4U << 20U;
constexpr std::size_t kValueShown = 16U << 10U;
constexpr int kSearchesAtOnce = 2;
constexpr int kStepsBack = 5;

struct Question {
    std::string topic;
    std::optional<PartitionId> partition;  // nothing: all
    std::optional<StartAt> from;           // nothing: the newest
    std::int64_t count = kCountUsual;
    std::string search;
    std::optional<std::pair<PartitionId, Offset>> resume;  // where an earlier search stopped
};

using Span = PartitionSpan;
using Spans = PartitionSpans;

Result<std::int64_t> number_in(const telemetry::HttpRequest& request, std::string_view name) {
    const auto number = config::parse_int(request.parameter(name));
    if (number && *number >= 0) return *number;
    return fail(ErrorCode::kBadConfig, std::string(name) + " is a number");
}

Status read_search(const telemetry::HttpRequest& request, Question& question) {
    question.search = request.parameter("search");
    if (question.search.size() > kSearchTextMax)
        return fail(ErrorCode::kBadConfig, concat("search has at most ", kSearchTextMax, " bytes"));
    const std::string resume = request.parameter("resume");
    if (resume.empty()) return {};
    const std::size_t colon = resume.find(':');
    const auto partition = config::parse_int(resume.substr(0, colon));
    const auto offset = config::parse_int(resume.substr(colon + 1));
    if (colon == std::string::npos || !partition || !offset || *partition < 0 ||
        *partition > INT32_MAX || question.search.empty())
        return fail(ErrorCode::kBadConfig, "resume is the PARTITION:OFFSET that a search returned");
    question.resume = {PartitionId(static_cast<std::int32_t>(*partition)), Offset(*offset)};
    return {};
}

Result<Question> question_of(const telemetry::HttpRequest& request) {
    Question question;
    question.topic = request.parameter("topic");
    if (!request.parameter("partition").empty()) {
        SEALANE_TRY(const std::int64_t partition, number_in(request, "partition"));
        question.partition = PartitionId(static_cast<std::int32_t>(partition));
    }
    if (!request.parameter("count").empty()) {
        SEALANE_TRY(const std::int64_t count, number_in(request, "count"));
        question.count = std::clamp<std::int64_t>(count, 1, kCountMax);
    }
    SEALANE_CHECK(read_search(request, question));
    if (!question.search.empty()) question.from = StartAt::earliest();
    const std::string from = request.parameter("from");
    if (from.empty() || from == "newest") return question;
    const auto start = parse_start(from);
    if (!start)
        return fail(
            ErrorCode::kBadConfig,
            "from is newest, beginning, an offset or a time such as 2026-12-01T08:00Z, not '" +
                from + "'"
        );
    question.from = *start;
    return question;
}

Task<Result<Spans>> spans_of(
    client::ClusterClient& cluster, const Question& question, Instant deadline
) {
    SEALANE_CO_TRY(const auto topic, co_await cluster.topic(question.topic, deadline));
    std::map<TopicPartition, StartAt> first;
    for (const auto& partition : topic.partitions)
        if (!question.partition || *question.partition == partition.id)
            first.emplace(TopicPartition{topic.name, partition.id}, StartAt::earliest());
    if (first.empty()) co_return fail(ErrorCode::kNotFound, topic.name + " has no such partition");
    auto last = first;
    for (auto& [partition, place] : last) place = StartAt::latest();
    const auto begins = co_await client::list_offsets(cluster, first, false, deadline);
    const auto ends = co_await client::list_offsets(cluster, last, false, deadline);
    std::map<TopicPartition, Result<client::ListedOffset>> places;
    const bool by_time = question.from && question.from->kind == StartAt::Kind::kTimestamp;
    if (by_time) {
        for (auto& [partition, place] : first) place = *question.from;
        places = co_await client::list_offsets(cluster, first, false, deadline);
    }
    Spans spans;
    for (const auto& [partition, begin] : begins) {
        const auto& end = ends.at(partition);
        if (!begin || !end) co_return fail((begin ? end : begin).error().in(partition.to_string()));
        Span span{begin->offset, end->offset, begin->offset};
        if (!question.from) {
            span.next = Offset(end->offset.value - question.count);
        } else if (by_time) {
            const auto& place = places.at(partition);
            if (!place) co_return fail(place.error().in(partition.to_string()));
            // No record is that young.
            span.next = place->offset == kNoOffset ? span.end : place->offset;
        } else if (question.from->kind == StartAt::Kind::kOffset) {
            span.next = question.from->offset;
        } else if (question.from->kind == StartAt::Kind::kLatest) {
            span.next = span.end;
        }
        span.next = std::clamp(span.next, span.begin, span.end);
        spans.emplace(partition, span);
    }
    co_return spans;
}

client::ConsumerOptions small_bites() {
    client::ConsumerOptions options;
    options.out_of_range = client::OutOfRange::kEarliest;
    options.fetch_bytes = 1 << 20;
    options.partition_fetch_bytes = 256 << 10;
    options.buffer_bytes = 1U << 20U;
    options.ranges = 1;
    return options;
}

struct Found {
    std::vector<ConsumerRecord> records;
    bool cut = false;  // more would have been too much
};

// At most `count` of each partition.
Task<Result<Found>> read(
    client::ClusterClient& cluster, Spans spans, std::int64_t count, Instant deadline
) {
    client::Consumer consumer(cluster, small_bites());
    std::map<TopicPartition, std::int64_t> left;
    for (const auto& [partition, span] : spans) {
        if (span.next >= span.end) continue;
        consumer.assign(partition, StartAt::at(span.next));
        left.emplace(partition, count);
    }
    Found found;
    std::size_t bytes = 0;
    Status status{};
    while (!left.empty() && !found.cut) {
        auto records = co_await consumer.poll(std::min(deadline, cluster.world().now() + 500ms));
        if (!records) status = fail(records.error());
        if (!records) break;
        for (ConsumerRecord& record : *records) {
            const auto wanted = left.find(record.partition);
            const bool inside = record.record.offset < spans.at(record.partition).end;
            if (wanted == left.end() || wanted->second == 0 || !inside) continue;
            --wanted->second;
            if (record.record.value) bytes += record.record.value->size();
            if (record.record.key) bytes += record.record.key->size();
            for (const kafka::RecordHeader& header : record.record.headers)
                bytes += header.key.size() + (header.value ? header.value->size() : 0);
            found.records.push_back(std::move(record));
        }
        std::erase_if(left, [&](const auto& one) {
            const auto position = consumer.position(one.first);
            const bool ended =
                one.second == 0 || (position && *position >= spans.at(one.first).end);
            if (ended) consumer.unassign(one.first);
            return ended;
        });
        found.cut = bytes >= kBytesRead || cluster.world().now() >= deadline;
    }
    co_await consumer.stop();
    if (!status) co_return fail(status.error());
    co_return found;
}

// Transaction markers and compaction leave offsets without records, so a partition's last `count`
// offsets may hold fewer records. This reads further back, in steps that double.
Task<Status> add_older_records(
    client::ClusterClient& cluster, Spans spans, std::int64_t count, Instant deadline, Found& found
) {
    for (int step = 1; step <= kStepsBack && !found.cut; ++step) {
        std::map<TopicPartition, std::int64_t> counts;
        for (const ConsumerRecord& record : found.records) ++counts[record.partition];
        std::erase_if(spans, [&](const auto& one) {
            return counts[one.first] >= count || one.second.next <= one.second.begin;
        });
        if (spans.empty()) break;
        const std::int64_t offsets = count << step;
        for (auto& [partition, span] : spans) {
            span.end = span.next;
            span.next = std::max(span.begin, Offset(span.end.value - offsets));
        }
        SEALANE_CO_TRY(Found older, co_await read(cluster, spans, offsets, deadline));
        // A step that was not read to its end would leave a gap.
        found.cut = older.cut;
        if (!older.cut) std::ranges::move(older.records, std::back_inserter(found.records));
    }
    co_return Status{};
}

// Whole characters stay whole.
void shorten(std::optional<BufferSlice>& bytes) {
    if (!bytes || bytes->size() <= kValueShown) return;
    std::size_t length = kValueShown;
    const std::string_view text = bytes->text();
    while (length > kValueShown - 4 && (text[length] & '\xc0') == '\x80') --length;
    bytes = bytes->slice(0, length);
}

json::object row_of(ConsumerRecord record) {
    const auto size = [](const std::optional<BufferSlice>& bytes) {
        return bytes ? json::value(bytes->size()) : json::value();
    };
    const json::value key_bytes = size(record.record.key);
    const json::value value_bytes = size(record.record.value);
    shorten(record.record.key);
    shorten(record.record.value);
    for (auto& header : record.record.headers) shorten(header.value);
    json::object row = record_json(record);
    row.erase("topic");
    row["key_bytes"] = key_bytes;
    row["value_bytes"] = value_bytes;
    return row;
}

Task<Result<json::object>> search_rows(
    client::ClusterClient& cluster, const Question& question, Spans spans
) {
    for (auto& [id, span] : spans) {
        if (!question.resume) break;
        const auto [partition, offset] = *question.resume;
        if (id.partition < partition) span.next = span.end;
        if (id.partition == partition) span.next = std::clamp(offset, span.begin, span.end);
    }
    json::array rows;
    std::size_t bytes = 0;
    const auto add = [&](ConsumerRecord record) {
        rows.push_back(row_of(std::move(record)));
        bytes += json::serialize(rows.back()).size();
        return std::cmp_less(rows.size(), question.count) && bytes < kBytesRead;
    };
    SEALANE_CO_TRY(
        const SearchProgress progress,
        co_await search_records(cluster, std::move(spans), question.search, {}, add)
    );
    json::object answer{
        {"records", std::move(rows)},
        {"cut", progress.resume.has_value()},
        {"searched", progress.records},
        {"resume", nullptr}
    };
    if (progress.resume)
        answer["resume"] = concat(progress.resume->first.value, ":", progress.resume->second.value);
    co_return answer;
}

Task<Result<json::object>> read_rows(
    client::ClusterClient& cluster, const Question& question, const Spans& spans, Instant deadline
) {
    SEALANE_CO_TRY(Found found, co_await read(cluster, spans, question.count, deadline));
    if (!question.from)
        SEALANE_CO_CHECK(co_await add_older_records(cluster, spans, question.count, deadline, found)
        );
    auto& records = found.records;
    std::ranges::sort(records, {}, [](const ConsumerRecord& record) {
        return std::tuple(record.record.timestamp, record.partition, record.record.offset);
    });
    const auto most = static_cast<std::size_t>(question.count);
    if (records.size() > most) {
        const auto too_many = static_cast<std::ptrdiff_t>(records.size() - most);
        if (question.from) records.resize(most);
        if (!question.from) records.erase(records.begin(), records.begin() + too_many);
    }
    json::array rows;
    for (ConsumerRecord& record : records) rows.push_back(row_of(std::move(record)));
    co_return json::object{{"records", std::move(rows)}, {"cut", found.cut}};
}

// Adds the JSON of keys and values that have a schema, as text so that numbers keep their digits.
Task<void> add_decoded_parts(
    runtime::World& world, config::RegistryAccess registry, json::array& rows
) {
    RecordDecoder decoder(world, std::move(registry), {.keys = true, .values = true});
    const Instant deadline = world.now() + kRecordsPatience;
    for (json::value& one : rows) {
        json::object& row = one.as_object();
        const auto record = parse_record_json(json::serialize(row));
        if (!record) continue;
        Result<DecodedRecord> decoded =
            fail(ErrorCode::kDeadlineExceeded, "the schema registry is too slow");
        if (world.now() < deadline) decoded = co_await decoder.decode(*record, 4 * kValueShown);
        if (!decoded) {
            row["value_problem"] = decoded.error().detail();
            continue;
        }
        const auto add = [&row](const std::string& name, const std::optional<DecodedPart>& part) {
            if (!part) return;
            row[name + "_schema_id"] = part->schema_id;
            if (row.at(name + "_bytes").to_number<std::size_t>() > kValueShown) {
                row[name + "_problem"] =
                    "it is too large for the console; use sealane topic consume";
            } else if (part->json) {
                row[name + "_json"] = *part->json;
            } else {
                row[name + "_problem"] = part->json.error().detail();
            }
        };
        add("key", decoded->key);
        add("value", decoded->value);
    }
}

// A cluster without origin maps still shows its records.
Task<void> add_record_origins(
    client::ClusterClient& cluster, std::string topic, json::array& rows
) {
    RecordOrigins origins(cluster);
    const Instant deadline = cluster.world().now() + 2s;
    for (json::value& row : rows) {
        const TopicPartition partition{
            topic, PartitionId(row.at("partition").to_number<std::int32_t>())
        };
        const Offset offset(row.at("offset").to_number<std::int64_t>());
        const auto found = co_await origins.find(partition, offset, deadline);
        if (!found) co_return;
        if (*found) row.as_object()["origin"] = (*found)->json();
    }
}

}  // namespace

Task<Result<json::object>> RecordAnswers::answer(telemetry::HttpRequest request) {
    SEALANE_CO_TRY(const Question question, question_of(request));
    SEALANE_CO_TRY(
        client::ClusterClient* const cluster, state_.pool().get(request.parameter("cluster"))
    );
    const Instant deadline = state_.context().world.now() + kRecordsPatience;
    SEALANE_CO_TRY(const Spans spans, co_await spans_of(*cluster, question, deadline));
    Result<json::object> rows =
        fail(ErrorCode::kRequestTimedOut, "other searches are running; retry in a few seconds");
    if (question.search.empty()) {
        rows = co_await read_rows(*cluster, question, spans, deadline);
    } else if (searches_ < kSearchesAtOnce) {
        ++searches_;
        rows = co_await search_rows(*cluster, question, spans);
        --searches_;
    }
    if (!rows) co_return rows;
    if (!spans.empty())
        co_await add_record_origins(
            *cluster, spans.begin()->first.topic, rows->at("records").as_array()
        );
    const Cluster* const declared = state_.topology().find_cluster(request.parameter("cluster"));
    if (declared != nullptr && declared->schema_registry)
        co_await add_decoded_parts(
            cluster->world(), *declared->schema_registry, rows->at("records").as_array()
        );
    json::array partitions;
    for (const auto& [partition, span] : spans)
        partitions.push_back(json::object{
            {"partition", partition.partition.value},
            {"begin", span.begin.value},
            {"end", span.end.value}
        });
    (*rows)["partitions"] = std::move(partitions);
    co_return rows;
}

}  // namespace sealane::topology
