#pragma once
// Records of links that do not decode. Such a record may be a fence, or may make writers wait, and
// its topics are unknown. So clients write nothing until an operator has dealt with it.

#include "broker/failover/link_state.hpp"

namespace sealane::broker {

// Returns the records that delete the unreadable ones of a link.
[[nodiscard]] Records delete_unreadable(const Image& image, const std::string& link);

class UnreadableRecords {
 public:
    // Decodes only what has changed since the last call.
    [[nodiscard]] const Status& check(const std::shared_ptr<const Image>& image);
    [[nodiscard]] const Status& last_result() const { return status_; }

 private:
    std::shared_ptr<const Image> image_;
    Status status_;
};

}  // namespace sealane::broker
