#pragma once
// Files whose syncs must not queue behind those of thousands of logs: the journal and the metadata
// log. Their syncs get threads of their own.

#include "common/runtime/files.hpp"

namespace sealane::runtime {

class UrgentSyncs {
 public:
    virtual ~UrgentSyncs() = default;
    virtual void make_syncs_urgent() = 0;
};

// Does nothing for a simulated file, whose syncs have no queue.
inline void make_syncs_urgent(File& file) {
    if (auto* const urgent = dynamic_cast<UrgentSyncs*>(&file)) urgent->make_syncs_urgent();
}

}  // namespace sealane::runtime
