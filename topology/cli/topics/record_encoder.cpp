#include "topology/cli/topics/record_encoder.hpp"

#include "common/base/text.hpp"
#include "common/config/scalar.hpp"
#include "common/config/text_file.hpp"
#include "common/schemas/subjects.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/topics/registry_choice.hpp"
#include "topology/cluster/avro_encoder.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr std::size_t kSchemaFileBytesMax = 1U << 20U;

BufferSlice with_schema_id(schemas::SchemaId id, const std::string& payload) {
    std::string framed(1, '\0');
    for (const unsigned shift : {24U, 16U, 8U, 0U})
        framed += static_cast<char>(static_cast<std::uint32_t>(id) >> shift);
    return BufferSlice::copy_of(framed + payload);
}

Result<RegisteredAvro> read_schema_file(const std::string& file) {
    SEALANE_TRY(std::string text, config::read_text_file(file, kSchemaFileBytesMax));
    auto parsed = schemas::parse_avro_schema({text});
    if (!parsed)
        return fail(
            ErrorCode::kBadConfig, file + " is not an Avro schema: " + parsed.error().detail()
        );
    return RegisteredAvro{0, *std::move(parsed), std::move(text)};
}

Task<Result<schemas::SchemaId>> register_value_schema(
    const CommandContext& context, config::RegistryAccess access, std::string text
) {
    const std::string file = context.invocation.text("schema");
    const std::string subject = schemas::topic_subject(context.invocation.arguments.front(), false);
    schemas::Schema schema;
    schema.type = "AVRO";
    schema.text = std::move(text);
    const schemas::Registrations no_references;
    schemas::Registry registry(context.world, std::move(access));
    const auto added = co_await registry.add(schema, subject, no_references);
    registry.stop();
    if (!added) co_return fail(added.error().in("registering " + file));
    note(concat(file, " is version ", added->version, " of ", subject, ", with ID ", added->id));
    co_return added->id;
}

// `wanted` is an ID, or "topic" for the latest version of `subject`.
Task<Result<std::vector<schemas::Schema>>> fetch_wanted_schema(
    schemas::Registry& registry, std::string wanted, std::string subject
) {
    if (wanted == "topic") {
        SEALANE_CO_TRY(const auto versions, co_await registry.versions_of(subject));
        if (versions.empty())
            co_return fail(ErrorCode::kNotFound, "the schema registry has no subject " + subject);
        co_return co_await registry.fetch_version(subject, versions.back());
    }
    const std::int64_t id = config::parse_int(wanted).value_or(0);
    if (id < 1 || id > INT32_MAX)
        co_return fail(ErrorCode::kBadConfig, "write a schema's ID, or the word topic");
    co_return co_await registry.fetch(static_cast<schemas::SchemaId>(id));
}

Task<Result<std::optional<RegisteredAvro>>> schema_of_part(
    schemas::Registry& registry, const Invocation& invocation, bool is_key
) {
    const std::string subject = schemas::topic_subject(invocation.arguments.front(), is_key);
    if (!is_key && invocation.has("schema")) co_return read_schema_file(invocation.text("schema"));
    const std::string flag = is_key ? "schema-key-id" : "schema-id";
    if (!invocation.has(flag)) co_return std::nullopt;
    const auto found = co_await fetch_wanted_schema(registry, invocation.text(flag), subject);
    if (!found) co_return fail(found.error().in("--" + flag));
    const schemas::Schema& own = found->back();
    if (own.type != "AVRO")
        co_return fail(
            ErrorCode::kUnsupported,
            concat("schema ", own.id, " is ", own.type, ", and this command writes only Avro")
        );
    std::vector<std::string> texts;
    for (const schemas::Schema& schema : *found) texts.push_back(schema.text);
    auto parsed = schemas::parse_avro_schema(texts);
    if (!parsed) co_return fail(parsed.error().in(concat("schema ", own.id, " is invalid")));
    co_return RegisteredAvro{own.id, *std::move(parsed)};
}

Task<Result<RecordEncoder>> read_encoder_schemas(
    schemas::Registry& registry, const Invocation& invocation
) {
    RecordEncoder encoder;
    SEALANE_CO_TRY(encoder.keys, co_await schema_of_part(registry, invocation, true));
    SEALANE_CO_TRY(encoder.values, co_await schema_of_part(registry, invocation, false));
    co_return encoder;
}

}  // namespace

Task<Status> RecordEncoder::encode(const CommandContext& context, kafka::Record& record) {
    for (const bool is_key : {true, false}) {
        std::optional<RegisteredAvro>& format = is_key ? keys : values;
        std::optional<BufferSlice>& part = is_key ? record.key : record.value;
        if (!format || !part) continue;
        const auto payload = avro_from_json(format->schema, part->text());
        if (!payload)
            co_return fail(payload.error().in(
                concat("the ", is_key ? "key" : "value", " does not fit its schema")
            ));
        if (format->unregistered) {
            SEALANE_CO_TRY(
                format->id, co_await register_value_schema(context, registry, *format->unregistered)
            );
            format->unregistered.reset();
        }
        part = with_schema_id(format->id, *payload);
    }
    co_return Status{};
}

Task<Result<RecordEncoder>> open_record_encoder(ClusterSession& session) {
    const Invocation& invocation = session.context.invocation;
    if (invocation.has("schema") && invocation.has("schema-id"))
        co_return fail(ErrorCode::kBadConfig, "choose one of --schema and --schema-id");
    if (!invocation.has("schema") && !invocation.has("schema-id") &&
        !invocation.has("schema-key-id")) {
        if (!invocation.has("registry")) co_return RecordEncoder{};
        co_return fail(
            ErrorCode::kBadConfig, "--registry needs --schema, --schema-id or --schema-key-id"
        );
    }
    SEALANE_CO_TRY(auto access, chosen_registry(session));
    // A misspelt topic must not leave a subject in the registry.
    SEALANE_CO_CHECK(co_await session.cluster.topic(invocation.arguments.front(), session.deadline)
    );
    schemas::Registry registry(session.context.world, access);
    auto encoder = co_await read_encoder_schemas(registry, invocation);
    registry.stop();
    if (encoder) encoder->registry = std::move(access);
    co_return encoder;
}

}  // namespace sealane::topology
