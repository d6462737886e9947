#include "tests/simulation/deployments/rule_model.hpp"

#include <openssl/hmac.h>

#include <array>

namespace sealane::simulation::deployments {
namespace {

std::string pseudonym_of(const std::string& text) {
    constexpr std::string_view kDigits = "0123456789abcdef";
    const std::vector<unsigned char> bytes(text.begin(), text.end());
    const auto key_size = static_cast<int>(kHashKey.size());
    std::array<unsigned char, 32> code{};
    HMAC(EVP_sha256(), kHashKey.data(), key_size, bytes.data(), bytes.size(), code.data(), nullptr);
    std::string hex;
    for (const unsigned char byte : code) hex += {kDigits[byte / 16U], kDigits[byte % 16U]};
    return hex;
}

}  // namespace

std::optional<SeenRecord> expected_at(const Layout& layout, const Place& place, SeenRecord record) {
    const Choices& choices = layout.choices;
    if (layout.original_of(place).tier == Tier::kSite) return record;
    if (choices.meets("filter=key") && !kCrossingKeyEnds.contains(record.key.back()))
        return std::nullopt;
    if (choices.meets("filter=field") && (!record.value || record.value->at("country") != "KR")) {
        // Only a tombstone keeps a table right when a row stops matching.
        if (!choices.has("cleanup")) return std::nullopt;
        return SeenRecord{record.id, record.key, std::nullopt};
    }
    if (!choices.has("mask")) return record;
    record.has_private_header = false;
    if (!record.value) return record;
    const Fields all = *record.value;
    record.value = Fields{{"sale", all.at("sale")}, {"country", all.at("country")}};
    if (choices.meets("mask=hash")) (*record.value)["customer"] = pseudonym_of(all.at("customer"));
    return record;
}

}  // namespace sealane::simulation::deployments
