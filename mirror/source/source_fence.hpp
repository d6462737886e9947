#pragma once
// SourceFence: carries the word who may write the link's topics to the source, which keeps it; and
// when the target waits for it, the word that the source has ended back. Part of one source
// session.

#include "common/kafka/messages/mirror.hpp"
#include "common/runtime/task_group.hpp"
#include "mirror/source/consumer_half.hpp"

#include <functional>

namespace sealane::mirror {

class SourceFence {
 public:
    using Say = std::function<runtime::Task<void>(Farewell)>;
    // `topics`: those that may leave the source over this link; a peer can close no others.
    // The fence also covers `scope`, for topics that the target has not heard of.
    SourceFence(
        HalfContext& context, const NameFilter& topics, const kafka::TopicScope& scope, Say say
    );
    // Declares the source to be one cluster of a pair.
    void set_in_pair() { is_in_pair_ = true; }
    // Makes one attempt to store the authority epoch at the source.
    [[nodiscard]] runtime::Task<Result<kafka::AlterMirrorLinkResponse>> store(AuthorityWord word);
    void hear(const AuthorityWord& word, runtime::TaskGroup& tasks);
    // The authority epoch in which the source writes, once it has taken the right back; 0: it never
    // lost it, or does not tell.
    [[nodiscard]] runtime::Task<std::int32_t> own_epoch(Instant deadline);
    // Whether the source has passed an authority epoch that the target never took. The target must
    // learn that in a new session, or its next failover would take that epoch and lose.
    [[nodiscard]] runtime::Task<bool> has_moved_on(Instant deadline);

 private:
    // Until the source has kept the newest word.
    [[nodiscard]] runtime::Task<void> follow(runtime::TaskGroup& tasks);
    [[nodiscard]] runtime::Task<Status> settle(AuthorityWord word);
    [[nodiscard]] runtime::Task<Result<std::vector<kafka::MirrorLinkEnd>>> final_ends(
        std::int32_t epoch, std::vector<kafka::MirrorLinkTopic> topics
    );

    HalfContext& context_;
    const NameFilter& topics_;
    const kafka::TopicScope& scope_;
    Say say_;
    runtime::Log log_;
    AuthorityWord newest_;
    std::int32_t settled_ = 0;  // authority epoch
    std::int32_t logged_ = 0;   // the same
    std::int32_t own_ = 0;      // what own_epoch() returned last
    bool following_ = false;
    bool is_declared_ = false;
    bool is_in_pair_ = false;
};

}  // namespace sealane::mirror
