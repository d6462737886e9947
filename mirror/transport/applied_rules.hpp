#pragma once
// What the source side reports about the record rules that it applies to a topic.

#include "common/kafka/codec/codec.hpp"

#include <string>

namespace sealane::mirror {

struct AppliedRules {
    std::string digest = {};      // empty if the topic has no rules
    std::string key_digest = {};  // empty if the keys are unchanged
    bool suits_compaction = true;
    static void fields(auto& io, auto& m) {
        io.field("Digest", m.digest, kafka::Since{0});
        io.field("KeyDigest", m.key_digest, kafka::Since{0});
        io.field("SuitsCompaction", m.suits_compaction, kafka::Since{0});
    }
    friend bool operator==(const AppliedRules&, const AppliedRules&) = default;
};

}  // namespace sealane::mirror
