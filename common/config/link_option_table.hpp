#pragma once
// One row for each option of a link. The topology's parser, the renderer of mirror files and the
// mirror's parser all follow this table.

#include "common/config/codec.hpp"
#include "common/config/link_options.hpp"

#include <span>
#include <variant>

namespace sealane::config {

constexpr auto config_names(OnGap) {
    return std::array{EnumName{OnGap::kStop, "stop"}, EnumName{OnGap::kLedger, "ledger"}};
}
constexpr auto config_names(Dial) {
    return std::array{EnumName{Dial::kTarget, "target"}, EnumName{Dial::kSource, "source"}};
}
constexpr auto config_names(PartitionPlacement) {
    return std::array{
        EnumName{PartitionPlacement::kSame, "same"}, EnumName{PartitionPlacement::kSpread, "spread"}
    };
}

inline constexpr Limits kDegradeAfterLimits = millis(1000, 3'600'000);
inline constexpr Limits kLeaseLimits = millis(5'000, 600'000);

enum class LinkSide : std::uint8_t { kSource, kTarget, kBoth };

struct LinkOption {
    template <class T>
    using Of = T DeclaredLinkOptions::*;
    struct ByteRate {
        Of<std::int64_t> member;
        friend bool operator==(const ByteRate&, const ByteRate&) = default;
    };
    using Member = std::variant<
        Of<bool>,
        Of<std::int32_t>,
        Of<std::uint64_t>,
        Of<std::string>,
        Of<std::optional<Duration>>,
        Of<OnGap>,
        Of<Dial>,
        Of<PartitionPlacement>,
        ByteRate,
        Of<SchemaTopics>,
        Of<RecordRules>,
        Of<std::vector<RenameRule>>,
        Of<TopicPolicy>>;
    // Which entries of a topology have the key. A derived option follows from other keys.
    enum class Scope : std::uint8_t { kLinks, kLinksAndPairs, kDerived };
    enum class Rendered : std::uint8_t { kUnlessDefault, kUnlessEmpty };

    Member member;
    std::string_view topology_key;
    std::string_view mirror_key;
    Scope scope;
    LinkSide side;  // whose mirror gets the option
    Rendered rendered = Rendered::kUnlessDefault;
    Limits limits = {};
    std::optional<Limits> mirror_limits = std::nullopt;  // if a mirror's file allows more
};

[[nodiscard]] std::span<const LinkOption> link_option_table();

// Renders the options of one side for a mirror's file, in the order of the table.
class LinkOptionLines {
 public:
    LinkOptionLines(DeclaredLinkOptions options, LinkSide side)
        : options_(std::move(options)), side_(side) {}
    // The next lines up to and including that option's, so that the caller can add its own.
    [[nodiscard]] std::string through(const LinkOption::Member& last);
    [[nodiscard]] std::string rest() { return through(link_option_table().back().member); }

 private:
    DeclaredLinkOptions options_;
    LinkSide side_;
    std::span<const LinkOption> remaining_ = link_option_table();
};

}  // namespace sealane::config
