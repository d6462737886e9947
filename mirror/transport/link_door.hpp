#pragma once
// LinkDoor: the one port at which mirrors of other domains reach the link halves and witnesses
// of this one. Who connects shows a certificate and names a link; a half hears of it only when that
// is its peer, signed by the peer's own CA, so nobody else can disturb a link that runs. A full
// port closes a waiting connection to make room for a new one. The operator of a domain that dials
// this one may make a site call to that domain's own site.

#include "common/link/site_call.hpp"
#include "common/runtime/task_group.hpp"
#include "common/runtime/world.hpp"
#include "mirror/config/mirror_config.hpp"
#include "mirror/transport/handshake_frames.hpp"

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

namespace sealane::mirror {

class LinkDoor {
 public:
    struct Call {
        std::string link;
        std::string source;     // the cluster to be read; empty: the link has one
        std::string principal;  // of the certificate
        bool for_witness = false;
        std::string target = {};  // the cluster that calls; empty: the link has one target
        bool is_retired = false;  // the caller belongs to a site that was replaced or removed
        std::optional<Offer> offer = std::nullopt;  // if a source side calls
        // If the operator of a source calls. `principal` is then that of the source's mirror.
        std::optional<client::SiteCall> site_call = std::nullopt;
    };
    using Taker = std::function<void(std::unique_ptr<runtime::Stream>)>;
    // Which half it is for, or why there is none.
    using HalfFor = std::function<Result<Taker>(const Call& call)>;
    using CurrentConfig = std::function<const MirrorConfig&()>;
    LinkDoor(runtime::World& world, CurrentConfig config, HalfFor half_for);

    static constexpr std::size_t kMostWaiting = 256;

    // kAddressInUse and the like name the address.
    [[nodiscard]] runtime::Task<Status> start();
    [[nodiscard]] runtime::Task<void> stop();

 private:
    using StreamPtr = std::unique_ptr<runtime::Stream>;
    // A connection that has not been handed over yet.
    struct Caller {
        StreamPtr stream;
        bool authenticated = false;
    };
    void admit(StreamPtr stream);
    void make_room();
    [[nodiscard]] runtime::Task<void> greet(std::shared_ptr<Caller> caller);
    [[nodiscard]] runtime::Task<Status> hand_over(Caller& caller);
    [[nodiscard]] Result<Taker> taker_for(const Call& call, const runtime::Stream& stream) const;
    [[nodiscard]] Result<Taker> taker_for(
        const client::SiteCall& site_call, const runtime::Stream& stream
    ) const;
    [[nodiscard]] std::set<std::string> links_that_admit(const runtime::Stream& stream) const;
    [[nodiscard]] runtime::Task<void> report_loop();

    runtime::World& world_;
    CurrentConfig config_;
    HalfFor half_for_;
    runtime::Log log_;
    std::unique_ptr<runtime::Listener> listener_;
    std::vector<std::shared_ptr<Caller>> waiting_;  // the oldest first
    // Since the last report. A flood of connections must not fill the log.
    std::int64_t evicted_ = 0;
    std::int64_t refused_ = 0;
    runtime::TaskGroup tasks_;
};

}  // namespace sealane::mirror
