#pragma once
// Reads SCRAM credentials from the output of `kafka-dump-log.sh --cluster-metadata-decoder`.

#include "common/base/result.hpp"
#include "common/identity/scram_credential.hpp"

#include <istream>
#include <map>

namespace sealane::identity {

using ScramCredentials = std::map<std::pair<std::string, ScramMechanism>, ScramCredential>;

// Later records replace or remove earlier ones. Lines of other records are ignored.
[[nodiscard]] Result<ScramCredentials> read_scram_dump(std::istream& dump);

}  // namespace sealane::identity
