#include "broker/config/key_store_settings.hpp"

#include "common/base/text.hpp"
#include "common/base/words.hpp"

#include <algorithm>
#include <array>

namespace sealane::broker {
namespace {

constexpr std::string_view kStoreKeyPrefix = "listener.name.";

struct StoreKey {
    std::string_view suffix;
    std::string runtime::TlsIdentity::* value;  // null: the broker detects it from the file
};

const StoreKey* store_key(std::string_view key) {
    using Tls = runtime::TlsIdentity;
    static constexpr auto kStoreKeys = std::to_array<StoreKey>({
        {".ssl.key.password", &Tls::key_password},
        {".ssl.keystore.location", &Tls::certificate_file},
        {".ssl.keystore.password", &Tls::key_store_password},
        {".ssl.keystore.type", nullptr},
        {".ssl.truststore.location", &Tls::ca_file},
        {".ssl.truststore.password", &Tls::trust_store_password},
        {".ssl.truststore.type", nullptr},
    });
    if (!key.starts_with(kStoreKeyPrefix)) return nullptr;
    key.remove_prefix(kStoreKeyPrefix.size());
    const auto found = std::ranges::find_if(kStoreKeys, [key](const StoreKey& one) {
        return key.ends_with(one.suffix);
    });
    return found == kStoreKeys.end() ? nullptr : &*found;
}

}  // namespace

bool is_key_store_setting(std::string_view key) {
    return store_key(key) != nullptr;
}

Status check_key_store_unchanged(
    const BrokerConfig& config, std::string_view key, std::string_view value
) {
    const StoreKey& store = *store_key(key);
    std::string_view name = key.substr(kStoreKeyPrefix.size());
    name.remove_suffix(store.suffix.size());
    const auto lower = [](char c) { return c >= 'A' && c <= 'Z' ? c - 'A' + 'a' : c; };
    for (const ListenerConfig& listener : config.listeners) {
        if (!listener.tls || !std::ranges::equal(listener.name, name, {}, lower, lower)) continue;
        if (store.value == nullptr || (*listener.tls).*store.value == trimmed(value)) return {};
        return fail(
            ErrorCode::kInvalidRequest,
            concat(
                key,
                " differs from the broker's file, and cannot change while the broker runs: replace "
                "the store in place, which the broker then reloads, or change the broker's file "
                "and restart it"
            )
        );
    }
    return fail(ErrorCode::kInvalidRequest, concat("this broker has no TLS listener named ", name));
}

}  // namespace sealane::broker
