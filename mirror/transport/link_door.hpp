#pragma once
// LinkDoor: the one port at which mirrors of other domains reach the consumer halves and witnesses
// of this one. Who connects shows a certificate and names a link; a half hears of it only when that
// is its peer, so nobody else can disturb a link that runs.

#include "common/runtime/task_group.hpp"
#include "common/runtime/world.hpp"
#include "mirror/config/mirror_config.hpp"

#include <functional>
#include <memory>
#include <set>
#include <string>

namespace sealane::mirror {

class LinkDoor {
 public:
    struct Call {
        std::string link;
        std::string source;     // the cluster to be read; empty: the link has one
        std::string principal;  // of the certificate
        bool for_witness = false;
        std::string target = {};  // the cluster that calls; empty: the link has one target
    };
    using Taker = std::function<void(std::unique_ptr<runtime::Stream>)>;
    // Which half it is for, or why there is none.
    using HalfFor = std::function<Result<Taker>(const Call& call)>;
    LinkDoor(runtime::World& world, LinkAccess access, HalfFor half_for);

    // kAddressInUse and the like name the address.
    [[nodiscard]] runtime::Task<Status> start();
    [[nodiscard]] runtime::Task<void> stop();

 private:
    using StreamPtr = std::unique_ptr<runtime::Stream>;
    void admit(StreamPtr stream);
    [[nodiscard]] runtime::Task<void> greet(StreamPtr stream);
    [[nodiscard]] runtime::Task<Status> hand_over(StreamPtr& stream);

    runtime::World& world_;
    LinkAccess access_;
    HalfFor half_for_;
    runtime::Log log_;
    std::unique_ptr<runtime::Listener> listener_;
    std::set<runtime::Stream*> greeted_;  // not handed over yet
    runtime::TaskGroup tasks_;
};

}  // namespace sealane::mirror
