#pragma once
// What the mirror of a link's target still knows of the source: how long ago it heard it, and what
// the target lacked then.

#include "topology/links/mirror_word.hpp"
#include "topology/recovery/failover_cost.hpp"

#include <boost/json/value.hpp>

namespace sealane::topology {

// `entry` is the target side's on a mirror's page of links.
[[nodiscard]] LastWord last_word_in(const boost::json::object& entry);

// Nothing: the mirror's address is not known, or it does not answer.
[[nodiscard]] runtime::Task<std::optional<LastWord>> ask_last_word(
    ClusterPool& pool, const Link& link, Instant deadline
);

// Notes where the source had transactions open: nobody can end them any more but by aborting them.
// Also counts the records that a pair's standby has lost since, as one from a snapshot has.
[[nodiscard]] runtime::Task<void> add_unended(
    ClusterPool& pool, const Link& link, LastWord& word, Instant deadline
);

}  // namespace sealane::topology
