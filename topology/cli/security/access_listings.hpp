#pragma once
// ACLs and quotas as the commands that list them print them.

#include "common/client/access_rights.hpp"
#include "common/client/client_quotas.hpp"
#include "topology/base/text_format.hpp"

#include <boost/json/array.hpp>

namespace sealane::topology {

struct AccessListing {
    Table table;
    boost::json::array rows = {};
};

// An ACL for User:* applies to every principal.
[[nodiscard]] bool applies_to_principal(
    const identity::AclEntry& entry, std::string_view principal
);
[[nodiscard]] AccessListing acl_listing(const std::set<identity::AclEntry>& entries);
// Lists the quotas that can apply to a client with these names, including the defaults. An empty
// `client` selects all.
[[nodiscard]] AccessListing quota_listing(
    const std::vector<client::ClientQuota>& quotas, const client::QuotaEntity& client
);

}  // namespace sealane::topology
