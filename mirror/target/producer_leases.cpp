// ProducerHalf: the target's part in leases. It brings the source the target's promises, and the
// target the consent of the witness to a failover.

#include "common/link/leases.hpp"
#include "mirror/target/producer_half.hpp"
#include "mirror/witness/witness_call.hpp"

#include <utility>

namespace sealane::mirror {

using runtime::Task;

namespace {
constexpr Duration kLookForClaim = 500ms;
constexpr Duration kPromisePatience = 3s;
}  // namespace

// A target that gives no leases says so, or the source's writers would stop for nothing.
void ProducerHalf::hear_lease_question(std::int64_t round) {
    if (board_.context.half.lease == Duration(0)) return ping({round});
    lease_round_ = round;
    board_.tell();
}

Task<void> ProducerHalf::promise_loop(runtime::TaskGroup& session) {
    HalfContext& context = board_.context;
    while (!session.stopping()) {
        const std::int64_t round = std::exchange(lease_round_, 0);
        if (round == 0) {
            co_await board_.changed.wait_until(Instant::never());
            continue;
        }
        const auto given = co_await client::alter_lease(
            context.cluster,
            client::lease_order(context.half.link, kafka::kLeasePromise),
            context.world.now() + kPromisePatience
        );
        if (given) ping({round, given->promise});
    }
}

Task<void> ProducerHalf::consent_loop() {
    HalfContext& context = board_.context;
    WitnessCall witness(context);
    while (co_await tasks_.sleep(kLookForClaim)) {
        kafka::MirrorLinksRequest question;
        question.link_name = context.half.link;
        const auto told = co_await context.cluster.send_any(
            std::move(question), context.world.now() + kPromisePatience
        );
        if (!told || told->links.empty() || !told->links.front().awaits_witness) continue;
        auto consent = client::lease_order(context.half.link, kafka::kLeaseConsent);
        consent.authority_epoch = told->links.front().authority_epoch;
        const auto answer =
            co_await witness.ask({context.half.lease_ms(), consent.authority_epoch});
        if (!answer || !answer->consents) continue;
        if (co_await client::alter_lease(
                context.cluster, consent, context.world.now() + kPromisePatience
            ))
            log_.info(
                "the witness consents to the failover",
                {{"link", context.half.link}, {"authority_epoch", consent.authority_epoch}}
            );
    }
}

}  // namespace sealane::mirror
