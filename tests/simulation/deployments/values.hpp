#pragma once
// How applications write and read the fields of a value: as JSON, or as Avro in Confluent's wire
// format. It uses no decoder of the product.

#include "tests/simulation/deployments/judge.hpp"
#include "tests/simulation/deployments/schema_registry.hpp"

namespace sealane::simulation::deployments {

// A value that cannot be decoded has only the field "undecodable", which says why.
[[nodiscard]] std::string encode_json_value(const Fields& fields);
[[nodiscard]] Fields decode_json_value(std::string_view bytes);

// Registers the value's schema for the topic. `order` decides the order of its fields, so that the
// schema of another site would swap them.
[[nodiscard]] std::string encode_avro_value(
    const Fields& fields, std::size_t order, SchemaRegistry& registry, const std::string& topic
);
// The topic's own subject must have the value's schema.
[[nodiscard]] Fields decode_avro_value(
    std::string_view bytes, const SchemaRegistry& registry, const std::string& topic
);

}  // namespace sealane::simulation::deployments
