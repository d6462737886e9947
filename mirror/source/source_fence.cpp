#include "mirror/source/source_fence.hpp"

#include "common/config/name_scope.hpp"
#include "common/failover/authority_epoch.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/link/fenced_ends.hpp"
#include "common/link/link_order.hpp"
#include "common/link/role_topic.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace sealane::mirror {

using runtime::Task;

namespace {
constexpr Duration kTryAgain = 500ms;
// Between two looks whether the switchover was called off.
constexpr Duration kClosing = 1s;
constexpr Duration kSayAgain = 500ms;
}  // namespace

SourceFence::SourceFence(
    HalfContext& context, const NameFilter& topics, const kafka::TopicScope& scope, Say say
)
    : context_(context),
      topics_(topics),
      scope_(scope),
      say_(std::move(say)),
      log_(context.world.log("mirror.source")) {}

void SourceFence::hear(const AuthorityWord& word, runtime::TaskGroup& tasks) {
    // The move that was planned has ended: no more farewells.
    const bool ended = word.epoch == newest_.epoch && newest_.planned && !word.planned;
    // Said again, it is asked again: the source may have been told to go on without the target.
    const bool holds =
        word.epoch == newest_.epoch && AuthorityEpoch{word.epoch}.target_writes() && !word.planned;
    const bool is_news = word.epoch > newest_.epoch || ended || holds;
    if (!is_news || context_.half.kind != LinkKind::kReplica) return;
    if (holds) settled_ = std::min(settled_, word.epoch - 1);
    newest_ = word;
    std::erase_if(newest_.topics, [this](const kafka::MirrorLinkTopic& topic) {
        return !topics_.takes(topic.source_topic);
    });
    if (std::exchange(following_, true)) return;
    tasks.spawn([this, &tasks] { return follow(tasks); });
}

Task<std::int32_t> SourceFence::own_epoch(Instant deadline) {
    if (context_.half.kind != LinkKind::kReplica) co_return 0;
    kafka::MirrorLinksRequest request;
    request.link_name = context_.half.link;
    const auto told =
        co_await client::send_link_request(context_.cluster, std::move(request), deadline);
    if (!told || told->fences.empty() || !told->fences.front().topics.empty()) co_return 0;
    own_ = told->fences.front().authority_epoch;
    co_return own_;
}

Task<bool> SourceFence::has_moved_on(Instant deadline) {
    const std::int32_t before = own_;
    const std::int32_t now = co_await own_epoch(deadline);
    co_return now > std::max(before, newest_.epoch) &&
        AuthorityEpoch{newest_.epoch}.source_writes();
}

Task<void> SourceFence::follow(runtime::TaskGroup& tasks) {
    std::string trouble;
    while (!tasks.stopping() && settled_ < newest_.epoch) {
        const AuthorityWord word = newest_;
        const Status settled = co_await settle(word);
        if (settled && word.planned) {
            co_await tasks.sleep(kSayAgain);
            continue;
        }
        if (settled) {
            settled_ = word.epoch;
            if (std::exchange(logged_, word.epoch) == word.epoch) continue;
            log_.info(
                "source accepted the authority epoch",
                {{"link", context_.half.link},
                 {"authority_epoch", word.epoch},
                 {"writer", word.writer_cluster_id}}
            );
            continue;
        }
        const std::string why = settled.error().to_string();
        if (std::exchange(trouble, why) != why)
            log_.warning(
                "the source is not fenced yet", {{"link", context_.half.link}, {"why", why}}
            );
        co_await tasks.sleep(kTryAgain);
    }
    following_ = false;
}

Task<Result<kafka::AlterMirrorLinkResponse>> SourceFence::store(AuthorityWord word) {
    if (!context_.half.fence_principal.empty() && !is_declared_) {
        client::FenceTerms terms{true, context_.half.fence_principal};
        SEALANE_CO_CHECK(co_await client::declare_kafka(
            context_.cluster, std::move(terms), context_.world.now() + kPatience
        ));
        is_declared_ = true;
    }
    kafka::AlterMirrorLinkRequest request;
    request.link_name = context_.half.link;
    request.operation = kafka::kLinkFence;
    request.authority_epoch = word.epoch;
    request.writer_cluster_id = word.writer_cluster_id;
    request.topics = word.topics;
    request.planned = word.planned;
    request.ends = word.ends;
    request.scope = scope_;
    if (is_in_pair_) {
        request.source_reign = 1;
        std::erase_if(request.topics, [this](const kafka::MirrorLinkTopic& topic) {
            return !topics_.takes(topic.source_topic) ||
                   config::is_reserved_topic(topic.source_topic);
        });
        // The target knows both clusters by one ID.
        if (AuthorityEpoch{word.epoch}.source_writes())
            request.writer_cluster_id = context_.cluster.metadata().cluster_id();
    }
    const Instant now = context_.world.now();
    SEALANE_CO_TRY(
        auto answer, co_await client::send_link_request(context_.cluster, request, now + kPatience)
    );
    if (answer.error_code != ErrorCode::kNone)
        co_return fail(answer.error_code, answer.error_message.value_or(""));
    co_return answer;
}

Task<Status> SourceFence::settle(AuthorityWord word) {
    SEALANE_CO_TRY(const auto answer, co_await store(word));
    Farewell farewell;
    farewell.epoch = word.epoch;
    farewell.called_off = answer.link_epoch > word.epoch;
    const bool overruled =
        !word.planned && AuthorityEpoch{word.epoch}.target_writes() && farewell.called_off;
    if (overruled) {
        log_.warning(
            "the source has abandoned the target: fencing the target",
            {{"link", context_.half.link}, {"authority_epoch", answer.link_epoch}}
        );
        farewell.epoch = answer.link_epoch;
        co_await say_(std::move(farewell));
        co_return Status{};
    }
    if (!word.planned) co_return Status{};
    if (farewell.called_off) {
        co_await say_(std::move(farewell));
        co_return Status{};
    }
    // An older broker fences only what it is asked to, and does not list it.
    auto fenced = answer.fenced.empty() ? word.topics : answer.fenced;
    SEALANE_CO_TRY(farewell.ends, co_await final_ends(word.epoch, std::move(fenced)));
    co_await say_(std::move(farewell));
    co_return Status{};
}

Task<Result<std::vector<kafka::MirrorLinkEnd>>> SourceFence::final_ends(
    std::int32_t epoch, std::vector<kafka::MirrorLinkTopic> topics
) {
    std::map<std::string, Uuid> ids;
    for (const kafka::MirrorLinkTopic& topic : topics)
        ids[topic.source_topic] = topic.source_topic_id;
    const Instant limit = context_.world.now() + kClosing;
    client::FencedTopics fenced{context_.half.link, epoch, std::move(topics)};
    SEALANE_CO_TRY(
        auto ends,
        co_await client::fenced_ends(context_.cluster, std::move(fenced), limit, kPatience)
    );
    for (kafka::MirrorLinkEnd& end : ends) end.topic_id = ids.at(end.topic);
    for (const kafka::MirrorLinkEnd& end : ends) ids.erase(end.topic);
    if (ids.empty()) co_return ends;
    co_return fail(ErrorCode::kBusy, ids.begin()->first + " is not at the source");
}

}  // namespace sealane::mirror
