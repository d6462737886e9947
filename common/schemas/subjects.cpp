#include "common/schemas/subjects.hpp"

#include "common/base/text.hpp"
#include "common/store/web_formats.hpp"

namespace sealane::schemas {
namespace {

// Whether the Protobuf text has the keyword and the name, followed by one of `ends`.
bool declares(std::string_view text, const std::string& declaration, std::string_view ends) {
    return std::ranges::any_of(ends, [&](char end) { return text.contains(declaration + end); });
}

// It prefers TopicNameStrategy to TopicRecordNameStrategy, and that to RecordNameStrategy. Returns
// null if no subject fits.
const Registration* fitting_subject(
    const std::vector<Registration>& all,
    const Schema& schema,
    const std::string& topic,
    bool is_key
) {
    const auto own = std::ranges::find(all, topic_subject(topic, is_key), &Registration::subject);
    if (own != all.end()) return &*own;
    for (const std::string& prefix : {topic + "-", std::string()})
        for (const Registration& one : all)
            if (one.subject.starts_with(prefix) &&
                is_record_name(schema, std::string_view(one.subject).substr(prefix.size())))
                return &one;
    return nullptr;
}

}  // namespace

bool is_record_name(const Schema& schema, std::string_view name) {
    if (name.empty() || name.ends_with("-key") || name.ends_with("-value")) return false;
    if (schema.type == "PROTOBUF") {
        const std::size_t dot = name.rfind('.');
        const bool has_package = dot != std::string_view::npos;
        return declares(schema.text, concat("message ", name.substr(dot + 1)), " {\n") &&
               (!has_package ||
                declares(schema.text, concat("package ", name.substr(0, name.find('.'))), ".; "));
    }
    const boost::json::value parsed = store::parse_json(schema.text);
    if (schema.type == "JSON") return name == store::json_text(parsed, "/title");
    const std::string own = store::json_text(parsed, "/name");
    const std::string space = store::json_text(parsed, "/namespace");
    return name == (space.empty() || own.contains('.') ? own : space + "." + own);
}

runtime::Task<Result<Identified>> identify(
    Registry& registry, std::string topic, SchemaId id, IdUse use
) {
    using enum Identified::Evidence;
    Identified found;
    auto fetched = co_await registry.fetch(id);
    if (!fetched && fetched.error().code() != ErrorCode::kNotFound) co_return fail(fetched.error());
    const std::string own = topic_subject(topic, use.is_key);
    if (fetched) {
        found.schemas = *std::move(fetched);
        Schema& schema = found.schemas.back();
        SEALANE_CO_TRY(const auto subjects, co_await registry.subjects_of(id));
        if (!use.may_be_number) found.evidence = kDoubtful;
        if (const auto* const fitting = fitting_subject(subjects, schema, topic, use.is_key)) {
            schema.subject = fitting->subject;
            schema.version = fitting->version;
            found.evidence = schema.subject == own || !use.may_be_number ? kId : kDoubtful;
        }
    }
    if (found.evidence == kId) co_return found;
    SEALANE_CO_TRY(const auto versions, co_await registry.versions_of(own));
    if (!versions.empty()) found.evidence = kId;
    co_return found;
}

}  // namespace sealane::schemas
