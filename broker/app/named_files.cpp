#include "broker/app/named_files.hpp"

#include "common/backup/archive.hpp"
#include "common/identity/jwt.hpp"
#include "common/identity/plain_users.hpp"
#include "common/identity/secret_text.hpp"
#include "common/runtime_asio/mit_kerberos.hpp"
#include "common/runtime_asio/tls_contexts.hpp"
#include "common/store/bucket_store.hpp"

namespace sealane::broker {
namespace {

using identity::FileSecrecy;

template <class Content>
Status check_file(
    const std::string& path, FileSecrecy secrecy, Result<Content> (*parse)(std::string_view)
) {
    SEALANE_TRY(const std::string text, identity::read_small_file(path, secrecy));
    const auto parsed = parse(text);
    return parsed ? Status{} : Status(fail(parsed.error().in(path)));
}

Status check_listener(const ListenerConfig& listener) {
    if (listener.tls) {
        SEALANE_CHECK(asio_runtime::load_tls_context(*listener.tls, asio_runtime::TlsRole::kServer)
        );
    }
    if (!listener.sasl) return {};
    if (!listener.sasl->plain_users_file.empty()) {
        SEALANE_CHECK(check_file(
            listener.sasl->plain_users_file, FileSecrecy::kSecret, &identity::PlainUsers::parse
        ));
    }
    if (const auto& kerberos = listener.sasl->kerberos) {
        SEALANE_CHECK(identity::read_small_file(kerberos->keytab, FileSecrecy::kSecret));
        SEALANE_CHECK(asio_runtime::check_keytab(kerberos->keytab));
    }
    if (!listener.sasl->oauth || listener.sasl->oauth->jwks_file.empty()) return {};
    return check_file(
        listener.sasl->oauth->jwks_file, FileSecrecy::kPublic, &identity::TokenKeys::parse
    );
}

Status check_tier_store(const TierConfig& tier) {
    if (!tier.has_store()) return {};
    SEALANE_CHECK(backup::keys_of_store(tier.store));
    return tier.store.is_folder() ? Status{} : store::check_bucket_access(tier.store);
}

}  // namespace

Status check_named_files(const BrokerConfig& config) {
    for (const ListenerConfig& listener : config.listeners) {
        if (const Status good = check_listener(listener); !good)
            return fail(good.error().in("listener " + listener.name));
    }
    if (const Status good = check_tier_store(config.tier); !good)
        return fail(good.error().in("sealane.tier.url"));
    return {};
}

std::vector<std::string> secret_file_warnings(const BrokerConfig& config) {
    std::vector<std::string> warnings;
    for (const ListenerConfig& listener : config.listeners)
        if (listener.sasl)
            warnings.push_back(identity::secret_file_warning(
                listener.sasl->plain_users_file, identity::SecretBlanks::kKept
            ));
    std::erase(warnings, "");
    return warnings;
}

}  // namespace sealane::broker
