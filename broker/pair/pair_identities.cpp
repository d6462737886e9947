#include "broker/pair/pair_identities.hpp"

#include "broker/pair/pair.hpp"
#include "common/identity/sha256.hpp"

namespace sealane::broker {

using runtime::Task;

namespace {

// Less than the request timeout of clients and of forwarded requests.
constexpr Duration kAwaitStandbyIdentities = 3s;

std::string digest_of_identities(const BufferSlice& bytes) {
    return bytes.empty() ? "" : identity::sha256_hex(bytes.text());
}

// A change does not wait for the far standby, so a near primary still offers it while handing over.
bool has_latest_set(const kafka::PairView& view) {
    return view.is_writer || (view.is_primary && AuthorityEpoch{view.far_turn}.source_writes());
}

}  // namespace

PairIdentities::PairIdentities(runtime::World& world, Pair& pair, const ListenerConfig& listener)
    : pair_(pair),
      listener_(listener),
      log_(world.log("broker.pair")),
      other_view_arrived_(world.waits()) {}

bool PairIdentities::is_primary() {
    return pair_.serves();
}

BufferSlice PairIdentities::bytes_in(const Image& image) const {
    const Image::Extensions& sets = image.extensions(kPairIdentityFamily);
    const auto found = sets.find(pair_.config().name);
    return found == sets.end() ? BufferSlice() : found->second;
}

Records PairIdentities::record_of(BufferSlice bytes) const {
    ExtensionRecord record{std::string(kPairIdentityFamily), pair_.config().name, std::nullopt};
    if (!bytes.empty()) record.value = std::move(bytes);
    return {std::move(record)};
}

const PairIdentities::Stored& PairIdentities::current() {
    const MetadataStore& metadata = pair_.services().metadata;
    once_.run(metadata, [&] { read_from(metadata.current()); });
    return stored_;
}

void PairIdentities::read_from(const Image& image) {
    BufferSlice bytes = bytes_in(image);
    if (bytes.data() == stored_.bytes.data()) return;
    // An unreadable set counts as empty, which admits no user and allows nothing.
    auto set = read_identity_set(bytes);
    if (!set)
        log_.error(
            "the pair's users, ACLs and quotas cannot be read",
            {{"pair", pair_.config().name}, {"error", set.error()}}
        );
    stored_.digest = digest_of_identities(bytes);
    stored_.bytes = std::move(bytes);
    stored_.set = std::move(set).value_or(IdentitySet{});
}

bool PairIdentities::are_at(const HeardView& cluster) {
    return cluster && cluster->identities_digest == digest();
}

bool PairIdentities::match_primary() {
    const bool is_across = pair_.config().is_far || writer_is_across(pair_.facts());
    return are_at(is_across ? pair_.across() : pair_.partner());
}

Task<Status> PairIdentities::change(MetadataStore::Decider decide) {
    Services& services = pair_.services();
    (void)co_await pair_.await_route(services.world.now());
    std::string written;
    SEALANE_CO_CHECK(co_await services.metadata.change([&](const Image& newest) -> Result<Records> {
        if (!pair_.serves())
            return fail(
                ErrorCode::kPolicyViolation,
                "this cluster is not serving as the primary of pair " + pair_.config().name +
                    ", so nothing was changed; see: sealane status"
            );
        BufferSlice bytes = bytes_in(newest);
        SEALANE_TRY(IdentitySet set, read_identity_set(bytes));
        SEALANE_TRY(const Records changes, decide(set.image));
        if (!changes.empty()) {
            const IdentityAuthor self{pair_.facts().own.authority, pair_.far_turn()};
            SEALANE_TRY(bytes, write_identity_set(std::move(set), changes, self));
        }
        written = digest_of_identities(bytes);
        return changes.empty() ? Records{} : record_of(std::move(bytes));
    }));
    co_return co_await await_standby(std::move(written));
}

// A standby that is away does not hold up a change: an operator must be able to revoke access
// during an outage.
Task<Status> PairIdentities::await_standby(std::string digest) {
    runtime::World& world = pair_.services().world;
    const Instant deadline = world.now() + kAwaitStandbyIdentities;
    const HeardView& standby = pair_.config().is_far ? pair_.across() : pair_.partner();
    for (;;) {
        const bool is_connected = hears_other_cluster(pair_.facts());
        if (is_connected && (standby->identities_digest == digest || are_at(standby)))
            co_return Status{};
        if (!is_connected || world.now() >= deadline) break;
        (void)co_await other_view_arrived_.wait_until(deadline);
    }
    if (is_writer(pair_.facts())) co_return Status{};
    co_return fail(
        ErrorCode::kPolicyViolation,
        "the primary of pair " + pair_.config().name +
            " changed before the other cluster had this change; repeat it at the new primary"
    );
}

void PairIdentities::add_to(kafka::PairView& own_view) {
    own_view.identities_digest = digest();
    const bool partner_lacks_them = !pair_.config().is_far && !are_at(pair_.partner());
    const bool far_side_lacks_them = pair_.across() && !are_at(pair_.across());
    if ((own_view.is_primary && partner_lacks_them) ||
        (has_latest_set(own_view) && far_side_lacks_them))
        own_view.identities = current().bytes;
}

// Only this cluster's own fences make it a standby. What another one claims does not.
const HeardView* PairIdentities::followed_cluster() {
    const PairFacts facts = pair_.facts();
    if (!facts.own.is_primary && !pair_.config().is_far)
        return pair_.partner() && pair_.partner()->is_primary ? &pair_.partner() : nullptr;
    const bool follows_across = writer_is_across(facts) && !facts.far->own.is_open &&
                                pair_.across() && has_latest_set(*pair_.across());
    return follows_across ? &pair_.across() : nullptr;
}

void PairIdentities::on_other_view() {
    other_view_arrived_.notify_all();
    Services& services = pair_.services();
    const HeardView* const primary = followed_cluster();
    if (primary == nullptr || !(*primary)->identities || !services.metadata.is_active() ||
        is_storing_ || are_at(*primary))
        return;
    is_storing_ = true;
    services.tasks.spawn([this, view = **primary] { return store(view); });
}

Task<void> PairIdentities::store(kafka::PairView primary) {
    const Status done =
        co_await pair_.services().metadata.change([&](const Image& newest) -> Result<Records> {
            SEALANE_TRY(const IdentitySet offered, read_identity_set(*primary.identities));
            const auto stored = read_identity_set(bytes_in(newest));
            const HeardView* const followed = followed_cluster();
            if (followed == nullptr || (*followed)->node_id_offset != primary.node_id_offset)
                return Records{};
            if (stored && !supersedes(offered, {primary.authority, primary.far_turn}, *stored))
                return fail(ErrorCode::kInvalidRequest, "this cluster has a later revision");
            return record_of(*primary.identities);
        });
    is_storing_ = false;
    const std::string offer = "sha256:" + primary.identities_digest.substr(0, 64);
    if (done || std::exchange(refused_digest_, offer) == offer) co_return;
    log_.warning(
        "the primary's users, ACLs and quotas were not stored",
        {{"pair", pair_.config().name}, {"error", done.error()}}
    );
}

BufferSlice without_identities(const BufferSlice& own_view) {
    auto view = kafka::decode<kafka::PairView>(own_view, 0);
    SEALANE_ASSERT(view.has_value());
    view->identities.reset();
    return kafka::encode(*view, 0).value();
}

}  // namespace sealane::broker
