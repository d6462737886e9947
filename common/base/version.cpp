#include "common/base/version.hpp"

namespace sealane {

const char* release_version() {
    return SEALANE_VERSION;
}

}  // namespace sealane
