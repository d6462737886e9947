#pragma once
// The SASL exchange of GSSAPI. Checking a token blocks, so the World does that in `verify`, and
// `step` then only decides who the client is.

#include "common/identity/kerberos_rules.hpp"
#include "common/identity/sasl_exchange.hpp"
#include "common/runtime/kerberos.hpp"

namespace sealane::broker {

class KerberosExchange final : public identity::SaslExchange {
 public:
    KerberosExchange(std::unique_ptr<runtime::KerberosLogin> login, identity::KerberosRules rules)
        : login_(std::move(login)), rules_(std::move(rules)) {}

    // Comes before each step, with the same token.
    [[nodiscard]] runtime::Task<void> verify(std::string token, Instant deadline);
    [[nodiscard]] Result<Step> step(std::string_view token, WallTime now) override;
    [[nodiscard]] const std::string& user() const override { return user_; }

 private:
    std::unique_ptr<runtime::KerberosLogin> login_;
    identity::KerberosRules rules_;
    std::optional<Result<runtime::KerberosStep>> verified_;
    std::string user_;  // the Kerberos principal until the last step has mapped it
};

}  // namespace sealane::broker
