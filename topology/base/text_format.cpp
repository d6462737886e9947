#include "topology/base/text_format.hpp"

#include "common/base/printable.hpp"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>

namespace sealane::topology {
namespace {

// Display columns of UTF-8 text: bytes that do not continue a character.
std::size_t width_of(std::string_view text) {
    return static_cast<std::size_t>(std::ranges::count_if(text, [](char c) {
        return (static_cast<unsigned char>(c) & 0xc0U) != 0x80U;
    }));
}

bool looks_like_number(std::string_view cell) {
    return !cell.empty() && (std::isdigit(static_cast<unsigned char>(cell.front())) != 0) &&
           cell.find_first_not_of("0123456789.,") == std::string_view::npos;
}

}  // namespace

void Table::row(std::vector<std::string> cells) {
    cells.resize(columns_.size());
    for (std::string& cell : cells) cell = printable(cell);
    rows_.push_back(std::move(cells));
}

std::string Table::text() const {
    std::vector<std::size_t> widths;
    std::vector<bool> numeric;
    for (std::size_t c = 0; c < columns_.size(); ++c) {
        std::size_t width = width_of(columns_[c]);
        bool number = !rows_.empty();
        for (const auto& row : rows_) {
            width = std::max(width, width_of(row[c]));
            number = number && (looks_like_number(row[c]) || row[c] == "-");
        }
        widths.push_back(width);
        numeric.push_back(number);
    }
    std::string out;
    auto write_row = [&](const std::vector<std::string>& row) {
        std::string line;
        for (std::size_t c = 0; c < row.size(); ++c) {
            const std::string pad(widths[c] - width_of(row[c]), ' ');
            line += numeric[c] ? pad + row[c] : row[c] + pad;
            if (c + 1 < row.size()) line += "  ";
        }
        line.erase(line.find_last_not_of(' ') + 1);
        out += line + "\n";
    };
    write_row(columns_);
    for (const auto& row : rows_) write_row(row);
    return out;
}

std::string count_text(std::int64_t number) {
    std::string digits = std::to_string(number < 0 ? -number : number);
    for (auto at = static_cast<std::ptrdiff_t>(digits.size()) - 3; at > 0; at -= 3) {
        digits.insert(static_cast<std::size_t>(at), ",");
    }
    return (number < 0 ? "-" : "") + digits;
}

std::string utc_text(WallTime time) {
    if (time.ms < 0) return "-";
    return fmt::format("{:%F %T} UTC", fmt::gmtime(static_cast<std::time_t>(time.ms / 1000)));
}

std::string bytes_text(double bytes) {
    constexpr const char* kUnits[] = {"B", "KiB", "MiB", "GiB", "TiB"};
    std::size_t unit = 0;
    while (bytes >= 1024 && unit < 4) {
        bytes /= 1024;
        ++unit;
    }
    return unit == 0 ? fmt::format("{:.0f} B", bytes)
                     : fmt::format("{:.1f} {}", bytes, kUnits[unit]);
}

std::string duration_text(Duration span) {
    const auto ns = static_cast<double>(span.count());
    if (ns < 1e6) return fmt::format("{:.0f} us", ns / 1e3);
    if (ns < 1e9) return fmt::format("{:.0f} ms", ns / 1e6);
    if (ns < 120e9) return fmt::format("{:.2f} s", ns / 1e9);
    return fmt::format("{:.0f} min", ns / 60e9);
}

}  // namespace sealane::topology
