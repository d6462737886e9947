// Leases at the active controller: it promises as a link's target or witness, and lets a failover
// wait for what was promised.

#include "broker/errors/error_map.hpp"
#include "broker/mirrored/mirror_services.hpp"
#include "broker/mirrored/witness.hpp"
#include "common/base/mutants.hpp"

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

Result<Records> vote_as_target(
    MirrorServices& mirror,
    const Image& image,
    const AlterMirrorLeaseRequest& request,
    AlterMirrorLeaseResponse& response
) {
    const LinkTable links = LinkTable::of(image);
    const LinkState* link = links.find(request.link_name);
    if (link == nullptr) return fail(ErrorCode::kResourceNotFound, "no link of this name");
    if (request.operation == kafka::kLeaseConsent)
        return record_consent(*link, request.authority_epoch);
    SEALANE_CHECK(check_lease_length(link->lease_ms));
    response.promise = {
        link->lease_ms, link->authority_epoch, mirror.broker.cluster_id, link->witnessed
    };
    return give_promise(mirror, link->name, response.promise);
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
        response.promise = {lease_ms, witnessed_claim(image, link), mirror.broker.cluster_id};
        return give_promise(mirror, link, response.promise);
    }
    const Instant end = mirror.given().end(link, request.authority_epoch, lease_ms);
    response.consents = mirror.broker.world.now() >= end || SEALANE_MUTANT("hasty-witness");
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
                    return resume_lease(image, request.link_name);
                case kafka::kLeasePromise:
                case kafka::kLeaseConsent:
                    return vote_as_target(mirror, image, request, response);
                case kafka::kLeaseWitness:
                case kafka::kLeaseClaim:
                    return vote_as_witness(mirror, image, request, response);
                default:
                    return fail(ErrorCode::kInvalidRequest, "unknown operation");
            }
        });
    if (!changed) {
        response = {};
        response.error_code = plain_code(changed.error().code());
        response.error_message = changed.error().detail();
    }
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
