#pragma once
// Where a cluster stores the users, ACLs and quotas of its pairs (broker/pair/identity_set.hpp).

#include <string_view>

namespace sealane::broker {

// The family of ExtensionRecords. A record has the name of its pair.
inline constexpr std::string_view kPairIdentityFamily = "pair-identities";

}  // namespace sealane::broker
