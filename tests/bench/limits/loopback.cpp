#include "tests/bench/limits/loopback.hpp"

#include "tests/bench/limits/limits.hpp"

#include <arpa/inet.h>
#include <array>
#include <ctime>
#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <string_view>
#include <sys/sendfile.h>
#include <sys/socket.h>
#include <thread>

namespace sealane::bench {
namespace {

constexpr std::string_view kCongestionControl = "cubic";
constexpr std::size_t kPing = 100;

void tune(const Descriptor& socket) {
    const int on = 1;
    check(
        ::setsockopt(socket.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on)) == 0, "TCP_NODELAY"
    );
    check(
        ::setsockopt(
            socket.get(),
            IPPROTO_TCP,
            TCP_CONGESTION,
            kCongestionControl.data(),
            kCongestionControl.size()
        ) == 0,
        "TCP_CONGESTION cubic"
    );
}

bool write_all(const Descriptor& socket, std::span<const std::byte> bytes) {
    while (!bytes.empty()) {
        const ssize_t count = ::send(socket.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
        if (count <= 0) return false;
        bytes = bytes.subspan(static_cast<std::size_t>(count));
    }
    return true;
}

std::size_t read_some(const Descriptor& socket, std::span<std::byte> into) {
    const ssize_t count = ::recv(socket.get(), into.data(), into.size(), 0);
    return count > 0 ? static_cast<std::size_t>(count) : 0;
}

}  // namespace

Loopback connect_loopback() {
    const Descriptor listener(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0), "socket");
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = ::htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof(address);
    auto* where = reinterpret_cast<sockaddr*>(&address);
    check(::bind(listener.get(), where, size) == 0, "bind");
    check(::listen(listener.get(), 1) == 0, "listen");
    check(::getsockname(listener.get(), where, &size) == 0, "getsockname");
    Descriptor near(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0), "socket");
    tune(near);
    check(::connect(near.get(), where, size) == 0, "connect");
    Descriptor far(::accept(listener.get(), nullptr, nullptr), "accept");
    tune(far);
    return {std::move(near), std::move(far)};
}

void measure_stream(
    Report& report,
    const std::string& prefix,
    std::int64_t bytes,
    const Stream& stream,
    const StreamSink& sink
) {
    Block block = noise(kStreamPiece);
    const std::span<const std::byte> piece = block.bytes();
    Block into(kStreamPiece);
    std::int64_t got = 0;
    timespec sending{};
    const Stopwatch watch;
    std::jthread writer([&] {
        for (std::int64_t sent = 0; sent < bytes && stream.write(piece);
             sent += std::ssize(piece)) {
        }
        stream.close();
        (void)::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &sending);
    });
    std::size_t filled = 0;
    while (const std::size_t count = stream.read(into.bytes().subspan(filled))) {
        got += static_cast<std::int64_t>(count);
        if (!sink) continue;
        filled = (filled + count) % kStreamPiece;
        if (filled == 0) sink(into.bytes());
    }
    writer.join();
    check(got >= bytes, "the stream broke off");
    watch.add_to(report, prefix, got);
    const double ns =
        static_cast<double>(sending.tv_sec) * 1e9 + static_cast<double>(sending.tv_nsec);
    report.add(prefix + "sender_cpu_s_per_gb", ns / static_cast<double>(got));
}

void measure_loopback(Report& report, std::int64_t bytes, const StreamSink& sink) {
    Loopback ends = connect_loopback();
    measure_stream(
        report,
        "loopback_",
        bytes,
        {[&](auto piece) { return write_all(ends.near, piece); },
         [&](auto into) { return read_some(ends.far, into); },
         [&] { ends.near.close(); }},
        sink
    );
}

void measure_sendfile(Report& report, const std::string& directory, std::int64_t bytes) {
    const Descriptor file(
        ::open(directory.c_str(), O_TMPFILE | O_RDWR | O_CLOEXEC, 0600), directory
    );
    Block block = noise(kAppend);
    for (std::int64_t size = 0; size < bytes + std::int64_t{kStreamPiece};
         size += std::int64_t{kAppend})
        check(::write(file.get(), block.bytes().data(), kAppend) == std::int64_t{kAppend}, "write");
    Loopback ends = connect_loopback();
    off_t at = 0;
    measure_stream(
        report,
        "sendfile_",
        bytes,
        {[&](auto piece) {
             return ::sendfile(ends.near.get(), file.get(), &at, piece.size()) == std::ssize(piece);
         },
         [&](auto into) { return read_some(ends.far, into); },
         [&] { ends.near.close(); }}
    );
}

void measure_round_trips(Report& report, int count) {
    Loopback ends = connect_loopback();
    std::jthread echo([&] {
        std::array<std::byte, kPing> got{};
        while (const std::size_t size = read_some(ends.far, got)) {
            if (!write_all(ends.far, std::span(got).first(size))) break;
        }
    });
    std::array<std::byte, kPing> bytes{};
    Latencies each;
    for (int i = 0; i < count; ++i) {
        const Stopwatch watch;
        check(write_all(ends.near, bytes), "send");
        for (std::size_t got = 0; got < kPing;) {
            const std::size_t more = read_some(ends.near, bytes);
            check(more > 0, "recv");
            got += more;
        }
        each.add(watch.nanoseconds());
    }
    ends.near.close();
    each.add_to(report, "round_trip_");
}

}  // namespace sealane::bench
