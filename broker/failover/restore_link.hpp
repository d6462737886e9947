#pragma once
// The link of a restore takes over the names of existing topics, and ends when its cluster is
// fenced.

#include "broker/failover/link_state.hpp"
#include "broker/metadata/topic_decisions.hpp"
#include "common/kafka/messages/mirror_restore.hpp"

namespace sealane::broker {

// Decides kLinkReplaceTopics. Clients cannot recreate and write a topic between its deletion and
// the pin, because both are one change. A repeated request changes nothing.
[[nodiscard]] Result<LinkDecision> replace_topics(
    const Image& image, const LinkState& link, const kafka::AlterMirrorLinkRequest& request
);

// Producers retry this error, and so continue when the restore is complete.
[[nodiscard]] Status check_not_being_restored(
    const Image& image, const LinkState* owner, std::string_view topic
);
// Until its restore has loaded all records, a topic keeps its mark and deletes nothing.
[[nodiscard]] Status check_restore_settings(
    const Image& image, const TopicState& topic, const ConfigChanges& changes
);
// Deletes the links of the restores that fill a topic in `scope`. A fenced cluster must append
// nothing, and the new primary's link needs the names. The topics keep their marks.
[[nodiscard]] Records end_restores_in(const Image& image, const kafka::TopicScope& scope);

}  // namespace sealane::broker
