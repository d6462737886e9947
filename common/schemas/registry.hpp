#pragma once
// Registry: a client of Confluent's Schema Registry API, for one task at a time.

#include "common/config/service_access.hpp"
#include "common/runtime/http_client.hpp"
#include "common/runtime/world.hpp"
#include "common/schemas/schema.hpp"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace sealane::schemas {

// A schema under one subject of a registry.
struct Registration {
    SchemaId id = 0;
    std::string subject;
    std::int32_t version = 0;
};

// A registry may be replaced or restored, so each of the schemas in use is read again after this
// long. That makes at most 10 lookups a second.
[[nodiscard]] inline Duration recheck_interval(std::int64_t schemas_in_use) {
    return std::max<Duration>(1s, 100ms * schemas_in_use);
}

class Registry {
 public:
    Registry(runtime::World& world, config::RegistryAccess access)
        : world_(world), access_(std::move(access)), http_(runtime::open_http_client(world)) {}

    // The schemas that `id` refers to, each after its own references, and then itself without a
    // subject. kNotFound: the registry lacks one of them.
    [[nodiscard]] runtime::Task<Result<std::vector<Schema>>> fetch(SchemaId id);
    // Registers a schema of another registry. `known` has its references, by their IDs there.
    [[nodiscard]] runtime::Task<Result<Registration>> add(
        const Schema& schema, std::string subject, const std::map<SchemaId, Registration>& known
    );
    void stop() { http_->stop(); }

 private:
    struct Fetch {
        std::vector<Schema> schemas;
        std::map<std::string, SchemaId> by_path;  // 0: its references are being fetched
    };
    [[nodiscard]] runtime::Task<Result<SchemaId>> fetch_into(
        Fetch& all, std::string path, Schema schema
    );
    // Returns the response's body. kNotFound is status 404, and kAlreadyExists is 409.
    [[nodiscard]] runtime::Task<Result<BufferSlice>> call(
        std::string method, std::string path, std::string body = {}
    );

    runtime::World& world_;
    config::RegistryAccess access_;
    std::unique_ptr<runtime::HttpClient> http_;
    // Calls fail at once until then, so that many partitions do not each wait for a timeout.
    Instant down_until_;
    std::optional<Error> outage_;
};

}  // namespace sealane::schemas
