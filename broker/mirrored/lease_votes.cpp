// Leases at the active controller: it promises as a link's target or witness, and lets a failover
// wait for what was promised.

#include "broker/errors/error_map.hpp"
#include "broker/failover/link_moves.hpp"
#include "broker/failover/pair_witness.hpp"
#include "broker/failover/sync_coverage.hpp"
#include "broker/failover/sync_table.hpp"
#include "broker/failover/takeover.hpp"
#include "broker/failover/witness.hpp"
#include "broker/mirrored/mirror_services.hpp"
#include "common/base/mutants.hpp"
#include "common/failover/authority_epoch.hpp"

namespace sealane::broker {
namespace {

using kafka::AlterMirrorLeaseRequest;
using kafka::AlterMirrorLeaseResponse;
using runtime::Task;

// A controller that was replaced without knowing it can commit nothing. So a promise is told only
// when a record behind it is committed: every later controller has begun after it was asked for.
Records give_promise(
    MirrorServices& mirror, const std::string& link, const kafka::LeasePromise& promise
) {
    mirror.given().give(link, promise, mirror.broker.world.now());
    return {kafka::NoOpRecord{}};
}

// The old primary was last heard when this controller gave it its last lease.
kafka::Takeover takeover_by(
    MirrorServices& mirror, const LinkState& link, const kafka::FailoverGrant& grant
) {
    const runtime::World& world = mirror.broker.world;
    kafka::Takeover takeover{grant};
    takeover.began_ms = link.awaits_witness ? link.promoted_at_ms : world.wall().ms;
    if (const auto heard = mirror.given().last_given(link.name))
        takeover.last_heard_ms = world.wall().ms - to_ms(world.now() - *heard);
    return takeover;
}

Result<Records> serve_standby(
    MirrorServices& mirror,
    const Image& image,
    const AlterMirrorLeaseRequest& request,
    AlterMirrorLeaseResponse& response
) {
    const LinkTable links = LinkTable::of(image);
    const LinkState* link = links.find(request.link_name);
    if (link == nullptr) return fail(ErrorCode::kResourceNotFound, "no link of this name");
    if (request.operation == kafka::kStandbyTakeOver)
        return take_over(image, *link, takeover_by(mirror, *link, request.grant));
    if (request.operation == kafka::kStandbyCompared)
        return record_comparison(*link, request, mirror.broker.world.wall());
    LinkState watched = *link;
    if (request.operation == kafka::kStandbyWatch) {
        mirror.watch.hear(link->name, request.watch);
        watched.automatic_failover = request.watch.automatic;
    }
    kafka::StandbyReport& report = response.standby;
    report = mirror.watch.report(image, watched);
    if (request.operation == kafka::kStandbyDescribe)
        report.coverage = sync_coverage(
            image, *link, mirror.broker.controller_duties.policy(image).topic_defaults
        );
    if (!mirror.is_registered && mirror.broker.config.cluster.has(NodeRole::kBroker))
        report.coverage.weakness = "the standby is still starting";
    const AuthorityEpoch next = AuthorityEpoch{link->authority_epoch}.next_of_target();
    report.primary_silent =
        mirror.broker.world.now() >= mirror.given().end(link->name, next.value, link->lease_ms);
    // The switchover is aborted before the claim, so that it cannot finish behind the witness's
    // grant.
    if (request.watch.automatic && link->switching_over && report.primary_silent) {
        SEALANE_TRY(LinkDecision aborted, call_off(image, *link, {}));
        return std::move(aborted.records);
    }
    // A failover that has begun waits for the consent to the epoch that it has taken.
    if (link->awaits_witness) report.awaited = {link->authority_epoch, link->created_at_ms};
    SEALANE_TRY(Records records, remember_witness(image, *link, request.watch.witness.record));
    for (MetadataRecord& one : accept(link, watched).records) records.push_back(std::move(one));
    return records;
}

Result<WitnessDecision> decide_as_pair_witness(
    MirrorServices& mirror, const Image& image, const AlterMirrorLeaseRequest& request
) {
    const PairWitness witness(image, request.pair, mirror.broker.world.wall(), request.memory);
    const std::string& link = request.link_name;
    switch (request.operation) {
        case kafka::kWitnessNote:
            return witness.note(link, request.note);
        case kafka::kWitnessDescribe:
            return witness.describe(link, request.claim);
        case kafka::kWitnessWatch:
            return witness.claim_if_in_sync(link, request.claim, false);
        case kafka::kWitnessHold:
            return witness.hold(request.hold.by, request.hold.reason);
        case kafka::kWitnessResume:
            return witness.resume();
        case kafka::kLeaseClaim:
            return witness.claim_by_force(
                link, {request.authority_epoch, request.claim.standby_id}
            );
        default:
            break;
    }
    const std::int32_t lease_ms = request.terms.lease_ms;
    SEALANE_CHECK(check_lease_length(lease_ms));
    const Instant end = mirror.given().end(link, request.claim.authority_epoch, lease_ms);
    return witness.claim_if_in_sync(link, request.claim, mirror.broker.world.now() >= end);
}

Result<Records> vote_as_pair_witness(
    MirrorServices& mirror,
    const Image& image,
    const AlterMirrorLeaseRequest& request,
    AlterMirrorLeaseResponse& response
) {
    SEALANE_TRY(WitnessDecision decision, decide_as_pair_witness(mirror, image, request));
    if (request.operation != kafka::kWitnessDescribe && request.claim.standby_id != 0)
        mirror.leases_from[request.link_name] = Instant{};
    response.witness = std::move(decision.answer);
    if (request.operation == kafka::kWitnessWatch ||
        request.operation == kafka::kWitnessClaimIfInSync)
        mirror.ready_standbys.hear(
            request.link_name, request.memory, response.witness.verdict, mirror.broker.world.now()
        );
    return std::move(decision.records);
}

Result<Records> vote_as_target(
    MirrorServices& mirror,
    const Image& image,
    const AlterMirrorLeaseRequest& request,
    AlterMirrorLeaseResponse& response
) {
    const LinkTable links = LinkTable::of(image);
    const LinkState* link = links.find(request.link_name);
    if (link == nullptr) return fail(ErrorCode::kResourceNotFound, "no link of this name");
    if (request.operation == kafka::kLeaseConsent) {
        const kafka::Takeover takeover =
            checked_by_standby(image, *link, takeover_by(mirror, *link, request.grant));
        return record_consent(*link, request.authority_epoch, takeover);
    }
    SEALANE_CHECK(check_lease_length(link->lease_ms));
    response.promise = {
        link->lease_ms, link->authority_epoch, mirror.broker.cluster_id, link->witnessed
    };
    response.promise.seen_mark = stored_sync_state(image, kPrimarySyncFamily, link->name).mark;
    Records records = give_promise(mirror, link->name, response.promise);
    if (claim_of(*link).authority_epoch == 0) return records;
    return count_given_lease(image, *link);
}

// A witness that has just started may have missed a promotion, or be from a snapshot. A target that
// runs repeats its epoch within this time.
bool listens_for_target(MirrorServices& mirror, const std::string& link) {
    constexpr Duration kListenForTarget = 4s;
    if (mirror.broker.metadata.previous_controller() != kNoBroker) return false;
    const Instant now = mirror.broker.world.now();
    return now < mirror.leases_from.try_emplace(link, now + kListenForTarget).first->second;
}

Result<Records> vote_as_witness(
    MirrorServices& mirror,
    const Image& image,
    const AlterMirrorLeaseRequest& request,
    AlterMirrorLeaseResponse& response
) {
    const std::string& link = request.link_name;
    const std::int32_t lease_ms = request.terms.lease_ms;
    SEALANE_CHECK(check_lease_length(lease_ms));
    if (request.operation == kafka::kLeaseWitness) {
        const PairWitness witness(image, request.pair, mirror.broker.world.wall());
        if (!request.pair.empty() &&
            (!witness.has_heard_target(link) || listens_for_target(mirror, link)))
            return Records{};
        response.promise = {lease_ms, witnessed_claim(image, link), mirror.broker.cluster_id};
        response.promise.seen_mark = witness.seen_mark(link);
        return give_promise(mirror, link, response.promise);
    }
    const Instant end = mirror.given().end(link, request.authority_epoch, lease_ms);
    response.consents = mirror.broker.world.now() >= end || SEALANE_MUTANT("hasty-witness");
    if (!request.pair.empty()) return vote_as_pair_witness(mirror, image, request, response);
    return record_claim(image, link, request.authority_epoch);
}

}  // namespace

Task<Reply<AlterMirrorLeaseResponse>> alter_mirror_lease(
    MirrorServices& mirror, AlterMirrorLeaseRequest request
) {
    AlterMirrorLeaseResponse response;
    const Status changed =
        co_await mirror.broker.metadata.change([&](const Image& image) -> Result<Records> {
            switch (request.operation) {
                case kafka::kLeaseRequire:
                    return require_lease(image, request.link_name, request.terms);
                case kafka::kLeaseResume:
                    response.promise.lease_ms =
                        LeaseTable::of(image).of_link(request.link_name).terms.lease_ms;
                    return resume_lease(image, request.link_name);
                case kafka::kLeasePromise:
                case kafka::kLeaseConsent:
                    return vote_as_target(mirror, image, request, response);
                case kafka::kLeaseWitness:
                case kafka::kLeaseClaim:
                    return vote_as_witness(mirror, image, request, response);
                case kafka::kWitnessNote:
                case kafka::kWitnessDescribe:
                case kafka::kWitnessWatch:
                case kafka::kWitnessClaimIfInSync:
                case kafka::kWitnessHold:
                case kafka::kWitnessResume:
                    return vote_as_pair_witness(mirror, image, request, response);
                case kafka::kWitnessProbe:
                    response.consents = mirror.ready_standbys.contains(
                        request.link_name, mirror.broker.world.now()
                    );
                    // A witness that cannot commit cannot grant the failover either.
                    return response.consents ? Records{kafka::NoOpRecord{}} : Records{};
                case kafka::kStandbyDescribe:
                case kafka::kStandbyWatch:
                case kafka::kStandbyTakeOver:
                case kafka::kStandbyCompared:
                    return serve_standby(mirror, image, request, response);
                default:
                    return fail(ErrorCode::kInvalidRequest, "unknown operation");
            }
        });
    if (!changed) {
        response = {};
        response.error_code = plain_code(changed.error().code());
        response.error_message = changed.error().detail();
    }
    if (changed && request.operation == kafka::kStandbyTakeOver) resume_promotions(mirror);
    co_return response;
}

Status check_leases_ended(MirrorServices& mirror, const LinkState& link) {
    if (!link.awaits_lease || SEALANE_MUTANT("hasty-failover")) return {};
    if (mirror.broker.world.now() <
        mirror.given().end(link.name, link.authority_epoch, link.lease_ms))
        return fail(ErrorCode::kBusy, "the end of the source's lease");
    if (link.awaits_witness)
        return fail(
            ErrorCode::kBusy, "the consent of the witness, which this domain's mirror asks for"
        );
    return {};
}

}  // namespace sealane::broker
