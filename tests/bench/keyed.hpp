#pragma once
// The loads of tests/bench/keyed.

#include "tests/bench/load.hpp"

namespace sealane::bench {

// load.clients producers send records with random keys at load.rate together, or as fast as they
// are acknowledged if that is 0. Each of the consumers reads all of them.
[[nodiscard]] runtime::Task<Result<Report>> produce_keyed(
    runtime::World& world, Access access, Load load, std::int32_t consumers
);
// One consumer for each partition reads it from its start again and again, for load.duration.
[[nodiscard]] runtime::Task<Result<Report>> reread(runtime::World& world, Access access, Load load);

}  // namespace sealane::bench
