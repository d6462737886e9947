#include "common/config/link_keys.hpp"
#include "common/config/link_option_table.hpp"
#include "common/config/service_keys.hpp"

namespace sealane::config {
namespace {

// An option with a syntax of its own has its own reader, which knows its keys.
struct LinkOptionReader {
    ObjectReader& reader;
    const LinkEntry& entry;
    const LinkOption& row;
    DeclaredLinkOptions& options;

    [[nodiscard]] bool is_mirror() const { return entry.kind == LinkEntry::Kind::kMirrorHalf; }
    [[nodiscard]] char separator() const { return is_mirror() ? '.' : '_'; }

    template <class T>
    void operator()(LinkOption::Of<T> member) const {
        if (is_mirror()) {
            reader.optional(
                row.mirror_key, options.*member, row.mirror_limits.value_or(row.limits)
            );
        } else {
            reader.optional(row.topology_key, options.*member, row.limits);
        }
    }
    void operator()(LinkOption::ByteRate rate) const {
        options.*rate.member = read_bandwidth(reader);
    }
    void operator()(LinkOption::Of<std::vector<RenameRule>> member) const {
        options.*member = read_renames(reader);
    }
    void operator()(LinkOption::Of<RecordRules> member) const {
        options.*member = read_record_rules(reader, separator());
    }
    void operator()(LinkOption::Of<TopicPolicy> member) const {
        options.*member = read_topic_policy(reader, separator());
    }
    void operator()(LinkOption::Of<SchemaTopics> member) const {
        options.*member = read_schema_topics(reader, entry.source, entry.is_replica, separator());
    }
};

}  // namespace

void read_link_option_keys(
    ObjectReader& reader, const LinkEntry& entry, DeclaredLinkOptions& options
) {
    for (const LinkOption& row : link_option_table())
        if (entry.kind == LinkEntry::Kind::kMirrorHalf ||
            row.scope == LinkOption::Scope::kLinksAndPairs ||
            (entry.kind == LinkEntry::Kind::kTopologyLink && row.scope == LinkOption::Scope::kLinks
            ))
            std::visit(LinkOptionReader{reader, entry, row, options}, row.member);
    const std::string& begin = options.begin;
    if (begin != "earliest" && begin != "latest" && begin != "mirrormaker" && !parse_time(begin))
        reader.wrong(
            "begin",
            "'" + begin + "' is not a valid starting position",
            "write earliest, latest, mirrormaker, or a time such as 2026-12-01T08:00:00Z"
        );
}

}  // namespace sealane::config
