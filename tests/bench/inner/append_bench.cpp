// Appends to the log of one partition, in memory (tmpfs): what the log itself costs beside the file
// system.

#include "broker/log/partition_log.hpp"
#include "broker/log/segment/file_cache.hpp"
#include "broker/log/tail_cache.hpp"
#include "common/kafka/records/record_batch_builder.hpp"
#include "common/runtime_asio/asio_world.hpp"
#include "common/runtime_asio/stderr_log_sink.hpp"

#include <benchmark/benchmark.h>

#include <cstdlib>
#include <filesystem>

namespace sealane::broker {
namespace {

using runtime::Task;

constexpr std::int64_t kTotalBytes = 512LL << 20U;

// A directory that goes when the measurement ends.
class MemoryDirectory {
 public:
    MemoryDirectory() { SEALANE_ASSERT(::mkdtemp(path_.data()) != nullptr); }
    ~MemoryDirectory() { std::filesystem::remove_all(path_); }
    MemoryDirectory(const MemoryDirectory&) = delete;
    MemoryDirectory& operator=(const MemoryDirectory&) = delete;
    [[nodiscard]] const std::string& path() const { return path_; }

 private:
    std::string path_ = "/dev/shm/sealane-bench-XXXXXX";
};

BufferSlice batch_of(std::size_t value_bytes) {
    const std::string value(value_bytes, 'v');
    kafka::RecordBatchBuilder builder({});
    (void)builder.add(WallTime{1'700'000'000'000}, std::nullopt, as_bytes(value));
    return std::move(builder).build()->bytes();
}

Task<Status> append_all(runtime::World& world, std::string directory, benchmark::State& state) {
    FileCache files(world.files(), 16);
    TailCache tail(64U << 20U, 4U << 20U);
    LogOpening opening;
    opening.directory = directory + "/bench-0";
    opening.topic_partition = {"bench", PartitionId(0)};
    opening.topic_id.bytes[0] = 1;
    opening.config.flush = FlushMode::kOs;
    SEALANE_CO_TRY(
        const auto log, co_await PartitionLog::open({world, files, tail}, std::move(opening))
    );
    const BufferSlice batch = batch_of(static_cast<std::size_t>(state.range(0)));
    for (auto _ : state) {
        // The log writes offsets into the bytes that it is given: each append has its own.
        SEALANE_CO_CHECK(co_await log->append(
            BufferSlice::copy_of(batch.view()), LeaderEpoch(1), AppendOrigin::kClient
        ));
    }
    state.SetBytesProcessed(state.iterations() * static_cast<std::int64_t>(batch.size()));
    co_return co_await log->close();
}

void append(benchmark::State& state) {
    const MemoryDirectory directory;
    asio_runtime::StderrLogSink sink(runtime::LogLevel::kError);
    asio_runtime::AsioWorld world(sink);
    (void)world.run([&](asio_runtime::StopSignal&) -> Task<int> {
        const Status done = co_await append_all(world, directory.path(), state);
        if (!done) state.SkipWithError(done.error().to_string().c_str());
        co_return done ? 0 : 1;
    });
}

// So many that memory holds them.
BENCHMARK(append)->Arg(100)->Iterations(200'000);
BENCHMARK(append)->Arg(64 << 10)->Iterations(kTotalBytes / (64 << 10));

}  // namespace
}  // namespace sealane::broker
