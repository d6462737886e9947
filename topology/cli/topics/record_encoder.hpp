#pragma once
// Turns the JSON keys and values of `topic produce` into Avro, in Confluent's wire format.

#include "common/config/service_access.hpp"
#include "common/kafka/records/record.hpp"
#include "common/schemas/avro.hpp"
#include "common/schemas/schema.hpp"
#include "topology/cli/cluster_session.hpp"

namespace sealane::topology {

struct RegisteredAvro {
    schemas::SchemaId id = 0;
    schemas::AvroSchema schema;
    // The text of --schema until a record has fitted it, so that a wrong file is not registered.
    std::optional<std::string> unregistered = {};
};

// A part without a schema, and a null part, stay as they are.
struct RecordEncoder {
    std::optional<RegisteredAvro> keys;
    std::optional<RegisteredAvro> values;
    config::RegistryAccess registry;

    [[nodiscard]] runtime::Task<Status> encode(
        const CommandContext& context, kafka::Record& record
    );
};

// Reads the schemas that the flags name.
[[nodiscard]] runtime::Task<Result<RecordEncoder>> open_record_encoder(ClusterSession& session);

}  // namespace sealane::topology
