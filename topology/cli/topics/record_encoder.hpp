#pragma once
// Turns the JSON keys and values of `topic produce` into Avro, in Confluent's wire format.

#include "common/schemas/avro.hpp"
#include "common/schemas/schema.hpp"
#include "topology/cli/cluster_session.hpp"

namespace sealane::topology {

struct RegisteredAvro {
    schemas::SchemaId id = 0;
    schemas::AvroSchema schema;
};

// A part without a schema, and a null part, stay as they are.
struct RecordEncoder {
    std::optional<RegisteredAvro> keys;
    std::optional<RegisteredAvro> values;

    [[nodiscard]] Status encode(kafka::Record& record) const;
};

// Reads the schemas that the flags name, and registers the one of --schema.
[[nodiscard]] runtime::Task<Result<RecordEncoder>> open_record_encoder(ClusterSession& session);

}  // namespace sealane::topology
