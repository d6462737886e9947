#pragma once
// Links as this cluster, their target, knows them: state, epoch, and which source topic (by id) is
// bound to which target topic. Kept in the metadata log as entries of the family "link". Deciders:
// every change is records out, by way of MetadataStore::change.
//
//   (absent) --upsert--> running <--pause/resume--> paused
//   running|paused|broken --promote--> promoting --(partitions are opened)--> promoted
//
// A promotion that takes authority gives the right to write a number, the authority epoch. The
// source hears of it (fence.hpp) and lets no client write in a lower one.
//
// The epoch rises with every change of state. Appends carry the epoch they believe in, so that a
// mirror that missed a pause or a promotion cannot write.

#include "broker/metadata/image.hpp"
#include "broker/metadata/topic_decisions.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/kafka/messages/pair_witness.hpp"

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace sealane::broker {

inline constexpr std::string_view kLinkFamily = "link";

struct LinkState {
    static constexpr kafka::MessageSchema kSchema{
        "SealaneLinkState", kafka::MessageKind::kData, -1, {0, 0}, 0
    };
    std::string name;
    std::int8_t kind = kafka::kReplicaLink;
    std::int8_t state = kafka::kLinkRunning;
    std::int32_t epoch = 0;
    std::string source_cluster_id;
    std::vector<kafka::MirrorLinkTopic> topics;  // by source topic
    // Who may write: even epochs are the source's, odd ones the target's. So two sides that take
    // the right without hearing of each other never take the same one.
    std::int32_t authority_epoch = 0;
    std::vector<kafka::MirrorLinkEnd> ends;  // since it is promoted
    // The source is being fenced; the target goes on taking its records until it has them all.
    bool switching_over = false;
    bool rejoining = false;  // promoting, but backwards (rejoin.hpp); `ends` are what is cut to
    std::string changed_by;  // who has paused or resumed it last
    std::int64_t changed_at_ms = -1;
    // Of an aggregate whose source is a pair that takes turns: of the newest writer it was read
    // from.
    std::int32_t source_reign = 0;
    // Above 0 for an aggregate link whose target is an active/passive pair: the period as the
    // primary for which `source_cluster_id` and `topics` hold.
    std::int32_t target_authority = 0;
    // Promoted, taken over from, and promoted again without having followed: transactions that
    // clients had begun here may still be committed.
    bool reopened = false;
    // What was given up here when the link took its topics back: who has read it goes back behind.
    std::vector<kafka::MirrorCut> cuts;
    // The source's newest leader epoch then, or a later one from its view (pair/member_links.hpp).
    LeaderEpoch source_epoch = kNoLeaderEpoch;
    std::int32_t lease_ms = 0;  // that this cluster promises the source; 0: it writes without one
    bool witnessed = false;     // a third cluster promises too
    // Promoting by force: the source may not know of it, so what it was promised has to run out.
    bool awaits_lease = false;
    bool awaits_witness = false;
    bool automatic_failover = false;  // the mirror of this cluster fails over by itself
    std::int64_t created_at_ms = -1;  // -1: by an older version
    kafka::Takeover takeover;
    kafka::TopicScope scope;  // the names that a replica link covers; older mirrors report none
    // The scopes of the idle reverse links, once this cluster is the standby (standby.hpp).
    std::vector<kafka::TopicScope> reverse_scopes;
    std::string split_from;  // set in a link that link_split.hpp created
    bool rejoined = false;   // at least once; in records of older versions only `cuts` shows it
    std::int64_t promoted_at_ms = -1;  // when the last promotion began
    // The last promotion lost nothing of a pair's coordinator logs and transactions.
    bool lossless = false;
    // An operator has declared the link removed. Until a mirror uses it again, it binds only these
    // topics, so that the name of a deleted copy is free.
    bool released = false;
    std::vector<Uuid> kept_copies;        // ascending
    bool follows_log_start = false;       // the source's retention applies, and not this cluster's
    std::int32_t interrupted_epoch = -1;  // as in StandbyMemory

    static void fields(auto& io, auto& m) {
        using kafka::Since;
        io.field("Name", m.name, Since{0});
        io.field("Kind", m.kind, Since{0});
        io.field("State", m.state, Since{0});
        io.field("Epoch", m.epoch, Since{0});
        io.field("SourceClusterId", m.source_cluster_id, Since{0});
        io.field("Topics", m.topics, Since{0});
        io.field("AuthorityEpoch", m.authority_epoch, Since{0}, kafka::Tagged{0});
        io.field("Ends", m.ends, Since{0}, kafka::Tagged{1});
        io.field("SwitchingOver", m.switching_over, Since{0}, kafka::Tagged{2});
        io.field("Rejoining", m.rejoining, Since{0}, kafka::Tagged{3});
        io.field("ChangedBy", m.changed_by, Since{0}, kafka::Tagged{4});
        io.field("ChangedAtMs", m.changed_at_ms, Since{0}, kafka::Tagged{5});
        io.field("SourceReign", m.source_reign, Since{0}, kafka::Tagged{6});
        io.field("Reopened", m.reopened, Since{0}, kafka::Tagged{7});
        io.field("Cuts", m.cuts, Since{0}, kafka::Tagged{8});
        io.field("SourceEpoch", m.source_epoch, Since{0}, kafka::Tagged{9});
        io.field("LeaseMs", m.lease_ms, Since{0}, kafka::Tagged{10});
        io.field("Witnessed", m.witnessed, Since{0}, kafka::Tagged{11});
        io.field("AwaitsLease", m.awaits_lease, Since{0}, kafka::Tagged{12});
        io.field("AwaitsWitness", m.awaits_witness, Since{0}, kafka::Tagged{13});
        io.field("Scope", m.scope, Since{0}, kafka::Tagged{20});
        io.field("ReverseScopes", m.reverse_scopes, Since{0}, kafka::Tagged{21});
        io.field("SplitFrom", m.split_from, Since{0}, kafka::Tagged{22});
        io.field("Rejoined", m.rejoined, Since{0}, kafka::Tagged{23});
        io.field("TargetAuthority", m.target_authority, Since{0}, kafka::Tagged{30});
        io.field("PromotedAtMs", m.promoted_at_ms, Since{0}, kafka::Tagged{40});
        io.field("Lossless", m.lossless, Since{0}, kafka::Tagged{45});
        io.field("AutomaticFailover", m.automatic_failover, Since{0}, kafka::Tagged{50});
        io.field("CreatedAtMs", m.created_at_ms, Since{0}, kafka::Tagged{51});
        io.field("Takeover", m.takeover, Since{0}, kafka::Tagged{52});
        io.field("Released", m.released, Since{0}, kafka::Tagged{53});
        io.field("KeptCopies", m.kept_copies, Since{0}, kafka::Tagged{54});
        io.field("FollowsLogStart", m.follows_log_start, Since{0}, kafka::Tagged{55});
        io.field("InterruptedEpoch", m.interrupted_epoch, Since{0}, kafka::Tagged{56});
    }
    friend bool operator==(const LinkState&, const LinkState&) = default;
};

[[nodiscard]] Result<MetadataRecord> record_of(const LinkState& link);
// The link as MirrorLinks reports it.
[[nodiscard]] kafka::MirrorLinksResponse::Link report_of(const LinkState& link);

// All links of one image, by name.
class LinkTable {
 public:
    // Entries that do not decode are left out (unreadable_records.hpp).
    [[nodiscard]] static LinkTable of(const Image& image);
    [[nodiscard]] const LinkState* find(std::string_view link) const;
    [[nodiscard]] const std::map<std::string, LinkState, std::less<>>& links() const {
        return links_;
    }
    // The replica link that fills the topic and is not promoted; null: clients may write it.
    [[nodiscard]] const LinkState* owner_of(std::string_view target_topic) const;
    // Whether a replica link may still append to the topic: its log has the source's epochs only.
    [[nodiscard]] bool is_filled(std::string_view target_topic) const;
    [[nodiscard]] bool is_aggregate(std::string_view target_topic) const {
        return aggregates_.contains(target_topic);
    }

 private:
    std::map<std::string, LinkState, std::less<>> links_;
    std::map<std::string, std::string, std::less<>> read_only_;  // target topic -> link
    std::set<std::string, std::less<>> aggregates_;
};

// The table of the newest image seen, made again only when the image is another one. It
// belongs to one shard, and is for images that are not published yet. Otherwise use PublishedView.
template <class Table>
class ImageView {
 public:
    [[nodiscard]] const Table& at(const std::shared_ptr<const Image>& image) {
        if (image != image_) {
            table_ = Table::of(*image);
            image_ = image;
        }
        return table_;
    }

 private:
    std::shared_ptr<const Image> image_;
    Table table_;
};
using LinkView = ImageView<LinkTable>;

// Decides one AlterMirrorLink: what to write and what to answer. `errors` of single topics do not
// refuse the others. Promotion only goes to promoting here; finish_promotion ends it.
struct LinkDecision {
    Records records;
    kafka::AlterMirrorLinkResponse answer;
};
[[nodiscard]] LinkDecision refuse(ErrorCode code, std::string why, const LinkState* link = nullptr);
// `changed` as the answer and, when it differs from `before`, as the record.
[[nodiscard]] LinkDecision accept(const LinkState* before, const LinkState& changed);
[[nodiscard]] LinkDecision decide_link(
    const Image& image, const kafka::AlterMirrorLinkRequest& request
);
// promoting -> promoted, or running when it is rejoining; nothing when it is not promoting. A
// pair's failover stores `coverage`.
[[nodiscard]] std::optional<MetadataRecord> finish_promotion(
    const Image& image,
    std::string_view link,
    std::vector<kafka::MirrorLinkEnd> ends,
    const kafka::SyncCoverage& coverage = {}
);

}  // namespace sealane::broker
