#pragma once
// Writes Avro's binary encoding from JSON, which reverses schemas::avro_to_json(). A union's value
// needs no wrapper with its branch's name if only one branch can hold it. A field that is left out
// gets its default.

#include "common/schemas/avro.hpp"

namespace sealane::topology {

// kInvalidRecord names the field that does not fit the schema.
[[nodiscard]] Result<std::string> avro_from_json(
    const schemas::AvroSchema& schema, std::string_view json
);

}  // namespace sealane::topology
