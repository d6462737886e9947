#include "common/schemas/registry.hpp"

#include "common/base/base64.hpp"
#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/config/scalar.hpp"
#include "common/login/managed_login.hpp"
#include "common/schemas/schema_ids.hpp"
#include "common/store/web_formats.hpp"

#include <boost/json/serialize.hpp>

namespace sealane::schemas {
namespace {

using runtime::Task;
using store::json_text;

constexpr Duration kRegistryTimeout = 10s;
constexpr std::size_t kMostReferences = 200;  // of one schema, direct and indirect

Result<std::int32_t> positive_number(const boost::json::value& response, const std::string& name) {
    const auto number = config::parse_int(json_text(response, "/" + name));
    if (number && *number > 0 && *number <= INT32_MAX) return static_cast<std::int32_t>(*number);
    return fail(ErrorCode::kMalformed, "the schema registry's response has no valid " + name);
}

Result<std::string> request_body(const Schema& schema, const Registrations& known) {
    boost::json::array references;
    for (const Schema::Reference& reference : schema.references) {
        const auto found = known.find(reference.id);
        if (found == known.end())
            return fail(
                ErrorCode::kMalformed, concat("its reference ", reference.id, " is not known")
            );
        references.push_back(boost::json::object{
            {"name", reference.name},
            {"subject", found->second.subject},
            {"version", found->second.version}
        });
    }
    boost::json::object body{
        {"schema", schema.text}, {"schemaType", schema.type}, {"references", std::move(references)}
    };
    const boost::json::value contract = store::parse_json(schema.contract);
    for (const char* const key : {"metadata", "ruleSet"})
        if (contract.is_object() && contract.get_object().contains(key))
            body[key] = contract.at(key);
    return boost::json::serialize(body);
}

// The metadata and rules of a schema for another registry. That one numbers the versions itself,
// and must not get the properties that are marked as sensitive.
std::string portable_contract(const boost::json::object& response) {
    boost::json::object contract;
    for (const char* const key : {"metadata", "ruleSet"})
        if (const auto* const part = response.if_contains(key);
            part != nullptr && part->is_object())
            contract[key] = *part;
    if (auto* const found = contract.if_contains("metadata")) {
        boost::json::object& metadata = found->get_object();
        auto* const properties = metadata.if_contains("properties");
        if (properties != nullptr && properties->is_object()) {
            for (const boost::json::value& name : store::json_items(*found, "/sensitive"))
                if (name.is_string()) properties->get_object().erase(name.get_string());
            properties->get_object().erase("confluent:version");
            if (properties->get_object().empty()) metadata.erase("properties");
        }
        metadata.erase("sensitive");
        if (metadata.empty()) contract.erase("metadata");
    }
    return contract.empty() ? "" : boost::json::serialize(contract);
}

// kNetworkException stands for every failure that a retry may overcome.
ErrorCode code_of_status(int status) {
    if (status == 404) return ErrorCode::kNotFound;
    if (status == 409) return ErrorCode::kAlreadyExists;
    const bool is_transient = status == 401 || status == 429 || (status >= 500 && status != 501);
    return is_transient ? ErrorCode::kNetworkException : ErrorCode::kInvalidRequest;
}

// Status 404 stands for an empty list.
Result<boost::json::array> list_in(const Result<BufferSlice>& body) {
    if (!body && body.error().code() == ErrorCode::kNotFound) return boost::json::array();
    if (!body) return fail(body.error());
    const boost::json::value response = store::parse_json(body->text());
    if (response.is_array()) return response.get_array();
    return fail(ErrorCode::kMalformed, "the schema registry's response is not a list");
}

}  // namespace

Registry::Registry(runtime::World& world, config::RegistryAccess access)
    : world_(world), access_(std::move(access)), http_(runtime::open_http_client(world)) {
    client::SaslOptions client;
    client.secret_file = access_.secret_file;
    tokens_ = login::with_tokens(std::move(client), access_.tokens).tokens;
}

Task<Status> Registry::add_login(runtime::HttpHeaders& headers) {
    if (tokens_) {
        SEALANE_CO_TRY(const std::string token, co_await tokens_->token(world_));
        headers["authorization"] = "Bearer " + token;
        // Confluent Cloud expects the SASL extensions of its brokers in these headers.
        for (const auto& [name, value] : access_.tokens.extensions)
            headers[name == "logicalCluster" ? "target-sr-cluster" : "confluent-identity-pool-id"] =
                value;
    } else if (!access_.user.empty()) {
        const auto secret = client::read_secret(access_.secret_file);
        if (!secret) co_return fail(ErrorCode::kBadConfig, secret.error().detail());
        headers["authorization"] = "Basic " + base64(access_.user + ":" + *secret);
    }
    co_return Status{};
}

Task<Result<runtime::HttpReply>> Registry::send(runtime::HttpCall request, std::string path) {
    for (std::size_t others = access_.other_urls.size();; --others) {
        request.url = url() + path;
        request.deadline = world_.now() + kRegistryTimeout;
        auto reply = co_await http_->send(request);
        if ((reply && reply->status < 500) || others == 0) co_return reply;
        instance_ = (instance_ + 1) % (access_.other_urls.size() + 1);
    }
}

Task<Result<BufferSlice>> Registry::call(
    std::string method, std::string path, std::string body, std::uint64_t largest_response
) {
    const Instant began = world_.now();
    if (outage_ && began < down_until_) co_return fail(*outage_);
    runtime::HttpCall request{
        .method = method,
        .url = {},
        .headers = {{"accept", "application/vnd.schemaregistry.v1+json, application/json"}},
        .body = BufferSlice::copy_of(body),
        .body_limit = largest_response,
        .ca_file = access_.ca_file,
        .certificate_file = access_.certificate_file,
        .key_file = access_.key_file
    };
    if (!body.empty()) request.headers["content-type"] = "application/vnd.schemaregistry.v1+json";
    SEALANE_CO_CHECK(co_await add_login(request.headers));
    const auto reply = co_await send(std::move(request), path);
    const std::string what = concat(method, " ", url(), path);
    if (!reply) {
        outage_ = Error(ErrorCode::kNetworkException, concat(what, ": ", reply.error().detail()));
        down_until_ = world_.now() + 3 * (world_.now() - began);
        co_return fail(*outage_);
    }
    if (reply->status == 401 && tokens_) tokens_->on_refused();
    if (reply->status == 200) co_return reply->body;
    const std::string message =
        json_text(store::parse_json(reply->body.text()), "/message").substr(0, 300);
    co_return fail(
        code_of_status(reply->status),
        concat(what, ": HTTP ", reply->status, message.empty() ? "" : ", ", printable(message))
    );
}

Task<Result<SchemaId>> Registry::fetch_into(Fetch& all, std::string path, Schema schema) {
    const auto [entry, is_new] = all.by_path.try_emplace(path, 0);
    if (entry->second != 0) co_return entry->second;
    if (!is_new || all.by_path.size() > kMostReferences + 1)
        co_return fail(
            ErrorCode::kOutOfBounds,
            concat("the schema's references form a cycle, or are more than ", kMostReferences)
        );
    SEALANE_CO_TRY(const BufferSlice body, co_await call("GET", path));
    const boost::json::value response = store::parse_json(body.text());
    schema.text = json_text(response, "/schema");
    if (schema.text.empty())
        co_return fail(
            ErrorCode::kMalformed, concat(url(), path, " is not a schema; check the registry's URL")
        );
    schema.type = json_text(response, "/schemaType");
    if (schema.type.empty()) schema.type = "AVRO";
    schema.guid = parse_guid(json_text(response, "/guid"));
    // Deserializers apply no rules of references, which are the schemas with a subject here.
    if (schema.subject.empty()) schema.contract = portable_contract(response.get_object());
    if (schema.id == 0) {
        SEALANE_CO_TRY(schema.id, positive_number(response, "id"));
    }
    for (const boost::json::value& reference : store::json_items(response, "/references")) {
        Schema other;
        other.subject = json_text(reference, "/subject");
        std::string place = concat(
            "/subjects/",
            store::url_encoded(other.subject),
            "/versions/",
            store::url_encoded(json_text(reference, "/version")),
            "?deleted=true"
        );
        other.version = positive_number(reference, "version").value_or(0);
        SEALANE_CO_TRY(
            const SchemaId id, co_await fetch_into(all, std::move(place), std::move(other))
        );
        schema.references.push_back({json_text(reference, "/name"), id});
    }
    entry->second = schema.id;
    all.schemas.push_back(std::move(schema));
    co_return entry->second;
}

Task<Result<std::vector<Schema>>> Registry::fetch(SchemaId id) {
    Fetch all;
    Schema schema;
    schema.id = id;
    SEALANE_CO_CHECK(co_await fetch_into(all, concat("/schemas/ids/", id), std::move(schema)));
    co_return std::move(all.schemas);
}

Task<Result<std::vector<Schema>>> Registry::fetch_version(
    std::string subject, std::int32_t version
) {
    Fetch all;
    SEALANE_CO_CHECK(co_await fetch_into(
        all, concat("/subjects/", store::url_encoded(subject), "/versions/", version), Schema()
    ));
    co_return std::move(all.schemas);
}

Task<Result<SchemaId>> Registry::id_of(Uuid guid) {
    const std::string path = "/schemas/guids/" + guid_text(guid) + "/ids";
    SEALANE_CO_TRY(const boost::json::array items, list_in(co_await call("GET", path)));
    // Each context of a registry has IDs of its own.
    for (const boost::json::value& item : items)
        if (const std::string context = json_text(item, "/context"); context.size() <= 1)
            co_return positive_number(item, "id");
    co_return fail(ErrorCode::kNotFound, concat("GET ", url(), path, ": the GUID is not known"));
}

Task<Result<std::vector<Schema>>> Registry::resolve(WireId id) {
    if (id.id == 0) {
        SEALANE_CO_TRY(id.id, co_await id_of(id.guid));
    }
    co_return co_await fetch(id.id);
}

Task<Result<std::vector<Registration>>> Registry::subjects_of(SchemaId id) {
    const auto body = co_await call("GET", concat("/schemas/ids/", id, "/versions?deleted=true"));
    SEALANE_CO_TRY(const boost::json::array items, list_in(body));
    std::vector<Registration> all;
    for (const boost::json::value& item : items) {
        SEALANE_CO_TRY(const std::int32_t version, positive_number(item, "version"));
        all.push_back({id, json_text(item, "/subject"), version});
    }
    co_return all;
}

Task<Result<std::vector<std::int32_t>>> Registry::versions_of(std::string subject) {
    const auto body =
        co_await call("GET", "/subjects/" + store::url_encoded(subject) + "/versions");
    SEALANE_CO_TRY(const boost::json::array items, list_in(body));
    std::vector<std::int32_t> versions;
    for (const boost::json::value& item : items)
        if (item.is_int64() && item.get_int64() > 0 && item.get_int64() <= INT32_MAX)
            versions.push_back(static_cast<std::int32_t>(item.get_int64()));
    std::ranges::sort(versions);
    co_return versions;
}

Task<Result<Registration>> Registry::find(
    const Schema& schema, std::string subject, const Registrations& known
) {
    SEALANE_CO_TRY(std::string body, request_body(schema, known));
    SEALANE_CO_TRY(
        const BufferSlice found,
        co_await call("POST", "/subjects/" + store::url_encoded(subject), std::move(body))
    );
    const boost::json::value response = store::parse_json(found.text());
    SEALANE_CO_TRY(const SchemaId id, positive_number(response, "id"));
    SEALANE_CO_TRY(const std::int32_t version, positive_number(response, "version"));
    co_return Registration{id, std::move(subject), version};
}

Task<Result<Registration>> Registry::add(
    const Schema& schema, std::string subject, const Registrations& known
) {
    SEALANE_CO_TRY(std::string body, request_body(schema, known));
    const std::string path = "/subjects/" + store::url_encoded(subject) + "/versions";
    SEALANE_CO_TRY(const BufferSlice added, co_await call("POST", path, std::move(body)));
    SEALANE_CO_TRY(const SchemaId id, positive_number(store::parse_json(added.text()), "id"));
    const auto found = co_await find(schema, subject, known);
    if (found) co_return Registration{id, subject, found->version};
    if (found.error().code() != ErrorCode::kNotFound) co_return fail(found.error());
    // The registry has added its default metadata or rules, and so stores another schema.
    SEALANE_CO_TRY(const auto places, co_await subjects_of(id));
    const auto place = std::ranges::find(places, subject, &Registration::subject);
    if (place == places.end()) co_return fail(found.error());
    co_return *place;
}

}  // namespace sealane::schemas
