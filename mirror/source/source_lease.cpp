#include "mirror/source/source_lease.hpp"

#include "common/kafka/messages/pair.hpp"
#include "common/link/leases.hpp"
#include "mirror/witness/witness_call.hpp"

#include <utility>

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr Duration kLookAtLeases = HandoverRule::kTick;
constexpr Duration kHolderPatience = 3s;
constexpr Duration kWaiveAgain = 2s;
constexpr Duration kProbeEvery = 2s;
constexpr Duration kProbeInDoubtEvery = 1s;

// When a fifth is used up.
bool is_due(std::int32_t left_ms, const kafka::LeaseTerms& terms) {
    return terms.lease_ms == 0 || left_ms < terms.lease_ms / 5 * 4;
}

}  // namespace

SourceLease::SourceLease(HalfContext& context, runtime::TaskGroup& tasks, AskTarget ask_target)
    : context_(context),
      tasks_(tasks),
      ask_target_(std::move(ask_target)),
      log_(context.world.log("mirror.source")),
      lane_(context.cluster.own_lane(client::Lane::kControl)),
      handover_(context.half.lease) {}

void SourceLease::start() {
    if (context_.half.kind != LinkKind::kReplica) return;
    tasks_.spawn([this] { return context_.half.lease > Duration(0) ? target_loop() : waive(); });
    if (context_.half.witness_socket) tasks_.spawn([this] { return witness_loop(); });
    if (context_.half.automatic_failover) tasks_.spawn([this] { return probe_loop(); });
}

Task<void> SourceLease::waive() {
    do {
        const Instant deadline = context_.world.now() + kHolderPatience;
        if (co_await client::waive_lease(context_.cluster, context_.half.link, deadline)) co_return;
    } while (co_await tasks_.sleep(kWaiveAgain));
}

Task<void> SourceLease::target_loop() {
    // On a slow line a question waits behind records; its answer is of use for as long as a lease
    // is.
    const std::int64_t most_rounds = context_.half.lease / kLookAtLeases;
    while (co_await tasks_.sleep(kLookAtLeases)) {
        handover_.tick();
        if (std::exchange(target_due_, false)) {
            rounds_[++round_] = tokens_;
            rounds_.erase(round_ - most_rounds);
            ask_target_({round_});
        }
        const std::vector<BrokerId> brokers = context_.cluster.metadata().broker_ids();
        handover_.list_brokers(brokers);
        for (const BrokerId broker : brokers)
            if (looked_at_.insert(broker).second)
                tasks_.spawn([this, broker] { return look_at(broker); });
    }
}

void SourceLease::hear_target(const LeaseWord& word) {
    const auto asked = rounds_.find(word.round);
    if (asked == rounds_.end()) return;
    bring(word.promise, false, asked->second);
    rounds_.erase(rounds_.begin(), std::next(asked));
}

Task<void> SourceLease::witness_loop() {
    WitnessCall witness(context_);
    while (co_await tasks_.sleep(kLookAtLeases)) {
        if (!handover_.may_ask_witness_for_lease()) witness_due_ms_ = 0;
        if (witness_due_ms_ == 0) continue;
        const Tokens tokens = tokens_;
        const auto answer = co_await witness.ask({witness_due_ms_});
        witness_due_ms_ = 0;
        if (answer) bring(answer->promise, true, tokens);
    }
}

Task<void> SourceLease::look_at(BrokerId broker) {
    kafka::MirrorLeaseRequest question;
    question.link_name = context_.half.link;
    question.has_successor = handover_.witness_vouches();
    const auto held = co_await context_.cluster.send_to(
        broker, lane_, std::move(question), context_.world.now() + kHolderPatience
    );
    if (held) handover_.reach_broker(broker);
    if (held && held->has_successor) handover_.hear_of_successor();
    const bool is_target_due = held && is_due(held->target_left_ms, held->terms);
    const bool is_witness_due =
        held && held->terms.witnessed && is_due(held->witness_left_ms, held->terms);
    bool is_passed_over = false;
    if (is_target_due || is_witness_due)
        is_passed_over = co_await hands_over(broker, held->lacks_controller);
    looked_at_.erase(broker);
    tokens_.erase(broker);
    if (!held || is_passed_over) co_return;
    tokens_[broker] = held->token;
    target_due_ = target_due_ || is_target_due;
    if (is_witness_due) witness_due_ms_ = held->terms.lease_ms;
}

Task<void> SourceLease::probe_loop() {
    WitnessCall witness(context_);
    WitnessQuestion probe{context_.half.lease_ms()};
    probe.operation = kafka::kWitnessProbe;
    for (Instant asked; co_await tasks_.sleep(kLookAtLeases);) {
        if (context_.world.now() - asked <
            (handover_.is_in_doubt() ? kProbeInDoubtEvery : kProbeEvery))
            continue;
        do {
            asked = context_.world.now();
            const auto answer = co_await witness.ask(probe);
            if (!answer) break;
            handover_.hear_witness(answer->consents, context_.world.now() - asked);
        } while (handover_.needs_more_responses() && !tasks_.stopping());
    }
}

Task<bool> SourceLease::hands_over(BrokerId broker, bool lacks_controller) {
    if (!context_.half.automatic_failover) co_return false;
    const auto response = co_await context_.cluster.send_to(
        broker,
        lane_,
        kafka::DescribePairRequest{context_.half.pair},
        context_.world.now() + kHolderPatience
    );
    if (response && response->awaits_takeover) co_return true;
    if (response) handover_.hear_broker(broker, *response, lacks_controller);
    const std::string why = handover_.why_withheld(broker);
    if (why.empty()) {
        withheld_.erase(broker);
    } else if (withheld_.insert(broker).second) {
        log_.warning(
            "the lease is not renewed, so that the standby takes over if this lasts",
            {{"pair", context_.half.pair}, {"broker", broker}, {"why", why}}
        );
    }
    co_return !why.empty();
}

void SourceLease::bring(const kafka::LeasePromise& promise, bool of_witness, const Tokens& tokens) {
    for (const auto& [broker, token] : tokens) {
        const kafka::MirrorLeaseRequest request{context_.half.link, promise, of_witness, token};
        tasks_.spawn([this, broker, request] { return bring_to(broker, request); });
    }
}

Task<void> SourceLease::bring_to(BrokerId broker, kafka::MirrorLeaseRequest request) {
    const Instant deadline = context_.world.now() + kHolderPatience;
    const auto held = co_await context_.cluster.send_to(broker, lane_, request, deadline);
    if (!held || request.of_witness) co_return;
    const HalfConfig& half = context_.half;
    const kafka::LeasePromise& promise = request.promise;
    auto order = client::lease_order(half.link, kafka::kLeaseRequire);
    if (promise.lease_ms > 0) {
        // The source is bound to a lease only once it has one, so that its writers do not notice.
        if (held->target_left_ms == 0) co_return;
        order.terms = {
            promise.lease_ms,
            promise.witnessed,
            promise.cluster_id,
            half.topics_include,
            half.topics_exclude
        };
    }
    if (order.terms == held->terms || std::exchange(requiring_, true)) co_return;
    if (co_await client::alter_lease(context_.cluster, std::move(order), deadline))
        log_.info(
            "the source accepted the target's lease terms",
            {{"link", half.link}, {"lease_ms", promise.lease_ms}, {"witnessed", promise.witnessed}}
        );
    requiring_ = false;
}

}  // namespace sealane::mirror
