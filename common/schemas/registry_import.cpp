// The requests that copy a whole registry with its IDs, version numbers and compatibility levels.

#include "common/base/text.hpp"
#include "common/config/scalar.hpp"
#include "common/schemas/registry.hpp"
#include "common/schemas/schema_ids.hpp"
#include "common/store/web_formats.hpp"

#include <boost/json/serialize.hpp>

namespace sealane::schemas {
namespace {

constexpr std::size_t kVersionsInPage = 500;
constexpr std::uint64_t kLargestPageOfVersions = 32U << 20U;

Result<SubjectVersion> listed_version(const boost::json::value& item) {
    const auto number = [&item](std::string_view pointer) {
        const auto parsed = config::parse_int(store::json_text(item, pointer));
        return parsed && *parsed > 0 && *parsed <= INT32_MAX ? static_cast<std::int32_t>(*parsed)
                                                             : 0;
    };
    SubjectVersion one{store::json_text(item, "/subject"), number("/version"), number("/id")};
    if (one.subject.empty() || one.version == 0 || one.id == 0)
        return fail(
            ErrorCode::kMalformed, "the registry lists a schema without a subject, version or ID"
        );
    boost::json::object request;
    for (const char* const key : {"schema", "schemaType", "references", "metadata", "ruleSet"})
        if (const auto* const part = item.get_object().if_contains(key);
            part != nullptr && !part->is_null())
            request[key] = *part;
    one.request = boost::json::serialize(request);
    one.guid = parse_guid(store::json_text(item, "/guid"));
    return one;
}

std::string config_path(const std::string& subject) {
    return subject.empty() ? "/config" : "/config/" + store::url_encoded(subject);
}

}  // namespace

bool has_subject(const SubjectVersions& all, const std::string& subject) {
    const auto first = all.lower_bound({subject, 0});
    return first != all.end() && first->second.subject == subject;
}

bool has_same_text(const SubjectVersion& one, const SubjectVersion& other) {
    return one.request == other.request ||
           store::json_text(store::parse_json(one.request), "/schema") ==
               store::json_text(store::parse_json(other.request), "/schema");
}

runtime::Task<Result<SubjectVersions>> Registry::list_versions(bool with_deleted) {
    SubjectVersions all;
    std::size_t bytes = 0;
    for (std::size_t offset = 0;;) {
        const std::string path = concat(
            "/schemas?deleted=",
            with_deleted ? "true" : "false",
            "&offset=",
            offset,
            "&limit=",
            kVersionsInPage
        );
        SEALANE_CO_TRY(
            const BufferSlice body, co_await call("GET", path, "", kLargestPageOfVersions)
        );
        bytes += body.size();
        if (bytes > kLargestRegistryBytes)
            co_return fail(
                ErrorCode::kOutOfBounds, "the registry has more than 256 MiB of schemas"
            );
        const boost::json::value page = store::parse_json(body.text());
        if (!page.is_array())
            co_return fail(ErrorCode::kMalformed, concat(url(), path, " is not a list of schemas"));
        const std::size_t before = all.size();
        for (const boost::json::value& item : page.get_array()) {
            SEALANE_CO_TRY(SubjectVersion one, listed_version(item));
            std::pair key(one.subject, one.version);
            all.insert_or_assign(std::move(key), std::move(one));
        }
        // A registry may have a lower limit, and Karapace ignores the offset.
        if (all.size() == before) co_return all;
        offset += page.get_array().size();
    }
}

runtime::Task<Result<SubjectVersions>> Registry::all_versions() {
    SEALANE_CO_TRY(SubjectVersions all, co_await list_versions(true));
    SEALANE_CO_TRY(SubjectVersions live, co_await list_versions(false));
    for (auto& [key, one] : all) one.is_deleted = true;
    live.merge(all);
    co_return live;
}

runtime::Task<Result<std::string>> Registry::mode() {
    SEALANE_CO_TRY(const BufferSlice body, co_await call("GET", "/mode"));
    co_return store::json_text(store::parse_json(body.text()), "/mode");
}

runtime::Task<Result<bool>> Registry::is_importing() {
    SEALANE_CO_TRY(const std::string name, co_await mode());
    co_return name == "IMPORT";
}

runtime::Task<Status> Registry::set_importing(bool is_importing) {
    // Without `force`, a registry that has subjects refuses the mode, and any other one discards
    // its soft-deleted versions.
    const std::string path = is_importing ? "/mode?force=true" : "/mode";
    const std::string body = is_importing ? R"({"mode":"IMPORT"})" : R"({"mode":"READWRITE"})";
    SEALANE_CO_CHECK(co_await call("PUT", path, body));
    co_return Status{};
}

runtime::Task<Status> Registry::import_version(SubjectVersion one) {
    boost::json::value request = store::parse_json(one.request);
    if (!request.is_object()) co_return fail(ErrorCode::kMalformed, "the schema is not valid JSON");
    request.get_object()["id"] = one.id;
    request.get_object()["version"] = one.version;
    const std::string path = "/subjects/" + store::url_encoded(one.subject) + "/versions";
    SEALANE_CO_TRY(
        const BufferSlice body, co_await call("POST", path, boost::json::serialize(request))
    );
    const auto id = config::parse_int(store::json_text(store::parse_json(body.text()), "/id"));
    if (id && *id == one.id) co_return Status{};
    co_return fail(ErrorCode::kInvalidRequest, "the registry has given the schema another ID");
}

runtime::Task<Status> Registry::soft_delete(SubjectVersion one) {
    const std::string path =
        concat("/subjects/", store::url_encoded(one.subject), "/versions/", one.version);
    const auto deleted = co_await call("DELETE", path);
    if (!deleted && deleted.error().code() != ErrorCode::kNotFound) co_return fail(deleted.error());
    co_return Status{};
}

runtime::Task<Result<CompatibilityLevel>> Registry::level_of(std::string subject) {
    const auto body = co_await call("GET", config_path(subject));
    if (!body && (subject.empty() || body.error().code() != ErrorCode::kNotFound))
        co_return fail(body.error());
    CompatibilityLevel found{std::move(subject), ""};
    if (body)
        found.level = store::json_text(store::parse_json(body->text()), "/compatibilityLevel");
    co_return found;
}

runtime::Task<Status> Registry::import_level(CompatibilityLevel wanted) {
    SEALANE_CO_TRY(const CompatibilityLevel present, co_await level_of(wanted.subject));
    if (present == wanted) co_return Status{};
    const std::string path = config_path(wanted.subject);
    if (wanted.level.empty()) {
        SEALANE_CO_CHECK(co_await call("DELETE", path));
    } else {
        const boost::json::object body{{"compatibility", wanted.level}};
        SEALANE_CO_CHECK(co_await call("PUT", path, boost::json::serialize(body)));
    }
    co_return Status{};
}

}  // namespace sealane::schemas
