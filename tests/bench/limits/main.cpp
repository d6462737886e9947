// sealane-bench-limits: what this machine does at best. One line of JSON, as sealane-bench; speeds
// in MB/s (10^6 bytes) with the processor seconds a GB of all threads, waits in milliseconds.
//
//     sealane-bench-limits --directory=/var/lib/sealane --mb=512
//     sealane-bench-limits --directory=/var/lib/sealane --mb=512 --socket_to_file [--tls]

#include "tests/bench/limits/limits.hpp"

#include <gflags/gflags.h>

#include <cstdio>
#include <exception>

DEFINE_string(directory, "/tmp", "where the file is written: the disk that is meant");
DEFINE_int64(mb, 512, "megabytes of one figure; synced appends and TLS take less");
DEFINE_bool(socket_to_file, false, "measures only a copy from a socket into a new file");
DEFINE_bool(tls, false, "the copy of --socket_to_file uses TLS");

namespace {

using namespace sealane::bench;

void measure_all_limits(Report& report, std::int64_t bytes) {
    constexpr int kRoundTrips = 20'000;
    measure_loopback(report, bytes * 2);
    measure_tls(report, bytes);
    measure_sendfile(report, FLAGS_directory, bytes);
    measure_round_trips(report, kRoundTrips);
    measure_file(report, FLAGS_directory, bytes);
    measure_memory(report);
}

}  // namespace

int main(int argc, char** argv) {
    gflags::SetUsageMessage("what this machine does at best, as one line of JSON");
    gflags::ParseCommandLineFlags(&argc, &argv, true);
    const std::int64_t bytes = FLAGS_mb * 1'000'000;
    Report report;
    try {
        if (FLAGS_socket_to_file) {
            measure_socket_to_file(report, FLAGS_directory, bytes, FLAGS_tls);
        } else {
            measure_all_limits(report, bytes);
        }
    } catch (const std::exception& why) {
        std::fprintf(stderr, "sealane-bench-limits: %s\n", why.what());
        return 1;
    }
    std::printf("%s\n", report.to_json().c_str());
    return 0;
}
