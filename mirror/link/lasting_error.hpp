#pragma once
// LastingError: decides when a step that keeps failing changes the link's verdict.

#include "common/base/result.hpp"
#include "common/base/time.hpp"

#include <optional>

namespace sealane::mirror {

[[nodiscard]] inline bool lacks_permission(ErrorCode code) {
    return code == ErrorCode::kTopicAuthorizationFailed ||
           code == ErrorCode::kGroupAuthorizationFailed ||
           code == ErrorCode::kClusterAuthorizationFailed ||
           code == ErrorCode::kTransactionalIdAuthorizationFailed;
}

struct LastingError {
    std::optional<Error> error;  // the latest one since the last success
    Instant since;

    void note(const Error& failure, Instant now) {
        if (failure.is_stopped()) return;
        if (!error) since = now;
        error = failure;
    }
    template <class T>
    void note(const Result<T>& result, Instant now) {
        if (result) return clear();
        note(result.error(), now);
    }
    void clear() { error.reset(); }
    [[nodiscard]] bool is_denied() const { return error && lacks_permission(error->code()); }
    // A missing permission counts at once. Any other error may pass by itself.
    [[nodiscard]] bool stalls(Instant now, Duration stalled_after) const {
        return error && (is_denied() || now - since >= stalled_after);
    }
};

}  // namespace sealane::mirror
