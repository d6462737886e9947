#pragma once
// GroupSettingsKeeper: replicates the settings of a link's groups. A standby gets exactly the
// settings of the groups that read its topics. For other groups, and in an aggregate, the source's
// changes are merged with what the target has.

#include "common/client/group_kinds.hpp"
#include "common/client/group_settings.hpp"
#include "mirror/link/name_filter.hpp"
#include "mirror/target/link_board.hpp"

namespace sealane::mirror {

class GroupSettingsKeeper {
 public:
    // The source's groups whose offsets the link replicates.
    using Readers = std::map<std::string, client::GroupKind>;

    GroupSettingsKeeper(LinkBoard& board, const NameFilter& filter)
        : board_(board), filter_(filter) {}

    void on_report(const Groups::Settings& report);
    // Nothing is written until the new session has reported.
    void forget_source();
    [[nodiscard]] bool has_new_report() const { return has_new_report_; }
    [[nodiscard]] runtime::Task<void> follow(Readers readers);
    void add_warnings(std::vector<std::string>& warnings) const;

 private:
    [[nodiscard]] bool is_of_own_pair(const std::string& group) const;
    [[nodiscard]] bool selects(const std::string& group, const Readers& readers) const;
    [[nodiscard]] bool owns(const std::string& group, const Readers& readers) const;
    // Returns a warning, or an empty text.
    [[nodiscard]] runtime::Task<std::string> follow_group(
        std::string group, client::GroupSettings there, const Readers& readers
    );

    LinkBoard& board_;
    const NameFilter& filter_;
    client::GroupSettingsReader target_{board_.context.cluster};
    std::optional<client::SettingsByGroup> source_;
    client::SettingsByGroup merged_;  // the source's settings that the target has been given
    std::string merged_into_;         // a cluster ID
    bool has_new_report_ = false;
    std::optional<Readers> idle_for_;  // neither cluster had settings for these
    std::string source_error_;
    std::vector<std::string> warnings_;
};

}  // namespace sealane::mirror
