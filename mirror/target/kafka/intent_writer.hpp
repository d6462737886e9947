#pragma once
// IntentWriter: writes a round's records into Apache Kafka outside transactions, so that their
// topics get no markers. common/failover/write_intents.hpp explains why each is stored once.

#include "mirror/target/kafka/foreign_batches.hpp"
#include "mirror/target/kafka/foreign_target.hpp"
#include "mirror/target/kafka/tail_guard.hpp"

namespace sealane::mirror {

// What one round writes of one source partition.
struct ForeignPart {
    enum class State : std::uint8_t { kForTransaction, kForIntent, kWritten };
    LinkBoard::Key key;
    ForeignTarget::Moved moved;
    std::vector<ForeignBatch> batches;
    bool has_transactions = false;  // at the source
    State state = State::kForTransaction;
    Offset log_end = kNoOffset;  // of the target, before the intent
    std::optional<Error> error;

    [[nodiscard]] TopicPartition target() const { return {moved.target_topic, key.second}; }
    [[nodiscard]] bool is(State wanted) const { return !error && state == wanted; }
};

class IntentWriter {
 public:
    IntentWriter(LinkBoard& board, const TailGuard& tails) : board_(board), tails_(tails) {}

    // Chooses the parts that need no transaction, and lists their log ends.
    [[nodiscard]] runtime::Task<void> choose(std::vector<ForeignPart>& parts);
    // Returns the positions with the new intents, which must be committed before write(). After an
    // error of either call, the target must be joined again.
    [[nodiscard]] runtime::Task<Result<std::map<kafka::MirrorOrigin, kafka::LinkPosition>>> plan(
        std::vector<ForeignPart>& parts, Instant deadline
    );
    [[nodiscard]] runtime::Task<Status> write(std::vector<ForeignPart>& parts, Instant deadline);

 private:
    struct Sent {
        ForeignPart* part = nullptr;
        kafka::LinkPosition position;
        std::vector<Offset> offsets;  // of the acknowledged batches
    };
    [[nodiscard]] runtime::Task<void> learn_access(const std::vector<ForeignPart>& parts);
    // Returns nothing if the part's open intent must be fenced first.
    [[nodiscard]] std::optional<kafka::WriteIntent> intent_for(
        const ForeignPart& part, const kafka::WriteIntent& open
    );
    [[nodiscard]] runtime::Task<void> note_others(
        const ForeignPart& part, kafka::LinkPosition& position
    );
    // Sends each part's next batches, up to `limit` of them.
    [[nodiscard]] runtime::Task<Status> send(
        std::vector<Sent>& all, std::size_t limit, Instant deadline
    );
    void note_refusal(const ForeignPart& part);
    [[nodiscard]] runtime::Task<Status> confirm(Sent& sent);

    LinkBoard& board_;
    const TailGuard& tails_;
    std::map<std::string, bool> is_readable_;  // by target topic, in `access_turn_`
    std::int64_t access_turn_ = -1;
    bool lacks_idempotent_write_ = false;
    std::map<LinkBoard::Key, int> refused_sequences_;  // in a row
    std::set<ProducerId> retired_;                     // as fence_intents() has returned them
};

}  // namespace sealane::mirror
