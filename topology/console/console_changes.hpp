#pragma once
// What the console changes: a link is paused or resumed, or its failover rehearsed with probes.
// Each only after the link's name was typed.

#include "common/telemetry/http.hpp"
#include "topology/console/console_state.hpp"

#include <sys/types.h>

namespace sealane::topology {

class ConsoleChanges {
 public:
    explicit ConsoleChanges(ConsoleState& state) : state_(state) {}
    // POST /v1/pause, /v1/resume and /v1/rehearse, ?link=&typed=
    [[nodiscard]] runtime::Task<Result<boost::json::object>> pause(telemetry::HttpRequest request);
    [[nodiscard]] runtime::Task<Result<boost::json::object>> resume(telemetry::HttpRequest request);
    [[nodiscard]] runtime::Task<Result<boost::json::object>> rehearse(telemetry::HttpRequest request
    );

 private:
    [[nodiscard]] Result<const Link*> confirmed_link(const telemetry::HttpRequest& request) const;
    [[nodiscard]] runtime::Task<Result<boost::json::object>> alter(
        telemetry::HttpRequest request, std::int8_t operation
    );
    // Tells what a rehearsal says until it has ended; the drill itself goes on without the console.
    [[nodiscard]] runtime::Task<void> follow(std::string link, pid_t process, std::string program);

    ConsoleState& state_;
    bool rehearses_ = false;
};

}  // namespace sealane::topology
