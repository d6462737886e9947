#include "broker/metadata/controller_history.hpp"

#include "common/base/text.hpp"

#include <charconv>

namespace sealane::broker {

namespace {

// An entry's name is the epoch in 8 hexadecimal digits, and its value is the offset and a UUID.
constexpr std::string_view kControllerEpochFamily = "controller-epoch";
constexpr std::size_t kKeptControllerEpochs = 256;

std::string controller_epoch_name(LeaderEpoch epoch) {
    return hex32(static_cast<std::uint32_t>(epoch.value));
}

}  // namespace

Records note_controller_epoch(
    const Image& image, LeaderEpoch epoch, Offset start, const Uuid& random
) {
    const std::string family(kControllerEpochFamily);
    const Image::Extensions& entries = image.extensions(family);
    const std::string name = controller_epoch_name(epoch);
    if (entries.contains(name)) return {};
    Records records;
    if (entries.size() >= kKeptControllerEpochs)
        records.emplace_back(ExtensionRecord{family, entries.begin()->first, std::nullopt});
    const std::string value = concat(start.value, " ", random.to_string());
    records.emplace_back(ExtensionRecord{family, name, BufferSlice::copy_of(value)});
    return records;
}

bool lacks_committed_metadata(
    const Image& later, const Image& own, LeaderEpoch last_epoch, Offset end
) {
    const Image::Extensions& entries = later.extensions(kControllerEpochFamily);
    if (const auto next = entries.upper_bound(controller_epoch_name(last_epoch));
        next != entries.end()) {
        const std::string_view text = next->second.text();
        Offset start = end;
        (void)std::from_chars(text.data(), text.data() + text.size(), start.value);
        if (start < end) return true;
    }
    const Image::Extensions& known = own.extensions(kControllerEpochFamily);
    if (known.empty()) return false;
    const auto& [name, value] = *known.rbegin();
    if (entries.size() >= kKeptControllerEpochs && name < entries.begin()->first) return false;
    const auto same = entries.find(name);
    return same == entries.end() || same->second.text() != value.text();
}

}  // namespace sealane::broker
