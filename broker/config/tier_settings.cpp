// Settings of the cluster's tier. All brokers must name the same store.

#include "broker/config/place.hpp"
#include "broker/config/settings.hpp"

namespace sealane::broker {

namespace {

template <auto... Path>
constexpr Place kOfTier = kAt<&BrokerConfig::tier, Path...>;

template <auto... Path>
constexpr Setting tier_store_row(std::string_view name, std::string_view meaning) {
    return {.broker = {{{name}}}, .meaning = meaning, .place = kOfTier<&TierConfig::store, Path...>};
}

using config::StoreAccess;
using config::StoreAuth;

constexpr auto kTierRows = std::to_array<Setting>({
    tier_store_row<&StoreAccess::url>(
        "sealane.tier.url",
        "The tier's store: a bucket with a prefix, or a folder that all brokers share."
    ),
    tier_store_row<&StoreAccess::key_file>(
        "sealane.tier.key.file", "The keys that encrypt the tier's objects."
    ),
    tier_store_row<&StoreAccess::credentials_file>(
        "sealane.tier.credentials.file", "The bucket's credentials."
    ),
    tier_store_row<&StoreAccess::endpoint>("sealane.tier.endpoint", "As a store's endpoint."),
    tier_store_row<&StoreAccess::region>("sealane.tier.region", "As a store's region."),
    tier_store_row<&StoreAccess::addressing>("sealane.tier.addressing", "As a store's addressing."),
    tier_store_row<&StoreAccess::ca_file>(
        "sealane.tier.ca.file", "The authorities of the bucket's certificate."
    ),
    tier_store_row<&StoreAccess::kms_key>("sealane.tier.kms.key", "As a store's kms_key."),
    tier_store_row<&StoreAccess::sse>("sealane.tier.sse", "As a store's sse."),
    tier_store_row<&StoreAccess::storage_class>(
        "sealane.tier.storage.class", "As a store's storage_class."
    ),
    tier_store_row<&StoreAccess::proxy>("sealane.tier.proxy", "As a store's proxy."),
    tier_store_row<&StoreAccess::auth, &StoreAuth::method>(
        "sealane.tier.auth.method", "As a store's auth.method."
    ),
    tier_store_row<&StoreAccess::auth, &StoreAuth::endpoint>(
        "sealane.tier.auth.endpoint", "As a store's auth.endpoint."
    ),
    tier_store_row<&StoreAccess::auth, &StoreAuth::token_file>(
        "sealane.tier.auth.token.file", "As a store's auth.token_file."
    ),
    tier_store_row<&StoreAccess::auth, &StoreAuth::role>(
        "sealane.tier.auth.role", "As a store's auth.role_arn or auth.client_id."
    ),
    tier_store_row<&StoreAccess::auth, &StoreAuth::tenant>(
        "sealane.tier.auth.tenant", "As a store's auth.tenant_id."
    ),
    {.broker = {{{"remote.log.storage.system.enable"}}},
     .type = ConfigType::kBoolean,
     .meaning = "Makes sealane.tier.url required. That setting alone turns the tier on.",
     .place = kOfTier<&TierConfig::is_required>},
    {.broker = {{{"remote.log.manager.task.interval.ms"}}},
     .type = ConfigType::kLong,
     .unit = config::Unit::kMillis,
     .least = 1,
     .meaning = "How often uploads are committed, and local retention is applied.",
     .place = kOfTier<&TierConfig::interval>},
    {.broker = {{{"sealane.tier.delete.delay.ms"}}},
     .type = ConfigType::kLong,
     .unit = config::Unit::kMillis,
     .least = 10'000,
     .meaning = "How long objects stay after their records have expired. An older snapshot of the "
                "brokers' disks may find its tier incomplete.",
     .place = kOfTier<&TierConfig::unnamed_lifetime>},
    {.broker = {{{"sealane.tier.topic.delete.delay.ms"}}},
     .type = ConfigType::kLong,
     .unit = config::Unit::kMillis,
     .least = 10'000,
     .meaning = "How long objects stay after the deletion of their topic.",
     .place = kOfTier<&TierConfig::deleted_lifetime>},
    {.broker = {{{"remote.log.manager.copy.max.bytes.per.second"}}},
     .type = ConfigType::kLong,
     .unit = config::Unit::kBytes,
     .least = 1,
     .dynamic = true,
     .meaning = "Limits this broker's uploads to the tier.",
     .place = kOfTier<&TierConfig::upload_rate>},
    {.broker = {{{"remote.log.manager.fetch.max.bytes.per.second"}}},
     .type = ConfigType::kLong,
     .unit = config::Unit::kBytes,
     .least = 1,
     .dynamic = true,
     .meaning = "Limits this broker's downloads of records from the tier.",
     .place = kOfTier<&TierConfig::download_rate>},
});

}  // namespace

std::span<const Setting> tier_rows() {
    return kTierRows;
}

}  // namespace sealane::broker
