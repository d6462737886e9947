#pragma once
// What an operation gets from its caller, which may be a command, the console or a simulation.

#include "common/runtime/world.hpp"

#include <functional>
#include <string_view>

namespace sealane::topology {

struct OperationContext {
    runtime::World& world;
    // Becomes true when the caller wants the operation to stop, for example at Ctrl-C.
    std::function<bool()> interrupted;
};

// Receives the progress of a long operation. This base class discards it.
class ProgressSink {
 public:
    virtual ~ProgressSink() = default;
    // What is happening now ("feeding syslog: 12,000 records").
    virtual void update(std::string_view /*text*/) {}
    // A step has finished.
    virtual void done(std::string_view /*text*/) {}
};

}  // namespace sealane::topology
