// sealane-broker: reads flags and the file, makes the real World, runs one Broker until it is asked
// to stop. Exit codes: 0 stopped as asked, 1 could not start, 2 wrong flags or configuration.

#include "broker/app/broker.hpp"
#include "broker/app/config_file.hpp"
#include "broker/app/exporter_figures.hpp"
#include "broker/app/load_figures.hpp"
#include "broker/app/named_files.hpp"
#include "broker/app/node_health.hpp"
#include "broker/config/ignored_effects.hpp"
#include "broker/config/settings.hpp"
#include "broker/tier/tier_download.hpp"
#include "common/base/version.hpp"
#include "common/identity/secret_file.hpp"
#include "common/runtime/shards.hpp"
#include "common/runtime_asio/allocator.hpp"
#include "common/runtime_asio/blocking_pool.hpp"
#include "common/runtime_asio/stall_watchdog.hpp"
#include "common/runtime_asio/start_world.hpp"
#include "common/runtime_asio/thread_shards.hpp"
#include "common/telemetry/admin_server.hpp"
#include "common/telemetry/configuration_file.hpp"
#include "common/telemetry/log_sink.hpp"
#include "common/telemetry/metric_registry.hpp"
#include "common/telemetry/service_status.hpp"

#include <gflags/gflags.h>

#include <algorithm>
#include <array>
#include <climits>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <poll.h>
#include <span>
#include <sys/stat.h>
#include <unistd.h>

DEFINE_string(config, "", "the broker's file: YAML, or Kafka's server.properties");
DEFINE_bool(
    config_from_env,
    false,
    "read KAFKA_* and SEALANE_* variables as settings, with the defaults of a container"
);
DEFINE_string(
    override, "", "KEY=VALUE, which wins over the file and the environment; may be repeated"
);
DEFINE_bool(check_config, false, "check the file and end");
DEFINE_bool(
    check_settings, false, "like --check_config, without reading certificates, keys or user files"
);
DEFINE_bool(
    recover_quorum,
    false,
    "rebuild a lost metadata quorum from this stopped node: shows what may be lost, and asks"
);
DEFINE_bool(yes, false, "confirm --recover_quorum without being asked");
DEFINE_string(
    download_tier, "", "DIRECTORY: add the tiered records to this copy of a set-aside log, and end"
);
DEFINE_bool(config_reference, false, "print every configuration key and end");
DEFINE_string(log_level, "info", "level, also by module: info,broker.log=debug");
DECLARE_bool(help);
DEFINE_bool(log_json, false, "log lines as JSON");

namespace {

using namespace sealane;
using runtime::Task;

constexpr int kStopped = 0;
constexpr int kFailed = 1;
constexpr int kWrongUse = 2;
// After the session of a silent broker has ended, others lead within this time.
constexpr Duration kFailoverTime = 3s;

int complain(const Error& error, int code) {
    std::fprintf(stderr, "sealane-broker: %s\n", error.to_string().c_str());
    return code;
}

int complain(const Error& error) {
    return complain(error, error.code() == ErrorCode::kBadConfig ? kWrongUse : kFailed);
}

// What messages call the place that the settings came from.
std::string config_name() {
    if (!FLAGS_config.empty()) return FLAGS_config;
    return FLAGS_config_from_env ? "the environment" : "the command line";
}

// gflags keeps only the last value of a flag, so all of --override are collected before it runs.
broker::ConfigOverlay overrides_among(std::span<char* const> arguments) {
    broker::ConfigOverlay overlay;
    for (std::size_t i = 1; i < arguments.size(); ++i) {
        std::string_view argument = arguments[i];
        if (argument.starts_with("--")) argument.remove_prefix(1);
        if (argument.starts_with("-override=")) {
            overlay.overrides.emplace_back(argument.substr(argument.find('=') + 1));
        } else if (argument == "-override" && i + 1 < arguments.size()) {
            overlay.overrides.emplace_back(arguments[++i]);
        }
    }
    return overlay;
}

broker::Environment whole_environment() {
    broker::Environment variables;
    for (char** entry = environ; *entry != nullptr; ++entry) {
        const std::string_view text = *entry;
        const auto equals = text.find('=');
        if (equals != std::string_view::npos)
            variables.emplace(text.substr(0, equals), text.substr(equals + 1));
    }
    return variables;
}

void warn_of(const std::vector<std::string>& ignored_keys) {
    std::string keys;
    for (const std::string& key : ignored_keys) {
        const std::string effect(sealane::broker::effect_of_ignoring(key));
        if (effect.empty()) {
            keys += (keys.empty() ? "" : ", ") + key;
            continue;
        }
        std::fprintf(
            stderr,
            "sealane-broker: warning: %s: %s is ignored: %s\n",
            config_name().c_str(),
            key.c_str(),
            effect.c_str()
        );
    }
    if (keys.empty()) return;
    std::fprintf(
        stderr,
        "sealane-broker: warning: %s: these keys have no meaning here: %s\n",
        config_name().c_str(),
        keys.c_str()
    );
}

std::vector<std::string> mount_points() {
    std::vector<std::string> points;
    std::ifstream mounts("/proc/self/mounts");
    for (std::string device, point, rest; mounts >> device >> point && std::getline(mounts, rest);)
        points.push_back(point);
    return points;
}

void warn_of_unused_volume(const broker::ConfigOverlay& overlay, const std::string& log_dir) {
    const auto volume = broker::kafka_volume_among(overlay.mount_points);
    if (!volume || (log_dir + "/").starts_with(volume->mount_point + "/")) return;
    std::fprintf(
        stderr,
        "sealane-broker: warning: the volume at %s is not used, because the data is in %s. To use "
        "it, stop the broker, move the data, and set KAFKA_LOG_DIRS=%s\n",
        volume->mount_point.c_str(),
        log_dir.c_str(),
        volume->log_dir.c_str()
    );
}

Result<broker::BrokerConfig> read_config(
    telemetry::ConfigurationFile& file, broker::ConfigOverlay overlay
) {
    if (FLAGS_config_from_env) {
        overlay.environment = whole_environment();
        overlay.mount_points = mount_points();
    }
    std::string text;
    if (!FLAGS_config.empty() || (!overlay.environment && overlay.overrides.empty())) {
        SEALANE_TRY(text, file.read());
    }
    std::array<char, HOST_NAME_MAX + 1> host{};
    gethostname(host.data(), HOST_NAME_MAX);
    config::ProviderSources sources;
    sources.environment = [](const std::string& name) -> std::optional<std::string> {
        const char* value = std::getenv(name.c_str());
        return value == nullptr ? std::nullopt : std::optional<std::string>(value);
    };
    sources.read_file = [](const std::string& path) {
        return identity::read_small_file(path, identity::FileSecrecy::kPublic);
    };
    auto config = broker::parse_broker_config(text, config_name(), host.data(), sources, overlay);
    file.use(std::move(text));
    if (!config) return config;
    warn_of(config->ignored_keys);
    for (const std::string& warning : config->ignored_values)
        std::fprintf(
            stderr, "sealane-broker: warning: %s: %s\n", config_name().c_str(), warning.c_str()
        );
    if (config->log_dirs().size() == 1) warn_of_unused_volume(overlay, config->log_dir);
    return config;
}

std::string ready_line(const broker::Broker& broker, const broker::BrokerConfig& config) {
    std::string line = "ready";
    for (const auto& listener : config.listeners) {
        line += " listener=" + listener.name;
        line += " address=" + broker.endpoint(listener.name).to_string();
    }
    return line;
}

void add_probes(telemetry::AdminServer& admin, broker::Broker& broker, const std::string& doing) {
    broker::NodeHealth& health = broker.health();
    admin.add_liveness_check("metadata", [&health] { return health.check_alive(); });
    admin.add_readiness_check("serving", [&broker, &doing]() -> Status {
        if (broker.serving()) return {};
        return fail(ErrorCode::kBusy, "not serving: " + doing);
    });
    admin.add_readiness_check("quorum", [&health] { return health.check_quorum(); });
    admin.add_readiness_check("replicas", [&health] { return health.check_replicas(); });
    admin.add_readiness_check("disk", [&health] { return health.check_disk(); });
    admin.add_readiness_check("address", [&health] { return health.check_address(); });
    admin.add_readiness_check("commit", [&health] { return health.check_commit(); });
    admin.handle_late(
        "/safe-to-restart",
        [&health](telemetry::HttpRequest) -> Task<telemetry::HttpResponse> {
            const auto safe = co_await health.check_safe_to_restart();
            const std::string text = safe ? *safe : safe.error().to_string();
            telemetry::HttpResponse response;
            response.status = safe ? 200 : 503;
            response.body = (safe ? "ok\n" : "not ok\n") + text + (text.empty() ? "" : "\n");
            co_return response;
        }
    );
}

// Sorting and formatting 100,000 series takes half a second, so a thread of its own does it.
class KafkaMetricsPage {
 public:
    KafkaMetricsPage(runtime::World& world, broker::Broker& broker)
        : cluster_(broker.exporter_figures()), load_(world), formatter_(world.waits(), 1) {}
    Task<telemetry::HttpResponse> get() {
        auto sample = co_await cluster_.sample();
        load_.refresh();
        // The work itself may be destroyed on a shard, so it takes the sample out.
        const auto shared = std::make_shared<broker::ExporterSample>(std::move(sample));
        co_return co_await formatter_.run([shared, load = load_] {
            const broker::ExporterSample cluster = std::move(*shared);
            telemetry::MetricRegistry registry;
            registry.add(cluster);
            registry.add(load);
            return telemetry::metrics_page(registry);
        });
    }

 private:
    broker::ExporterFigures& cluster_;
    broker::LoadFigures load_;
    asio_runtime::BlockingPool formatter_;
};

Task<int> serve(
    runtime::World& world,
    const broker::BrokerConfig& config,
    const telemetry::ConfigurationFile& file,
    runtime::LogSink& watchdog_sink,
    asio_runtime::StopSignal& stop
) {
    broker::Broker broker(world, config);
    telemetry::MetricRegistry metrics;
    const telemetry::ProcessMetrics process({"sealane-broker", release_version(), ""});
    metrics.add(process);
    if (!FLAGS_config.empty()) metrics.add(file);
    metrics.add(world.shards());
    for (const auto& part : broker.metrics()) metrics.add(part);
    telemetry::AdminOptions options;
    if (config.admin_address) options.address = *config.admin_address;
    telemetry::AdminServer admin(world, metrics, options);
    admin.handle(telemetry::kConfigurationPage, [&file](const telemetry::HttpRequest&) {
        return telemetry::json_response(telemetry::configuration_page(file.digest()));
    });
    telemetry::MetricRegistry topics;
    topics.add(broker.topic_traffic());
    admin.handle("/metrics/topics", [&topics](const telemetry::HttpRequest&) {
        return telemetry::metrics_page(topics);
    });
    KafkaMetricsPage kafka_names(world, broker);
    admin.handle_late("/metrics/kafka", [&kafka_names](const telemetry::HttpRequest&) {
        return kafka_names.get();
    });
    const auto service = telemetry::ServiceStatus::from_environment();
    std::string doing = "starting";
    broker.on_progress([&service, &doing](const std::string& text) {
        doing = text;
        service.say(text);
    });
    add_probes(admin, broker, doing);
    std::string admin_at;
    Status started{};
    if (config.admin_address) {
        const auto bound = co_await admin.start();
        if (bound) admin_at = " admin=" + bound->to_string();
        if (!bound) started = fail(bound.error().in("admin.address"));
    }
    // A start may wait for the rest of the cluster for as long as it takes.
    stop.on_request([&broker] { broker.interrupt(); });
    if (started) started = co_await broker.start();
    stop.on_request(nullptr);
    int code = kStopped;
    if (started) {
        asio_runtime::StallWatchdog watchdog(
            world, watchdog_sink, config.cluster.session_timeout + kFailoverTime
        );
        std::printf("%s%s\n", ready_line(broker, config).c_str(), admin_at.c_str());
        std::fflush(stdout);
        service.ready("serving clients");
        co_await stop.wait();
        co_await watchdog.stop();
        doing = "stopping";
        service.stopping("handing over leaderships, then closing the logs");
        world.log("broker").info("stopping");
    } else if (!stop.requested() || !started.error().is_stopped()) {
        service.say(started.error().to_string());
        code = complain(started.error());
    }
    co_await broker.stop();
    co_await admin.stop();
    co_return code;
}

bool confirm_recovery(const std::string& report) {
    std::printf("%s\n", report.c_str());
    const bool asks = !FLAGS_yes && isatty(STDIN_FILENO) != 0;
    if (asks) std::printf("This cannot be undone. Type yes to recover the quorum from this node: ");
    std::fflush(stdout);
    if (!asks) return FLAGS_yes;
    // Unlike a read, poll() always ends on Ctrl-C.
    pollfd input{.fd = STDIN_FILENO, .events = POLLIN, .revents = 0};
    std::array<char, 16> line{};
    return poll(&input, 1, -1) > 0 && std::fgets(line.data(), line.size(), stdin) != nullptr &&
           std::string_view(line.data()) == "yes\n";
}

// A broker could not write to the files that root would create in its directory.
Status check_owner(const std::string& log_dir) {
    struct stat directory{};
    if (stat(log_dir.c_str(), &directory) != 0)
        return fail(
            ErrorCode::kBadConfig, "log.dir " + log_dir + " does not exist or is not accessible"
        );
    if (geteuid() != 0 || directory.st_uid == 0) return {};
    return fail(
        ErrorCode::kBadConfig,
        log_dir + " does not belong to root: run the command as its owner, with sudo -u '#" +
            std::to_string(directory.st_uid) + "'"
    );
}

Task<int> recover_quorum(
    runtime::World& world, const broker::BrokerConfig& config, asio_runtime::StopSignal& stop
) {
    for (const std::string& path : config.log_dirs()) {
        if (const Status owned = check_owner(path); !owned)
            co_return complain(owned.error(), kWrongUse);
    }
    broker::Broker broker(world, config);
    const Status done = co_await broker.recover_quorum([&stop](const std::string& report) {
        return !stop.requested() && confirm_recovery(report);
    });
    co_await broker.stop();
    if (done) {
        std::puts(
            "The quorum is recovered, with this node as its only voter. Start this node, and then "
            "the\n"
            "lost voters. They become voters again when they have caught up. Retention and\n"
            "compaction are paused until you resume them, as sealane status explains."
        );
        co_return kStopped;
    }
    if (done.error().is_stopped()) {
        std::fputs("Nothing was changed. To recover the quorum, rerun with --yes.\n", stderr);
        co_return kWrongUse;
    }
    co_return complain(done.error());
}

Task<int> download_tier(
    runtime::World& world, const broker::BrokerConfig& config, asio_runtime::StopSignal& stop
) {
    std::error_code unknown;
    const std::string directory = std::filesystem::canonical(FLAGS_download_tier, unknown);
    if (unknown)
        co_return complain({ErrorCode::kBadConfig, FLAGS_download_tier + ": " + unknown.message()});
    for (const std::string& data : config.log_dirs())
        if ((directory + "/")
                .starts_with((std::filesystem::weakly_canonical(data, unknown) / "").string()))
            co_return complain(
                {ErrorCode::kBadConfig,
                 directory + " is in a data directory; first copy it to a disk with room for all "
                             "of its records"}
            );
    runtime::TaskGroup tasks(world);
    stop.on_request([&tasks] { tasks.stop(); });
    const auto bytes = co_await broker::download_tier(world, config, directory, tasks);
    stop.on_request(nullptr);
    co_await tasks.stop_and_join();
    if (!bytes) co_return complain(bytes.error());
    std::printf(
        "Downloaded %s bytes. To print the records, run: sealane cluster read-set-aside %s\n",
        std::to_string(*bytes).c_str(),
        directory.c_str()
    );
    co_return kStopped;
}

// A second shard costs about a fifth more CPU time for each batch, so of two CPUs, one is left to
// the disk threads and the kernel. More than eight shards have not been measured.
runtime::ShardId shard_count_of(const sealane::broker::BrokerConfig& config) {
    if (config.limits.shards != 0) return config.limits.shards;
    constexpr runtime::ShardId kMostShardsByDefault = 8;
    const runtime::ShardId cpus = asio_runtime::usable_cpus();
    return cpus > 2 ? std::min(cpus, kMostShardsByDefault) : 1;
}

asio_runtime::TlsVersions tls_versions(const std::vector<std::string>& protocols) {
    using asio_runtime::TlsVersion;
    const bool has_12 = std::ranges::find(protocols, "TLSv1.2") != protocols.end();
    const bool has_13 = std::ranges::find(protocols, "TLSv1.3") != protocols.end();
    return {
        .oldest = has_12 ? TlsVersion::kTls12 : TlsVersion::kTls13,
        .newest = has_13 ? TlsVersion::kTls13 : TlsVersion::kTls12,
    };
}

}  // namespace

int main(int argc, char** argv) {
    gflags::SetUsageMessage(
        "one Kafka-compatible broker\n  sealane-broker --config=FILE [--override KEY=VALUE]...\n  "
        "sealane-broker --config_from_env\n  sealane-broker --config=FILE --recover_quorum [--yes]"
    );
    gflags::SetVersionString(sealane::release_version());
    const auto overlay = overrides_among({argv, static_cast<std::size_t>(argc)});
    gflags::ParseCommandLineNonHelpFlags(&argc, &argv, true);
    if (FLAGS_help) {
        gflags::ShowUsageWithFlagsRestrict(argv[0], "broker/app/main");
        return kStopped;
    }
    gflags::HandleCommandLineHelpFlags();
    if (argc > 1 && !overlay.overrides.empty()) {
        // The argument may be the value of an --override, such as a password.
        const Error error(
            ErrorCode::kBadConfig,
            "unexpected argument; write --override KEY=VALUE as one word, and --config=FILE"
        );
        return complain(error, kWrongUse);
    }
    if (argc > 1) {
        const std::string unexpected = std::string("unexpected argument: ") + argv[1] +
                                       "; a configuration file is named by --config=" + argv[1];
        return complain(Error(ErrorCode::kBadConfig, unexpected), kWrongUse);
    }
    if (FLAGS_config_reference) {
        std::fputs(broker::settings_reference().c_str(), stdout);
        return kStopped;
    }
    telemetry::ConfigurationFile file(FLAGS_config);
    auto config = read_config(file, overlay);
    if (!config) return complain(config.error(), kWrongUse);
    telemetry::LogOptions log_options;
    if (auto levels = telemetry::parse_log_levels(FLAGS_log_level, log_options); !levels) {
        return complain(levels.error(), kWrongUse);
    }
    log_options.format = FLAGS_log_json ? telemetry::LogFormat::kJson : telemetry::LogFormat::kText;
    if (!FLAGS_check_settings)
        for (const std::string& warning : broker::secret_file_warnings(*config))
            std::fprintf(stderr, "sealane-broker: warning: %s\n", warning.c_str());
    if (FLAGS_check_config || FLAGS_check_settings) {
        const Status read = FLAGS_check_config ? broker::check_named_files(*config) : Status{};
        if (!read) return complain(read.error(), kWrongUse);
        std::printf("%s is good\n", config_name().c_str());
        return kStopped;
    }
    telemetry::SpdlogSink sink(log_options);
    telemetry::SpdlogSink watchdog_sink(log_options);
    const auto made = asio_runtime::start_world(
        sink, {.tls = tls_versions(config->tls_protocols), .shards = shard_count_of(*config)}
    );
    if (!made) return complain(made.error(), kFailed);
    asio_runtime::AsioWorld& world = **made;
    asio_runtime::keep_freed_memory(world);
    return world.run([&world, &config, &file, &watchdog_sink](asio_runtime::StopSignal& stop) {
        if (FLAGS_recover_quorum) return recover_quorum(world, *config, stop);
        if (!FLAGS_download_tier.empty()) return download_tier(world, *config, stop);
        return serve(world, *config, file, watchdog_sink, stop);
    });
}
