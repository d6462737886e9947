#pragma once
// A server that trusts a company's root refuses a bare certificate of another domain, but accepts
// it with its intermediate CA, which real clients send. `sealane domain check` therefore presents
// such certificates from temporary files that hold both.

#include "topology/deploy/isolation/isolation_plan.hpp"

namespace sealane::topology {

class TrialChains {
 public:
    // Points the credentials at the files. One whose file cannot be written gets an obstacle.
    explicit TrialChains(std::vector<TrialTarget>& targets);
    TrialChains(const TrialChains&) = delete;
    TrialChains& operator=(const TrialChains&) = delete;
    ~TrialChains();

 private:
    [[nodiscard]] Result<std::string> chain_file_of(const TrialCredential& credential);

    std::string folder_;
    int files_ = 0;
};

}  // namespace sealane::topology
