#include "mirror/source/local_settings.hpp"

#include "common/kafka/messages/mirror.hpp"
#include "mirror/link/topic_settings.hpp"

#include <algorithm>

namespace sealane::mirror {
namespace {

void add_noted_settings(const kafka::LinkSettings& noted, Topics::Topic& topic) {
    // A topic that was created again under the same name has nothing to do with the note.
    for (const auto& setting : noted.settings)
        if (setting.name == kNotedCopyId && setting.value != topic.id.to_string()) return;
    std::vector<Topics::Config>& local = topic.local_configs;
    for (const auto& setting : noted.settings) {
        const bool is_new =
            std::ranges::find(local, setting.name, &Topics::Config::name) == local.end();
        if (is_new && setting.name != kNotedCopyId) local.push_back({setting.name, setting.value});
    }
}

}  // namespace

// A source knows its reverse links by the target's cluster id, which a rebuilt target no longer
// has. A topology names its links FROM->TO, so the name still tells.
runtime::Task<Result<std::vector<std::string>>> LocalSettings::reverse_links_by_name(
    Instant deadline
) {
    std::vector<std::string> names;
    const std::size_t arrow = half_.link.find("->");
    if (half_.kind != LinkKind::kReplica || arrow == std::string::npos) co_return names;
    kafka::MirrorLinksRequest request;
    request.link_name = half_.link.substr(arrow + 2) + "->" + half_.link.substr(0, arrow);
    if (!client::LinkNotebook(source_, *request.link_name).is_listed()) co_return names;
    const auto answer = co_await source_.send_any(std::move(request), deadline);
    if (!answer && answer.error().code() == ErrorCode::kUnsupportedVersion) co_return names;
    if (!answer) co_return fail(answer.error());
    for (const auto& link : answer->links)
        if (link.kind == kafka::kReplicaLink) names.push_back(link.name);
    co_return names;
}

// Also at a standby: its last report is still in use for a moment after it has become the primary.
runtime::Task<Status> LocalSettings::add_to(Topics& topics, Instant deadline) {
    std::vector<std::string> links;
    for (const ReverseLink& link : topics.reverse_links) links.push_back(link.name);
    if (links.empty()) {
        SEALANE_CO_TRY(links, co_await reverse_links_by_name(deadline));
    }
    for (const std::string& link : links) {
        client::LinkNotebook& notebook = notebooks_.try_emplace(link, source_, link).first->second;
        if (notebook.is_listed()) SEALANE_CO_CHECK(co_await notebook.read(deadline));
        for (Topics::Topic& topic : topics.topics) {
            const auto noted = notebook.notes().settings.find(topic.name);
            if (noted != notebook.notes().settings.end()) add_noted_settings(noted->second, topic);
        }
    }
    co_return Status{};
}

}  // namespace sealane::mirror
