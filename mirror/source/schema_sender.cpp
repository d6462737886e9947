#include "mirror/source/schema_sender.hpp"

#include "common/base/text.hpp"

namespace sealane::mirror {

runtime::Task<Status> SchemaSender::refresh(schemas::SchemaId id) {
    const auto cached = fetched_.find(id);
    if (cached != fetched_.end() && context_.world.now() < cached->second.next_check)
        co_return Status{};
    auto found = co_await registry_.fetch(id);
    if (!found && found.error().code() == ErrorCode::kNotFound) {
        // Producers also keep using a schema that the registry has lost.
        if (cached != fetched_.end()) {
            found = cached->second.all;
        } else if (std::ranges::count(context_.half.schemas.deleted_ids, id) > 0) {
            found = std::vector<schemas::Schema>(1);
            found->front().id = id;
        }
    }
    if (!found) co_return fail(found.error());
    for (schemas::Schema schema : *found) {
        schema.subject.clear();
        if (seen_.try_emplace(schema.id, schema).first->second == schema) continue;
        context_.world.log("mirror.schemas")
            .warning(
                "the source's registry has another schema under this ID now, reconnecting",
                {{"link", context_.half.link}, {"id", schema.id}}
            );
        is_outdated_ = true;
        co_return fail(Error::stopped());
    }
    fetched_[id] = {
        *std::move(found), context_.world.now() + schemas::recheck_interval(std::ssize(seen_))
    };
    co_return Status{};
}

runtime::Task<Result<std::vector<schemas::Schema>>> SchemaSender::new_schemas(
    std::string topic, kafka::RecordBatch batch, Offset from, std::set<schemas::SchemaId>& sent
) {
    SEALANE_CO_TRY(
        const auto ids, schemas::ids_in(batch, context_.half.schemas.framing_of(topic), from)
    );
    for (const auto& [id, use] : ids) {
        const Status found = co_await refresh(id);
        if (!found)
            co_return fail(
                found.error().code(),
                concat(
                    "cannot read schema ",
                    id,
                    " of offset ",
                    use.offset.value,
                    ": ",
                    found.error().detail(),
                    "; the partition continues once the registry of ",
                    context_.half.cluster,
                    " returns it",
                    found.error().code() == ErrorCode::kNotFound
                        ? ", or the link lists the ID under schemas.deleted_ids"
                        : ""
                )
            );
    }
    std::vector<schemas::Schema> unsent;
    for (const auto& [id, use] : ids) {
        for (const schemas::Schema& schema : fetched_.at(id).all) {
            if (!sent.insert(schema.id).second) continue;
            unsent.push_back(schema);
            if (schema.subject.empty())
                unsent.back().subject = topic + (use.is_key ? "-key" : "-value");
        }
    }
    co_return unsent;
}

}  // namespace sealane::mirror
