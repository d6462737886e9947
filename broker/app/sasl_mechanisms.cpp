#include "broker/app/sasl_mechanisms.hpp"

#include "broker/api/security/fake_salt.hpp"
#include "broker/server/kerberos_exchange.hpp"
#include "common/runtime_asio/mit_kerberos.hpp"

namespace sealane::broker {

using identity::FileSecrecy;
using identity::PlainUsers;
using identity::ScramMechanism;
using identity::TokenKeys;
using identity::WatchedFile;

namespace {

std::string random_text(runtime::World& world) {
    return world.random_uuid().to_string() + world.random_uuid().to_string();
}

ScramMechanism scram_variant_of(SaslMechanism mechanism) {
    return mechanism == SaslMechanism::kScramSha256 ? ScramMechanism::kSha256
                                                    : ScramMechanism::kSha512;
}

}  // namespace

SaslMechanisms::SaslMechanisms(
    runtime::World& world,
    const BrokerConfig& config,
    const MetadataStore& metadata,
    const Access& access
)
    : world_(world), metadata_(metadata), access_(access), log_(world.log("broker.sasl")) {
    for (const ListenerConfig& listener : config.listeners) {
        if (!listener.sasl) continue;
        Files& files = listeners_[listener.name];
        files.config = &*listener.sasl;
        if (listener.pair) files.pair = &*listener.pair;
        if (!listener.sasl->plain_users_file.empty()) {
            files.users = std::make_unique<WatchedFile<PlainUsers>>(
                listener.sasl->plain_users_file, FileSecrecy::kSecret, &PlainUsers::parse
            );
        }
        take_passwords(files);
        if (listener.sasl->oauth && !listener.sasl->oauth->jwks_url.empty()) {
            files.published_keys = std::make_unique<PublishedKeys>(world, *listener.sasl->oauth);
        } else if (listener.sasl->oauth) {
            files.keys = std::make_unique<WatchedFile<TokenKeys>>(
                listener.sasl->oauth->jwks_file,
                FileSecrecy::kPublic,
                [&files](std::string_view text) {
                    return files.keys->latest() ? TokenKeys::parse_update(text)
                                                : TokenKeys::parse(text);
                }
            );
        }
    }
    if (!listeners_.empty()) spare_key_ = random_text(world_);
}

void SaslMechanisms::take_passwords(Files& files) {
    for (const auto& [mechanism, passwords] : files.config->passwords) {
        if (mechanism == SaslMechanism::kPlain) {
            files.configured_users = std::make_shared<const PlainUsers>(PlainUsers::of(passwords));
            continue;
        }
        const auto scram = scram_variant_of(mechanism);
        constexpr std::int32_t kIterations = identity::kMinScramIterations;
        for (const auto& [user, password] : passwords) {
            const std::string salt = world_.random_uuid().to_string();
            const std::string salted =
                identity::salted_password(scram, password, salt, kIterations);
            files.configured_credentials[{user, scram}] =
                identity::scram_credential(scram, salted, salt, kIterations);
        }
    }
}

Status SaslMechanisms::check() {
    for (auto& [name, files] : listeners_) {
        const std::string where = "listener " + name + ": sasl";
        if (files.users != nullptr) {
            if (const auto read = files.users->get(); !read) return fail(read.error().in(where));
        }
        if (const auto& kerberos = files.config->kerberos) {
            SEALANE_CHECK(runtime::kerberos_of(world_));
            const auto read = identity::read_small_file(kerberos->keytab, FileSecrecy::kSecret);
            if (!read) return fail(read.error().in(where));
        }
        if (files.keys != nullptr) {
            if (const auto read = files.keys->get(); !read) return fail(read.error().in(where));
        }
    }
    return {};
}

std::vector<std::string> SaslMechanisms::keytab_problems() const {
    std::vector<std::string> problems;
    for (const auto& [name, files] : listeners_) {
        const auto& kerberos = files.config->kerberos;
        if (!kerberos) continue;
        if (const Status usable = asio_runtime::check_keytab(kerberos->keytab); !usable)
            problems.push_back(
                "listener " + name + " refuses all Kerberos logins: " + usable.error().detail()
            );
    }
    return problems;
}

runtime::Task<void> SaslMechanisms::start(runtime::TaskGroup& tasks) {
    for (auto& [name, files] : listeners_)
        if (files.published_keys) co_await files.published_keys->start(tasks);
}

SaslAuthenticator::Begin SaslMechanisms::of(const ListenerConfig& listener) {
    Files* const files = &listeners_.at(listener.name);
    return [this, files](SaslMechanism mechanism) { return begin(*files, mechanism); };
}

template <class Content>
Result<std::shared_ptr<const Content>> SaslMechanisms::current(WatchedFile<Content>& file) {
    auto read = file.get();
    if (read) return read;
    log_.warning(
        "a changed file cannot be used; the old one stays in use", {{"error", read.error()}}
    );
    if (auto before = file.latest()) return before;
    return read;
}

const Image& SaslMechanisms::scram_users_of(const Files& files) const {
    return files.pair == nullptr ? *metadata_.image()
                                 : access_.pairs().at(files.pair->name)->image();
}

bool SaslMechanisms::has_user(
    const ListenerConfig& listener, SaslMechanism mechanism, const std::string& user
) {
    Files& files = listeners_.at(listener.name);
    if (mechanism == SaslMechanism::kOauthBearer || mechanism == SaslMechanism::kGssapi)
        return true;
    if (mechanism == SaslMechanism::kPlain) {
        if (files.configured_users) return true;
        const auto users = current(*files.users);
        return users && (*users)->contains(user);
    }
    const ScramMechanism scram = scram_variant_of(mechanism);
    return files.configured_credentials.contains({user, scram}) ||
           scram_users_of(files).security().credential(user, scram) != nullptr;
}

SaslMechanisms::Exchange SaslMechanisms::begin_scram(const Files& files, ScramMechanism mechanism) {
    return identity::scram_exchange(
        mechanism,
        [this, &files, mechanism](const std::string& user) -> identity::ScramServer::Found {
            auto stored = find_scram_user(scram_users_of(files), user, mechanism, spare_key_);
            const auto configured = files.configured_credentials.find({user, mechanism});
            if (stored.real || configured == files.configured_credentials.end()) return stored;
            return {configured->second, true};
        },
        random_text(world_)
    );
}

Result<SaslMechanisms::Exchange> SaslMechanisms::begin(Files& files, SaslMechanism mechanism) {
    switch (mechanism) {
        case SaslMechanism::kPlain: {
            if (files.configured_users) return identity::plain_exchange(files.configured_users);
            SEALANE_TRY(auto users, current(*files.users));
            return identity::plain_exchange(std::move(users));
        }
        case SaslMechanism::kScramSha256:
            return begin_scram(files, ScramMechanism::kSha256);
        case SaslMechanism::kScramSha512:
            return begin_scram(files, ScramMechanism::kSha512);
        case SaslMechanism::kGssapi: {
            SEALANE_TRY(runtime::Kerberos* const kerberos, runtime::kerberos_of(world_));
            const KerberosConfig& config = *files.config->kerberos;
            return std::make_unique<KerberosExchange>(
                kerberos->accept(config.keytab), config.rules
            );
        }
        case SaslMechanism::kOauthBearer: {
            PublishedKeys* const published = files.published_keys.get();
            SEALANE_TRY(auto keys, published != nullptr ? published->keys() : current(*files.keys));
            const OauthConfig& oauth = *files.config->oauth;
            identity::TokenRules rules;
            rules.issuer = oauth.issuer;
            rules.audience = oauth.audience;
            rules.principal_claim = oauth.principal_claim;
            rules.clock_skew = oauth.clock_skew;
            if (published != nullptr)
                rules.on_unknown_key = [published] { published->refresh_soon(); };
            return identity::oauth_exchange(std::move(keys), std::move(rules));
        }
    }
    return fail(ErrorCode::kUnsupportedSaslMechanism);
}

}  // namespace sealane::broker
