#pragma once
// The mirrors of a domain share one certificate, so `sealane topology apply` writes a roster beside
// each mirror's configuration to tell them apart. It guards against accidents, not against
// attackers. Its first line names the mirror, and each further line a mirror of a retired site.

#include <ranges>
#include <set>
#include <string>
#include <string_view>

namespace sealane::config {

struct MirrorRoster {
    std::string self;  // empty if the mirror has no roster
    std::set<std::string> retired;

    [[nodiscard]] static std::string path_beside(const std::string& configuration) {
        return configuration + ".roster";
    }

    [[nodiscard]] static MirrorRoster parse(std::string_view text) {
        MirrorRoster roster;
        for (const auto line : std::views::split(text, '\n')) {
            if (roster.self.empty()) {
                roster.self = std::string_view(line);
            } else if (!line.empty()) {
                roster.retired.emplace(std::string_view(line));
            }
        }
        return roster;
    }

    [[nodiscard]] std::string text() const {
        std::string lines = self + "\n";
        for (const std::string& name : retired) lines += name + "\n";
        return lines;
    }
};

}  // namespace sealane::config
