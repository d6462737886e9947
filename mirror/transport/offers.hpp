#pragma once
// The connections of a link with `dial: source`. Each of the source's mirrors keeps one spare
// connection open to each of the target's, and replaces it when the target side takes it. From
// Hello on, such a connection is like one that the target side has opened.

#include "common/link/site_call.hpp"
#include "common/runtime/task_group.hpp"
#include "mirror/config/mirror_config.hpp"
#include "mirror/transport/frames.hpp"

#include <memory>
#include <vector>

namespace sealane::mirror {

struct TakenOffer {
    std::unique_ptr<runtime::Stream> stream;
    std::optional<client::SiteCall> site_call;  // without one, the stream begins with Hello
};

// For the source side: connects, and returns once the target side has taken the connection.
class OfferCall {
 public:
    OfferCall(runtime::World& world, const MirrorConfig& config) : world_(world), config_(config) {}
    [[nodiscard]] runtime::Task<Result<TakenOffer>> offer(
        runtime::Endpoint address, std::string peer, Offer frame
    );
    void stop();

 private:
    [[nodiscard]] runtime::Task<Result<BufferSlice>> await_hello(Offer frame);

    runtime::World& world_;
    const MirrorConfig& config_;
    std::unique_ptr<runtime::Stream> stream_;
    bool is_stopped_ = false;
};

// For the target side: the spare connections that the link port has admitted.
class OfferedStreams {
 public:
    // A spare connection is pinged every `keepalive`.
    OfferedStreams(runtime::World& world, runtime::TaskGroup& tasks, Duration keepalive);
    void add(const Offer& offer, std::unique_ptr<runtime::Stream> stream);
    // The connections of one turn lead to the same mirror. A new turn prefers another mirror.
    [[nodiscard]] runtime::Task<Result<std::unique_ptr<runtime::Stream>>> take(
        std::size_t turn, Instant deadline
    );
    // Joins an operator whom the link port has admitted to a spare connection, or refuses the call.
    void relay(client::SiteCall call, std::unique_ptr<runtime::Stream> caller);

 private:
    struct Spare {
        Uuid mirror;
        std::unique_ptr<runtime::Stream> stream;  // null once it is taken
        bool serves_site_calls = false;
        bool is_pinging = false;
    };
    struct Relay {
        std::unique_ptr<runtime::Stream> caller;
        std::unique_ptr<runtime::Stream> site = nullptr;
        void close() const;
    };
    [[nodiscard]] runtime::Task<void> run_relay(
        client::SiteCall call, std::shared_ptr<Relay> relay
    );
    [[nodiscard]] runtime::Task<Result<std::unique_ptr<runtime::Stream>>> take_for_site_call();
    [[nodiscard]] runtime::Task<void> keep_alive(std::shared_ptr<Spare> spare);
    [[nodiscard]] std::shared_ptr<Spare> choose(std::size_t turn) const;

    runtime::World& world_;
    runtime::TaskGroup& tasks_;
    Duration keepalive_;
    runtime::Event changed_;
    std::vector<std::shared_ptr<Spare>> spares_;  // the oldest first
    std::vector<std::shared_ptr<Relay>> relays_;  // also those that are being refused
    Uuid last_caller_;                            // the mirror that has dialed last
    std::optional<std::size_t> turn_;
    Uuid mirror_;  // of that turn
};

}  // namespace sealane::mirror
