#include "broker/failover/takeover.hpp"

#include "broker/failover/link_moves.hpp"
#include "broker/failover/sync_coverage.hpp"
#include "broker/failover/sync_table.hpp"
#include "common/failover/authority_epoch.hpp"
#include "common/kafka/codec/instantiate.hpp"

template struct sealane::kafka::MessageCodec<sealane::kafka::StandbyMemory>;

namespace sealane::broker {
namespace {

constexpr std::int16_t kStandbyMemoryVersion = 0;

Result<Records> record_standby_memory(const LinkState& link, const kafka::StandbyMemory& memory) {
    SEALANE_TRY(BufferSlice value, kafka::encode(memory, kStandbyMemoryVersion));
    return Records{ExtensionRecord{std::string(kStandbyMemoryFamily), link.name, std::move(value)}};
}

}  // namespace

kafka::StandbyMemory standby_memory_of(const Image& image, const LinkState& link) {
    const auto& entries = image.extensions(kStandbyMemoryFamily);
    if (const auto found = entries.find(link.name); found != entries.end()) {
        auto memory = kafka::decode<kafka::StandbyMemory>(found->second, kStandbyMemoryVersion);
        // An earlier link of this name may have left the entry.
        if (memory && memory->standby_id == link.created_at_ms) return *std::move(memory);
    }
    return {link.created_at_ms};
}

Result<Records> count_given_lease(const Image& image, const LinkState& link) {
    kafka::StandbyMemory memory = standby_memory_of(image, link);
    ++memory.leases_given;
    return record_standby_memory(link, memory);
}

Result<Records> remember_witness(
    const Image& image, const LinkState& link, const kafka::WitnessRecord& record
) {
    const kafka::StandbyMemory before = standby_memory_of(image, link);
    kafka::StandbyMemory memory = before;
    if (record.hold.changed_ms > memory.hold.changed_ms) memory.hold = record.hold;
    const auto remember = [&last = memory.out_of_sync](std::int64_t mark, std::int64_t number) {
        if (mark > 0 && number != last.number &&
            std::tie(mark, number) > std::tie(last.mark, last.number))
            last = {.number = number, .mark = mark};
    };
    if (const auto* known = record.find(link.name); known != nullptr && !known->note.in_sync)
        remember(known->note.mark, known->note.number);
    const kafka::SyncState primary = stored_sync_state(image, kPrimarySyncFamily, link.name);
    if (primary.phase() == kafka::SyncPhase::kAlone) remember(primary.mark, primary.number);
    if (memory == before) return Records{};
    return record_standby_memory(link, memory);
}

kafka::StandbyClaim claim_of(const LinkState& link) {
    if (link.kind != kafka::kReplicaLink || !kafka::follows_source(link.state) ||
        link.topics.empty() || !link.witnessed || link.switching_over)
        return {};
    return {AuthorityEpoch{link.authority_epoch}.next_of_target().value, link.created_at_ms};
}

std::string takeover_obstacle(
    const Image& image,
    const LinkState& link,
    const std::function<std::int32_t(const TopicState&)>& min_insync
) {
    if (link.state != kafka::kLinkRunning) return "link " + link.name + " is paused";
    if (has_heard_of_waiver(image, link)) return "link " + link.name + " was waived";
    for (const kafka::MirrorLinkTopic& bound : link.topics) {
        const Image::TopicPtr topic = image.topic(bound.target_topic);
        if (topic == nullptr) continue;
        const std::int32_t setting = min_insync(*topic);
        for (std::size_t i = 0; i < topic->partitions.size(); ++i) {
            const PartitionState& state = topic->partitions[i];
            if (state.leader != kNoBroker && state.isr.size() >= effective_min_isr(state, setting))
                continue;
            return topic->name + "-" + std::to_string(i) +
                   (state.leader == kNoBroker ? " has no leader" : " has too few in-sync replicas");
        }
    }
    return {};
}

Result<Records> take_over(
    const Image& image, const LinkState& link, const kafka::Takeover& takeover
) {
    const kafka::FailoverGrant& grant = takeover.grant;
    if (!grant.automatic || !grant.in_sync || grant.claim.authority_epoch == 0)
        return fail(ErrorCode::kInvalidRequest, "the witness has granted no automatic failover");
    if (claim_of(link) != grant.claim) return Records{};
    LinkState granted = link;
    granted.takeover = checked_by_standby(image, link, takeover);
    kafka::AlterMirrorLinkRequest request;
    request.takes_authority = true;
    request.lossless = granted.takeover.grant.in_sync;
    request.asked_at_ms = takeover.began_ms;
    SEALANE_TRY(LinkDecision decision, promote(image, granted, request));
    if (decision.answer.error_code != ErrorCode::kNone)
        return fail(decision.answer.error_code, decision.answer.error_message.value_or(""));
    return std::move(decision.records);
}

Result<Records> record_opening(const Image& image, std::string_view link, WallTime now) {
    const LinkTable links = LinkTable::of(image);
    const LinkState* const known = links.find(link);
    if (known == nullptr || !kafka::has_opened(known->state) || known->takeover.began_ms < 0 ||
        known->takeover.opened_ms >= 0 ||
        known->takeover.grant.claim.authority_epoch != known->authority_epoch)
        return Records{};
    LinkState opened = *known;
    opened.takeover.opened_ms = now.ms;
    SEALANE_TRY(MetadataRecord record, record_of(opened));
    return Records{std::move(record)};
}

Result<Records> record_comparison(
    const LinkState& link, const kafka::AlterMirrorLeaseRequest& finding, WallTime now
) {
    const kafka::Takeover& known = link.takeover;
    if (known.grant.claim.authority_epoch != finding.authority_epoch) return Records{};
    LinkState compared = link;
    compared.takeover.missing_records = std::max(known.missing_records, finding.missing_records);
    compared.takeover.was_alone = known.was_alone || finding.was_alone;
    if (known.compared_ms >= 0 && compared.takeover == known) return Records{};
    compared.takeover.compared_ms = now.ms;
    SEALANE_TRY(MetadataRecord record, record_of(compared));
    return Records{std::move(record)};
}

}  // namespace sealane::broker
