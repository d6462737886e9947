#pragma once
// SaslMechanisms: what the exchanges of the listeners work with: the files of users and keys, the
// credentials of the image, fresh nonces.

#include "broker/api/security/access.hpp"
#include "broker/app/published_keys.hpp"
#include "broker/config/broker_config.hpp"
#include "broker/metadata/metadata_store.hpp"
#include "broker/server/sasl_authenticator.hpp"
#include "common/identity/secret_file.hpp"
#include "common/runtime/world.hpp"

#include <map>

namespace sealane::broker {

class SaslMechanisms {
 public:
    // The arguments outlive it.
    SaslMechanisms(
        runtime::World& world,
        const BrokerConfig& config,
        const MetadataStore& metadata,
        const Access& access
    );
    // Reads every file that listeners name: one that cannot be used keeps the broker from starting.
    [[nodiscard]] Status check();
    // Names each listener whose keytab has become unusable. It asks no KDC.
    [[nodiscard]] std::vector<std::string> keytab_problems() const;
    // Fetches the keys at JWKS URLs. An unreachable one does not keep the broker from starting.
    [[nodiscard]] runtime::Task<void> start(runtime::TaskGroup& tasks);
    // For ServerPorts::sasl; the answer outlives no more than this.
    [[nodiscard]] SaslAuthenticator::Begin of(const ListenerConfig& listener);
    // For ServerPorts::has_user.
    [[nodiscard]] bool has_user(
        const ListenerConfig& listener, SaslMechanism mechanism, const std::string& user
    );

 private:
    struct Files {
        const SaslConfig* config = nullptr;
        const PairConfig* pair = nullptr;  // whose SCRAM users take the place of the cluster's
        std::unique_ptr<identity::WatchedFile<identity::PlainUsers>> users;
        std::unique_ptr<identity::WatchedFile<identity::TokenKeys>> keys;
        std::unique_ptr<PublishedKeys> published_keys;  // instead of that file
        // From sasl.jaas.config.
        std::shared_ptr<const identity::PlainUsers> configured_users;
        std::map<std::pair<std::string, identity::ScramMechanism>, identity::ScramCredential>
            configured_credentials;
    };
    using Exchange = std::unique_ptr<identity::SaslExchange>;
    [[nodiscard]] Result<Exchange> begin(Files& files, SaslMechanism mechanism);
    [[nodiscard]] Exchange begin_scram(const Files& files, identity::ScramMechanism mechanism);
    [[nodiscard]] const Image& scram_users_of(const Files& files) const;
    void take_passwords(Files& files);
    // The file as it is, or as it was before it became unusable.
    template <class Content>
    [[nodiscard]] Result<std::shared_ptr<const Content>> current(
        identity::WatchedFile<Content>& file
    );

    runtime::World& world_;
    const MetadataStore& metadata_;
    const Access& access_;
    runtime::Log log_;
    std::map<std::string, Files> listeners_;
    std::string spare_key_;
};

}  // namespace sealane::broker
