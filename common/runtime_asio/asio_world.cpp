#include "common/runtime_asio/asio_world.hpp"

#include "common/runtime/roaming_network.hpp"
#include "common/runtime_asio/asio_network.hpp"
#include "common/runtime_asio/blocking_pool.hpp"
#include "common/runtime_asio/linux_files.hpp"
#include "common/runtime_asio/mit_kerberos.hpp"
#include "common/runtime_asio/steady_clock.hpp"
#include "common/runtime_asio/thread_loops.hpp"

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

constexpr std::size_t kResolverThreads = 3;  // one name that hangs does not hold up the others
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

std::optional<Rng> restlessness(const AsioWorldOptions& options) {
    if (!options.restless && ::secure_getenv("SEALANE_RESTLESS_SHARDS") == nullptr)
        return std::nullopt;
    return Rng(random_seed());
}

}  // namespace

// In the order of construction; ~AsioWorld says how they go.
struct AsioWorld::Parts {
    Parts(AsioWorld& world, runtime::LogSink& log_sink, const Options& options)
        : sink(log_sink),
          loops(owner, options.shards),
          shards(world, loops, restlessness(options)),
          rng(random_seed()),
          pool(owner.waits(), pool_threads_for(options, loops.count())),
          resolver(owner.waits(), kResolverThreads),
          handshakes(owner.waits(), has_separate_pools(options) ? kHandshakeThreads : 0),
          reads(
              owner.waits(),
              has_separate_pools(options) ? pool_threads_for(options, loops.count()) : 0
          ),
          syncs(
              owner.waits(),
              has_separate_pools(options) ? pool_threads_for(options, loops.count()) : 0
          ),
          urgent_syncs(owner.waits(), has_separate_pools(options) ? kUrgentSyncThreads : 0),
          network(
              owner.waits(),
              has_separate_pools(options) ? handshakes : pool,
              resolver,
              log_sink,
              options.tls
          ),
          roaming(shards, network, network, network),
          files(
              has_separate_pools(options) ? FilePools{reads, syncs, urgent_syncs, pool}
                                          : FilePools{pool, pool, pool, pool},
              shards
          ) {
        if (::secure_getenv("SEALANE_HAND_OVER_ALL") != nullptr) shards.hand_over_all();
    }

    runtime::LogSink& sink;
    EventLoop owner;
    ThreadLoops loops;
    runtime::Shards shards;
    Rng rng;
    BlockingPool pool;
    BlockingPool resolver;
    BlockingPool handshakes;
    BlockingPool reads;
    BlockingPool syncs;
    BlockingPool urgent_syncs;
    std::unique_ptr<MitKerberos> kerberos;  // null until the first login
    AsioNetwork network;
    runtime::RoamingNetwork roaming;
    LinuxFileSystem files;
    std::function<runtime::Task<int>(StopSignal&)> main_task;
};

AsioWorld::AsioWorld(runtime::LogSink& sink, Options options)
    : parts_(std::make_unique<Parts>(*this, sink, options)) {}

AsioWorld::~AsioWorld() {
    // Threads first, for they post to the owner; then its tasks, while network and files still
    // exist.
    parts_->pool.stop();
    parts_->resolver.stop();
    if (parts_->kerberos) parts_->kerberos->stop();
    parts_->handshakes.stop();
    parts_->reads.stop();
    parts_->syncs.stop();
    parts_->urgent_syncs.stop();
    parts_->files.stop();
    parts_->loops.stop();
    parts_->owner.end();
}

int AsioWorld::run(std::function<runtime::Task<int>(StopSignal&)> main_task) {
    (void)std::signal(SIGPIPE, SIG_IGN);
    allow_all_open_files();
    parts_->main_task = std::move(main_task);
    StopSignal stop(parts_->owner.waits());
    boost::asio::signal_set signals(parts_->owner.io(), SIGINT, SIGTERM);
    std::function<void()> await_signal = [&] {
        signals.async_wait([&](const boost::system::error_code& error, int signal) {
            if (error) return;
            if (stop.requested()) ::_exit(128 + signal);
            stop.request();
            await_signal();
        });
    };
    await_signal();
    int exit_code = 1;
    std::exception_ptr thrown;
    boost::asio::co_spawn(
        parts_->owner.io(),
        parts_->main_task(stop),
        [&](const std::exception_ptr& failure, int value) {
            thrown = failure;
            exit_code = value;
            signals.cancel();
            parts_->owner.io().stop();
        }
    );
    parts_->owner.io().restart();
    parts_->owner.io().run();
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
    return parts_->rng;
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
    if (parts_->loops.count() == 1) return parts_->network;
    return parts_->roaming;
}

runtime::FileSystem& AsioWorld::files() {
    return parts_->files;
}

runtime::WaitQueue& AsioWorld::waits() {
    return parts_->owner.waits();
}

runtime::Executor AsioWorld::executor() {
    return parts_->owner.io().get_executor();
}

runtime::LogSink& AsioWorld::log_sink() {
    return parts_->sink;
}

runtime::Shards& AsioWorld::shards() {
    return parts_->shards;
}

Result<runtime::Kerberos*> AsioWorld::kerberos() {
    if (!parts_->kerberos) {
        SEALANE_TRY(parts_->kerberos, MitKerberos::start(*this));
    }
    return parts_->kerberos.get();
}

}  // namespace sealane::asio_runtime
