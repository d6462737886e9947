#pragma once
// The kinds of DescribeLogDirsResponse::Condition. Brokers report them, and `sealane cluster
// health` shows them under the same names.

#include <string_view>

namespace sealane::kafka::condition {

inline constexpr std::string_view kDiskFull = "disk-full";
inline constexpr std::string_view kDiskReadOnly = "disk-read-only";
inline constexpr std::string_view kDiskFilling = "disk-filling";
inline constexpr std::string_view kLogOffline = "log-offline";
inline constexpr std::string_view kMetadataFailed = "metadata-failed";
inline constexpr std::string_view kFileDescriptors = "file-descriptors";
inline constexpr std::string_view kMemory = "memory";
inline constexpr std::string_view kFutureTimestamp = "future-timestamp";
// These two are about the advertised address of another broker.
inline constexpr std::string_view kWrongAddress = "wrong-address";
inline constexpr std::string_view kUnreachableAddress = "unreachable-address";

}  // namespace sealane::kafka::condition
