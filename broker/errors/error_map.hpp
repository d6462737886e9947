#pragma once
// The only place where an error becomes another: ours become codes of Kafka, a code that an old
// version of an API does not know becomes one that its clients act on, and what one part of the
// broker says of its own becomes what the clients of another understand.

#include "common/base/result.hpp"
#include "common/kafka/codec/api_key.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace sealane::broker {

// A code that may stand in a response; kUnknownServerError for what has no better one.
[[nodiscard]] ErrorCode wire_code(ErrorCode code);
[[nodiscard]] inline ErrorCode wire_code(const Error& error) {
    return wire_code(error.code());
}

// The same, in a version of an API.
[[nodiscard]] ErrorCode wire_code(ErrorCode code, kafka::ApiKey api, std::int16_t version);

// The code when it is one of Kafka, else kUnknownServerError: for nodes of the cluster, which act
// on what they know and would take a translation for more than it is.
[[nodiscard]] ErrorCode plain_code(ErrorCode code);
// What the active controller answers to nodes: one that stops is none any more.
[[nodiscard]] ErrorCode controller_code(const Error& error);

// What an error of its log means for the clients of a coordinator: to ask again, or elsewhere.
[[nodiscard]] ErrorCode coordinator_code(ErrorCode of_log);

// What the transaction coordinator says of a batch (Produce) or of offsets (TxnOffsetCommit) that
// wait for its word, to the client that sent them.
[[nodiscard]] ErrorCode verification_code(
    ErrorCode answer, kafka::ApiKey api, std::int16_t version
);
// From this version on the partition is added to the transaction by the same request (KIP-890).
[[nodiscard]] constexpr bool adds_partitions(kafka::ApiKey api, std::int16_t version) {
    return version >= (api == kafka::ApiKey::kProduce ? 12 : 5);
}

// For the requests of a commit. A producer that comes from another cluster is told to abort, but
// Kafka Streams stops on that. It restarts its tasks if its producer is fenced, so it is told that.
[[nodiscard]] ErrorCode commit_code(ErrorCode code, std::string_view client_id);

// The words for an error_message field; none when there are none.
[[nodiscard]] std::optional<std::string> wire_message(const Error& error);

// For a response, or a part of one, that has both fields.
void set_error(auto& response, const Error& error) {
    response.error_code = wire_code(error);
    response.error_message = wire_message(error);
}

}  // namespace sealane::broker
