#pragma once
// Replica: the entry that PartitionTable has for each replica on this broker, whether or not its
// log is open.

#include "broker/log/repair/log_survey.hpp"
#include "broker/replication/partition.hpp"

#include <memory>
#include <optional>
#include <variant>

namespace sealane::broker {

using PartitionPtr = std::shared_ptr<Partition>;
struct RepairJob;

struct Replica {
    struct Opening {};
    struct Open {
        PartitionPtr partition;
    };
    struct Failed {
        Error cause;
    };
    // Its disk is offline or lost.
    struct Offline {
        Error cause;
        bool is_given_up = false;  // no offline disk can bring its log back
    };
    struct Repairing {
        Error cause;
        std::shared_ptr<RepairJob> job;  // a running repair outlives the removal of its replica
    };
    struct Repaired {
        PartitionPtr partition;
        Offset former_end;
    };
    std::variant<Opening, Open, Failed, Offline, Repairing, Repaired> log = Opening{};
    // The damaged log that a rebuild has set aside, until the replica joins the ISR.
    std::optional<ClosedLog> predecessor;
    bool is_loss_reported = false;
    // Null until the log is found or placed, and while it is not known which offline disk has it.
    LogDirectory* directory = nullptr;

    [[nodiscard]] bool is_offline() const {
        return std::holds_alternative<Offline>(log) ||
               (directory != nullptr && directory->offline_cause());
    }

    // Null unless the log is open.
    [[nodiscard]] PartitionPtr partition() const;
    // Null unless the log is closed for a repair.
    [[nodiscard]] std::shared_ptr<RepairJob> repair() const;
    // Why the log is not open. Null if it is open, or about to be.
    [[nodiscard]] const Error* failure() const;
    // Why the log is closed, offline or damaged. Null if it is none of these.
    [[nodiscard]] const Error* fault() const;
    // `refusal` is why the data directory last failed to open the log, or null.
    [[nodiscard]] ReplicaCondition condition(const Error* refusal) const;
    // Whether its files are at fault, or nothing is. A failing disk cannot be repaired.
    [[nodiscard]] bool is_repairable() const;
    [[nodiscard]] bool has_longer_predecessor() const;
};

}  // namespace sealane::broker
