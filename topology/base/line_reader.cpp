#include "topology/base/line_reader.hpp"

#include "common/base/text.hpp"
#include "topology/base/text_format.hpp"

#include <cerrno>
#include <cstring>
#include <fcntl.h>
#include <poll.h>
#include <unistd.h>
#include <zlib.h>

namespace sealane::topology {
namespace {

constexpr std::size_t kInputPiece = 256U << 10U;
// A pipe that is polled limits the rate to its capacity per poll, so it is enlarged.
constexpr int kPipeCapacity = 1 << 20;
constexpr std::string_view kGzipMagic = "\x1f\x8b";
constexpr int kGzipWindowBits = 16 + MAX_WBITS;

}  // namespace

// The decompressed bytes of a file descriptor.
class LineReader::Input {
 public:
    Input(std::string name, int descriptor) : name_(std::move(name)), descriptor_(descriptor) {}
    Input(const Input&) = delete;
    Input& operator=(const Input&) = delete;
    ~Input() {
        if (format_ == Format::kGzip) inflateEnd(&gzip_);
        if (descriptor_ != STDIN_FILENO) ::close(descriptor_);
    }

    [[nodiscard]] const std::string& name() const { return name_; }
    [[nodiscard]] bool has_ended() const { return at_end_ && raw_.empty() && !in_member_; }
    void stop() { stopped_ = true; }

    // Returns whether it has made progress, which may be without any text.
    Result<bool> append_to(std::string& text) {
        if (format_ == Format::kGzip && (!raw_.empty() || has_more_output_))
            return inflate_to(text);
        if (at_end_ && in_member_)
            return fail(ErrorCode::kCorrupt, name_ + ": the gzip data is truncated");
        SEALANE_TRY(const bool has_read, read_piece());
        if (!has_read) return false;
        if (format_ == Format::kUnknown) SEALANE_CHECK(choose_format());
        if (format_ == Format::kPlain) text += std::exchange(raw_, {});
        return true;
    }

 private:
    enum class Format : std::uint8_t { kUnknown, kPlain, kGzip };

    Result<bool> read_piece() {
        pollfd readable{descriptor_, POLLIN, 0};
        if (stopped_ || at_end_ || ::poll(&readable, 1, 0) <= 0) return false;
        const std::size_t before = raw_.size();
        raw_.resize(before + kInputPiece);
        const ssize_t count = ::read(descriptor_, raw_.data() + before, kInputPiece);
        const int why = errno;
        raw_.resize(before + static_cast<std::size_t>(std::max<ssize_t>(count, 0)));
        if (count < 0 && (why == EINTR || why == EAGAIN)) return false;
        if (count < 0) return fail(ErrorCode::kIo, name_ + ": " + std::strerror(why));
        at_end_ = count == 0;
        return true;
    }

    Status choose_format() {
        if (!at_end_ && raw_ == kGzipMagic.substr(0, 1)) return {};
        format_ = Format::kPlain;
        if (!raw_.starts_with(kGzipMagic)) return {};
        if (inflateInit2(&gzip_, kGzipWindowBits) != Z_OK)
            return fail(ErrorCode::kIo, name_ + ": there is no memory to decompress it");
        format_ = Format::kGzip;
        return {};
    }

    Result<bool> inflate_to(std::string& text) {
        // Members may follow each other, and tape tools pad the last one with zeros.
        if (!in_member_) raw_.erase(0, raw_.find_first_not_of('\0'));
        if (!in_member_ && raw_.empty()) return true;
        const std::size_t before = text.size();
        text.resize(before + kInputPiece);
        gzip_.next_in = reinterpret_cast<Bytef*>(raw_.data());
        gzip_.avail_in = static_cast<uInt>(raw_.size());
        gzip_.next_out = reinterpret_cast<Bytef*>(text.data() + before);
        gzip_.avail_out = kInputPiece;
        const int code = inflate(&gzip_, Z_NO_FLUSH);
        text.resize(text.size() - gzip_.avail_out);
        raw_.erase(0, raw_.size() - gzip_.avail_in);
        if (code != Z_OK && code != Z_STREAM_END && code != Z_BUF_ERROR)
            return fail(ErrorCode::kCorrupt, name_ + ": the gzip data is damaged");
        in_member_ = code != Z_STREAM_END;
        has_more_output_ = in_member_ && gzip_.avail_out == 0;
        if (!in_member_) inflateReset(&gzip_);
        return true;
    }

    std::string name_;
    int descriptor_;
    std::string raw_;
    Format format_ = Format::kUnknown;
    z_stream gzip_{};
    bool in_member_ = false;
    bool has_more_output_ = false;
    bool at_end_ = false;
    bool stopped_ = false;
};

LineReader::LineReader(std::unique_ptr<Input> input) : input_(std::move(input)) {}
LineReader::LineReader(LineReader&& other) noexcept = default;
LineReader& LineReader::operator=(LineReader&& other) noexcept = default;
LineReader::~LineReader() = default;

Result<LineReader> LineReader::open(
    const std::string& path, std::size_t longest_line, LongLines long_lines
) {
    const bool is_stdin = path == "-";
    const int descriptor = is_stdin ? STDIN_FILENO : ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
    if (descriptor < 0) return fail(ErrorCode::kIo, path + ": " + std::strerror(errno));
    (void)::fcntl(descriptor, F_SETPIPE_SZ, kPipeCapacity);  // fails for anything but a pipe
    LineReader reader(std::make_unique<Input>(is_stdin ? "standard input" : path, descriptor));
    reader.longest_line_ = longest_line;
    reader.long_lines_ = long_lines;
    return reader;
}

Result<std::optional<std::string>> LineReader::next() {
    while (true) {
        const std::size_t newline = text_.find('\n', searched_);
        searched_ = std::min(newline, text_.size());
        const std::size_t length = searched_ - line_start_;
        if (length > longest_line_ && long_lines_ == LongLines::kRefuse)
            return fail(
                ErrorCode::kMessageTooLarge,
                concat(
                    input_->name(),
                    ": line ",
                    lines_ + 1,
                    " is longer than ",
                    bytes_text(static_cast<double>(longest_line_))
                )
            );
        const bool is_whole = newline != std::string::npos || (input_->has_ended() && length > 0);
        if (is_whole || length > longest_line_) {
            std::string line = text_.substr(line_start_, std::min(length, longest_line_));
            line_start_ += line.size();
            if (line_start_ == newline) searched_ = ++line_start_;
            ++lines_;
            return line;
        }
        text_.erase(0, line_start_);
        searched_ -= std::exchange(line_start_, 0);
        SEALANE_TRY(const bool has_progressed, input_->append_to(text_));
        if (!has_progressed) return std::nullopt;
    }
}

bool LineReader::has_ended() const {
    return input_->has_ended() && line_start_ == text_.size();
}

void LineReader::stop_reading() {
    input_->stop();
}

}  // namespace sealane::topology
