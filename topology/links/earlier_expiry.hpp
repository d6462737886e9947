#pragma once
// Finds the records that an aggregate was allowed to expire before its retention was raised.

#include "common/client/topic_settings.hpp"
#include "common/link/link_notebook.hpp"
#include "common/link/retention_note.hpp"
#include "topology/model/topology.hpp"

namespace sealane::topology {

struct EarlierExpiry {
    kafka::LinkNotes notes;
    WallTime now;

    // Notes that cannot be read excuse no record.
    [[nodiscard]] static runtime::Task<EarlierExpiry> read(
        client::ClusterClient& target, const Link& link, Instant deadline
    ) {
        client::LinkNotebook notebook(target, link.name.value);
        if (link.kind == LinkKind::kAggregate) {
            (void)co_await target.refresh({kafka::positions_topic_of(link.name.value)}, deadline);
            if (notebook.is_listed()) (void)co_await notebook.read(deadline);
        }
        co_return EarlierExpiry{notebook.notes(), target.world().wall()};
    }

    // The records before the returned time may have expired. `settings` are the target topic's.
    [[nodiscard]] WallTime end(
        const std::string& source_topic, const client::TopicSettings& settings
    ) const {
        const auto note = client::find_retention_note(notes, source_topic);
        if (!note) return WallTime{0};
        config::Retention values;
        for (const auto& [name, setting] : settings) values[name] = setting.value;
        return note->with_retention(std::move(values), now).expired_before;
    }
};

}  // namespace sealane::topology
