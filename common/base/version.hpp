// The version of this release. The top CMakeLists.txt sets it.
#pragma once

namespace sealane {

// Returns "MAJOR.MINOR.PATCH".
const char* release_version();

}  // namespace sealane
