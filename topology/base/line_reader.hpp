#pragma once
// The lines of a file or pipe, as they arrive. Input that begins like gzip is decompressed. Lines
// keep their bytes; only the newline separates them.

#include "common/base/result.hpp"

#include <memory>
#include <optional>
#include <string>

namespace sealane::topology {

class LineReader {
 public:
    enum class LongLines : std::uint8_t { kRefuse, kSplit };
    // The path "-" is standard input.
    [[nodiscard]] static Result<LineReader> open(
        const std::string& path, std::size_t longest_line, LongLines long_lines
    );
    LineReader(LineReader&& other) noexcept;
    LineReader& operator=(LineReader&& other) noexcept;
    LineReader(const LineReader&) = delete;
    LineReader& operator=(const LineReader&) = delete;
    ~LineReader();

    // The next line without its newline. It never blocks: nothing means that the input has ended,
    // or that a pipe or terminal has no whole line yet. Fails on truncated or damaged gzip.
    [[nodiscard]] Result<std::optional<std::string>> next();
    [[nodiscard]] bool has_ended() const;
    // From now on next() returns only the whole lines that were already read from the input.
    void stop_reading();

 private:
    class Input;
    explicit LineReader(std::unique_ptr<Input> input);

    std::unique_ptr<Input> input_;
    std::size_t longest_line_ = 0;
    LongLines long_lines_ = LongLines::kRefuse;
    std::string text_;
    std::size_t line_start_ = 0;  // in text_
    std::size_t searched_ = 0;    // text_ has no newline from line_start_ up to here
    std::int64_t lines_ = 0;
};

}  // namespace sealane::topology
