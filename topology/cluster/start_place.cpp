#include "topology/cluster/start_place.hpp"

#include "common/config/scalar.hpp"

#include <algorithm>

namespace sealane::topology {

Result<client::StartAt> parse_start(const std::string& text) {
    if (text == "beginning") return client::StartAt::earliest();
    if (text == "end") return client::StartAt::latest();
    const bool digits =
        !text.empty() && std::ranges::all_of(text, [](char c) { return c >= '0' && c <= '9'; });
    if (digits) {
        if (const auto offset = config::parse_int(text))
            return client::StartAt::at(Offset(*offset));
    } else if (const auto time = config::parse_time(text)) {
        return client::StartAt::time(*time);
    }
    return fail(
        ErrorCode::kBadConfig,
        "--offset is beginning, end, a number or a time such as 2026-12-01T08:00Z, not '" + text +
            "'"
    );
}

}  // namespace sealane::topology
