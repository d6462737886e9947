#include "common/masking/link_transforms.hpp"

#include "common/base/text.hpp"
#include "common/identity/secret_file.hpp"
#include "common/kafka/records/record_batch_builder.hpp"
#include "common/masking/rule_fields.hpp"

namespace sealane::masking {
namespace {

constexpr std::size_t kHashKeyBytesMin = 32;

}  // namespace

Result<std::string> read_hash_key(const std::string& file) {
    auto key = identity::read_small_file(file, identity::FileSecrecy::kSecret);
    if (!key) return fail(key.error().in("the hash key of the record rules"));
    constexpr std::string_view kBlanks = " \t\r\n";
    key->erase(key->find_last_not_of(kBlanks) + 1);
    key->erase(0, key->find_first_not_of(kBlanks));
    if (key->size() >= kHashKeyBytesMin) return key;
    return fail(
        ErrorCode::kBadConfig,
        concat(
            "the hash key in ",
            file,
            " has fewer than ",
            kHashKeyBytesMin,
            " characters; create one with `openssl rand -hex 32`"
        )
    );
}

LinkTransforms::LinkTransforms(runtime::World& world, Settings settings)
    : world_(world),
      settings_(std::move(settings)),
      registry_lock_(std::make_shared<runtime::TurnLock>(world.waits())) {
    if (settings_.registry && config::needs_registry(settings_.rules))
        registry_.emplace(world, *settings_.registry);
}

void LinkTransforms::stop() {
    if (registry_) registry_->stop();
}

bool LinkTransforms::has_new_hash_key() const {
    return !hash_key_.empty() &&
           read_hash_key(settings_.hash_key_file).value_or(hash_key_) != hash_key_;
}

Result<const RecordTransform*> LinkTransforms::of(const std::string& topic) {
    if (const auto known = by_topic_.find(topic); known != by_topic_.end())
        return known->second.get();
    const config::RecordRules rules = config::rules_of_topic(settings_.rules, topic);
    if (rules.empty()) return nullptr;
    if (config::needs_registry(rules) && !registry_)
        return fail(ErrorCode::kBadConfig, "Avro and Protobuf need the source's schema registry");
    if (config::reduces_schemas(rules) &&
        std::ranges::count_if(rules, &config::RecordRule::masks) > 1)
        return fail(
            ErrorCode::kBadConfig,
            "two record rules mask the topic, and one reduces its schema; merge them"
        );
    if (config::needs_hash_key(rules) && hash_key_.empty()) {
        SEALANE_TRY(hash_key_, read_hash_key(settings_.hash_key_file));
    }
    return by_topic_.emplace(topic, std::make_unique<RecordTransform>(rules, hash_key_, schemas_))
        .first->second.get();
}

runtime::Task<Status> LinkTransforms::fetch_schema(schemas::WireId id) {
    const auto lock = registry_lock_;
    const auto turn = co_await lock->take();
    if (schemas_.contains(id)) co_return Status{};
    const auto fetched = co_await registry_->resolve(id);
    auto earlier = expired_.extract(id);
    const bool is_unknown = !fetched && fetched.error().code() == ErrorCode::kNotFound;
    if (fetched) {
        schemas_.emplace(id, parse_fetched_schema(*fetched));
    } else if (earlier) {
        schemas_.insert(std::move(earlier));
    } else if (is_unknown && id.id == 0) {
        // The list of deleted IDs takes no GUIDs, so the operator must be able to skip the record.
        schemas_.emplace(id, fail(ErrorCode::kMalformed, "the registry lacks its schema's GUID"));
    } else if (is_unknown && std::ranges::count(settings_.deleted_ids, id.id) > 0) {
        schemas_.emplace(id, fail(ErrorCode::kMalformed, "its schema was deleted"));
    } else {
        co_return fail(
            ErrorCode::kBusy,
            concat(
                "the record rules need schema ",
                schemas::wire_id_text(id),
                " from the source's registry: ",
                fetched.error().detail(),
                is_unknown ? "; restore it, or list the ID under the link's schemas.deleted_ids"
                           : ""
            )
        );
    }
    next_expiry_ = world_.now() + schemas::recheck_interval(std::ssize(schemas_));
    co_return Status{};
}

runtime::Task<Result<TransformedBatch>> LinkTransforms::apply(
    const RecordTransform& transform, kafka::RecordBatch batch, Offset from
) {
    if (!schemas_.empty() && world_.now() >= next_expiry_) expired_.merge(schemas_);
    while (true) {
        auto result = transform.apply(batch, from);
        if (!result || !result->missing_schema) co_return result;
        SEALANE_CO_CHECK(co_await fetch_schema(*result->missing_schema));
    }
}

runtime::Task<Result<TransformedBatch>> LinkTransforms::apply_to_record(
    const RecordTransform& transform, kafka::Record record
) {
    kafka::RecordBatchBuilder builder({.base_offset = record.offset});
    (void)builder.add(record);  // a builder always takes its first record
    SEALANE_CO_TRY(auto batch, std::move(builder).build());
    co_return co_await apply(transform, std::move(batch), record.offset);
}

}  // namespace sealane::masking
