#pragma once
// Compaction compares the bytes of keys. If a link began or stopped translating their schema IDs,
// later values and tombstones would no longer replace the earlier records.

#include "common/link/copy_notes.hpp"
#include "mirror/target/link_board.hpp"

namespace sealane::mirror {

// Returns why the link must not continue this topic, or an empty text.
[[nodiscard]] runtime::Task<Result<std::string>> check_key_translation(
    LinkBoard& board, const Topics::Topic& source, client::TopicInfo target
);

// Fails if the link must not give the keys of this topic another schema ID.
[[nodiscard]] runtime::Task<Status> check_changed_keys(
    const HalfContext& context, std::string source_topic, std::string topic, client::CopyNotes notes
);

// True also if the mirror may not read the topic's settings.
[[nodiscard]] runtime::Task<Result<bool>> may_compact(
    client::ClusterClient& cluster, std::string topic
);

[[nodiscard]] std::string changed_keys_text(const std::string& topic);

}  // namespace sealane::mirror
