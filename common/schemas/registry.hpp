#pragma once
// Registry: a client of Confluent's Schema Registry API, for one task at a time.

#include "common/client/sasl.hpp"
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

using Registrations = std::map<SchemaId, Registration>;

// By subject and version.
using SubjectVersions = std::map<std::pair<std::string, std::int32_t>, SubjectVersion>;
inline constexpr std::size_t kLargestRegistryBytes = 256U << 20U;  // that a link imports
[[nodiscard]] bool has_subject(const SubjectVersions& all, const std::string& subject);
[[nodiscard]] bool has_same_text(const SubjectVersion& one, const SubjectVersion& other);

// A source's registry may be replaced or restored, so a schema is read again if a record uses it
// after this long. That makes at most 10 lookups a second.
[[nodiscard]] inline Duration recheck_interval(std::int64_t schemas_in_use) {
    return std::max<Duration>(1s, 100ms * schemas_in_use);
}

class Registry {
 public:
    Registry(runtime::World& world, config::RegistryAccess access);

    // The schemas that `id` refers to, each after its own references, and then itself without a
    // subject. kNotFound: the registry lacks one of them.
    [[nodiscard]] runtime::Task<Result<std::vector<Schema>>> fetch(SchemaId id);
    // The same for a version of a subject.
    [[nodiscard]] runtime::Task<Result<std::vector<Schema>>> fetch_version(
        std::string subject, std::int32_t version
    );
    // kNotFound: the registry does not know the GUID, or has no GUIDs at all.
    [[nodiscard]] runtime::Task<Result<SchemaId>> id_of(Uuid guid);
    // As fetch(), also for a GUID.
    [[nodiscard]] runtime::Task<Result<std::vector<Schema>>> resolve(WireId id);
    // Includes versions that are deleted, but not for good. Empty if the ID is not known.
    [[nodiscard]] runtime::Task<Result<std::vector<Registration>>> subjects_of(SchemaId id);
    // In ascending order. Empty if the subject is not known.
    [[nodiscard]] runtime::Task<Result<std::vector<std::int32_t>>> versions_of(std::string subject);
    // Looks a schema of another registry up. `known` has its references, by their IDs there.
    // kNotFound: the subject does not have it.
    [[nodiscard]] runtime::Task<Result<Registration>> find(
        const Schema& schema, std::string subject, const Registrations& known
    );
    // Registers it. kAlreadyExists: the subject's compatibility level refuses it.
    [[nodiscard]] runtime::Task<Result<Registration>> add(
        const Schema& schema, std::string subject, const Registrations& known
    );

    // These are in registry_import.cpp. The first one includes soft-deleted versions.
    [[nodiscard]] runtime::Task<Result<SubjectVersions>> all_versions();
    [[nodiscard]] runtime::Task<Result<std::string>> mode();
    [[nodiscard]] runtime::Task<Result<bool>> is_importing();
    // Sets the mode of the whole registry to IMPORT or READWRITE. It keeps all schemas.
    [[nodiscard]] runtime::Task<Status> set_importing(bool is_importing);
    [[nodiscard]] runtime::Task<Status> import_version(SubjectVersion one);
    [[nodiscard]] runtime::Task<Status> soft_delete(SubjectVersion one);
    [[nodiscard]] runtime::Task<Result<CompatibilityLevel>> level_of(std::string subject);
    // Writes only if the registry has another level.
    [[nodiscard]] runtime::Task<Status> import_level(CompatibilityLevel wanted);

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
        std::string method,
        std::string path,
        std::string body = {},
        std::uint64_t largest_response = 2U << 20U
    );
    [[nodiscard]] runtime::Task<Result<SubjectVersions>> list_versions(bool with_deleted);
    [[nodiscard]] runtime::Task<Status> add_login(runtime::HttpHeaders& headers);
    // Tries each instance of the registry, beginning with the one that responded last.
    [[nodiscard]] runtime::Task<Result<runtime::HttpReply>> send(
        runtime::HttpCall request, std::string path
    );
    [[nodiscard]] const std::string& url() const {
        return instance_ == 0 ? access_.url : access_.other_urls[instance_ - 1];
    }

    runtime::World& world_;
    config::RegistryAccess access_;
    std::unique_ptr<runtime::HttpClient> http_;
    std::shared_ptr<client::TokenSource> tokens_;  // null without OAuth
    std::size_t instance_ = 0;
    // Calls fail at once until then, so that many partitions do not each wait for a timeout.
    Instant down_until_;
    std::optional<Error> outage_;
};

}  // namespace sealane::schemas
