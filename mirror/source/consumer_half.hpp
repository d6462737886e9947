#pragma once
// ConsumerHalf: the side of a link that reads the source cluster. It listens on the link's socket,
// or waits for what the LinkDoor brings, and serves one leading target side at a time, with any
// workers of it. It holds no position of its own: every session is told where to read from.

#include "common/client/admin.hpp"
#include "common/client/cluster_client.hpp"
#include "common/runtime/task_group.hpp"
#include "mirror/config/mirror_config.hpp"
#include "mirror/link/cluster_watch.hpp"
#include "mirror/link/half_context.hpp"
#include "mirror/link/name_filter.hpp"
#include "mirror/link/target_role.hpp"
#include "mirror/transport/frame_stream.hpp"

#include <map>
#include <memory>
#include <optional>
#include <string>

namespace sealane::mirror {

class SiteCalls;
class SourceLease;
class SourceSession;
class SourceSync;

// What the source sides of one process share is out of the reach of its target sides.
struct SourceContext : HalfContext {
    TargetReports& targets;
    // `config` stays as the half began with it, although other links come and go.
    std::function<const MirrorConfig&()> current_config;
};

struct ConsumerHalfStatus {
    std::string link;
    std::string socket;
    bool listening = false;
    bool connected = false;              // to the producer half
    std::string trouble;                 // newest, empty when all is well
    std::optional<Instant> apart_since;  // from the producer half
    Duration source_silence{0};          // since the source answered anything
    std::optional<Error> source_trouble;
    std::string source_bad_address;
    std::size_t assignments = 0;
    std::int64_t credit = 0;  // bytes that may be sent
    std::int64_t sent_bytes = 0;
    std::int64_t line_bytes = 0;
};

inline constexpr const char* kRetiredSiteRefusal =
    "the calling mirror's site was retired while it was down; to stop it, run: sealane topology "
    "apply";

class ConsumerHalf {
 public:
    explicit ConsumerHalf(SourceContext context);
    ~ConsumerHalf();
    ConsumerHalf(const ConsumerHalf&) = delete;
    ConsumerHalf& operator=(const ConsumerHalf&) = delete;

    // kAddressInUse and the like name the socket.
    [[nodiscard]] runtime::Task<Status> start();
    [[nodiscard]] runtime::Task<void> stop();
    // As connecting to the socket, for a producer half of the same process.
    [[nodiscard]] NearEnd join();
    // The same for one that has come over the network and is who it should be.
    void take(std::unique_ptr<runtime::Stream> stream) { begin(std::move(stream)); }
    // Refuses the mirror of a retired site, without disturbing its successor's session.
    void take_retired(std::unique_ptr<runtime::Stream> stream);
    void set_bandwidth(std::int64_t limit) { context_.half.bandwidth = limit; }
    [[nodiscard]] ConsumerHalfStatus status() const;
    [[nodiscard]] runtime::Endpoint local() const;

 private:
    [[nodiscard]] runtime::Task<void> serve_retired(Meeting meeting);
    [[nodiscard]] runtime::Task<Status> listen();
    [[nodiscard]] runtime::Task<void> offer_loop(runtime::Endpoint address, Uuid mirror);
    void begin(Meeting meeting);
    [[nodiscard]] runtime::Task<void> serve(Meeting meeting);
    [[nodiscard]] runtime::Task<void> serve_session(FrameStream& stream, const Hello& hello);

    // A pair's link has a client of its own, by whose ID brokers show it unconfirmed records.
    std::unique_ptr<client::ClusterClient> pair_client_;
    SourceContext context_;
    runtime::Log log_;
    ClusterWatch source_;
    std::unique_ptr<runtime::Listener> listener_;
    std::shared_ptr<SourceSession> session_;                // of the leading mirror
    std::vector<std::shared_ptr<SourceSession>> sessions_;  // all that have not ended
    std::vector<FrameStream*> streams_;                     // all open connections
    std::size_t ungreeted_ = 0;  // those of them whose first frame has not arrived
    std::size_t retired_ = 0;    // those of retired sites
    std::string trouble_;
    Instant apart_since_;
    std::int64_t sent_before_ = 0;  // by sessions that ended
    Line line_;
    runtime::TaskGroup tasks_;
    std::unique_ptr<SourceLease> lease_;
    std::unique_ptr<SourceSync> sync_;
    std::unique_ptr<SiteCalls> site_calls_;
};

}  // namespace sealane::mirror
