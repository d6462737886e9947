#pragma once
// A schema registry with the part of Confluent's API that serializers and mirrors use. It accepts
// every schema, and never fails.

#include "tests/simulation/world/sim_world.hpp"

#include <boost/json/value.hpp>

namespace sealane::simulation::deployments {

class SchemaRegistry {
 public:
    // Returns the schema's ID. Each registry counts from 1, so the IDs of two registries collide.
    std::int32_t add(const std::string& subject, const std::string& schema);
    // Empty unless the subject has a schema with this ID.
    [[nodiscard]] std::optional<std::string> find(const std::string& subject, std::int32_t id)
        const;
    // Serves HTTP until its process ends.
    [[nodiscard]] runtime::Task<void> serve(SimWorld& world);

 private:
    using Path = std::vector<std::string>;
    // The result is null for status 404.
    [[nodiscard]] boost::json::value get(const Path& path) const;
    [[nodiscard]] boost::json::value post(const Path& path, const std::string& schema);
    [[nodiscard]] boost::json::value version_of(const std::string& subject, std::size_t index)
        const;
    [[nodiscard]] std::string respond(const std::string& head, const std::string& body);
    [[nodiscard]] runtime::Task<Status> exchange(runtime::Stream& stream, Instant deadline);

    std::vector<std::string> schemas_;                           // from ID 1 on
    std::map<std::string, std::vector<std::int32_t>> subjects_;  // the IDs from version 1 on
};

}  // namespace sealane::simulation::deployments
