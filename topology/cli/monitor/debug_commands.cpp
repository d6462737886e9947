// sealane cluster disk and sealane debug bundle.

#include "common/base/text.hpp"
#include "common/client/admin_cluster.hpp"
#include "common/config/yaml.hpp"
#include "common/config/yaml_text.hpp"
#include "common/runtime/task_group.hpp"
#include "common/telemetry/http.hpp"
#include "topology/base/child_process.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/link_choice.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/topology_source.hpp"
#include "topology/cluster/cluster_reader.hpp"

#include <filesystem>
#include <fstream>
#include <sys/stat.h>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr Duration kBundlePageTimeout = 5s;
constexpr Duration kBundlePoll = 50ms;
constexpr std::size_t kBundleWorkers = 8;

struct ReplicaSize {
    std::int64_t bytes = 0;
    TopicPartition partition;
    BrokerId broker = kNoBroker;
    std::string directory;
};

Task<Status> add_replica_sizes(
    ClusterSession& session, const ClusterBroker& broker, std::vector<ReplicaSize>& sizes
) {
    if (broker.fenced || !broker.unreachable.empty())
        co_return fail(ErrorCode::kBrokerNotAvailable, "it is down");
    client::ClusterAdmin admin(session.cluster);
    const std::vector<std::string> topics = session.context.invocation.list("topic");
    SEALANE_CO_TRY(const auto directories, co_await admin.log_dirs(broker.id, session.deadline));
    Status complete;
    for (const auto& directory : directories) {
        if (directory.error_code != ErrorCode::kNone)
            complete =
                fail(directory.error_code, "only its offline directory " + directory.log_dir);
        for (const auto& topic : directory.topics) {
            if (!topics.empty() && std::ranges::count(topics, topic.name) == 0) continue;
            for (const auto& one : topic.partitions)
                sizes.push_back(
                    {one.partition_size,
                     {topic.name, one.partition_index},
                     broker.id,
                     directory.log_dir}
                );
        }
    }
    co_return complete;
}

Task<Result<ExitCode>> show_disk_use(ClusterSession& session) {
    const Invocation& invocation = session.context.invocation;
    for (const std::string& topic : invocation.list("topic"))
        SEALANE_CO_CHECK(co_await session.cluster.topic(topic, session.deadline));
    SEALANE_CO_TRY(
        ClusterState state,
        co_await read_cluster_state(session.cluster, session.access, session.deadline)
    );
    std::erase_if(state.brokers, [&invocation](const ClusterBroker& broker) {
        return invocation.has("broker") && broker.id.value != invocation.number("broker");
    });
    if (state.brokers.empty())
        co_return fail(ErrorCode::kBadConfig, "there is no broker " + invocation.text("broker"));
    std::vector<ReplicaSize> sizes;
    ExitCode code = ExitCode::kOk;
    for (const ClusterBroker& broker : state.brokers) {
        const Status read = co_await add_replica_sizes(session, broker, sizes);
        if (read) continue;
        note(concat("warning: broker ", broker.id.value, " is left out: ", read.error().to_string())
        );
        code = ExitCode::kUnreachable;
    }
    std::ranges::sort(sizes, std::greater(), &ReplicaSize::bytes);
    Table table({"TOPIC", "PARTITION", "BROKER", "SIZE", "DIRECTORY"});
    boost::json::array rows;
    for (const auto& [bytes, id, broker, directory] : sizes) {
        table.row(
            {id.topic,
             concat(id.partition.value),
             concat(broker.value),
             bytes_text(static_cast<double>(bytes)),
             directory}
        );
        rows.push_back(boost::json::object{
            {"topic", id.topic},
            {"partition", id.partition.value},
            {"broker", broker.value},
            {"bytes", bytes},
            {"directory", directory}
        });
    }
    if (invocation.json()) {
        print_json(boost::json::object{{"cluster", session.name}, {"replicas", std::move(rows)}});
    } else {
        print(table.text());
    }
    co_return code;
}

// Passwords can only be in broker options, SASL extensions, `reach` and URLs.
void hide_secrets(config::Node& node, bool may_be_secret = false) {
    const bool is_number =
        config::parse_int(node.scalar).has_value() || config::parse_bool(node.scalar).has_value();
    if ((may_be_secret && !is_number) ||
        (node.scalar.contains("://") && node.scalar.find_first_of("@?") != std::string::npos))
        node.scalar = "hidden";
    for (config::Node& item : node.items) hide_secrets(item, may_be_secret);
    for (config::NodeEntry& entry : node.entries) {
        if (entry.key == "reach" || entry.key == "extensions" || entry.key.contains("password") ||
            (may_be_secret && entry.key.contains("secret")))
            entry.value = config::scalar_node("hidden");
        hide_secrets(entry.value, may_be_secret || entry.key == "options");
    }
}

class DebugBundle {
 public:
    DebugBundle(const CommandContext& context, std::string folder)
        : context_(context), folder_(std::move(folder)) {}

    void add_file(const std::string& name, const std::string& text) {
        std::ofstream file(folder_ + "/" + name);
        file << text;
        file.close();
        if (!file) status_ = fail(ErrorCode::kIo, "cannot write " + folder_ + "/" + name);
    }
    void add_command(
        const std::string& name, std::vector<std::string> words, const CommandFlags& flags
    ) {
        for (const CommandFlag& flag : flags)
            words.push_back("--" + flag.name + "=" + flag.value.value_or(""));
        jobs_.emplace_back([this, name, words] { return run_command(name, words); });
    }
    void add_page(const std::string& name, const std::string& address, const std::string& path) {
        jobs_.emplace_back([this, name, address, path] { return fetch_page(name, address, path); });
    }
    void add_cluster(const std::string& name, const CommandFlags& access) {
        for (const char* verb : {"info", "health", "disk"})
            add_command(concat(name, ".", verb), {"cluster", verb}, access);
        for (const char* noun : {"topic", "group"})
            add_command(concat(name, ".", noun, "s"), {noun, "list"}, access);
    }
    Task<Status> gather() {
        runtime::TaskGroup workers(context_.world);
        std::size_t next = 0;
        for (std::size_t i = 0; i < kBundleWorkers; ++i)
            workers.spawn([this, &next]() -> Task<void> {
                while (next < jobs_.size() && !context_.interrupted()) co_await jobs_[next++]();
            });
        co_await workers.join();
        co_return status_;
    }

 private:
    Task<void> run_command(std::string name, std::vector<std::string> words) {
        std::error_code ignored;
        const std::string program =
            std::filesystem::read_symlink("/proc/self/exe", ignored).string();
        words.insert(words.begin(), program);
        words.push_back(
            "--timeout=" +
            (context_.invocation.has("timeout") ? context_.invocation.text("timeout") : "10s")
        );
        const std::string errors = folder_ + "/" + name + ".errors";
        const auto process = start_child({words, folder_ + "/" + name + ".txt", errors, {}, {}});
        if (!process) status_ = fail(process.error());
        while (process && is_running(*process, program)) co_await context_.world.sleep(kBundlePoll);
        if (std::filesystem::is_empty(errors, ignored)) std::filesystem::remove(errors, ignored);
    }
    Task<void> fetch_page(std::string name, std::string address, std::string path) {
        const auto endpoint = runtime::Endpoint::parse(address);
        if (!endpoint) co_return add_file(name + ".errors", endpoint.error().to_string() + "\n");
        const auto page = co_await telemetry::http_get(
            context_.world, *endpoint, path, context_.world.now() + kBundlePageTimeout
        );
        add_file(
            name + (page ? ".txt" : ".errors"), page ? page->body : page.error().to_string() + "\n"
        );
    }

    const CommandContext& context_;
    std::string folder_;
    std::vector<std::function<Task<void>()>> jobs_;
    Status status_{};
};

void add_topology(DebugBundle& bundle, const Topology& topology, const DemoHome& home) {
    config::Problems problems(topology.file);
    config::Node tree = config::parse_yaml(
        read_text_file(topology.file, config::kYamlBytesMax).value_or(""), problems
    );
    hide_secrets(tree);
    bundle.add_file("topology.yaml", config::to_yaml(tree));
    const CommandFlags place{{"topology", topology.file}, {"home", home.directory()}};
    bundle.add_command("status", {"status"}, place);
    bundle.add_command("pairs", {"pair", "status", "--output=json"}, place);
    bundle.add_command("links", {"link", "status", "--output=json"}, place);
    bundle.add_command("events", {"events", "--last=1000"}, place);
    bundle.add_command("certificates", {"domain", "expiry"}, place);
    for (const Cluster& cluster : topology.clusters) {
        const std::string& name = cluster.name.value;
        bundle.add_cluster(name, {{"topology", topology.file}, {"cluster", name}});
        for (const auto& [id, address] : broker_pages(topology, name, home))
            bundle.add_page(concat(name, "-", id.value, ".metrics"), address, "/metrics");
    }
    for (const auto& [domain, address] : mirror_addresses(topology, home))
        for (const char* page : {"metrics", "status"})
            bundle.add_page(concat("mirror-", domain, ".", page), address, concat("/", page));
}

Task<Status> write_bundle(CommandContext context) {
    const Invocation& invocation = context.invocation;
    std::optional<Topology> topology;
    if (has_topology(invocation)) {
        SEALANE_CO_TRY(topology, command_topology(context));
    }
    const std::string folder = invocation.has("to")
                                   ? invocation.text("to")
                                   : concat("sealane-debug-", context.world.wall().ms / 1000);
    if (::mkdir(folder.c_str(), S_IRWXU) != 0)
        co_return fail(
            ErrorCode::kIo,
            "cannot create " + folder + ": " + std::generic_category().message(errno) +
                "; name a new folder with --to"
        );
    DebugBundle bundle(context, folder);
    bundle.add_command("version", {"version"}, {});
    if (topology) {
        add_topology(bundle, *topology, demo_home(invocation));
    } else {
        CommandFlags access;
        for (const std::string& flag : with_access())
            if (invocation.has(flag)) access.push_back({flag, invocation.text(flag)});
        bundle.add_cluster("cluster", access);
        bundle.add_command("events", {"events", "--last=1000"}, access);
    }
    SEALANE_CO_CHECK(co_await bundle.gather());
    note("Wrote " + folder + ". Files named *.errors say what could not be read.");
    co_return Status{};
}

Task<ExitCode> debug_bundle(CommandContext context) {
    const Status written = co_await write_bundle(context);
    co_return written ? ExitCode::kOk : refused(written.error());
}

}  // namespace

std::vector<CommandSpec> debug_commands() {
    std::vector<std::string> bundle_flags = with_access({"to"});
    std::erase(bundle_flags, "cluster");
    std::erase(bundle_flags, "listener");
    return {
        {.words = "cluster disk",
         .arguments = "",
         .summary = "List the disk use of each replica, the largest first",
         .details = "",
         .flags = with_access({"topic", "broker"}),
         .body = [](CommandContext context
                 ) { return with_cluster(context, show_disk_use, Patience::kLittle); }},
        {.words = "debug bundle",
         .arguments = "",
         .summary = "Collect the status, metrics and events of all clusters in a folder",
         .details = "The folder holds no keys, passwords or records. It does name hosts, topics, "
                    "groups and principals.\n"
                    "The log lines of brokers and mirrors are not included.",
         .flags = std::move(bundle_flags),
         .body = debug_bundle},
    };
}

}  // namespace sealane::topology
