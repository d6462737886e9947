#pragma once
// BackupLink: keeps a cluster's backup in a store up to date. It runs the writer of the newest
// generation and, until that one has a restore point, also the writer of the one before.

#include "mirror/config/backup_config.hpp"
#include "mirror/ledger/gap_ledger.hpp"
#include "mirror/link/half_context.hpp"
#include "mirror/link/link_status.hpp"

#include <memory>

namespace sealane::mirror {

class BackupLink {
 public:
    BackupLink(HalfContext process, BackupConfig config, GapLedger& ledger);
    ~BackupLink();
    BackupLink(const BackupLink&) = delete;
    BackupLink& operator=(const BackupLink&) = delete;

    void start();
    [[nodiscard]] runtime::Task<void> stop();
    [[nodiscard]] const BackupConfig& config() const;
    // Its lag is the time since the source was last as the newest restore point has it.
    [[nodiscard]] LinkStatus status() const;

 private:
    class Impl;
    std::unique_ptr<Impl> impl_;
};

}  // namespace sealane::mirror
