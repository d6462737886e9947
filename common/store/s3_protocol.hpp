#pragma once
// What others need to know of AWS. bucket_protocol.hpp declares the protocol itself.

#include "common/store/bucket_protocol.hpp"

namespace sealane::store {

struct AwsPartition {
    std::string_view region_prefix;
    std::string_view name;  // in ARNs
    std::string_view domain;
};
[[nodiscard]] AwsPartition aws_partition_of(std::string_view region);

// Signature Version 4, in hexadecimal. `scope` is DATE/REGION/SERVICE/aws4_request.
[[nodiscard]] std::string aws_signature(
    const Credentials& credentials,
    const std::string& time,
    const std::string& scope,
    const std::string& canonical_request
);
// Signs the method, headers and body of the request, for a scope such as "us-east-1/sts".
[[nodiscard]] runtime::HttpCall aws_signed(
    BucketRequest request,
    const Url& url,
    const std::string& region_and_service,
    const Credentials& credentials,
    WallTime now
);

}  // namespace sealane::store
