#include "common/schemas/subject_copier.hpp"

#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/schemas/subjects.hpp"

namespace sealane::schemas {
namespace {

using runtime::Task;

constexpr int kDeepestReference = 200;

Error incompatible_version(const Error& error, const Schema& schema, const std::string& subject) {
    return {
        error.code(),
        concat(
            schema.version > 0 ? concat("version ", schema.version) : "a version",
            " of the source's subject ",
            printable(schema.subject),
            " is incompatible with the target's subject ",
            printable(subject),
            " (",
            error.detail(),
            "); relax that subject's compatibility level, or give the topic another name at the "
            "target"
        )
    };
}

}  // namespace

Schema::Role SubjectCopier::role_of(const Schema& schema) const {
    if (schema.role > Schema::kUnstated && schema.role <= Schema::kOfValues)
        return static_cast<Schema::Role>(schema.role);
    if (schema.subject == topic_subject(names_.source_topic, true)) return Schema::kOfKeys;
    if (schema.subject == topic_subject(names_.source_topic, false)) return Schema::kOfValues;
    return Schema::kReference;
}

void SubjectCopier::remember(const Schema& schema) {
    // Only a reference has the subject under which it is referred to.
    if (role_of(schema) == Schema::kReference) remembered_[schema.id] = schema;
    // Version 0.4.0 sends each schema once, even if a later one refers to it.
    if (schema.role == Schema::kUnstated) remembered_.try_emplace(schema.id, schema);
}

// A source cannot choose the subject of another topic.
std::string SubjectCopier::target_subject(const Schema& schema) const {
    if (role_of(schema) == Schema::kReference) return names_.prefix + schema.subject;
    if (is_record_name(schema, schema.subject)) return schema.subject;
    const std::string start = names_.source_topic + "-";
    if (schema.subject.starts_with(start)) {
        const std::string name = schema.subject.substr(start.size());
        if (is_record_name(schema, name)) return names_.target_topic + "-" + name;
    }
    return topic_subject(names_.target_topic, role_of(schema) == Schema::kOfKeys);
}

Task<Result<Registration>> SubjectCopier::apply(
    Action action, Schema schema, std::string subject, int depth
) {
    if (depth > kDeepestReference)
        co_return fail(ErrorCode::kOutOfBounds, "the schema's references form a cycle");
    for (const Schema::Reference& reference : schema.references) {
        const auto other = remembered_.find(reference.id);
        if (references_.contains(reference.id) || other == remembered_.end()) continue;
        SEALANE_CO_TRY(
            Registration done,
            co_await apply(action, other->second, names_.prefix + other->second.subject, depth + 1)
        );
        references_.emplace(reference.id, std::move(done));
    }
    if (action == Action::kFind) co_return co_await registry_->find(schema, subject, references_);
    auto added = co_await registry_->add(schema, subject, references_);
    if (!added && added.error().code() == ErrorCode::kAlreadyExists)
        co_return fail(incompatible_version(added.error(), schema, subject));
    co_return added;
}

Task<Result<Registration>> SubjectCopier::add_in_order(Schema schema, std::vector<Schema> earlier) {
    const std::string subject = target_subject(schema);
    auto found = co_await apply(Action::kFind, schema, subject);
    if (found || found.error().code() != ErrorCode::kNotFound) co_return found;
    for (const Schema& version : earlier) {
        // A version that the registry refuses stops the topic only once a record uses it.
        auto added = co_await apply(Action::kAdd, version, subject);
        if (!added && added.error().code() == ErrorCode::kNetworkException) co_return added;
    }
    co_return co_await apply(Action::kAdd, schema, subject);
}

Task<Result<SchemaId>> SubjectCopier::copy(Schema schema, std::vector<Schema> earlier) {
    const auto added = co_await add_in_order(schema, std::move(earlier));
    if (added) co_return added->id;
    // The link continues with a schema that version 0.4.0 has registered.
    const std::string prefixed =
        names_.prefix + topic_subject(names_.source_topic, role_of(schema) == Schema::kOfKeys);
    const auto before = co_await apply(Action::kFind, schema, prefixed);
    if (!before) co_return fail(added.error());
    co_return before->id;
}

Task<Status> SubjectCopier::add_topic_subjects(SchemaId target_id) {
    SEALANE_CO_TRY(const auto subjects, co_await registry_->subjects_of(target_id));
    const auto has = [&subjects](const std::string& subject) {
        return std::ranges::count(subjects, subject, &Registration::subject) > 0;
    };
    for (const bool is_key : {true, false}) {
        const std::string subject = topic_subject(names_.target_topic, is_key);
        if (has(subject) || !has(names_.prefix + topic_subject(names_.source_topic, is_key)))
            continue;
        SEALANE_CO_TRY(const auto all, co_await registry_->fetch(target_id));
        Registrations known;
        for (const Schema& one : all) known[one.id] = {one.id, one.subject, one.version};
        const auto added = co_await registry_->add(all.back(), subject, known);
        if (!added && added.error().code() != ErrorCode::kAlreadyExists)
            co_return fail(added.error());
    }
    co_return Status{};
}

}  // namespace sealane::schemas
