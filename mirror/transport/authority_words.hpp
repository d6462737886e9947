#pragma once
// What the halves of a link tell each other of who may write its topics, as parts of their frames.
// Halves that do not tell leave everything as it is here.

#include "common/failover/primary.hpp"
#include "common/kafka/messages/mirror_turns.hpp"
#include "common/kafka/messages/mirror_types.hpp"
#include "common/kafka/messages/pair_witness.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace sealane::mirror {

// Who has the right to write the link's topics. Halves that do not tell leave it as it is here.
struct AuthorityWord {
    std::int32_t epoch = 0;  // 0: the source, as from the beginning
    std::string writer_cluster_id;
    std::vector<kafka::MirrorLinkTopic> topics;
    bool planned = false;                         // the target waits for a Farewell
    std::vector<kafka::MirrorLinkEnd> ends = {};  // where the target's own records begin
    static void fields(auto& io, auto& m) {
        io.field("Epoch", m.epoch, kafka::Since{0});
        io.field("WriterClusterId", m.writer_cluster_id, kafka::Since{0});
        io.field("Topics", m.topics, kafka::Since{0});
        io.field("Planned", m.planned, kafka::Since{0}, kafka::Tagged{0});
        io.field("Ends", m.ends, kafka::Since{0}, kafka::Tagged{1});
    }
    friend bool operator==(const AuthorityWord&, const AuthorityWord&) = default;
};

// The source acknowledges nothing in the link's topics any more since this authority epoch: there
// is nothing behind these ends. It holds for a moment only and is said again and again, because the
// source may be told to go on when the target cannot be reached.
struct Farewell {
    std::int32_t epoch = 0;  // 0: none
    std::vector<kafka::MirrorLinkEnd>
        ends;  // with the source's topic ids, except from older halves
    // The source was told so: its clients write on. In a later epoch than the one in which the
    // target has taken over: it is to close.
    bool called_off = false;
    static void fields(auto& io, auto& m) {
        io.field("Epoch", m.epoch, kafka::Since{0});
        io.field("Ends", m.ends, kafka::Since{0});
        io.field("CalledOff", m.called_off, kafka::Since{0});
    }
    friend bool operator==(const Farewell&, const Farewell&) = default;
};

// A consumer half asks for a promise by a number that rises; the answer has the same. An answer
// without a promise: the target heeds no leases.
struct LeaseWord {
    std::int64_t round = 0;  // 0: none
    kafka::LeasePromise promise = {};
    static void fields(auto& io, auto& m) {
        io.field("Round", m.round, kafka::Since{0});
        io.field("Promise", m.promise, kafka::Since{0});
    }
    friend bool operator==(const LeaseWord&, const LeaseWord&) = default;
};

// What a half asks of the link's witness: a promise, its consent to a failover, or one of the
// operations for a pair.
struct WitnessQuestion {
    std::int32_t lease_ms = 0;  // 0: nothing
    std::int32_t claim = 0;     // the failover's authority epoch; 0: a promise
    // kWitnessNote, kWitnessWatch or kWitnessClaimIfInSync. `claim` is 0 then, so that an older
    // witness takes the question for a harmless request for a promise.
    std::int8_t operation = 0;
    kafka::SyncNote note = {};
    kafka::StandbyClaim standby = {};
    kafka::StandbyMemory memory = {};
    static void fields(auto& io, auto& m) {
        io.field("LeaseMs", m.lease_ms, kafka::Since{0});
        io.field("Claim", m.claim, kafka::Since{0});
        io.field("Operation", m.operation, kafka::Since{0}, kafka::Tagged{50});
        io.field("Note", m.note, kafka::Since{0}, kafka::Tagged{51});
        io.field("Standby", m.standby, kafka::Since{0}, kafka::Tagged{52});
        io.field("Memory", m.memory, kafka::Since{0}, kafka::Tagged{53});
    }
    friend bool operator==(const WitnessQuestion&, const WitnessQuestion&) = default;
};

// Of a consumer half whose cluster takes turns with another one in writing the topics.
struct PairWord {
    std::int32_t reign = 0;  // client::PairOfClusters::reign() + 1; 0: not told
    bool writes = false;     // clients may write them there
    [[nodiscard]] failover::Standing standing() const { return {writes, reign}; }
    static void fields(auto& io, auto& m) {
        io.field("Reign", m.reign, kafka::Since{0});
        io.field("Writes", m.writes, kafka::Since{0});
    }
    friend bool operator==(const PairWord&, const PairWord&) = default;
};

}  // namespace sealane::mirror
