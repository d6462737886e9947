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

}  // namespace sealane::kafka::condition
