#pragma once
// Recognizes Sealane's own programs among the clients. A client ID proves nothing, so it lifts a
// limit only together with the rights of the principal.

#include "broker/api/request_context.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/kafka/messages/pair_sync.hpp"

namespace sealane::broker {

[[nodiscard]] inline bool has_own_client_id(const RequestContext& context) {
    return context.client_id.starts_with("sealane");
}

[[nodiscard]] inline bool has_mirror_client_id(const RequestContext& context) {
    return context.client_id.starts_with(kafka::kMirrorClientIdPrefix) ||
           context.client_id == kafka::kPairLinkClientId;
}

[[nodiscard]] inline bool is_trusted_mirror(const RequestContext& context) {
    return context.private_apis && has_mirror_client_id(context);
}

}  // namespace sealane::broker
