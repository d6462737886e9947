#include "common/backup/restore_writer.hpp"

#include "common/backup/restore_target.hpp"
#include "common/client/admin.hpp"
#include "common/client/admin_request.hpp"
#include "common/client/list_offsets.hpp"
#include "common/kafka/messages/produce.hpp"
#include "common/kafka/messages/producers.hpp"

namespace sealane::backup {

using runtime::Task;

std::unexpected<Error> foreign_records_in(const TopicPartition& id) {
    return fail(
        ErrorCode::kTopicAlreadyExists,
        id.to_string() +
            " has other records than this restore wrote, so the restore has stopped. Unless "
            "another run of it is active, stop the "
            "topic's producers, save their records, and begin again after --abort; or restore with "
            "--as"
    );
}

std::string RestoreWriter::claim_of(const std::string& topic) const {
    return restore_claim_prefix(plan_.link, target_.metadata().cluster_id(), topic_ids_.at(topic)) +
           std::to_string(producer_.value);
}

Task<Status> RestoreWriter::claim(Instant deadline) {
    SEALANE_CO_TRY(const auto marked, co_await topics_marked_by(target_, plan_.link, deadline));
    if (!marked.empty()) {
        producer_ = marked.begin()->second;
    } else {
        kafka::InitProducerIdRequest request;
        request.transactional_id = std::nullopt;
        request.transaction_timeout_ms = INT32_MAX;
        const auto judge = [](const kafka::InitProducerIdResponse& response) -> Status {
            if (response.error_code == ErrorCode::kNone) return {};
            return fail(response.error_code, "get a producer ID");
        };
        SEALANE_CO_TRY(
            const auto issued, co_await client::ask_anyone(target_, request, judge, deadline)
        );
        producer_ = issued.producer_id;
    }
    SEALANE_CO_CHECK(co_await target_.refresh_all(deadline));
    std::map<TopicPartition, client::CommittedOffset> marks;
    for (const PlannedTopic& topic : plan_.topics) {
        const TopicPartition first{topic.name, PartitionId(0)};
        SEALANE_CO_TRY(const auto leader, co_await target_.leader(first, deadline));
        topic_ids_[topic.name] = leader.topic_id;
        marks[first] = {Offset(0), kNoLeaderEpoch, claim_of(topic.name)};
    }
    co_return co_await client::commit_offsets(target_, plan_.link, marks, {}, deadline);
}

Task<Status> RestoreWriter::check_claim(Instant deadline) {
    SEALANE_CO_TRY(
        auto marks, co_await client::fetch_committed(target_, plan_.link, std::nullopt, deadline)
    );
    // Deleting a topic deletes its mark.
    const auto is_claimed = [&](const PlannedTopic& topic) {
        return marks[{topic.name, PartitionId(0)}].metadata == claim_of(topic.name);
    };
    if (std::ranges::all_of(plan_.topics, is_claimed)) co_return Status{};
    co_return fail(
        ErrorCode::kAlreadyExists,
        "another command has finished or aborted this restore, or deleted one of its topics, so "
        "this run has stopped"
    );
}

kafka::RecordBatchBuilder RestoreWriter::batch_at(Offset offset) const {
    return kafka::RecordBatchBuilder(
        {.codec = kafka::Codec::kLz4,
         .producer_id = producer_,
         .producer_epoch = ProducerEpoch(0),
         .base_sequence = static_cast<std::int32_t>(offset.value % (INT32_MAX + 1LL)),
         .size_limit = 512U << 10U}
    );
}

Task<Status> RestoreWriter::try_append(
    TopicPartition id, Offset offset, kafka::RecordBatch batch, Instant deadline
) {
    SEALANE_CO_TRY(const auto leader, co_await target_.leader(id, deadline));
    if (leader.topic_id != topic_ids_.at(id.topic)) co_return foreign_records_in(id);
    kafka::ProduceRequest request;
    request.acks = -1;
    request.timeout_ms = client::left_ms(target_, deadline);
    auto& data = request.topic_data.emplace_back();
    data.name = id.topic;
    data.topic_id = leader.topic_id;
    data.partition_data.push_back({id.partition, batch.bytes()});
    SEALANE_CO_TRY(
        const auto response,
        co_await target_.send_to(
            leader.broker, client::Lane::kControl, std::move(request), deadline
        )
    );
    if (response.responses.empty() || response.responses.front().partition_responses.empty())
        co_return fail(ErrorCode::kMalformed, "the broker's response lacks " + id.to_string());
    const auto& result = response.responses.front().partition_responses.front();
    if (result.error_code == ErrorCode::kDuplicateSequenceNumber) co_return Status{};
    if (result.error_code == ErrorCode::kOutOfOrderSequenceNumber) co_return foreign_records_in(id);
    if (result.error_code != ErrorCode::kNone)
        co_return fail(client::refusal_of(
            result.error_code, result.error_message, "produce to " + id.to_string()
        ));
    if (result.base_offset != offset) co_return foreign_records_in(id);
    co_return Status{};
}

Task<Status> RestoreWriter::append(
    TopicPartition id, Offset offset, kafka::RecordBatch batch, Instant deadline
) {
    for (bool was_sent = false;;) {
        const Instant limit = target_.world().now() + target_.options().request_timeout;
        const auto end =
            co_await client::list_offset(target_, id, client::StartAt::latest(), limit);
        Status done = end ? Status{} : fail(end.error());
        if (end) {
            const bool may_have_arrived = was_sent && end->offset == offset + batch->record_count();
            if (end->offset != offset && !may_have_arrived) co_return foreign_records_in(id);
            done = co_await try_append(id, offset, batch, limit);
            was_sent = true;
        }
        if (done || target_.world().now() >= deadline) co_return done;
        const ErrorCode code = done.error().code();
        if (!is_retriable(code) && code != ErrorCode::kDeadlineExceeded) co_return done;
        SEALANE_CO_CHECK(co_await check_claim(deadline));
        target_.leader_changed(id);
        if (!co_await target_.pause(100ms)) co_return fail(Error::stopped());
    }
}

}  // namespace sealane::backup
