// Pair: what it knows of the other side of the far link, in a pair with a far standby.

#include "broker/failover/fence.hpp"
#include "broker/metadata/retired_topic_ids.hpp"
#include "broker/pair/member_links.hpp"
#include "broker/pair/pair.hpp"
#include "common/kafka/messages/epochs_of_turn.hpp"
#include "common/link/far_role.hpp"

#include <algorithm>

namespace sealane::broker {

void Pair::read_far_role(const LinkTable& links, const FenceTable& fences) {
    kafka::MirrorLinksResponse report;
    if (const LinkState* link = links.find(config().far_link))
        report.links.push_back(report_of(*link));
    for (const auto& [name, fence] : fences.fences()) report.fences.push_back(report_of(fence));
    far_role_ = client::far_role_of(
        report,
        config().far_link,
        config().is_far ? failover::FarSide::kFar : failover::FarSide::kNear
    );
}

std::int32_t Pair::far_turn() {
    if (!has_far_standby()) return -1;
    read_image();
    return far_role_.turn.value;
}

FarFacts Pair::far_facts() const {
    FarFacts facts{far_role_, far_role_.turn};
    if (other_) {
        facts.latest = std::max(facts.latest, AuthorityEpoch{other_->far_turn});
        facts.partner_is_writer = other_->far_turn < 0 ? other_->is_primary : other_->is_writer;
    }
    facts.awaits_view = awaits_far_view_ && !across_ && !config().is_far;
    if (!across_) return facts;
    facts.latest = std::max(facts.latest, AuthorityEpoch{across_->far_turn});
    facts.across = FarViewFacts{
        across_->is_writer, across_.age(services_.world.now()), across_->certificate_is_invalid
    };
    return facts;
}

void Pair::describe_far_link(const PairFacts& facts, kafka::DescribePairResponse& response) {
    const PairRoute route = route_of(facts);
    response.far = {
        .turn = facts.far->latest.value,
        .route = static_cast<std::int8_t>(route),
        .view_age_ms = facts.far->across ? to_ms(facts.far->across->age) : -1,
        .has_identities = identities_.digest().empty() || identities_.are_at(across_),
    };
    if (route == PairRoute::kRedirect && writer_is_across(facts))
        std::ranges::copy(across_->deleted_topics, std::back_inserter(response.deleted_at_primary));
    if (!config().is_far) return;
    response.other_view_age_ms = response.far.view_age_ms;
    response.other_has_identities = response.far.has_identities;
}

void Pair::add_far_link_to(kafka::PairView& view, bool is_writer) {
    view.far_turn = far_role_.turn.value;
    view.is_writer = is_writer;
    if (!across_ || across_->is_writer == is_writer) return;
    if (!is_writer) {
        view.missing_topics = topics_missing_at(*across_, *image_, config());
        return;
    }
    for (const Uuid& id : across_->missing_topics)
        if (image_->topic(id) == nullptr && !is_unused_topic_id(*image_, id))
            view.deleted_topics.push_back(id);
}

kafka::UpdatePairResponse Pair::update_across(const kafka::UpdatePairRequest& request) {
    if (!has_far_standby())
        return {0, ErrorCode::kResourceNotFound, "the pair's listener has no far.link"};
    const kafka::UpdatePairResponse response =
        across_.update(request, config(), services_.config.node_id, services_.world.now());
    if (response.error_code != ErrorCode::kNone || response.needs_view) return response;
    if (request.view) own_view_.reset();
    if (config().is_far) is_confirmed_ = true;
    changed_.notify_all();
    identities_.on_other_view();
    if (across_->is_writer) follow_epochs_of(*across_);
    return response;
}

void Pair::follow_epochs_of(const kafka::PairView& writer) {
    const LeaderEpoch newest = newest_epoch_in(writer);
    if (!services_.metadata.is_active() || is_storing_epoch_ ||
        newest.value < kafka::kEpochsOfOneTurn)
        return;
    const auto decide = [this, newest](const Image& image) {
        return remember_writer_epoch(image, config(), newest);
    };
    if (decide(*services_.metadata.image()).value_or(Records{}).empty()) return;
    is_storing_epoch_ = true;
    services_.tasks.spawn([this, decide]() -> runtime::Task<void> {
        (void)co_await services_.metadata.change(decide);  // the next view repeats it
        is_storing_epoch_ = false;
    });
}

Status Pair::may_create_at_far_standby(std::string_view topic) {
    if (far_role_.is_open || services_.is_replica(topic)) return {};
    return fail(
        ErrorCode::kPolicyViolation,
        "this cluster is the far standby of pair " + config().name +
            ". Create the pair's topics at its primary; see sealane status"
    );
}

}  // namespace sealane::broker
