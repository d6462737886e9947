#pragma once
// SubjectCopier: registers the schemas of one source topic at the target's registry. The topic's
// subjects follow its name at the target, and subjects that are named after records keep their
// names. References get a prefix, because two sites may have different files of one name. It never
// changes a setting of the registry.

#include "common/schemas/registry.hpp"

namespace sealane::schemas {

class SubjectCopier {
 public:
    struct Names {
        std::string source_topic;
        std::string target_topic;
        std::string prefix;
    };
    SubjectCopier(Registry& registry, Names names)
        : registry_(&registry), names_(std::move(names)) {}

    // The role of a schema, also if the source side has stated none.
    [[nodiscard]] Schema::Role role_of(const Schema& schema) const;
    // Keeps a schema that later ones may refer to.
    void remember(const Schema& schema);
    // Registers a schema of keys or values, after the `earlier` versions of its subject, so that
    // none of those becomes the latest afterwards. Returns its ID at the target. A source of
    // version 0.4.0 does not send a reference again when records use it, so copy those too.
    [[nodiscard]] runtime::Task<Result<SchemaId>> copy(Schema schema, std::vector<Schema> earlier);
    // Version 0.4.0 registered every schema under a prefixed subject. This adds such a schema of
    // the target's registry to the topic's subject, if its compatibility level allows that.
    [[nodiscard]] runtime::Task<Status> add_topic_subjects(SchemaId target_id);

 private:
    enum class Action : std::uint8_t { kFind, kAdd };
    // Finds or adds the references, and then the schema.
    [[nodiscard]] runtime::Task<Result<Registration>> apply(
        Action action, Schema schema, std::string subject, int depth = 0
    );
    [[nodiscard]] runtime::Task<Result<Registration>> add_in_order(
        Schema schema, std::vector<Schema> earlier
    );
    [[nodiscard]] std::string target_subject(const Schema& schema) const;

    Registry* registry_;
    Names names_;
    // Both go by the source's IDs.
    std::map<SchemaId, Schema> remembered_;
    Registrations references_;
};

}  // namespace sealane::schemas
