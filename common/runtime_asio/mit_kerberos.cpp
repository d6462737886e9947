#include "common/runtime_asio/mit_kerberos.hpp"

#include "common/base/text.hpp"
#include "common/runtime/world.hpp"
#include "common/runtime_asio/kerberos_tickets.hpp"

namespace sealane::asio_runtime {
namespace {

using runtime::KerberosStep;

constexpr std::size_t kKerberosThreads = 4;
// A mask of security layers, in which 1 stands for none, and a message size of 0 (RFC 4752, 3.3).
constexpr std::string_view kNoSecurityLayer{"\1\0\0\0", 4};

Result<GssCredential> keys_of_keytab(const std::string& keytab, const std::string& principal) {
    const std::string name = "FILE:" + keytab;
    return acquire_gss_credential(principal, GSS_C_ACCEPT, {{"keytab", name.c_str()}});
}

// One side of a login. Its steps block, and only one runs at a time.
class GssSide {
 public:
    virtual ~GssSide() = default;
    [[nodiscard]] virtual Result<KerberosStep> step(std::string token, Instant now) = 0;
    virtual void on_refused() {}
};

class GssInitiator final : public GssSide {
 public:
    GssInitiator(std::string target, std::shared_ptr<KerberosTickets> tickets)
        : target_(std::move(target)), tickets_(std::move(tickets)) {}

    Result<KerberosStep> step(std::string token, Instant now) override {
        if (is_established_) return choose_security_layer(std::move(token));
        if (!credential_) {
            SEALANE_TRY(credential_, tickets_->current(now));
        }
        auto next = establish(std::move(token));
        if (!next) on_refused();
        return next;
    }

    void on_refused() override { tickets_->renew_soon(); }

 private:
    Result<KerberosStep> establish(std::string token) {
        const GssLibrary& gss = GssLibrary::get();
        SEALANE_TRY(const GssName target, import_gss_name(target_, gss.service_name));
        gss_buffer_desc input{token.size(), token.data()};
        gss_buffer_desc output{};
        gss_ctx_id_t context = context_.release();
        OM_uint32 minor = 0;
        const OM_uint32 major = gss.gss_init_sec_context(
            &minor,
            credential_->handle.get(),
            &context,
            target.get(),
            gss.mechanism,
            GSS_C_MUTUAL_FLAG | GSS_C_SEQUENCE_FLAG | GSS_C_INTEG_FLAG,
            0,
            nullptr,
            &input,
            nullptr,
            &output,
            nullptr,
            nullptr
        );
        context_.reset(context);
        KerberosStep next{take_gss_buffer(output)};
        SEALANE_CHECK(gss_status(major, minor));
        is_established_ = major == GSS_S_COMPLETE;
        return next;
    }

    [[nodiscard]] Result<KerberosStep> choose_security_layer(std::string token) const {
        SEALANE_TRY(const std::string offer, unwrap_gss_message(context_, std::move(token)));
        if (offer.size() != kNoSecurityLayer.size() || (offer[0] & kNoSecurityLayer[0]) == 0)
            return fail(
                ErrorCode::kSaslAuthenticationFailed, "the broker demands a SASL security layer"
            );
        SEALANE_TRY(std::string choice, wrap_gss_message(context_, std::string(kNoSecurityLayer)));
        return KerberosStep{std::move(choice), true};
    }

    std::string target_;
    std::shared_ptr<KerberosTickets> tickets_;
    KerberosTickets::Credential credential_;
    GssContext context_;
    bool is_established_ = false;
};

class GssAcceptor final : public GssSide {
 public:
    explicit GssAcceptor(std::string keytab) : keytab_(std::move(keytab)) {}

    Result<KerberosStep> step(std::string token, Instant) override {
        if (awaited_ == Awaited::kChoice) return check_choice(std::move(token));
        if (awaited_ == Awaited::kTicket) {
            SEALANE_TRY(std::string proof, verify_ticket(std::move(token)));
            // librdkafka asks for this proof, and confirms it with an empty token. Java does not.
            awaited_ = Awaited::kConfirmation;
            if (!proof.empty()) return KerberosStep{std::move(proof), false, client_, realm_};
        }
        awaited_ = Awaited::kChoice;
        SEALANE_TRY(std::string offer, wrap_gss_message(context_, std::string(kNoSecurityLayer)));
        return KerberosStep{std::move(offer), false, client_, realm_};
    }

 private:
    enum class Awaited : std::uint8_t { kTicket, kConfirmation, kChoice };

    // The keytab is read for each login, so a new one applies at once.
    Result<std::string> verify_ticket(std::string token) {
        SEALANE_TRY(const GssCredential keys, keys_of_keytab(keytab_, ""));
        gss_buffer_desc input{token.size(), token.data()};
        gss_buffer_desc output{};
        gss_ctx_id_t context = nullptr;
        OM_uint32 minor = 0;
        const OM_uint32 major = GssLibrary::get().gss_accept_sec_context(
            &minor,
            &context,
            keys.handle.get(),
            &input,
            nullptr,
            nullptr,
            nullptr,
            &output,
            nullptr,
            nullptr,
            nullptr
        );
        context_.reset(context);
        std::string proof = take_gss_buffer(output);
        SEALANE_CHECK(gss_status(major, minor));
        if (major != GSS_S_COMPLETE)
            return fail(ErrorCode::kSaslAuthenticationFailed, "the token is no Kerberos ticket");
        SEALANE_CHECK(read_names());
        return proof;
    }

    Status read_names() {
        gss_name_t source = nullptr;
        gss_name_t target = nullptr;
        OM_uint32 flags = 0;
        OM_uint32 minor = 0;
        const OM_uint32 major = GssLibrary::get().gss_inquire_context(
            &minor, context_.get(), &source, &target, nullptr, nullptr, &flags, nullptr, nullptr
        );
        const GssName client(source);
        const GssName server(target);
        SEALANE_CHECK(gss_status(major, minor));
        SEALANE_TRY(client_, gss_name_text(client));
        if ((flags & GSS_C_ANON_FLAG) != 0 || client_.starts_with("WELLKNOWN/ANONYMOUS@"))
            return fail(ErrorCode::kSaslAuthenticationFailed, "the ticket is anonymous");
        SEALANE_TRY(const std::string own, gss_name_text(server));
        realm_ = default_kerberos_realm();
        if (realm_.empty()) realm_ = own.substr(own.rfind('@') + 1);
        return {};
    }

    // A name may follow the choice, and clients put different things there. It is ignored, so a
    // client always acts as the principal of its ticket.
    [[nodiscard]] Result<KerberosStep> check_choice(std::string token) const {
        SEALANE_TRY(const std::string choice, unwrap_gss_message(context_, std::move(token)));
        if (choice.size() < kNoSecurityLayer.size() || choice[0] != kNoSecurityLayer[0])
            return fail(
                ErrorCode::kSaslAuthenticationFailed, "the client demands a SASL security layer"
            );
        return KerberosStep{"", true, client_, realm_};
    }

    std::string keytab_;
    Awaited awaited_ = Awaited::kTicket;
    GssContext context_;
    std::string client_;
    std::string realm_;
};

class PooledLogin final : public runtime::KerberosLogin {
 public:
    PooledLogin(runtime::World& world, RemoteCalls& pool, std::shared_ptr<GssSide> side)
        : world_(world), pool_(pool), side_(std::move(side)) {}

    runtime::Task<Result<KerberosStep>> step(std::string token, Instant deadline) override {
        SEALANE_ASSERT(side_ != nullptr);
        const auto outcome = std::make_shared<RemoteOutcome<Result<KerberosStep>>>(world_.waits());
        // A login that was given up does not occupy a thread any more.
        pool_.start(
            [weak = std::weak_ptr(side_), token = std::move(token), now = world_.now(), outcome] {
                const auto side = weak.lock();
                return delivery(
                    std::weak_ptr(outcome),
                    side ? side->step(token, now) : Result<KerberosStep>(fail(Error::stopped()))
                );
            }
        );
        (void)co_await outcome->arrived.wait_until(deadline);
        auto next = std::move(outcome->value);
        if (!next || !*next) side_.reset();
        if (next) co_return *std::move(next);
        co_return fail(
            ErrorCode::kSaslAuthenticationFailed,
            "the login took too long; check that the KDC and DNS respond"
        );
    }

    void on_refused() override {
        if (side_) side_->on_refused();
    }

 private:
    runtime::World& world_;
    RemoteCalls& pool_;
    std::shared_ptr<GssSide> side_;  // null after a failure
};

}  // namespace

MitKerberos::MitKerberos(runtime::World& world)
    : world_(world), pool_(world.waits(), kKerberosThreads) {}

Result<std::unique_ptr<MitKerberos>> MitKerberos::start(runtime::World& world) {
    SEALANE_CHECK(GssLibrary::load());
    return std::unique_ptr<MitKerberos>(new MitKerberos(world));
}

std::unique_ptr<runtime::KerberosLogin> MitKerberos::initiate(runtime::KerberosClient client) {
    const std::lock_guard guard(mutex_);
    auto& tickets = tickets_[{client.principal, client.keytab}];
    if (!tickets) tickets = std::make_shared<KerberosTickets>(client.principal, client.keytab);
    return std::make_unique<PooledLogin>(
        world_, pool_, std::make_shared<GssInitiator>(client.service + "@" + client.host, tickets)
    );
}

std::unique_ptr<runtime::KerberosLogin> MitKerberos::accept(std::string keytab) {
    return std::make_unique<PooledLogin>(
        world_, pool_, std::make_shared<GssAcceptor>(std::move(keytab))
    );
}

Status check_keytab(const std::string& keytab, const std::string& principal) {
    SEALANE_CHECK(GssLibrary::load());
    const auto keys = keys_of_keytab(keytab, principal);
    if (keys) return {};
    return fail(
        ErrorCode::kBadConfig,
        concat(keytab, ": ", keys.error().detail(), "; `klist -k` shows the keys of a keytab")
    );
}

}  // namespace sealane::asio_runtime
