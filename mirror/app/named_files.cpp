#include "mirror/app/named_files.hpp"

#include "common/backup/envelope.hpp"
#include "common/identity/secret_text.hpp"
#include "common/masking/link_transforms.hpp"
#include "common/runtime_asio/mit_kerberos.hpp"
#include "common/runtime_asio/tls_contexts.hpp"
#include "common/store/bucket_store.hpp"

namespace sealane::mirror {
namespace {

Status check_cluster(const ClusterAccess& cluster) {
    if (cluster.tls) {
        SEALANE_CHECK(asio_runtime::load_tls_context(*cluster.tls, asio_runtime::TlsRole::kClient));
    }
    if (cluster.schema_registry && !cluster.schema_registry->secret_file.empty()) {
        SEALANE_CHECK(client::read_secret(cluster.schema_registry->secret_file));
    }
    if (!cluster.hash_key_file.empty())
        SEALANE_CHECK(masking::read_hash_key(cluster.hash_key_file));
    if (!cluster.sasl || cluster.sasl->secret_file.empty()) return {};
    SEALANE_CHECK(
        identity::read_small_file(cluster.sasl->secret_file, identity::FileSecrecy::kSecret)
    );
    if (cluster.sasl->mechanism != client::SaslMechanism::kGssapi) return {};
    return asio_runtime::check_keytab(cluster.sasl->secret_file, cluster.sasl->user);
}

Status check_store_files(const store::StoreAccess& access) {
    using identity::FileSecrecy;
    if (!access.key_file.empty()) {
        SEALANE_TRY(
            const auto text, identity::read_small_file(access.key_file, FileSecrecy::kSecret)
        );
        if (const auto keys = backup::parse_backup_keys(text); !keys)
            return fail(keys.error().in(access.key_file));
    }
    return access.is_folder() ? Status{} : store::check_bucket_access(access);
}

}  // namespace

Status check_named_files(const MirrorConfig& config) {
    if (config.links) {
        const auto role =
            config.links->address ? asio_runtime::TlsRole::kServer : asio_runtime::TlsRole::kClient;
        const auto usable = asio_runtime::load_tls_context(config.links->tls, role);
        if (!usable) return fail(usable.error().in("links"));
    }
    for (const auto& [peer, file] : config.peer_ca_files) {
        const auto usable = asio_runtime::load_tls_context(
            *config.peer_trust(peer), asio_runtime::TlsRole::kClient
        );
        if (!usable) return fail(usable.error().in("peer " + peer));
    }
    for (const ClusterAccess& cluster : config.clusters) {
        if (const Status good = check_cluster(cluster); !good)
            return fail(good.error().in("cluster " + cluster.name));
    }
    for (const BackupConfig& backup : config.backups) {
        if (const Status good = check_store_files(backup.store); !good)
            return fail(good.error().in("link " + backup.link));
    }
    return {};
}

std::vector<std::string> secret_file_warnings(const MirrorConfig& config) {
    using enum identity::SecretBlanks;
    std::vector<std::string> warnings;
    const auto check = [&warnings](const std::string& file, identity::SecretBlanks blanks) {
        warnings.push_back(identity::secret_file_warning(file, blanks));
    };
    for (const ClusterAccess& cluster : config.clusters) {
        // The secret file of Kerberos is a binary keytab.
        if (cluster.sasl && cluster.sasl->mechanism != client::SaslMechanism::kGssapi)
            check(cluster.sasl->secret_file, kKept);
        if (cluster.schema_registry) check(cluster.schema_registry->secret_file, kKept);
        check(cluster.hash_key_file, kTrimmed);
    }
    for (const BackupConfig& backup : config.backups) {
        check(backup.store.key_file, kTrimmed);
        check(backup.store.credentials_file, kTrimmed);
    }
    std::erase(warnings, "");
    return warnings;
}

}  // namespace sealane::mirror
