#pragma once
// AccessPolicy, a private API that reads or replaces a cluster's access policy: the roles and
// revocations that `sealane topology apply` changes without a restart. The metadata stores the
// policy as an encoded response, so new fields must be tagged.

#include "common/base/ids.hpp"
#include "common/kafka/codec/codec.hpp"

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

namespace sealane::kafka {

inline constexpr ApiKey kAccessPolicyApi{1016};

struct AccessPolicy {
    // A permission of mirror.principals. Unlike an ACL, it is not replicated, and it does not
    // close a resource to others under allow.everyone.if.no.acl.found.
    struct Grant {
        std::int8_t resource_type = 0;
        std::int32_t operations = 0;       // a bit for each operation, as in KIP-430
        std::vector<std::string> include;  // globs
        std::vector<std::string> exclude;

        static void fields(auto& io, auto& m) {
            io.field("ResourceType", m.resource_type, Since{0});
            io.field("Operations", m.operations, Since{0});
            io.field("Include", m.include, Since{0});
            io.field("Exclude", m.exclude, Since{0});
        }
        friend auto operator<=>(const Grant&, const Grant&) = default;
    };
    struct User {
        std::string name;
        std::string fingerprint;  // of the password; empty until that is set

        static void fields(auto& io, auto& m) {
            io.field("Name", m.name, Since{0});
            io.field("Fingerprint", m.fingerprint, Since{0});
        }
        friend bool operator==(const User&, const User&) = default;
    };
    // The users and ACLs that the topology file owns in the cluster or in one of its pairs.
    struct Scope {
        std::string pair;  // empty for the cluster's own
        bool trial = false;
        std::vector<User> users = {};
        std::vector<std::string> acls = {};  // their digests

        static void fields(auto& io, auto& m) {
            io.field("Pair", m.pair, Since{0});
            io.field("Trial", m.trial, Since{0});
            io.field("Users", m.users, Since{0});
            io.field("Acls", m.acls, Since{0});
        }
        friend bool operator==(const Scope&, const Scope&) = default;
    };

    std::int64_t revision = 0;  // 0: no policy is stored
    // For the principals in them, these three lists replace the roles in a broker's file.
    std::vector<std::string> admins;
    std::vector<std::string> viewers;
    std::vector<std::string> former;  // they have neither role
    std::vector<std::string> revoked;
    std::vector<std::string> retired_addresses;      // no broker or mirror may connect from these
    std::vector<std::string> certificate_listeners;  // a certificate can replace their SASL login
    std::vector<Grant> mirror_grants;
    std::vector<Scope> scopes;

    // Null if the file owns nothing there.
    [[nodiscard]] const Scope* find_scope(std::string_view pair) const {
        const auto found = std::ranges::find(scopes, pair, &Scope::pair);
        return found == scopes.end() ? nullptr : &*found;
    }

    static void fields(auto& io, auto& m) {
        io.field("Revision", m.revision, Since{0});
        io.field("Admins", m.admins, Since{0});
        io.field("Viewers", m.viewers, Since{0});
        io.field("Former", m.former, Since{0});
        io.field("Revoked", m.revoked, Since{0});
        io.field("RetiredAddresses", m.retired_addresses, Since{0});
        io.field("CertificateListeners", m.certificate_listeners, Since{0});
        io.field("MirrorGrants", m.mirror_grants, Since{0});
        io.field("Scopes", m.scopes, Since{0});
    }
    friend bool operator==(const AccessPolicy&, const AccessPolicy&) = default;
};

struct AccessPolicyResponse {
    static constexpr MessageSchema kSchema =
        response_schema("AccessPolicyResponse", kAccessPolicyApi);

    ErrorCode error_code = ErrorCode::kNone;
    std::string error_message;
    AccessPolicy policy;  // set for a read

    static void fields(auto& io, auto& m) {
        io.field("ErrorCode", m.error_code, Since{0});
        io.field("ErrorMessage", m.error_message, Since{0});
        io.field("Policy", m.policy, Since{0});
    }
    friend bool operator==(const AccessPolicyResponse&, const AccessPolicyResponse&) = default;
};

struct AccessPolicyRequest {
    static constexpr MessageSchema kSchema =
        request_schema("AccessPolicyRequest", kAccessPolicyApi);
    using Response = AccessPolicyResponse;

    AccessPolicy policy;  // its revision must follow the stored one

    // A read returns the policy that the broker enforces.
    [[nodiscard]] bool is_read() const { return policy.revision == 0; }

    static void fields(auto& io, auto& m) { io.field("Policy", m.policy, Since{0}); }
    friend bool operator==(const AccessPolicyRequest&, const AccessPolicyRequest&) = default;
};

}  // namespace sealane::kafka
