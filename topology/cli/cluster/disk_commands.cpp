// sealane cluster disk list, balance, drain, replace and abandon.

#include "common/base/text.hpp"
#include "common/client/admin.hpp"
#include "common/client/admin_cluster.hpp"
#include "common/kafka/messages/log_dirs.hpp"
#include "topology/cli/cluster/cluster_command.hpp"
#include "topology/cli/cluster/disk_requests.hpp"
#include "topology/cli/cluster/reassignment_run.hpp"
#include "topology/cli/question.hpp"
#include "topology/cluster/cluster_reader.hpp"
#include "topology/cluster/disk_moves.hpp"

#include <algorithm>

namespace sealane::topology {

namespace {

using runtime::Task;

struct DisksOfBroker {
    BrokerId broker = kNoBroker;
    std::vector<client::LogDirDescription> directories;
    std::string named = {};  // the directory of the command line, as the broker spells it
};

std::string state_of_directory(const client::LogDirDescription& directory) {
    if (directory.error_code != ErrorCode::kNone) return "offline";
    return directory.is_cordoned ? "cordoned" : "online";
}

// The directories that may get replicas, without the named one.
std::vector<DiskLoad> target_disks(const DisksOfBroker& disks) {
    std::vector<DiskLoad> loads;
    for (const auto& one : disks.directories) {
        if (one.error_code == ErrorCode::kNone && !one.is_cordoned && one.log_dir != disks.named)
            loads.push_back({one.log_dir, one.usable_bytes, replicas_in_directory(one)});
    }
    return loads;
}

const client::LogDirDescription& named_directory(const DisksOfBroker& disks) {
    return *std::ranges::find(disks.directories, disks.named, &client::LogDirDescription::log_dir);
}

Task<Result<DisksOfBroker>> read_named_disks(ClusterSession& session, Instant deadline) {
    const std::vector<std::string>& arguments = session.context.invocation.arguments;
    DisksOfBroker disks;
    SEALANE_CO_TRY(disks.broker, parse_broker(arguments.front()));
    client::ClusterAdmin admin(session.cluster);
    SEALANE_CO_TRY(const auto cluster, co_await admin.describe(deadline));
    if (std::ranges::none_of(cluster.brokers, [&disks](const auto& one) {
            return one.broker_id == disks.broker;
        }))
        co_return fail(
            ErrorCode::kNotFound, "there is no broker " + arguments.front() + " in " + session.name
        );
    SEALANE_CO_TRY(disks.directories, co_await admin.log_dirs(disks.broker, deadline));
    if (arguments.size() == 1) co_return disks;
    SEALANE_CO_TRY(
        disks.named, spelling_of_directory(disks.broker, disks.directories, arguments.back())
    );
    co_return disks;
}

Task<Status> set_cordoned(ClusterSession& session, const DisksOfBroker& disks, bool is_cordoned) {
    using Operation = client::ConfigChange::Operation;
    client::Admin admin(session.cluster);
    const client::ConfigResource broker{
        client::ConfigResource::Type::kBroker, concat(disks.broker.value)
    };
    const client::ConfigChange change{
        "cordoned.log.dirs", is_cordoned ? Operation::kAppend : Operation::kSubtract, disks.named
    };
    co_return co_await admin.alter_configs(
        broker, {change}, session.context.world.now() + kDiskRequestTimeout
    );
}

// Starts the moves, and waits until the broker has none left. Returns its disks as they are then.
Task<Result<DisksOfBroker>> move_between_disks(
    ClusterSession& session, BrokerId broker, DiskMoves moves, Instant deadline
) {
    runtime::World& world = session.context.world;
    if (!moves.empty())
        SEALANE_CO_CHECK(co_await alter_log_dirs(session, broker, request_for_moves(moves)));
    Progress progress(session.context.invocation.enabled("quiet"));
    for (;; co_await world.sleep(500ms)) {
        auto disks = co_await read_named_disks(session, world.now() + kDiskRequestTimeout);
        if (!disks)
            co_return fail(disks.error().in(
                "the broker resumes its moves when it runs; rerun the command to watch"
            ));
        std::size_t left = 0;
        for (const auto& one : disks->directories) left += replicas_in_directory(one, true).size();
        if (left == 0) {
            if (!moves.empty()) progress.done("no replica is moving");
            co_return disks;
        }
        const std::string text = concat(
            left, " replica(s) are still moving", co_await obstacle_of_moves(session, broker)
        );
        const bool is_interrupted = session.context.interrupted();
        if (is_interrupted || world.now() >= deadline) {
            co_return fail(
                is_interrupted ? ErrorCode::kStopped : ErrorCode::kDeadlineExceeded,
                text +
                    ", and the broker continues by itself; rerun the command to watch, and see "
                    "sealane status"
            );
        }
        progress.update(text);
    }
}

Task<Result<ExitCode>> list_disks(ClusterSession& session) {
    client::ClusterAdmin admin(session.cluster);
    SEALANE_CO_TRY(const auto cluster, co_await admin.describe(session.deadline));
    Table table({"BROKER", "DIRECTORY", "STATE", "REPLICAS", "ARRIVING", "SIZE", "FREE"});
    boost::json::array rows;
    ExitCode code = ExitCode::kOk;
    for (const auto& broker : cluster.brokers) {
        const std::int32_t id = broker.broker_id.value;
        Result<std::vector<client::LogDirDescription>> directories =
            fail(ErrorCode::kBrokerNotAvailable, "it is down");
        if (!broker.is_fenced)
            directories = co_await admin.log_dirs(broker.broker_id, session.deadline);
        if (!directories) {
            note(concat("warning: broker ", id, " is left out: ", directories.error().to_string()));
            code = ExitCode::kUnreachable;
            continue;
        }
        for (const auto& one : *directories) {
            std::vector<std::string> cells{concat(id), one.log_dir, state_of_directory(one)};
            boost::json::object row{
                {"broker", id}, {"directory", one.log_dir}, {"state", cells.back()}
            };
            const auto add = [&](const char* key, std::int64_t value, const std::string& text) {
                const bool is_known = one.error_code == ErrorCode::kNone && value >= 0;
                cells.push_back(is_known ? text : "-");
                row[key] = is_known ? boost::json::value(value) : boost::json::value();
            };
            for (const bool is_future : {false, true}) {
                const auto count = std::ssize(replicas_in_directory(one, is_future));
                add(is_future ? "arriving" : "replicas", count, concat(count));
            }
            add("total_bytes", one.total_bytes, bytes_text(static_cast<double>(one.total_bytes)));
            add("free_bytes", one.usable_bytes, bytes_text(static_cast<double>(one.usable_bytes)));
            table.row(std::move(cells));
            rows.push_back(std::move(row));
        }
    }
    if (session.context.invocation.json()) {
        print_json(boost::json::object{{"cluster", session.name}, {"directories", std::move(rows)}}
        );
    } else {
        print(table.text());
    }
    co_return code;
}

Task<Result<ExitCode>> balance_disks(ClusterSession& session) {
    const Instant deadline = patient_deadline(session);
    SEALANE_CO_TRY(DisksOfBroker disks, co_await read_named_disks(session, session.deadline));
    SEALANE_CO_TRY(disks, co_await move_between_disks(session, disks.broker, {}, deadline));
    const DiskMoves moves = plan_disk_balance(target_disks(disks));
    SEALANE_CO_TRY(disks, co_await move_between_disks(session, disks.broker, moves, deadline));
    std::size_t moved = 0;
    for (const auto& one : disks.directories) {
        if (one.is_cordoned) note(one.log_dir + " is left out, because it is in cordoned.log.dirs");
        for (const auto& [id, bytes] : replicas_in_directory(one))
            if (moves.contains(id) && moves.at(id) == one.log_dir) ++moved;
    }
    if (moved < moves.size())
        co_return fail(
            ErrorCode::kKafkaStorageError,
            concat("only ", moved, " of ", moves.size(), " replicas have moved; see sealane status")
        );
    note(concat("moved ", moved, " replica(s) between the disks of broker ", disks.broker.value));
    co_return ExitCode::kOk;
}

Result<DiskMoves> moves_off_named_disk(const DisksOfBroker& disks) {
    if (named_directory(disks).error_code != ErrorCode::kNone)
        return fail(
            ErrorCode::kKafkaStorageError,
            disks.named +
                " is offline, so it cannot be read; use sealane cluster disk replace or abandon"
        );
    auto replicas = replicas_in_directory(named_directory(disks));
    for (const auto& one : disks.directories)
        for (const auto& [id, bytes] : replicas_in_directory(one, true)) replicas.erase(id);
    return plan_disk_drain(replicas, target_disks(disks));
}

Task<Result<ExitCode>> drain_disk(ClusterSession& session) {
    const Instant deadline = patient_deadline(session);
    SEALANE_CO_TRY(DisksOfBroker disks, co_await read_named_disks(session, session.deadline));
    SEALANE_CO_TRY(DiskMoves moves, moves_off_named_disk(disks));
    SEALANE_CO_CHECK(co_await set_cordoned(session, disks, true));
    // A replica may have arrived just before the cordon.
    constexpr int kRounds = 3;
    for (int round = 0; round < kRounds && (round == 0 || !moves.empty()); ++round) {
        SEALANE_CO_TRY(disks, co_await move_between_disks(session, disks.broker, moves, deadline));
        SEALANE_CO_TRY(moves, moves_off_named_disk(disks));
    }
    if (!moves.empty())
        co_return fail(
            ErrorCode::kKafkaStorageError,
            concat(moves.size(), " replica(s) are left in ", disks.named, "; see sealane status")
        );
    note(
        disks.named +
        " has no replica left, and is cordoned. Remove it from log.dirs, unless it holds "
        "__cluster_metadata-0"
    );
    note(
        "to use it again: " +
        session.line_of(
            {"cluster config set",
             {},
             {{"unset", "cordoned.log.dirs"}, {"broker", concat(disks.broker.value)}}}
        )
    );
    co_return ExitCode::kOk;
}

struct OfflineReplicas {
    std::map<TopicPartition, std::int64_t> sizes;  // as other brokers have them
    std::vector<TopicPartition> last_copies;
};

Task<Result<OfflineReplicas>> read_offline_replicas(
    ClusterSession& session, const DisksOfBroker& disks
) {
    client::ClusterAdmin admin(session.cluster);
    SEALANE_CO_TRY(
        const auto conditions, co_await admin.conditions(disks.broker, session.deadline)
    );
    SEALANE_CO_TRY(
        const ClusterState state,
        co_await read_cluster_state(session.cluster, session.access, session.deadline)
    );
    auto others = co_await read_disks(session.cluster, state, session.deadline);
    OfflineReplicas found;
    for (const client::BrokerCondition& condition : conditions) {
        if (condition.directory != disks.named) continue;
        for (const auto& [topic, index] : condition.partitions) {
            const ClusterPartition* partition = state.partition({topic, index});
            if (partition == nullptr) continue;
            if (partition->leader == kNoBroker || partition->leader == disks.broker) {
                found.last_copies.push_back(partition->id);
            } else if (!others.contains(partition->leader)) {
                co_return fail(
                    ErrorCode::kBrokerNotAvailable,
                    concat(
                        "broker ",
                        partition->leader.value,
                        " did not report its copy of ",
                        partition->id.to_string(),
                        ", so nothing was changed; rerun the command"
                    )
                );
            } else {
                found.sizes[partition->id] = others[partition->leader].sizes[partition->id];
            }
        }
    }
    co_return found;
}

Task<Result<ExitCode>> give_up_disk(ClusterSession& session, bool is_replaced) {
    SEALANE_CO_TRY(const DisksOfBroker disks, co_await read_named_disks(session, session.deadline));
    const auto is_its_offline_disk = [&disks](const auto& one) {
        return one.log_dir == disks.named && one.error_code != ErrorCode::kNone;
    };
    if (std::ranges::none_of(disks.directories, is_its_offline_disk))
        co_return fail(
            ErrorCode::kInvalidRequest,
            disks.named + " is online; empty it with sealane cluster disk drain"
        );
    SEALANE_CO_TRY(const OfflineReplicas offline, co_await read_offline_replicas(session, disks));
    if (!offline.last_copies.empty() && !session.context.invocation.enabled("force")) {
        co_return fail(
            ErrorCode::kNotEnoughReplicas,
            concat(
                "the old disk may have the only current copy of ",
                offline.last_copies.size(),
                " partition(s), such as ",
                offline.last_copies.front().to_string(),
                ", so nothing was changed. Bring the disk back and restart the broker, or rerun "
                "with --force to lose those records"
            )
        );
    }
    kafka::AlterReplicaLogDirsRequest request;
    if (!is_replaced) {
        SEALANE_CO_TRY(const DiskMoves places, plan_disk_drain(offline.sizes, target_disks(disks)));
        request = request_for_moves(places);
    }
    request.lost_dir = disks.named;
    request.is_replaced = is_replaced;
    request.may_share_disk = is_replaced && session.context.invocation.enabled("allow-shared-disk");
    for (const auto& [id, size] : offline.sizes) request.lost_bytes += size;
    const std::string work = concat(
        offline.sizes.size(),
        " replica(s) with ",
        bytes_text(static_cast<double>(request.lost_bytes)),
        " from other brokers to ",
        is_replaced ? "the disk that is now mounted at " + disks.named
                    : std::string("the broker's other disks")
    );
    if (const auto refused =
            co_await confirm(session.context, "Give up the old disk, and copy " + work + "?"))
        co_return *refused;
    SEALANE_CO_CHECK(co_await alter_log_dirs(session, disks.broker, std::move(request)));
    if (is_replaced && named_directory(disks).is_cordoned)
        SEALANE_CO_CHECK(co_await set_cordoned(session, disks, false));
    note("copying " + work + "; watch it with: " + session.line_of({"status"}));
    co_return ExitCode::kOk;
}

}  // namespace

std::vector<CommandSpec> disk_commands() {
    return {
        cluster_command({
            .words = "disk list",
            .summary = "List the data directories of all brokers",
            .body = list_disks,
        }),
        cluster_command({
            .words = "disk balance",
            .arguments = "BROKER",
            .summary = "Move replicas between a broker's disks until they are equally full",
            .details = "The broker setting replica.alter.log.dirs.io.max.bytes.per.second limits "
                       "the rate.",
            .arguments_min = 1,
            .arguments_max = 1,
            .body = balance_disks,
        }),
        cluster_command({
            .words = "disk drain",
            .arguments = "BROKER DIRECTORY",
            .summary = "Cordon a data directory, and move its replicas to the broker's other disks",
            .details = "The moves continue if the command is interrupted or the broker restarts.",
            .arguments_min = 2,
            .arguments_max = 2,
            .body = drain_disk,
        }),
        cluster_command({
            .words = "disk replace",
            .arguments = "BROKER DIRECTORY",
            .summary = "Rebuild an offline data directory on the empty disk that is mounted there",
            .details = "With --force, partitions whose only current copy was on the old disk lose "
                       "records.",
            .flags = {"yes", "force", "allow-shared-disk"},
            .arguments_min = 2,
            .arguments_max = 2,
            .body = [](ClusterSession& session) { return give_up_disk(session, true); },
        }),
        cluster_command({
            .words = "disk abandon",
            .arguments = "BROKER DIRECTORY",
            .summary = "Rebuild an offline data directory's replicas on the broker's other disks",
            .details = "With --force, partitions whose only current copy was on the old disk lose "
                       "records.",
            .flags = {"yes", "force"},
            .arguments_min = 2,
            .arguments_max = 2,
            .body = [](ClusterSession& session) { return give_up_disk(session, false); },
        }),
    };
}

}  // namespace sealane::topology
