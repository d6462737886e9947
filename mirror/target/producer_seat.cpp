// ProducerHalf: mirrors whose links have the same name stand by for each other only if they read
// the same cluster. Sites that share a configuration template may have such links by mistake.

#include "common/base/text.hpp"
#include "mirror/target/producer_half.hpp"

namespace sealane::mirror {

// Workers check their source themselves, and a link from a pair reads either of two clusters.
void ProducerHalf::announce_source() {
    if (seat_ == nullptr || board_.context.half.standby_is_quick || sources_.is_pair()) return;
    seat_->announce_source(board_.source_cluster_id);
    stored_source_.clear();
}

// This is needed only while the active mirror does not name its source. After an error, the next
// call tries again.
runtime::Task<void> ProducerHalf::learn_stored_source() {
    if (seat_->rounds() == 0 || seat_->source().empty() || !seat_->leaders_source().empty() ||
        stored_source_ == seat_->source())
        co_return;
    client::ClusterClient& target = board_.context.cluster;
    const Instant deadline = board_.world().now() + 5s;
    if (board_.foreign == nullptr) {
        kafka::MirrorLinksRequest request;
        request.link_name = board_.context.half.link;
        const auto response = co_await target.send_any(std::move(request), deadline);
        if (response && !response->links.empty())
            stored_source_ = response->links.front().source_cluster_id;
        co_return;
    }
    client::LinkPositionsReader reader(target, board_.context.half.link);
    if (!co_await reader.read(deadline)) co_return;
    for (const auto& [origin, position] : reader.positions().positions)
        if (stored_source_ != seat_->source()) stored_source_ = origin.cluster_id;
}

std::string ProducerHalf::source_conflict() const {
    const std::string& other =
        seat_->leaders_source().empty() ? stored_source_ : seat_->leaders_source();
    if (seat_->source().empty() || other.empty() || other == seat_->source()) return {};
    return concat(
        "this mirror reads cluster ",
        seat_->source(),
        " and replicates nothing, because another mirror runs the link ",
        board_.context.half.link,
        " from cluster ",
        other,
        "; correct the source's address, or give each source its own link name (in a MirrorMaker "
        "file, its own cluster alias or connector name)"
    );
}

}  // namespace sealane::mirror
