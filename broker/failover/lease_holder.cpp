#include "broker/failover/lease_holder.hpp"

#include "common/base/mutants.hpp"

#include <algorithm>

namespace sealane::broker {

kafka::LeaseToken LeaseHolder::now() const {
    return {life_, broker_.world.now().ns, broker_.world.wall().ms};
}

// A witness counts only where the target is known to ask for its consent.
LeaseHolder::Left LeaseHolder::left(std::string_view link, const kafka::LeaseTerms& terms) const {
    const auto held = held_.find(link);
    if (held == held_.end()) return {};
    const kafka::LeaseToken moment = now();
    return {
        held->second.of_target.left(moment),
        terms.witnessed ? held->second.of_witness.left(moment) : Duration(0)
    };
}

Status LeaseHolder::check(std::string_view topic) {
    if (SEALANE_MUTANT("fence-only-first-shard") && !runtime::holds_shard(runtime::kFirstShard))
        return {};
    for (const auto& [link, lease] : table().leases) {
        const auto known = broker_.metadata.current().topic(topic);
        if (known == nullptr || !lease.covers(*known)) continue;
        const bool holds = left(link, lease.terms).holds();
        log_change(link, !holds);
        if (!holds)
            return fail(
                ErrorCode::kNotLeaderOrFollower,
                "the lease of link " + link + " has run out, so its target may have taken over"
            );
    }
    return {};
}

void LeaseHolder::log_change(const std::string& link, bool refuses) {
    if (!refuses && !has_logged_end_) return;
    const auto ended = logged_as_ended_.lock();
    const bool is_change = refuses ? ended->insert(link).second : ended->erase(link) > 0;
    if (!is_change) return;
    has_logged_end_ = !ended->empty();
    runtime::Log log = broker_.world.log("mirrored");
    if (!refuses) return log.info("the lease is renewed: clients write again", {{"link", link}});
    log.warning(
        "no lease: clients cannot write the link's topics; see sealane status, or sealane "
        "cluster release if the link is gone for good",
        {{"link", link}}
    );
}

bool LeaseHolder::lacks_any() const {
    return std::ranges::any_of(table().leases, [this](const auto& entry) {
        return !left(entry.first, entry.second.terms).holds();
    });
}

kafka::MirrorLeaseResponse LeaseHolder::answer(const kafka::MirrorLeaseRequest& request) {
    SEALANE_ASSERT(runtime::holds_shard(runtime::kEveryShard));
    if (life_ == 0) life_ = broker_.world.rng().between(1, INT64_MAX);
    const std::string& link = request.link_name;
    const WriteLease lease = table().of_link(link);
    if (request.promise.lease_ms > 0) {
        const auto& fences = fences_.get().fences();
        const auto fence = fences.find(link);
        const std::int32_t heard = fence == fences.end() ? 0 : fence->second.authority_epoch;
        HeldLease& held = request.of_witness ? held_[link].of_witness : held_[link].of_target;
        held.renew(request.promise, request.token, now(), heard);
    }
    const Left rest = left(link, lease.terms);
    kafka::MirrorLeaseResponse response;
    response.token = now();
    response.terms = lease.terms;
    response.alone = lease.alone;
    response.lacks_controller = !broker_.is_in_touch();
    response.target_left_ms = static_cast<std::int32_t>(to_ms(rest.of_target));
    response.witness_left_ms = static_cast<std::int32_t>(to_ms(rest.of_witness));
    return response;
}

void LeaseHolder::collect(runtime::MetricSink& sink) const {
    // A node that is only a controller is brought no leases.
    if (!broker_.metadata.image()->brokers().contains(broker_.config.node_id)) return;
    for (const auto& [link, lease] : table().leases) {
        if (lease.alone && lease.written_before.empty()) continue;
        const auto tell = [&](const char* voter, Duration rest) {
            sink.gauge(
                "sealane_mirror_lease_seconds",
                "What is left of a voter's lease. Clients write the link's topics while any is "
                "above 0.",
                std::chrono::duration<double>(rest).count(),
                {{"link", link}, {"voter", voter}}
            );
        };
        const Left rest = left(link, lease.terms);
        tell("target", rest.of_target);
        if (lease.terms.witnessed) tell("witness", rest.of_witness);
    }
}

}  // namespace sealane::broker
