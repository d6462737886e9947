#include "topology/base/line_reader.hpp"

#include <gtest/gtest.h>

#include <array>
#include <filesystem>
#include <fstream>
#include <unistd.h>
#include <zlib.h>

namespace sealane::topology {
namespace {

using Lines = std::vector<std::string>;
using LongLines = LineReader::LongLines;

constexpr std::size_t kLongest = 400'000;

class TemporaryFile {
 public:
    TemporaryFile() {
        std::string pattern = testing::TempDir() + "sealane-lines-XXXXXX";
        const int descriptor = mkstemp(pattern.data());
        EXPECT_GE(descriptor, 0);
        close(descriptor);
        path_ = pattern;
    }
    ~TemporaryFile() { unlink(path_.c_str()); }
    [[nodiscard]] const std::string& path() const { return path_; }
    void write(const std::string& content) const {
        std::ofstream(path_, std::ios::binary) << content;
    }

 private:
    std::string path_;
};

// The lines that are there now, and an error as one more.
Lines drain(LineReader& reader) {
    Lines lines;
    auto line = reader.next();
    for (; line && *line; line = reader.next()) lines.push_back(**line);
    const std::string why = line ? "" : line.error().detail();
    if (!line) lines.push_back(why.substr(why.find(": ") + 2));
    return lines;
}

Lines lines_of(const TemporaryFile& file, LongLines long_lines = LongLines::kRefuse) {
    LineReader reader = LineReader::open(file.path(), kLongest, long_lines).value();
    return drain(reader);
}

void append_gzip(const TemporaryFile& file, const std::string& text) {
    gzFile out = gzopen(file.path().c_str(), "ab");
    gzputs(out, text.c_str());
    gzclose(out);
}

TEST(LineReader, KeepsBytesAsTheyAre) {
    const TemporaryFile file;
    file.write(std::string("one\r\n\nth\0ree\rx\nlast", 19));
    EXPECT_EQ(lines_of(file), (Lines{"one\r", "", std::string("th\0ree\rx", 8), "last"}));
}

TEST(LineReader, RefusesOrSplitsOnlyLinesAboveItsLimit) {
    const TemporaryFile file;
    const std::string longest(kLongest, 'x');
    file.write(longest + "\n" + longest + "yy\nz\n");
    EXPECT_EQ(lines_of(file, LongLines::kSplit), (Lines{longest, longest, "yy", "z"}));
    EXPECT_EQ(lines_of(file), (Lines{longest, "line 2 is longer than 390.6 KiB"}));
}

TEST(LineReader, ReadsAllMembersOfAGzipFile) {
    const TemporaryFile file;
    const std::string long_line(kLongest, 'x');
    append_gzip(file, "a\n" + long_line + "\nb");
    append_gzip(file, "c\nd");
    EXPECT_EQ(lines_of(file), (Lines{"a", long_line, "bc", "d"}));
}

TEST(LineReader, ReportsGzipThatIsTruncatedAnywhere) {
    const TemporaryFile file;
    append_gzip(file, "first\nsecond");
    for (auto size = std::filesystem::file_size(file.path()) - 1; size >= 2; --size) {
        std::filesystem::resize_file(file.path(), size);
        const Lines lines = lines_of(file);
        EXPECT_EQ(lines.back(), "the gzip data is truncated") << size;
        EXPECT_LE(lines.size(), 2U) << "half a line is no record";
    }
}

TEST(LineReader, ReturnsTheLinesOfAPipeAsTheyArrive) {
    std::array<int, 2> ends{};
    ASSERT_EQ(pipe(ends.data()), 0);
    const auto send = [&ends](std::string_view text) {
        EXPECT_EQ(write(ends[1], text.data(), text.size()), std::ssize(text));
    };
    const std::string path = "/dev/fd/" + std::to_string(ends[0]);
    LineReader reader = LineReader::open(path, kLongest, LongLines::kRefuse).value();
    EXPECT_EQ(drain(reader), Lines{});
    send("a\nb");
    EXPECT_EQ(drain(reader), Lines{"a"});
    EXPECT_FALSE(reader.has_ended());
    send("c\nd");
    close(ends[1]);
    EXPECT_EQ(drain(reader), (Lines{"bc", "d"}));
    EXPECT_TRUE(reader.has_ended());
    close(ends[0]);
}

}  // namespace
}  // namespace sealane::topology
