#include "topology/verify/schema_comparison.hpp"

#include "common/link/copy_notes.hpp"
#include "common/store/web_formats.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

constexpr const char* kUnknownAtTarget = "unknown at the target";

}  // namespace

Result<std::unique_ptr<SchemaComparison>> SchemaComparison::open(
    runtime::World& world, const Topology& topology, const Link& link
) {
    if (link.schemas.empty()) return nullptr;
    const Cluster* const source = topology.find_cluster(link.from.value);
    const Cluster* const target = topology.find_cluster(link.to.value);
    if (source == nullptr || target == nullptr || !source->schema_registry ||
        !target->schema_registry)
        return fail(
            ErrorCode::kBadConfig,
            "link " + link.name.value +
                " translates schema IDs, so both clusters need schema_registry"
        );
    return std::make_unique<SchemaComparison>(
        world, *source->schema_registry, *target->schema_registry
    );
}

runtime::Task<Status> SchemaComparison::learn_deleted(
    client::ClusterClient& target, std::string link, Instant deadline
) {
    SEALANE_CO_TRY(
        const auto notes, co_await client::read_copy_notes(target, std::move(link), deadline)
    );
    for (const auto& [topic, copy] : notes) {
        for (const auto& [id, used] : copy.ids) {
            SEALANE_CO_CHECK(co_await learn(source_, id));
            if (source_.numbers.at(id) > 0 || used.latest < 0) continue;
            SEALANE_CO_CHECK(co_await learn(target_, used.latest));
            const schemas::SchemaId number = target_.numbers.at(used.latest);
            if (number != number_of(kUnknownAtTarget))
                source_.numbers[id] = deleted_.emplace(number, -id).first->second;
        }
    }
    co_return Status{};
}

void SchemaComparison::prepare(ComparedSides& sides, config::SchemaFraming framing) {
    if (!framing.has_ids()) return;
    framing.copies_unframed = true;  // such records are compared as they are
    sides.source_filter = [this, framing](kafka::RecordBatch batch) {
        return renumber(source_, framing, std::move(batch));
    };
    sides.target_filter = [this, framing](kafka::RecordBatch batch) {
        return renumber(target_, framing, std::move(batch));
    };
}

runtime::Task<Result<kafka::RecordBatch>> SchemaComparison::renumber(
    Side& side, config::SchemaFraming framing, kafka::RecordBatch batch
) {
    const auto apply = [&] {
        if (deleted_.empty())
            return schemas::with_ids(batch, framing, side.numbers, kafka::Codec::kNone);
        schemas::IdMap numbers = side.numbers;
        for (auto& [id, number] : numbers)
            if (deleted_.contains(number)) number = deleted_.at(number);
        return schemas::with_ids(batch, framing, numbers, kafka::Codec::kNone);
    };
    auto renumbered = apply();
    if (renumbered || renumbered.error().code() != ErrorCode::kNotFound) co_return renumbered;
    SEALANE_CO_TRY(const auto ids, schemas::ids_in(batch, framing, batch->base_offset()));
    for (const auto& [id, use] : ids) SEALANE_CO_CHECK(co_await learn(side, id));
    co_return apply();
}

runtime::Task<Status> SchemaComparison::learn(Side& side, schemas::SchemaId id) {
    const auto lock = lock_;
    const auto turn = co_await lock->take();
    if (side.numbers.contains(id)) co_return Status{};
    const auto fetched = co_await side.registry.fetch(id);
    if (!fetched) {
        if (fetched.error().code() != ErrorCode::kNotFound) co_return fail(fetched.error());
        // The link negates the ID of a deleted schema, and never writes one that the target lacks.
        side.numbers[id] = &side == &source_ ? -id : number_of(kUnknownAtTarget);
        co_return Status{};
    }
    for (const schemas::Schema& schema : *fetched) {
        // Registries differ in blanks and in the order of JSON keys.
        boost::json::value text = store::parse_json(schema.text);
        if (!text.is_structured()) text = schema.text;
        boost::json::object references;
        for (const auto& reference : schema.references)
            references[reference.name] = side.numbers.at(reference.id);
        side.numbers.emplace(
            schema.id,
            number_of(boost::json::object{
                {"type", schema.type},
                {"text", std::move(text)},
                {"references", std::move(references)}
            })
        );
    }
    co_return Status{};
}

schemas::SchemaId SchemaComparison::number_of(boost::json::value content) {
    const auto index = std::ranges::find(contents_, content) - contents_.begin();
    if (index == std::ssize(contents_)) contents_.push_back(std::move(content));
    return static_cast<schemas::SchemaId>(index + 1);
}

}  // namespace sealane::topology
