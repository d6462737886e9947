#pragma once
// How the clusters and links of a topology stand, looked at again every second while somebody
// watches. Each is asked by itself, so that one that is down keeps no other waiting.

#include "common/runtime/event.hpp"
#include "common/runtime/task_group.hpp"
#include "common/telemetry/admin_server.hpp"
#include "topology/base/operation.hpp"
#include "topology/console/console_board.hpp"
#include "topology/console/console_facts.hpp"
#include "topology/console/lag_history.hpp"
#include "topology/demo/demo_home.hpp"
#include "topology/links/mirror_word.hpp"

#include <map>
#include <string>

namespace sealane::topology {

struct ConsoleContext : OperationContext {
    DemoHome home;
    // With --bootstrap the topology has no file and one cluster, which is reached like this.
    std::optional<client::ClientOptions> bootstrap = std::nullopt;
    CommandFlags bootstrap_flags = {};
};

class ConsoleState {
 public:
    // The topology must outlive it.
    ConsoleState(ConsoleContext context, const Topology& topology);
    void start();
    [[nodiscard]] runtime::Task<void> stop();

    // What GET /v1/state answers (http-api.md).
    [[nodiscard]] boost::json::object json();
    // The same, and then every change, until the page is gone.
    [[nodiscard]] runtime::Task<void> tell(telemetry::EventStream& page);

    [[nodiscard]] const ConsoleContext& context() const { return context_; }
    [[nodiscard]] const Topology& topology() const { return topology_; }
    [[nodiscard]] bool is_demo() const;
    [[nodiscard]] const OfferedCommands& commands() const { return commands_; }
    [[nodiscard]] ClusterPool& pool() { return pool_; }
    [[nodiscard]] const ConsoleBoard& board() const { return board_; }
    [[nodiscard]] const MirrorAddresses& mirrors() const { return mirrors_; }
    [[nodiscard]] const MirrorPages& mirror_pages() const { return pages_; }
    [[nodiscard]] const ConsoleFacts& facts() const { return facts_; }
    // As they were seen last; null: not yet.
    [[nodiscard]] const SeenCluster* cluster(const std::string& name) const;
    [[nodiscard]] const LinkStatus* link(const std::string& name) const;
    [[nodiscard]] const LagHistory* history(const std::string& link) const;

    // For those who look at more than clusters and links.
    void put(const std::string& list, boost::json::object row);
    void set_pair(PairStatus status, Instant asked_at);
    void set_roles(const ReplicaRoles& roles);
    void set_notes(DeploymentNotes notes) { facts_.notes = std::move(notes); }
    void set(const std::string& name, boost::json::value value);
    [[nodiscard]] runtime::TaskGroup& tasks() { return tasks_; }
    // Until it is time to look again; `least` where looking costs more.
    [[nodiscard]] runtime::Task<void> rest(Instant begun, Duration least = {});
    // The same after a look at every partition. With thousands of them it waits longer, unless
    // note_event() was called recently.
    [[nodiscard]] runtime::Task<void> rest_after_scan(Instant begun, Duration least);
    // A cluster, broker or mirror has come or gone, or the primary has changed.
    void note_event();

 private:
    [[nodiscard]] Instant next_scan(Instant begun) const;
    // Whether the cluster responds, with the brokers that it had.
    [[nodiscard]] runtime::Task<bool> has_same_brokers(
        std::string name, std::vector<BrokerId>& known
    );
    [[nodiscard]] runtime::Task<void> watch_cluster(const Cluster& cluster);
    [[nodiscard]] runtime::Task<void> look_at(std::string name, SeenCluster& seen);
    [[nodiscard]] runtime::Task<void> watch_mirror(std::string domain);
    [[nodiscard]] runtime::Task<void> watch_link(const Link& link);
    [[nodiscard]] runtime::Task<void> watch_answer();
    [[nodiscard]] bool can_judge(const Link& link) const;
    [[nodiscard]] bool is_watched() const;
    void note_watched();
    [[nodiscard]] std::string silent_mirror(const LinkStatus& status) const;
    void put_link(const Link& link);
    void put_backup(const BackupLink& link, LinkStatus status);
    // With the time here, since pages may be drawn on other machines.
    [[nodiscard]] boost::json::object told_since(std::uint64_t version) const;

    ConsoleContext context_;
    const Topology& topology_;
    OfferedCommands commands_;
    MirrorAddresses mirrors_;
    MirrorPages pages_;
    ClusterPool pool_;
    ConsoleFacts facts_;
    std::map<std::string, LagHistory> histories_;
    ConsoleBoard board_;
    Instant watched_at_;
    Instant eventful_until_;
    std::size_t most_partitions_ = 0;  // that one cluster has had
    runtime::Event changed_;           // the board, or what can_judge() looks at
    runtime::Event woken_;             // somebody begins to watch
    runtime::TaskGroup tasks_;
};

}  // namespace sealane::topology
