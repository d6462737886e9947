#pragma once
// KerberosRules: from a Kerberos principal to a user name, as Kafka's
// sasl.kerberos.principal.to.local.rules. It is a comma-separated list of
//   DEFAULT                              the first component, if the realm is the local one
//   RULE:[N:FORMAT](MATCH)s/FROM/TO/g/L  for a principal with N components
// In FORMAT, $0 is the realm, and $1 and $2 are the components. The rule applies if all of the
// result matches MATCH. FROM is then replaced once, or with g everywhere, and L or U changes the
// case. Everything after the bracket is optional. The first rule that applies wins.

#include "common/base/result.hpp"

#include <memory>
#include <string>
#include <string_view>

namespace sealane::identity {

class KerberosRules {
 public:
    KerberosRules();  // DEFAULT
    // kBadConfig says which rule is wrong and why.
    [[nodiscard]] static Result<KerberosRules> parse(std::string_view text);
    // The name without "User:". kPermissionDenied: no rule gives a valid one.
    [[nodiscard]] Result<std::string> name(std::string_view principal, std::string_view local_realm)
        const;

 private:
    struct Rules;
    std::shared_ptr<const Rules> rules_;
};

}  // namespace sealane::identity
