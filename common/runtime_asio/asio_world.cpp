#include "common/runtime_asio/asio_world.hpp"

#include "common/runtime_asio/asio_network.hpp"
#include "common/runtime_asio/blocking_pool.hpp"
#include "common/runtime_asio/linux_files.hpp"
#include "common/runtime_asio/mit_kerberos.hpp"
#include "common/runtime_asio/steady_clock.hpp"
#include "common/runtime_asio/system_names.hpp"
#include "common/runtime_asio/thread_shards.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/signal_set.hpp>
#include <openssl/rand.h>

#include <chrono>
#include <csignal>
#include <cstdlib>
#include <sys/resource.h>
#include <unistd.h>

namespace sealane::asio_runtime {
namespace {

// TLS handshakes have their own threads, so that a stalled disk does not block new connections.
constexpr std::size_t kHandshakeThreads = 4;
// For the journal, the journal's next file and the metadata log.
constexpr std::size_t kUrgentSyncThreads = 3;

// A process that is limited to a few threads runs everything on one pool.
bool has_separate_pools(const AsioWorld::Options& options) {
    return options.pool_threads >= kHandshakeThreads;
}

// A larger machine has more syncs and cold reads in flight, and each of them occupies a thread.
std::size_t pool_threads_for(const AsioWorld::Options& options, std::size_t shards) {
    constexpr std::size_t kMostPoolThreads = 64;
    return std::max(options.pool_threads, std::min(2 * shards, kMostPoolThreads));
}

void fill_random(void* into, int size) {
    // Fails only when the system has no entropy source at all: nothing may run then.
    SEALANE_ASSERT(RAND_bytes(static_cast<unsigned char*>(into), size) == 1);
}

// A shell allows 1,024 for the sake of select(2), which nothing here uses.
void allow_all_open_files() {
    rlimit limit{};
    if (::getrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur == limit.rlim_max) return;
    limit.rlim_cur = limit.rlim_max;
    (void)::setrlimit(RLIMIT_NOFILE, &limit);
}

std::uint64_t random_seed() {
    std::uint64_t seed = 0;
    fill_random(&seed, sizeof seed);
    return seed;
}

ShardThreads shard_threads_for(const AsioWorldOptions& options) {
    const bool is_fixed =
        options.hands_over_all || ::secure_getenv("SEALANE_HAND_OVER_ALL") != nullptr;
    return is_fixed ? ShardThreads::kOwnThread : ShardThreads::kAnyThread;
}

}  // namespace

// In the order of construction; ~AsioWorld says how they go.
struct AsioWorld::Parts {
    Parts(runtime::LogSink& log_sink, const Options& options)
        : sink(log_sink),
          shards(options.shards, shard_threads_for(options)),
          pool(waits, pool_threads_for(options, shards.count())),
          names(waits),
          handshakes(waits, has_separate_pools(options) ? kHandshakeThreads : 0),
          reads(waits, has_separate_pools(options) ? pool_threads_for(options, shards.count()) : 0),
          syncs(waits, has_separate_pools(options) ? pool_threads_for(options, shards.count()) : 0),
          urgent_syncs(waits, has_separate_pools(options) ? kUrgentSyncThreads : 0),
          network(
              waits, has_separate_pools(options) ? handshakes : pool, names, log_sink, options.tls
          ),

          files(
              has_separate_pools(options) ? FilePools{reads, syncs, urgent_syncs, pool}
                                          : FilePools{pool, pool, pool, pool}
          ) {
        while (rngs.size() < shards.count()) rngs.push_back({Rng(random_seed())});
    }

    runtime::LogSink& sink;
    ThreadShards shards;
    runtime::WaitQueue& waits = shards.waits(runtime::kEveryShard);
    struct alignas(64) ShardRng {
        Rng rng;
    };
    std::vector<ShardRng> rngs;
    BlockingPool pool;
    SystemNames names;
    BlockingPool handshakes;
    BlockingPool reads;
    BlockingPool syncs;
    BlockingPool urgent_syncs;
    std::mutex kerberos_mutex;
    std::unique_ptr<MitKerberos> kerberos;  // null until the first login
    AsioNetwork network;
    LinuxFileSystem files;
    std::function<runtime::Task<int>(StopSignal&)> main_task;
};

AsioWorld::AsioWorld(runtime::LogSink& sink, Options options)
    : parts_(std::make_unique<Parts>(sink, options)) {}

AsioWorld::~AsioWorld() {
    // Threads first, and then the tasks, while network and files still exist.
    parts_->shards.stop_threads();
    parts_->pool.stop();
    parts_->names.stop();
    if (parts_->kerberos) parts_->kerberos->stop();
    parts_->handshakes.stop();
    parts_->reads.stop();
    parts_->syncs.stop();
    parts_->urgent_syncs.stop();
    parts_->files.stop();
    parts_->shards.drop_tasks();
}

int AsioWorld::run(std::function<runtime::Task<int>(StopSignal&)> main_task) {
    (void)std::signal(SIGPIPE, SIG_IGN);
    allow_all_open_files();
    parts_->main_task = std::move(main_task);
    const auto stop = std::make_shared<StopSignal>(waits());
    bool was_signalled = false;
    boost::asio::signal_set signals(executor(), SIGINT, SIGTERM);
    std::function<void()> await_signal = [&] {
        signals.async_wait([&](const boost::system::error_code& error, int signal) {
            if (error) return;
            if (std::exchange(was_signalled, true)) ::_exit(128 + signal);
            waits().post(runtime::kEveryShard, [stop] { stop->request(); });
            await_signal();
        });
    };
    await_signal();
    int exit_code = 1;
    std::exception_ptr thrown;
    const auto finish = [&](const std::exception_ptr& failure, int value) {
        thrown = failure;
        exit_code = value;
        signals.cancel();
        parts_->shards.leave();
    };
    waits().post(runtime::kEveryShard, [&] {
        boost::asio::co_spawn(executor(), parts_->main_task(*stop), finish);
    });
    parts_->shards.run();
    if (thrown) std::rethrow_exception(thrown);
    return exit_code;
}

Instant AsioWorld::now() const {
    return steady_now();
}

WallTime AsioWorld::wall() const {
    const auto since_epoch = std::chrono::system_clock::now().time_since_epoch();
    return {std::chrono::duration_cast<std::chrono::milliseconds>(since_epoch).count()};
}

Rng& AsioWorld::rng() {
    return parts_->rngs[runtime::local_shard()].rng;
}

Uuid AsioWorld::random_uuid() {
    // As Kafka makes them (KIP-516): RFC 4122 version 4, and never one whose text starts with
    // '-', which command lines would take for an option.
    Uuid uuid;
    do {
        fill_random(uuid.bytes.data(), static_cast<int>(uuid.bytes.size()));
        uuid.bytes[6] = static_cast<std::uint8_t>((uuid.bytes[6] & 0x0FU) | 0x40U);
        uuid.bytes[8] = static_cast<std::uint8_t>((uuid.bytes[8] & 0x3FU) | 0x80U);
    } while (uuid.to_string().starts_with('-'));
    return uuid;
}

runtime::Network& AsioWorld::network() {
    return parts_->network;
}

runtime::FileSystem& AsioWorld::files() {
    return parts_->files;
}

runtime::WaitQueue& AsioWorld::waits() {
    return parts_->waits;
}

runtime::Executor AsioWorld::executor() {
    return parts_->shards.executor();
}

runtime::LogSink& AsioWorld::log_sink() {
    return parts_->sink;
}

runtime::Shards& AsioWorld::shards() {
    return parts_->shards;
}

Result<runtime::Kerberos*> AsioWorld::kerberos() {
    const std::lock_guard guard(parts_->kerberos_mutex);
    if (!parts_->kerberos) {
        SEALANE_TRY(parts_->kerberos, MitKerberos::start(*this));
    }
    return parts_->kerberos.get();
}

}  // namespace sealane::asio_runtime
