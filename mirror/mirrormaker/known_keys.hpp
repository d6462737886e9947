#pragma once
// The keys that Apache Kafka's MirrorMaker, Connect worker and clients define. A key is either
// harmless, with a reason why the mirror may ignore it, or it decides what is replicated, and then
// the readers in this folder honour or refuse it. tests/interop/mirror_maker_files checks these
// tables against Kafka's own definitions.

#include <string>
#include <string_view>

namespace sealane::mirror::mirrormaker {

// Each `key` is without its cluster, flow and client prefixes. The reason is empty for a key that
// is not known to be harmless.
[[nodiscard]] std::string_view why_harmless(std::string_view key);
[[nodiscard]] bool is_known_key(std::string_view key);
// Whether a top-level key of mm2.properties that is not harmless reaches the connectors.
[[nodiscard]] bool is_inherited_by_connectors(std::string_view key);

// Why a line that no reader has used has no effect. `name` may still have a client's prefix.
[[nodiscard]] std::string why_ignored(std::string_view name);

}  // namespace sealane::mirror::mirrormaker
