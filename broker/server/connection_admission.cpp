// Connection: whether the peer is a client, or one of Sealane's own programs.

#include "broker/api/own_clients.hpp"
#include "broker/server/connection.hpp"
#include "common/runtime/on_shard.hpp"

namespace sealane::broker {

using runtime::Task;

void Connection::put_in_reserve(Duration throttle) {
    awaits_review_ = true;
    throttle_ = throttle;
}

// On a plaintext listener, clients may have the same principal as nodes and mirrors.
void Connection::note_client_id(const RequestContext& context) {
    if (claims_node_ || context.client_id.starts_with("broker-")) {
        claimed_ = PeerKind::kNode;
    } else if (has_mirror_client_id(context)) {
        claimed_ = PeerKind::kMirror;
    } else if (has_own_client_id(context)) {
        claimed_ = PeerKind::kTool;
    }
}

PeerKind Connection::proved_kind() const {
    using enum PeerKind;
    if (claimed_ == kClient || unauthenticated_ || listener_config_.pair) return kClient;
    if (claimed_ == kNode) return rights_.node ? kNode : kClient;
    if (rights_.private_apis) return claimed_;
    // Without ACLs, nothing tells an operator from a client.
    return rights_.super_user || !shared_.ports.enforces_acls() ? kTool : kClient;
}

Task<bool> Connection::review_kind() {
    kind_ = std::max(kind_, proved_kind());
    if (kind_ == PeerKind::kMirror) claim_.use_share_of_mirrors();
    if (!awaits_review_ && kind_ < PeerKind::kMirror) co_return !closed_;
    awaits_review_ = may_prove_kind();
    if (kind_ == PeerKind::kClient && !awaits_review_) {
        const Instant until = accepted_ + throttle_;
        while (!closed_ && shared_.world.now() < until) (void)co_await drained_.wait_until(until);
    }
    co_await runtime::on_every_shard(shared_.world, [this]() -> Task<void> {
        shared_.review_slot(number_);
        co_return;
    });
    co_return !closed_;
}

bool Connection::says_it_is_node() const {
    return claimed_ == PeerKind::kNode && shared_.config.is_node_listener(listener_);
}

Task<bool> Connection::admit_peer() {
    is_introduced_ = true;
    of_client_ = !serves_controller_ && !says_it_is_node();
    if (!of_client_) co_return true;
    const Instant until = shared_.delays_clients_until;
    while (!closed_ && shared_.world.now() < until) (void)co_await drained_.wait_until(until);
    co_return !closed_ && !shared_.refuses_clients;
}

}  // namespace sealane::broker
