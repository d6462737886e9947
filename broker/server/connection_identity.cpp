// Connection: identities that are revoked, deleted or given another role while the broker runs.

#include "broker/server/connection.hpp"

namespace sealane::broker {

Status Connection::check_identity() const {
    const ServerPorts& ports = shared_.ports;
    const runtime::Peer& peer = stream_->peer();
    if (ports.check_not_revoked) {
        // Mapping rules or a login may give the certificate another name.
        if (peer.principal != runtime::Peer{}.principal)
            SEALANE_CHECK(ports.check_not_revoked(peer.principal, peer.address));
        SEALANE_CHECK(ports.check_not_revoked(principal_, peer.address));
    }
    if (!listener_config_.pair &&
        rights_of(shared_.config, principal_, proved_->proof) != proved_->rights)
        return fail(ErrorCode::kPermissionDenied, "its role has changed");
    // A node logs in before it has the metadata with the users.
    if (!listener_config_.sasl || rights_.node) return {};
    if (sasl_ == nullptr) {
        if (ports.accepts_certificates(listener_config_)) return {};
        return fail(ErrorCode::kPermissionDenied, "the listener requires a SASL login now");
    }
    const auto mechanism = identity::sasl_mechanism(sasl_->mechanism());
    if (!ports.has_user || ports.has_user(listener_config_, *mechanism, sasl_->user())) return {};
    return fail(ErrorCode::kPermissionDenied, "the user was deleted");
}

void Connection::review_identity() {
    if (!proved_ || closed_) return;
    const Status valid = check_identity();
    if (valid) return;
    ++(served_any_ ? shared_.figures.revoked_connections : shared_.figures.failed_authentications);
    if (const auto unwritten = shared_.refusals.take(shared_.world.now()))
        shared_.world.log("broker.audit")
            .warning(
                "connection ended: identity not accepted",
                {{"principal", principal_},
                 {"peer", stream_->peer().address},
                 {"listener", listener_},
                 {"error", valid.error()},
                 {"not_logged_before", *unwritten}}
            );
    close();
}

runtime::Task<bool> Connection::try_certificate_login() {
    const ServerPorts& ports = shared_.ports;
    const std::string& subject = stream_->peer().principal;
    if (proved_ || !ports.accepts_certificates || subject == runtime::Peer{}.principal)
        co_return false;
    const Instant deadline = accepted_ + shared_.config.sasl_limits.authentication;
    if (!co_await ports.wait_until_ready(deadline) || !ports.accepts_certificates(listener_config_))
        co_return false;
    auto mapped = shared_.config.principal_rules.principal(subject);
    if (!mapped) co_return false;
    sasl_.reset();
    settle_authentication();
    frames_.set_limits(
        static_cast<std::size_t>(shared_.limits.max_request_bytes), FrameReader::kMinFrame
    );
    // Brokers and mirrors have no rights of their own on a listener with SASL.
    take_principal(*std::move(mapped), Proof::kSecret);
    co_return !closed_;
}

}  // namespace sealane::broker
