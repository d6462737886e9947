#pragma once
// Tables, numbers and times as text for people.

#include "common/base/time.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace sealane::topology {

// Columns padded to their widest cell; cells that look like numbers are right-aligned. A cell is
// one line, whatever it is given.
class Table {
 public:
    explicit Table(std::vector<std::string> columns) : columns_(std::move(columns)) {}
    void row(std::vector<std::string> cells);
    [[nodiscard]] std::string text() const;
    [[nodiscard]] bool empty() const { return rows_.empty(); }

 private:
    std::vector<std::string> columns_;
    std::vector<std::vector<std::string>> rows_;
};

// "1,234,567"; "12.3 MiB"; "450 ms".
[[nodiscard]] std::string count_text(std::int64_t number);
[[nodiscard]] std::string bytes_text(double bytes);
[[nodiscard]] std::string duration_text(Duration span);
// "2026-12-01 08:00:00 UTC"; "-" for none.
[[nodiscard]] std::string utc_text(WallTime time);

}  // namespace sealane::topology
