#pragma once
// Checks a store's server-side encryption, for configuration files and flags alike.

#include "common/config/backup_settings.hpp"

namespace sealane::config {

// Empty if `sse` suits the store.
[[nodiscard]] inline std::string sse_problem(const StoreAccess& store) {
    if (store.sse.empty()) return {};
    if (!store.is_s3()) return "sse applies only to S3";
    if (store.sse == "aws:kms" || store.sse == "aws:kms:dsse") return {};
    if (store.sse != "AES256")
        return "sse is AES256, aws:kms or aws:kms:dsse, not '" + store.sse + "'";
    return store.kms_key.empty() ? "" : "sse AES256 takes no KMS key";
}

}  // namespace sealane::config
