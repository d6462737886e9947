#include "topology/verify/rule_preview.hpp"

#include "common/base/text.hpp"
#include "common/client/list_offsets.hpp"
#include "common/client/topic_settings.hpp"
#include "common/masking/rule_warnings.hpp"
#include "topology/verify/rule_comparison.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr std::size_t kPreviewBytesMax = 256U << 20U;

class RulePreviewer {
 public:
    RulePreviewer(
        client::ClusterClient& source,
        const masking::LinkTransforms::Settings& settings,
        PreviewChoice choice,
        Duration timeout
    )
        : source_(source),
          choice_(std::move(choice)),
          timeout_(timeout),
          transforms_(source.world(), settings),
          survey_(source.world(), settings) {}

    Task<Result<RulePreview>> run() {
        SEALANE_CO_TRY(transform_, transforms_.of(choice_.topic));
        preview_.has_rules = transform_ != nullptr;
        SEALANE_CO_TRY(const auto topic, co_await source_.topic(choice_.topic, deadline()));
        if (choice_.partition && choice_.partition->value >= std::ssize(topic.partitions))
            co_return fail(
                ErrorCode::kInvalidRequest,
                concat(choice_.topic, " has no partition ", choice_.partition->value)
            );
        for (const client::PartitionInfo& partition : topic.partitions)
            if (choice_.partition.value_or(partition.id) == partition.id)
                SEALANE_CO_CHECK(co_await read_partition(partition.id));
        SEALANE_CO_CHECK(co_await check_compaction());
        preview_.warnings = warnings_.texts();
        for (const std::string& field : survey_.missing_fields())
            preview_.warnings.push_back(
                "no record that was read has the field " + field +
                ", which the record rules hash or test; check its spelling"
            );
        co_return std::move(preview_);
    }

 private:
    [[nodiscard]] Instant deadline() const { return source_.world().now() + timeout_; }

    Task<Status> check_compaction() {
        if (transform_ == nullptr || transform_->suits_compaction()) co_return Status{};
        const std::vector<std::string> topics{choice_.topic};
        const std::vector<std::string> keys{"cleanup.policy"};
        SEALANE_CO_TRY(
            auto settings, co_await client::read_topic_settings(source_, topics, keys, deadline())
        );
        if (settings[choice_.topic]["cleanup.policy"].value.contains("compact"))
            preview_.obstacle = config::kStaleValuesText;
        co_return Status{};
    }

    Task<Status> read_partition(PartitionId id) {
        const TopicPartition partition{choice_.topic, id};
        SEALANE_CO_TRY(
            const auto start,
            co_await client::list_offset(
                source_, partition, client::StartAt::earliest(), deadline()
            )
        );
        SEALANE_CO_TRY(
            const auto end,
            co_await client::list_offset(
                source_, partition, client::StartAt::latest(), deadline(), true
            )
        );
        const Offset from =
            std::min(end.offset, choice_.from.value_or(end.offset - choice_.offsets));
        RecordCursor cursor(
            source_,
            partition,
            std::max(start.offset, from),
            std::min(end.offset, from + choice_.offsets),
            timeout_,
            client::Isolation::kReadCommitted
        );
        cursor.set_filter(std::bind_front(&RulePreviewer::survey, this));
        Status read;
        while (read && (read = co_await cursor.fill()) && cursor.front() != nullptr) {
            read = co_await add(id, *cursor.front());
            cursor.pop();
        }
        co_await cursor.stop();
        co_return read;
    }

    Task<Result<kafka::RecordBatch>> survey(kafka::RecordBatch batch) {
        if (!batch->is_control()) SEALANE_CO_CHECK(co_await survey_.add(choice_.topic, batch));
        co_return batch;
    }

    Task<Status> add(PartitionId partition, kafka::Record record) {
        using enum PreviewedRecord::Outcome;
        bytes_ += record.value ? record.value->size() : 0;
        if (bytes_ > kPreviewBytesMax)
            co_return fail(ErrorCode::kInvalidRequest, "the records exceed 256 MiB; ask for fewer");
        PreviewedRecord shown{partition, kCrosses, record};
        if (transform_ != nullptr) {
            SEALANE_CO_TRY(
                const auto result, co_await transforms_.apply_to_record(*transform_, record)
            );
            warnings_.add(choice_.topic, result);
            if (!result.undecodable.empty()) {
                shown.outcome = kStops;
                shown.why = result.undecodable.front().why;
            } else if (result.records.empty()) {
                shown.outcome = kWithheld;
                shown.record = {};
                shown.record.offset = record.offset;
            } else {
                shown.record = result.records.front();
            }
            for (const bool is_key : {true, false})
                convert_to_json(shown.record, is_key, shown.outcome);
        }
        preview_.records.push_back(std::move(shown));
        co_return Status{};
    }

    void convert_to_json(kafka::Record& record, bool is_key, PreviewedRecord::Outcome outcome)
        const {
        const auto framed = schemas::framed_part(record, is_key);
        if (!framed) return;
        const masking::ParsedSchemas& reduced = transform_->reduced_schemas(is_key);
        const bool is_reduced =
            outcome == PreviewedRecord::Outcome::kCrosses && reduced.contains(framed->id);
        const masking::ParsedSchemas& known = is_reduced ? reduced : transforms_.schemas();
        const auto schema = known.find(framed->id);
        if (schema == known.end() || !schema->second) return;
        const auto* const avro = std::get_if<schemas::AvroSchema>(&*schema->second);
        const auto* const protobuf = std::get_if<schemas::ProtobufSchema>(&*schema->second);
        Result<std::string> json = avro != nullptr ? schemas::avro_to_json(*avro, framed->payload)
                                                   : framed->protobuf_value();
        if (json && protobuf != nullptr) json = schemas::protobuf_to_json(*protobuf, *json);
        if (json) (is_key ? record.key : record.value) = BufferSlice::copy_of(*json);
    }

    client::ClusterClient& source_;
    PreviewChoice choice_;
    Duration timeout_;
    masking::LinkTransforms transforms_;
    masking::FieldSurvey survey_;
    masking::RuleWarnings warnings_;
    const masking::RecordTransform* transform_ = nullptr;
    std::size_t bytes_ = 0;
    RulePreview preview_;
};

}  // namespace

Task<Result<RulePreview>> preview_rules(
    ClusterPool& pool, const Link& link, PreviewChoice choice, Duration timeout
) {
    SEALANE_CO_TRY(client::ClusterClient* const source, pool.get(link.from.value));
    RulePreviewer previewer(
        *source, transform_settings(pool.topology(), link), std::move(choice), timeout
    );
    co_return co_await previewer.run();
}

}  // namespace sealane::topology
