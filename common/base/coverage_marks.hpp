#pragma once
// Coverage marks name rare branches. A regression test fails unless its run passes the mark of the
// branch that it guards (tests/simulation/regressions). Tests link the same libraries as the
// programs, so marks are in every build. Each costs one comparison, and changes no behaviour.

#include <string_view>

namespace sealane {

// Only single-threaded tests set this.
inline void (*mark_observer)(std::string_view name) = nullptr;

inline void pass_mark(std::string_view name) {
    if (mark_observer != nullptr) mark_observer(name);
}

}  // namespace sealane

// The name must be a string literal, so that tests/lint can find the mark's test.
#define SEALANE_MARK(name) ::sealane::pass_mark("" name)
