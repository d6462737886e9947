#pragma once
// The findings of a link with Apache Kafka at one of its ends. Kafka cannot protect a link's
// copies, and moves its topics in waves.

#include "topology/judge/inquiry.hpp"

namespace sealane::topology {

// Adds to `status.drilled` the topics that the reverse link replicates while this link runs too.
void note_reversed_topics(Inquiry& inquiry, const Link& link, LinkStatus& status);

// Records that the target has lost from the end of a log are added to the lag.
void judge_kafka_target(Inquiry& inquiry, const Link& link, LinkStatus& status);

}  // namespace sealane::topology
