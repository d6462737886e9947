// sealane-mirror: reads flags and the file, makes the real World, runs the link halves of one
// security domain until it is asked to stop. Exit codes: 0 stopped as asked, 1 could not start, 2
// wrong flags or configuration.

#include "common/base/version.hpp"
#include "common/identity/file_stamp.hpp"
#include "common/identity/secret_file.hpp"
#include "common/runtime/shards.hpp"
#include "common/runtime_asio/allocator.hpp"
#include "common/runtime_asio/start_world.hpp"
#include "common/telemetry/admin_server.hpp"
#include "common/telemetry/configuration_file.hpp"
#include "common/telemetry/log_sink.hpp"
#include "common/telemetry/metric_registry.hpp"
#include "common/telemetry/service_status.hpp"
#include "mirror/app/config_file.hpp"
#include "mirror/app/mirror.hpp"
#include "mirror/app/named_files.hpp"
#include "mirror/app/topology_text.hpp"

#include <gflags/gflags.h>

#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <unistd.h>
#include <utility>

DEFINE_string(config, "", "the mirror's YAML file, or a file of MirrorMaker 2");
DEFINE_bool(check_config, false, "check the file and exit");
DEFINE_bool(print_topology, false, "print a MirrorMaker file as a topology, and exit");
DEFINE_string(log_level, "info", "level, also by module: info,mirror.link=debug");
DEFINE_bool(log_json, false, "log lines as JSON");
DECLARE_bool(help);

namespace {

using namespace sealane;
using runtime::Task;

constexpr int kStopped = 0;
constexpr int kFailed = 1;
constexpr int kWrongUse = 2;
// It covers the wait for an open transaction at Apache Kafka, and ends well before Kubernetes kills
// a pod after 30 s.
constexpr unsigned kStopLimitSeconds = 15;

// A mirror survives a kill at any moment, so this loses nothing.
void abandon_stop(int /*signal*/) {
    constexpr std::string_view kText =
        "sealane-mirror: exiting after 15 s without closing all connections; a cluster or another "
        "mirror may not be responding\n";
    [[maybe_unused]] const auto written = ::write(STDERR_FILENO, kText.data(), kText.size());
    std::_Exit(kStopped);
}

// An alarm also ends a process whose threads wait for a name server or a disk.
void limit_time_of_stop(asio_runtime::StopSignal& stop) {
    std::signal(SIGALRM, abandon_stop);
    stop.on_request([is_armed = false]() mutable {
        if (!std::exchange(is_armed, true)) ::alarm(kStopLimitSeconds);
    });
}

int complain(const Error& error, int code) {
    std::fprintf(stderr, "sealane-mirror: %s\n", error.to_string().c_str());
    return code;
}

Result<config::MirrorRoster> read_roster() {
    const auto text = identity::read_small_file(
        config::MirrorRoster::path_beside(FLAGS_config), identity::FileSecrecy::kPublic
    );
    if (!text && text.error().code() != ErrorCode::kNotFound) return fail(text.error());
    return config::MirrorRoster::parse(text.value_or(""));
}

auto configuration_stamps() {
    return std::pair(
        identity::stamp_of(FLAGS_config),
        identity::stamp_of(config::MirrorRoster::path_beside(FLAGS_config))
    );
}

Result<mirror::MirrorConfig> parse_config(std::string_view text) {
    config::ProviderSources sources;
    sources.environment = [](const std::string& name) {
        const char* const value = std::getenv(name.c_str());
        return value == nullptr ? std::nullopt : std::optional<std::string>(value);
    };
    sources.read_file = [](const std::string& path) {
        return identity::read_small_file(path, identity::FileSecrecy::kPublic);
    };
    auto config = mirror::parse_config(text, FLAGS_config, sources);
    if (!config) return config;
    SEALANE_TRY(config->roster, read_roster());
    for (const std::string& note : config->notes)
        std::fprintf(stderr, "sealane-mirror: %s\n", note.c_str());
    for (const std::string& warning : mirror::secret_file_warnings(*config))
        std::fprintf(stderr, "sealane-mirror: warning: %s\n", warning.c_str());
    return config;
}

void add_pages(telemetry::AdminServer& admin, const mirror::Mirror& mirror) {
    admin.handle("/status", [&mirror](const telemetry::HttpRequest&) {
        return telemetry::json_response(mirror::status_json(mirror.status()));
    });
    admin.handle("/links", [&mirror](const telemetry::HttpRequest&) {
        return telemetry::json_response(mirror::links_json(mirror.status().links));
    });
    admin.handle("/gaps", [&mirror](const telemetry::HttpRequest&) {
        return telemetry::json_response(mirror::gaps_json(mirror.gaps()));
    });
    admin.add_readiness_check("serving", [&mirror]() -> Status {
        if (mirror.serving()) return {};
        return fail(ErrorCode::kBusy, "not serving yet, or stopping");
    });
    admin.add_readiness_check("clusters", [&mirror] { return mirror.clusters_answer(); });
}

// A changed file counts within a second. One that cannot be used changes nothing.
Task<void> follow_config(
    runtime::World& world,
    mirror::Mirror& mirror,
    telemetry::ConfigurationFile& file,
    asio_runtime::StopSignal& stop
) {
    auto seen = configuration_stamps();
    while (!co_await stop.wait_until(world.now() + 1s)) {
        const auto now = configuration_stamps();
        if (now == std::exchange(seen, now)) continue;
        auto text = file.read();
        auto next = text ? parse_config(*text) : fail(text.error());
        const Status changed =
            next ? co_await mirror.change(*std::move(next)) : Status(fail(next.error()));
        if (changed) {
            file.use(*std::move(text));
            continue;
        }
        if (text) file.refuse(*std::move(text));
        world.log("mirror").error(
            "the changed configuration is not used",
            {{"file", FLAGS_config}, {"error", changed.error()}}
        );
    }
}

Task<int> serve(
    runtime::World& world,
    const mirror::MirrorConfig& config,
    telemetry::ConfigurationFile& file,
    asio_runtime::StopSignal& stop
) {
    limit_time_of_stop(stop);
    mirror::Mirror mirror(world, config);
    telemetry::MetricRegistry metrics;
    const telemetry::ProcessMetrics process({"sealane-mirror", release_version(), ""});
    metrics.add(process);
    metrics.add(file);
    metrics.add(world.shards());
    metrics.add(mirror.metrics());
    telemetry::AdminOptions options;
    if (config.admin_address) options.address = *config.admin_address;
    telemetry::AdminServer admin(world, metrics, options);
    add_pages(admin, mirror);
    admin.handle(telemetry::kConfigurationPage, [&file](const telemetry::HttpRequest&) {
        return telemetry::json_response(telemetry::configuration_page(file.digest()));
    });
    std::string line = "ready domain=" + config.domain;
    Status started{};
    if (config.admin_address) {
        const auto bound = co_await admin.start();
        if (bound) line += " admin=" + bound->to_string();
        if (!bound) started = fail(bound.error().in("admin.address"));
    }
    if (started) started = co_await mirror.start();
    const auto service = telemetry::ServiceStatus::from_environment();
    int code = kStopped;
    if (started) {
        std::printf("%s\n", line.c_str());
        std::fflush(stdout);
        service.ready("link halves: " + std::to_string(config.halves.size()));
        co_await follow_config(world, mirror, file, stop);
        service.stopping("stopping the links");
        world.log("mirror").info("stopping");
    } else {
        service.say(started.error().to_string());
        code = complain(
            started.error(), started.error().code() == ErrorCode::kBadConfig ? kWrongUse : kFailed
        );
    }
    co_await mirror.stop();
    co_await admin.stop();
    co_return code;
}

}  // namespace

int main(int argc, char** argv) {
    gflags::SetUsageMessage("the link halves of one domain\n  sealane-mirror --config=FILE");
    gflags::SetVersionString(sealane::release_version());
    gflags::ParseCommandLineNonHelpFlags(&argc, &argv, true);
    if (FLAGS_help) {
        gflags::ShowUsageWithFlagsRestrict(argv[0], "mirror/app/main");
        return kStopped;
    }
    gflags::HandleCommandLineHelpFlags();
    if (argc > 1) {
        const std::string unexpected = std::string("unexpected argument: ") + argv[1] +
                                       "; a configuration file is named by --config=" + argv[1];
        return complain(Error(ErrorCode::kBadConfig, unexpected), kWrongUse);
    }
    telemetry::ConfigurationFile source(FLAGS_config);
    const auto text = source.read();
    const auto config = text ? parse_config(*text) : fail(text.error());
    if (!config) return complain(config.error(), kWrongUse);
    telemetry::LogOptions log_options;
    if (auto levels = telemetry::parse_log_levels(FLAGS_log_level, log_options); !levels)
        return complain(levels.error(), kWrongUse);
    log_options.format = FLAGS_log_json ? telemetry::LogFormat::kJson : telemetry::LogFormat::kText;
    if (FLAGS_print_topology) {
        const auto topology = mirror::topology_text(*config, FLAGS_config);
        if (!topology) return complain(topology.error(), kWrongUse);
        for (const auto& [file, secret] : topology->secrets) {
            if (const Status kept = mirror::write_secret(file, secret); !kept)
                return complain(kept.error(), kFailed);
            std::fprintf(
                stderr,
                "sealane-mirror: %s holds a password now (mode 0600); it belongs beside the "
                "topology file\n",
                file.c_str()
            );
        }
        std::fputs(topology->text.c_str(), stdout);
        return kStopped;
    }
    if (FLAGS_check_config) {
        if (const Status read = mirror::check_named_files(*config); !read)
            return complain(read.error(), kWrongUse);
        std::printf("%s is good\n", FLAGS_config.c_str());
        return kStopped;
    }
    std::signal(SIGHUP, SIG_IGN);  // asks for what is done anyway
    telemetry::SpdlogSink sink(log_options);
    const auto started =
        asio_runtime::start_world(sink, {.shards = static_cast<std::uint32_t>(config->shards)});
    if (!started) return complain(started.error(), kFailed);
    asio_runtime::AsioWorld& world = **started;
    asio_runtime::keep_freed_memory(world);
    source.use(*text);
    return world.run([&world, &config, &source](asio_runtime::StopSignal& stop) {
        return serve(world, *config, source, stop);
    });
}
