#pragma once
// The settings of Kafka that a broker stores at run time although they have no effect in Sealane.
// The broker and the command line both warn when one is set.

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>

namespace sealane::config {

// The numbers are the resource types of DescribeConfigs.
enum class SettingOf : std::int8_t { kTopic = 2, kBroker = 4, kGroup = 32 };

struct IneffectiveSetting {
    SettingOf resource;
    std::string_view name;  // with a final dot, it is a prefix
    std::string_view reason;
};

inline constexpr auto kIneffectiveSettings = [] {
    using enum SettingOf;
    constexpr std::string_view kTuning = "it tunes a part of Kafka that Sealane does not have";
    constexpr std::string_view kFlush = "sealane.flush decides when data is synced";
    constexpr std::string_view kCopyLag = "sealed segments are uploaded at once";
    constexpr std::string_view kDeadLetters = "share groups have no dead-letter topics";
    constexpr std::string_view kFormat = "batches are always stored and served in format 2";
    constexpr std::string_view kAtOnce = "assignments are computed at once";
    return std::to_array<IneffectiveSetting>({
        {kTopic, "errors.deadletterqueue.", kDeadLetters},
        {kTopic, "flush.", kFlush},
        {kTopic, "remote.copy.lag.", kCopyLag},
        {kTopic, "message.downconversion.enable", kFormat},
        {kTopic, "message.format.version", kFormat},
        {kTopic, "preallocate", kTuning},
        {kGroup, "consumer.assignment.interval.ms", kAtOnce},
        {kGroup, "errors.deadletterqueue.", kDeadLetters},
        {kGroup, "share.assignment.interval.ms", kAtOnce},
        {kGroup, "streams.", "Kafka Streams must use group.protocol=classic with Sealane"},
        {kBroker, "background.threads", kTuning},
        {kBroker, "group.coordinator.cached.buffer.max.bytes", kTuning},
        {kBroker, "log.cleaner.io.buffer.load.factor", kTuning},
        {kBroker, "log.cleaner.io.buffer.size", kTuning},
        {kBroker, "log.cleaner.threads", kTuning},
        {kBroker, "log.preallocate", kTuning},
        {kBroker, "num.io.threads", kTuning},
        {kBroker, "num.network.threads", kTuning},
        {kBroker, "num.recovery.threads.per.data.dir", kTuning},
        {kBroker, "num.replica.fetchers", kTuning},
        {kBroker, "group.consumer.assignment.interval.ms", kAtOnce},
        {kBroker, "log.flush.interval.messages", kFlush},
        {kBroker, "log.flush.interval.ms", kFlush},
        {kBroker, "log.remote.copy.lag.bytes", kCopyLag},
        {kBroker, "log.remote.copy.lag.ms", kCopyLag},
    });
}();

// Returns an empty text for any other setting.
[[nodiscard]] inline std::string_view why_without_effect(SettingOf resource, std::string_view key) {
    const auto found =
        std::ranges::find_if(kIneffectiveSettings, [&](const IneffectiveSetting& one) {
            return one.resource == resource &&
                   (one.name.ends_with('.') ? key.starts_with(one.name) : key == one.name);
        });
    return found == kIneffectiveSettings.end() ? std::string_view() : found->reason;
}

}  // namespace sealane::config
