#include "mirror/backup/point_file.hpp"

#include "common/base/text.hpp"
#include "common/base/words.hpp"
#include "common/config/scalar.hpp"
#include "common/identity/sha256.hpp"

namespace sealane::mirror {

PointFile::PointFile(
    runtime::World& world, const std::string& data_dir, const std::string& store_url
)
    : world_(world),
      path_(concat(data_dir, "/backup-", identity::sha256_hex(store_url).substr(0, 16))) {}

runtime::Task<NewestPoint> PointFile::read() {
    const auto bytes = co_await runtime::read_file(world_.files(), path_, 1024);
    const std::vector<std::string> lines = words_of(bytes ? bytes->text() : "", '\n');
    if (lines.size() < 2) co_return NewestPoint{};
    co_return NewestPoint{
        {config::parse_int(lines[0]).value_or(-1)},
        {config::parse_int(lines[1]).value_or(-1)},
        lines.size() > 2 ? config::parse_int(lines[2]).value_or(0) : 0
    };
}

runtime::Task<Status> PointFile::update(NewestPoint point) {
    if (point.current_as_of <= written_ || world_.now() < next_write_) co_return Status{};
    written_ = point.current_as_of;
    next_write_ = world_.now() + 10s;
    const std::string text =
        concat(point.time.ms, "\n", point.current_as_of.ms, "\n", point.generation, "\n");
    co_return co_await runtime::write_file_atomically(
        world_.files(), path_, BufferSlice::copy_of(text)
    );
}

}  // namespace sealane::mirror
