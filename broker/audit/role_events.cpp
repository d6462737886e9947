#include "broker/audit/role_events.hpp"

#include "common/base/text.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/kafka/messages/mirror_lease.hpp"
#include "common/kafka/messages/mirror_restore.hpp"

namespace sealane::broker {
namespace {

using RoleEvent = std::optional<audit::Event>;

audit::Event role_event(std::string action, std::string details = "", std::string id = "") {
    audit::Event event;
    event.action = std::move(action);
    event.details = std::move(details);
    event.id = std::move(id);
    return event;
}

std::string named_topics(const kafka::AlterMirrorLinkRequest& request, bool at_target = false) {
    std::string names;
    for (const auto& topic : request.topics)
        names +=
            (names.empty() ? "" : ", ") + (at_target ? topic.target_topic : topic.source_topic);
    return names;
}

audit::Event promotion_event(const kafka::AlterMirrorLinkRequest& request, bool by_mirror) {
    if (!request.takes_authority || by_mirror)
        return role_event(
            "link.promote",
            by_mirror ? "the switchover is complete, and this cluster is the primary" : ""
        );
    return role_event(
        "link.failover",
        concat(
            "this cluster becomes the primary unless it already is",
            request.source_is_off ? ", without waiting for a lease" : ""
        )
    );
}

RoleEvent role_event_of(
    const kafka::AlterMirrorLinkRequest& request,
    const kafka::AlterMirrorLinkResponse& /*response*/,
    bool by_mirror
) {
    switch (request.operation) {
        case kafka::kLinkPause:
            return role_event("link.pause");
        case kafka::kLinkResume:
            return role_event("link.resume");
        case kafka::kLinkPromote:
            return promotion_event(request, by_mirror);
        case kafka::kLinkSwitchOver:
            return role_event("link.switchover", "this cluster becomes the primary");
        case kafka::kLinkCallOff:
        case kafka::kLinkAbortFailover:
            return role_event("link.abort", "the source is the primary again");
        case kafka::kLinkRejoin:
            return role_event("link.rejoin", "this cluster becomes the standby");
        case kafka::kLinkTruncateCopies:
            return role_event("link.rejoin", "this standby truncates the copies that differ");
        case kafka::kLinkDelete:
            return role_event("link.delete");
        case kafka::kLinkRelease:
            return role_event("link.release");
        case kafka::kLinkUnpinTopics:
            return role_event("link.unbind", named_topics(request));
        case kafka::kLinkReplaceTopics:
            return role_event("topic.replace", "a restore replaces " + named_topics(request, true));
        case kafka::kLinkSetAside:
            return role_event(
                "link.set-aside", "the source deleted or recreated " + named_topics(request)
            );
        case kafka::kLinkSetAsideDeleted:
            return role_event("link.set-aside", "the source deleted " + named_topics(request));
        case kafka::kLinkFence:
            if (request.authority_epoch == 0) return std::nullopt;
            return role_event(
                request.authority_epoch % 2 == 1 ? "link.fence" : "link.unfence",
                concat("authority epoch ", request.authority_epoch),
                by_mirror ? concat(request.authority_epoch, "/", request.writer_cluster_id) : ""
            );
        default:
            return std::nullopt;
    }
}

RoleEvent sync_event(const kafka::SyncState& state) {
    if (state.since_ms < 0) return std::nullopt;
    audit::Event event = role_event(
        "pair.sync",
        concat(
            state.is_on() ? name_of(state.phase()) : "off",
            state.reason.empty() ? "" : ": ",
            state.reason
        ),
        concat(state.number, "/", state.since_ms)
    );
    event.time.ms = state.since_ms;
    event.pair = state.terms.pair;
    return event;
}

// If the primary loses its log, this shows that it had one. The ID merges the repetitions.
RoleEvent standby_event(const kafka::SyncState& state) {
    if (!state.is_in_sync()) return std::nullopt;
    audit::Event event = role_event("pair.join", "this cluster is a standby in sync", "first");
    event.pair = state.terms.pair;
    return event;
}

RoleEvent witness_event(std::int8_t verdict, std::int32_t epoch) {
    const auto refusal = [](std::string_view why) {
        return role_event("witness.refuse", concat("no automatic failover, because ", why));
    };
    switch (verdict) {
        case kafka::kVerdictGranted:
            return role_event(
                "witness.grant", concat("the primary gave up or is silent; authority epoch ", epoch)
            );
        case kafka::kVerdictOutOfSync:
            return refusal("the standby is not in sync");
        case kafka::kVerdictOnHold:
            return refusal("the pair is on hold");
        case kafka::kVerdictTooSoon:
            return refusal("the last one was too recent");
        case kafka::kVerdictRestored:
            return refusal("the standby was restored from a snapshot");
        default:
            return std::nullopt;
    }
}

RoleEvent role_event_of(
    const kafka::AlterMirrorLeaseRequest& request,
    const kafka::AlterMirrorLeaseResponse& response,
    bool by_mirror
) {
    switch (request.operation) {
        case kafka::kLeaseRequire:
            if (by_mirror) return std::nullopt;
            return role_event("link.waive", "this cluster accepts writes without a lease");
        case kafka::kSyncWaive:
            return role_event("pair.waive", "this cluster continues without its standby");
        case kafka::kWitnessWatch:
            // It shows since when the witness's log exists. The ID merges its repetitions.
            if (response.error_code != ErrorCode::kNone) return std::nullopt;
            return role_event("witness.join", "this cluster is the witness", "first");
        case kafka::kSyncRecord:
            return standby_event(request.sync_state);
        case kafka::kWitnessHold:
            return role_event("pair.hold", request.hold.reason);
        case kafka::kWitnessResume:
            return role_event("pair.resume");
        case kafka::kSyncRound:
        case kafka::kSyncEnd:
            return sync_event(response.sync_state);
        case kafka::kWitnessClaimIfInSync:
            return witness_event(response.witness.verdict, request.claim.authority_epoch);
        case kafka::kStandbyTakeOver:
            return role_event(
                "link.failover",
                concat(
                    "the witness agrees, so this cluster becomes the "
                    "primary; authority epoch ",
                    request.grant.claim.authority_epoch
                )
            );
        default:
            return std::nullopt;
    }
}

template <class Request>
AuditEvents role_events(const AuditedExchange& exchange) {
    using Response = typename Request::Response;
    const auto request = audited_message<Request>(exchange.request, exchange.version);
    if (!request) return {};
    const auto response = audited_message<Response>(exchange.response, exchange.version);
    RoleEvent event = role_event_of(*request, response.value_or(Response{}), exchange.by_mirror);
    if (!event || (event->action == "witness.join" && !response)) return {};
    // A rehearsal must not read as a change of the primary.
    if (request->link_name.ends_with(audit::kProbeLinkSuffix)) {
        if (event->action == "link.failover")
            event = role_event("drill.probes", "this cluster takes over the probe topic");
        if (event->action == "link.fence")
            event = role_event("drill.probes", "this cluster refuses writes to the probe topic");
    }
    if constexpr (requires { request->pair; }) {
        if (event->pair.empty()) event->pair = request->pair;
    } else if (!request->asked_by.empty()) {
        event->details +=
            concat(event->details.empty() ? "" : "; ", "typed by ", request->asked_by);
    }
    event->resource = request->link_name.empty() ? event->pair : request->link_name;
    event->result = audit::kResultUnknown;
    if (response) set_result(*event, response->error_code, response->error_message);
    if (!event->id.empty())
        event->id = concat(event->action, "/", event->resource, "/", event->id, "/", event->result);
    return {*std::move(event)};
}

}  // namespace

AuditEvents link_events(const AuditedExchange& exchange) {
    return role_events<kafka::AlterMirrorLinkRequest>(exchange);
}

AuditEvents lease_events(const AuditedExchange& exchange) {
    return role_events<kafka::AlterMirrorLeaseRequest>(exchange);
}

}  // namespace sealane::broker
