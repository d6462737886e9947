// Any bytes as a JKS store, read as a key store and as a trust store. Without a store password the
// digest is not checked, so the input reaches the parser.

#include "common/base/assert.hpp"
#include "common/identity/jks.hpp"

#include <cstdint>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
    using namespace sealane::identity;
    const std::string store = "\xFE\xED\xFE\xED" + std::string(bytes, bytes + size);
    const auto keys = read_jks(store, {.store_password = "", .key_password = "changeit"});
    const auto trust = read_jks(store, {.store_password = "", .wants_key = false});
    SEALANE_ASSERT(!keys || trust);
    if (!trust) return 0;
    SEALANE_ASSERT(trust->key == nullptr);
    SEALANE_ASSERT(trust->chain.size() + trust->others.size() <= kMostJksCertificates);
    return 0;
}
