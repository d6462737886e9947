#pragma once
// The clients of a drill: a writer and a reader that move from cluster to cluster as applications
// do, and a watcher of the standby. Their connections are their own, and break when they move. The
// writer and the reader of a pair keep one client, which follows the pair by itself.

#include "topology/drill/probe_reader.hpp"

namespace sealane::topology {

class DrillClients {
 public:
    // `note`: see ProbeReader::before_commit.
    DrillClients(
        runtime::World& world,
        const ProbePlan& plan,
        DrillLog& log,
        std::function<runtime::Task<void>()> note
    );

    // Call first. The primary is the cluster that the drill moves away from.
    void use_pair(client::ClientOptions options, ProbeWriter::IsOfPrimary is_of_primary);

    [[nodiscard]] runtime::Task<Status> begin(
        client::ClientOptions primary, client::ClientOptions standby, Instant deadline
    );
    // The writer and the reader lose their connections, as when the primary is lost.
    [[nodiscard]] runtime::Task<void> lose_primary();
    // What was not acknowledged is written again there. Nothing happens when they are there.
    [[nodiscard]] runtime::Task<Status> move(client::ClientOptions standby, Instant deadline);
    // Call before destroying.
    [[nodiscard]] runtime::Task<void> stop();

    [[nodiscard]] ProbeWriter& writer() { return writer_; }
    [[nodiscard]] ProbeReader& reader() { return reader_; }

 private:
    [[nodiscard]] client::ClusterClient& at_standby(client::ClientOptions options);

    [[nodiscard]] runtime::Task<Status> begin_at_pair(Instant deadline);

    runtime::World& world_;
    ProbeWriter writer_;
    ProbeReader reader_;
    ProbeReader watcher_;
    std::unique_ptr<client::ClusterClient> primary_;
    std::unique_ptr<client::ClusterClient> standby_;
    std::unique_ptr<client::ClusterClient> pair_;
    ProbeWriter::IsOfPrimary is_of_old_primary_;
    bool has_begun_at_pair_ = false;
    bool has_moved_ = false;
};

}  // namespace sealane::topology
