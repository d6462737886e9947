#include "common/backup/archive.hpp"

#include "common/base/mutants.hpp"
#include "common/base/text.hpp"
#include "common/base/words.hpp"
#include "common/identity/secret_file.hpp"
#include "common/runtime/at_once.hpp"
#include "common/runtime/on_shard.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <numeric>
#include <ranges>

namespace sealane::backup {

using runtime::Task;

namespace {

constexpr std::size_t kObjectsAtOnce = 32;
constexpr std::uint64_t kLargeManifestBytes = 4U << 20U;
constexpr int kClosingAttempts = 100;
constexpr std::size_t kLastManifestsTriedInTurn = 16;

// -1 if it is none.
std::int64_t number_in_key(std::string_view digits) {
    std::int64_t number = -1;
    (void)std::from_chars(digits.data(), digits.data() + digits.size(), number);
    return number;
}

// Calls `body` for 0 to count - 1, several at a time.
Task<void> for_each_index(
    runtime::World& world, std::size_t count, std::function<Task<void>(std::size_t)> body
) {
    std::vector<std::size_t> indexes(count);
    std::iota(indexes.begin(), indexes.end(), 0);
    return runtime::for_each_at_once(world, std::move(indexes), std::move(body), kObjectsAtOnce);
}

Status check_section_entry(const SectionEntry& entry) {
    constexpr auto kLargest = static_cast<std::int64_t>(store::kLargestObjectRead);
    if (entry.position < 0 || entry.position > kLargest || entry.size > kLargest ||
        entry.digest.empty() || entry.size < std::ssize(entry.digest.view()) ||
        !entry.pack.starts_with("data/") || entry.pack.contains(".."))
        return fail(ErrorCode::kCorrupt, "a manifest names the section " + section_place(entry));
    return {};
}

Result<Section> open_section(
    const BufferSlice& bytes, const SectionEntry& entry, const BackupKeys& keys
) {
    const std::string place = section_place(entry);
    if (envelope_digest(bytes) != entry.digest && !SEALANE_MUTANT("backup-trusts-sections"))
        return fail(ErrorCode::kCorrupt, place + " is damaged: it is not what its manifest names");
    SEALANE_TRY(const BufferSlice content, open_envelope(bytes, place, keys));
    auto section = kafka::decode<Section>(content, 0);
    const auto agrees = [](const LogRun& run, const RunExtent& extent) {
        return run.log == extent.log && run.from == extent.from &&
               std::ssize(run.batches.view()) == extent.bytes;
    };
    if (!section || !std::ranges::equal(section->runs, entry.runs, agrees))
        return fail(ErrorCode::kCorrupt, place + " does not hold the runs that its manifest lists");
    return section;
}

std::string manifests_prefix(std::int64_t generation) {
    const std::string first = manifest_key(generation, 0);
    return first.substr(0, first.rfind('/') + 1);
}

// A checkpoint's key sorts after that of its first manifest, and is of no use without that one.
void note_checkpoint(Generation& generation, const store::StoredObject& object) {
    for (const std::int64_t span : kCheckpointSpans) {
        const ManifestRange range{generation.last_manifest(), span};
        if (range.first % span == 0 && object.key == checkpoint_key(generation.number, range))
            generation.checkpoints.emplace(range, object.version);
    }
}

// A listing without versions lacks the manifests that have delete markers.
Task<Status> find_hidden_ends(store::Store& store, std::vector<Generation>& all) {
    for (Generation& one : all) {
        if (!one.versions.rbegin()->second.empty()) continue;
        std::vector next{manifest_key(one.number, one.last_manifest() + 1)};
        if (&one == &all.back()) next.push_back(manifest_key(one.number + 1, 0));
        for (const std::string& key : next) {
            SEALANE_CO_TRY(const bool is_hidden, co_await store.is_hidden(key));
            if (is_hidden)
                one.lost_end.emplace(
                    ErrorCode::kCorrupt,
                    key + " has a delete marker; use credentials that may list and read versions"
                );
        }
    }
    co_return Status{};
}

bool is_damaged_section(const Result<Section>& section) {
    return !section && section.error().code() == ErrorCode::kCorrupt;
}

// Checks that the manifests of a walk form a chain, and visits them.
class ChainWalk {
 public:
    ChainWalk(
        std::int64_t generation,
        std::int64_t first,
        Archive::Visitor visit,
        Archive::OnDamage on_damage
    )
        : generation_(generation),
          expected_(first),
          visit_(std::move(visit)),
          on_damage_(std::move(on_damage)) {}

    // Returns whether to continue.
    Task<Result<bool>> take(std::int64_t number, BufferSlice digest, Result<Manifest> manifest) {
        note_missing(expected_, number - 2);
        note_missing(std::max(expected_, number - 1), number - 1);
        expected_ = number + 1;
        if (!manifest) lost_.push_back(manifest.error());
        if (!on_damage_ && !lost_.empty()) co_return fail(lost_.front());
        if (!manifest && manifest.error().code() != ErrorCode::kCorrupt)
            co_return fail(manifest.error());
        if (!manifest) co_return true;
        if (!lost_.empty()) {
            auto copy = kafka::decode<Manifest>(manifest->copy_of_previous, 0);
            if (!copy || lost_.size() > 1) previous_.reset();
            report_lost(copy.has_value());
            if (copy) {
                auto continues = co_await visit({number - 1, manifest->previous, *std::move(copy)});
                if (!continues || !*continues) co_return continues;
            }
        }
        co_return co_await visit({number, std::move(digest), *std::move(manifest)});
    }

    void report_lost(bool is_last_recovered) {
        for (const Error& error : lost_)
            on_damage_(error, is_last_recovered && &error == &lost_.back());
        lost_.clear();
    }

 private:
    void note_missing(std::int64_t first, std::int64_t last) {
        if (first > last) return;
        lost_.emplace_back(
            ErrorCode::kCorrupt,
            manifest_key(generation_, first) +
                (first == last ? " is missing"
                               : " to " + manifest_key(generation_, last) + " are missing")
        );
    }

    Task<Result<bool>> visit(ChainedManifest next) {
        if ((previous_ && next.manifest.previous != *previous_) ||
            next.manifest.last_point_ms < last_point_ms_)
            co_return fail(broken_chain_at(generation_, next.number));
        previous_ = next.digest;
        last_point_ms_ = next.manifest.last_point_ms;
        co_return co_await visit_(next);
    }

    std::int64_t generation_;
    std::int64_t expected_;
    Archive::Visitor visit_;
    Archive::OnDamage on_damage_;
    std::optional<BufferSlice> previous_;
    std::int64_t last_point_ms_ = -1;
    std::vector<Error> lost_;  // since the last readable manifest
};

}  // namespace

Error broken_chain_at(std::int64_t generation, std::int64_t manifest) {
    return {
        ErrorCode::kCorrupt,
        manifest_key(generation, manifest) + " does not continue the manifest before it"
    };
}

Result<BackupKeys> keys_of_store(const store::StoreAccess& access) {
    if (access.key.empty() && access.key_file.empty()) return BackupKeys{};
    const auto text =
        access.key.empty()
            ? identity::read_small_file(access.key_file, identity::FileSecrecy::kSecret)
            : Result<std::string>(access.key);
    if (!text) return fail(ErrorCode::kBadConfig, "the key file: " + text.error().detail());
    auto keys = parse_backup_keys(*text);
    if (!keys) return fail(keys.error().in("the key file " + access.key_file));
    return keys;
}

Result<std::unique_ptr<Archive>> Archive::open(
    runtime::World& world, const store::StoreAccess& access, Duration retry_for
) {
    SEALANE_TRY(BackupKeys keys, keys_of_store(access));
    SEALANE_TRY(auto opened, store::open_store(world, access, retry_for));
    return std::make_unique<Archive>(world, std::move(opened), std::move(keys));
}

Task<Result<std::vector<Generation>>> Archive::list_manifests(std::string prefix) {
    SEALANE_CO_TRY(const auto objects, co_await store_->list(std::move(prefix)));
    std::vector<Generation> all;
    for (const store::StoredObject& object : objects) {
        const std::vector<std::string> parts = words_of(object.key, '/');
        if (object.is_delete_marker || parts.size() != 3) continue;
        if (!all.empty() && object.key == expiry_mark_key(all.back().number))
            all.back().has_expiry_mark = true;
        const std::int64_t generation = number_in_key(parts[1]);
        const std::int64_t number = number_in_key(parts[2]);
        const bool is_manifest = generation >= 0 && number >= 0 && parts[1].size() == 8 &&
                                 parts[2].size() == 12 &&
                                 manifest_key(generation, number) == object.key;
        if (!is_manifest && !all.empty() && options_.uses_checkpoints)
            note_checkpoint(all.back(), object);
        if (!is_manifest) continue;
        if (all.empty() || all.back().number != generation) all.emplace_back().number = generation;
        if (SEALANE_MUTANT("backup-reads-newest-version")) all.back().versions.erase(number);
        all.back().versions.emplace(number, object.version);
        if (object.size > kLargeManifestBytes) all.back().large.insert(number);
    }
    co_return all;
}

Task<Result<Generation>> Archive::list_generation(std::int64_t number) {
    SEALANE_CO_TRY(auto all, co_await list_manifests(manifests_prefix(number)));
    if (all.empty()) co_return fail(ErrorCode::kCorrupt, manifest_key(number, 0) + " is missing");
    co_return std::move(all.front());
}

Task<Result<std::vector<Generation>>> Archive::generations() {
    if (listed_) co_return *listed_;
    SEALANE_CO_TRY(auto all, co_await list_manifests("log/"));
    for (Generation& generation : all) SEALANE_CO_CHECK(co_await summarize(generation));
    SEALANE_CO_CHECK(co_await find_lost_ends(all));
    SEALANE_CO_CHECK(co_await find_hidden_ends(*store_, all));
    // If nothing can be read, damage to the newest generation must not hide that the key is wrong.
    if (std::ranges::all_of(all, &Generation::is_unreadable))
        for (const Generation& one : all)
            if (one.problem && one.problem->code() != ErrorCode::kCorrupt)
                all.back().problem = one.problem;
    if (options_.lists_once) listed_ = all;
    co_return all;
}

Task<Status> Archive::find_lost_ends(std::vector<Generation>& all) {
    WallTime reached{0};
    std::size_t last = 0;  // the generation that has that point, or else the first
    for (std::size_t i = 0; i < all.size(); ++i) {
        Generation& earlier = all[last];
        // Missing, expired and unreadable generations are reported as such.
        if (i > 0 && all[i].earlier_point > reached && earlier.has_beginning() &&
            !earlier.problem && std::cmp_equal(all[i].number - earlier.number, i - last)) {
            // The mirror may have extended both generations during the first listing.
            SEALANE_CO_TRY(
                const auto again, co_await list_manifests(manifests_prefix(earlier.number))
            );
            if (!again.empty() && again.front().last_manifest() == earlier.last_manifest())
                earlier.lost_end.emplace(
                    ErrorCode::kCorrupt,
                    concat(
                        "the manifests after ",
                        manifest_key(earlier.number, earlier.last_manifest()),
                        " are missing, with restore points up to ",
                        point_time_text(all[i].earlier_point)
                    )
                );
        }
        if (all[i].has_points() && all[i].last_point < reached)
            all[i].lost_end.emplace(
                ErrorCode::kCorrupt,
                concat(
                    "a mirror that could not see generation ",
                    all[i].number,
                    " has written later points under lower numbers, up to --time=",
                    point_time_text(reached)
                )
            );
        reached = std::max(reached, all[i].last_point);
        if (all[i].has_points() || all[i].problem) last = i;
    }
    co_return Status{};
}

// An intruder can append any number of unreadable manifests, so the last readable one is found by
// bisection unless it is near the end.
Task<Status> Archive::summarize(Generation& generation) {
    std::vector<std::int64_t> numbers;
    for (const auto& [number, version] : generation.versions) numbers.push_back(number);
    std::size_t low = 0;
    std::size_t high = numbers.size();
    while (low < high) {
        const std::size_t at =
            numbers.size() - high < kLastManifestsTriedInTurn ? high - 1 : (low + high) / 2;
        const auto bytes = co_await fetch_manifest(generation, numbers[at]);
        if (!bytes && bytes.error().code() != ErrorCode::kCorrupt) co_return fail(bytes.error());
        const std::string key = manifest_key(generation.number, numbers[at]);
        const auto manifest = bytes ? open_manifest(*bytes, key) : fail(bytes.error());
        if (!manifest) {
            // With a wrong key no manifest opens, and a damaged one must not hide that.
            const bool is_wrong_key = at == 0 && manifest.error().code() != ErrorCode::kCorrupt;
            if (!generation.problem || is_wrong_key) generation.problem = manifest.error();
            high = at;
            continue;
        }
        generation.source_cluster_id = manifest->source_cluster_id;
        generation.began = WallTime{manifest->began_ms};
        generation.first_point = WallTime{manifest->first_point_ms};
        generation.last_point = WallTime{manifest->last_point_ms};
        generation.is_closed = manifest->is_last;
        generation.earlier_point = WallTime{manifest->earlier_point_ms};
        generation.current_as_of = WallTime{manifest->current_as_of_ms};
        generation.keep_ms = manifest->keep_ms;
        low = at + 1;
    }
    co_return Status{};
}

Task<bool> Archive::store_responds() {
    const auto probe = co_await store_->read({std::string(store::kStoreProbeKey)}, std::nullopt);
    co_return probe || probe.error().code() == ErrorCode::kNotFound;
}

// S3 throttles each prefix by itself, so a busy response is no evidence even while other objects
// can be read.
bool Archive::may_be_about_object(const Error& error) const {
    const ErrorCode code = error.code();
    return code == ErrorCode::kPermissionDenied || code == ErrorCode::kIo ||
           (options_.skips_unavailable && store::is_transient_store_error(code));
}

Task<Result<BufferSlice>> Archive::read_object(
    store::StoredObject object, std::optional<store::ByteRange> range
) {
    auto bytes = co_await store_->read(object, range);
    if (bytes) co_return bytes;
    const ErrorCode code = bytes.error().code();
    if (code == ErrorCode::kNotFound)
        co_return fail(ErrorCode::kCorrupt, object.key + " is missing");
    if (code == ErrorCode::kOutOfBounds)
        co_return fail(ErrorCode::kCorrupt, object.key + " is damaged: it is too large");
    if (!may_be_about_object(bytes.error())) co_return bytes;
    // Expired credentials or an outage must not look like lost objects. The object counts as lost
    // only if it fails both before and after a successful read of another one.
    if (!co_await store_responds()) co_return bytes;
    bytes = co_await store_->read(object, range);
    if (bytes || bytes.error().code() != code) co_return bytes;
    co_return fail(ErrorCode::kCorrupt, object.key + " cannot be read: " + bytes.error().detail());
}

Task<Result<BufferSlice>> Archive::fetch_manifest(
    const Generation& generation, std::int64_t number
) {
    return read_object(
        {manifest_key(generation.number, number), generation.versions.at(number)}, std::nullopt
    );
}

Result<Manifest> Archive::open_manifest(const BufferSlice& bytes, const std::string& key) const {
    SEALANE_TRY(const BufferSlice content, open_envelope(bytes, key, keys_));
    auto manifest = kafka::decode<Manifest>(content, 0);
    if (manifest) return manifest;
    return fail(ErrorCode::kCorrupt, key + " is damaged: " + manifest.error().detail());
}

Task<Result<Manifest>> Archive::read_manifest(std::int64_t generation, std::int64_t number) {
    const std::string key = manifest_key(generation, number);
    SEALANE_CO_TRY(const BufferSlice bytes, co_await store_->read({key}, std::nullopt));
    co_return open_manifest(bytes, key);
}

Task<Result<Checkpoint>> Archive::read_checkpoint(
    const Generation& generation, ManifestRange range
) {
    const std::string key = checkpoint_key(generation.number, range);
    const store::StoredObject object{key, generation.checkpoints.at(range)};
    SEALANE_CO_TRY(const BufferSlice bytes, co_await read_object(object, std::nullopt));
    SEALANE_CO_TRY(const BufferSlice content, open_envelope(bytes, key, keys_));
    auto checkpoint = kafka::decode<Checkpoint>(content, 0);
    if (checkpoint) co_return checkpoint;
    co_return fail(ErrorCode::kCorrupt, key + " is damaged: " + checkpoint.error().detail());
}

Task<Status> Archive::write_checkpoint(
    std::int64_t generation, ManifestRange range, const Checkpoint& checkpoint
) {
    const std::string key = checkpoint_key(generation, range);
    SEALANE_CO_TRY(const BufferSlice content, kafka::encode(checkpoint, 0));
    // Readers use its parts instead.
    if (content.size() > kLargestEnvelopeContent) co_return Status{};
    const Uuid salt = world_.random_uuid();
    Result<BufferSlice> envelope;
    co_await runtime::on_spare_shard(world_, 16 * content.size(), [&] {
        envelope = seal_envelope(content.view(), key, keys_, salt, true);
    });
    SEALANE_CO_CHECK(envelope);
    Status created = co_await store_->create(key, *envelope);
    if (!created && created.error().code() == ErrorCode::kAlreadyExists) co_return Status{};
    co_return created;
}

Task<Status> Archive::walk(
    const Generation& generation, std::int64_t first, Visitor visit, OnDamage on_damage
) {
    ChainWalk chain(generation.number, first, std::move(visit), on_damage);
    // The window grows, so that a short walk reads little that it does not visit.
    std::size_t at_once = 4;
    for (auto next = generation.versions.lower_bound(first); next != generation.versions.end();) {
        std::vector<std::int64_t> numbers;
        while (next != generation.versions.end() && numbers.size() < at_once) {
            numbers.push_back((next++)->first);
            if (generation.large.contains(numbers.back())) break;
        }
        at_once = std::min(2 * at_once, kObjectsAtOnce);
        std::vector<Result<BufferSlice>> window(numbers.size());
        co_await for_each_index(world_, window.size(), [&](std::size_t i) -> Task<void> {
            window[i] = co_await fetch_manifest(generation, numbers[i]);
        });
        for (std::size_t i = 0; i < window.size(); ++i) {
            const std::string key = manifest_key(generation.number, numbers[i]);
            auto manifest = window[i] ? open_manifest(*window[i], key) : fail(window[i].error());
            const BufferSlice digest = envelope_digest(window[i].value_or(BufferSlice()));
            SEALANE_CO_TRY(
                const bool continues, co_await chain.take(numbers[i], digest, std::move(manifest))
            );
            if (!continues) co_return Status{};
        }
    }
    chain.report_lost(false);
    if (generation.lost_end && on_damage) on_damage(*generation.lost_end, false);
    co_return Status{};
}

Task<void> Archive::read_version(
    std::span<const SectionEntry> entries, std::string version, std::span<Result<Section>> sections
) {
    Result<BufferSlice> bytes;
    std::uint64_t first = UINT64_MAX;
    std::uint64_t end = 0;
    for (const SectionEntry& entry : entries) {
        if (const Status valid = check_section_entry(entry); !valid) {
            bytes = fail(valid.error());
            break;
        }
        first = std::min(first, static_cast<std::uint64_t>(entry.position));
        end = std::max(end, static_cast<std::uint64_t>(entry.position + entry.size));
    }
    if (bytes)
        bytes = co_await read_object(
            {entries.front().pack, std::move(version)}, store::ByteRange{first, end - first}
        );
    const auto open = [&](const SectionEntry& entry) -> Result<Section> {
        if (!bytes) return fail(bytes.error());
        const BufferSlice rest =
            bytes->from(std::min(static_cast<std::uint64_t>(entry.position) - first, bytes->size())
            );
        return open_section(
            rest.slice(0, std::min(static_cast<std::size_t>(entry.size), rest.size())), entry, keys_
        );
    };
    // This shard must stay free to send the records of earlier packs.
    co_await runtime::on_spare_shard(world_, bytes ? bytes->size() : 0, [&] {
        for (std::size_t i = 0; i < entries.size(); ++i)
            if (!sections[i]) sections[i] = open(entries[i]);
    });
}

Task<void> Archive::read_pack(
    std::span<const SectionEntry> entries, std::span<Result<Section>> sections
) {
    // The digests prove the content, so the current version will do as long as it matches.
    co_await read_version(entries, "", sections);
    if (std::ranges::none_of(sections, is_damaged_section)) co_return;
    const std::string& pack = entries.front().pack;
    auto versions = co_await store_->list(pack);
    // What forbids or breaks one pack may do the same to the listing of its versions.
    if (!versions && may_be_about_object(versions.error()) && co_await store_responds()) {
        versions = co_await store_->list(pack);
        if (!versions && may_be_about_object(versions.error())) versions.emplace();
    }
    if (!versions) {
        for (Result<Section>& section : sections) section = fail(versions.error());
        co_return;
    }
    const auto oldest = std::ranges::find_if(*versions, [&pack](const store::StoredObject& one) {
        return one.key == pack && !one.is_delete_marker && !one.version.empty();
    });
    if (oldest != versions->end()) co_await read_version(entries, oldest->version, sections);
    for (std::size_t i = 0; i < entries.size(); ++i)
        if (is_damaged_section(sections[i]))
            damage_[section_place(entries[i])] = sections[i].error().detail();
}

Task<std::vector<Result<Section>>> Archive::read_sections(std::vector<SectionEntry> entries) {
    std::vector<Result<Section>> sections(entries.size(), fail(ErrorCode::kNotFound));
    std::vector<std::size_t> bounds;  // where the entries of each pack begin
    for (std::size_t i = 0; i < entries.size(); ++i)
        if (i == 0 || entries[i].pack != entries[i - 1].pack) bounds.push_back(i);
    bounds.push_back(entries.size());
    co_await for_each_index(world_, bounds.size() - 1, [&](std::size_t i) {
        const std::size_t count = bounds[i + 1] - bounds[i];
        return read_pack(
            std::span(entries).subspan(bounds[i], count),
            std::span(sections).subspan(bounds[i], count)
        );
    });
    co_return sections;
}

std::string Archive::known_damage(const SectionEntry& entry) const {
    const auto found = damage_.empty() ? damage_.end() : damage_.find(section_place(entry));
    return found == damage_.end() ? std::string() : found->second;
}

Task<Result<std::string>> Archive::close_newest_generation() {
    SEALANE_CO_TRY(const auto all, co_await generations());
    if (all.empty()) co_return fail(ErrorCode::kResourceNotFound, "the store holds no backup");
    const Generation& newest = all.back();
    // With a wrong key, the closing manifest would be unreadable for the mirror.
    if (newest.problem && newest.problem->code() != ErrorCode::kCorrupt)
        co_return fail(
            newest.problem->code(),
            newest.problem->detail() + "; if it stays unreadable, give the link a new store"
        );
    Manifest closing;
    closing.source_cluster_id = newest.source_cluster_id;
    closing.began_ms = newest.began.ms;
    closing.first_point_ms = newest.first_point.ms;
    closing.last_point_ms = newest.last_point.ms;
    closing.is_last = true;
    closing.current_as_of_ms = newest.current_as_of.ms;
    closing.keep_ms = newest.keep_ms;
    closing.earlier_point_ms = newest.earlier_point.ms;
    // The mirror may take the next number first. The manifest then follows the mirror's.
    std::int64_t last = newest.last_manifest();
    for (int attempt = 0; attempt < kClosingAttempts; ++attempt, ++last) {
        const std::string last_key = manifest_key(newest.number, last);
        const auto bytes = last == newest.last_manifest()
                               ? co_await fetch_manifest(newest, last)
                               : co_await store_->read({last_key}, std::nullopt);
        if (!bytes) co_return fail(bytes.error());
        closing.previous = envelope_digest(*bytes);
        closing.copy_of_previous = {};
        if (const auto before = open_manifest(*bytes, last_key)) {
            if (before->is_last) co_return std::string();
            closing.first_point_ms = before->first_point_ms;
            closing.last_point_ms = before->last_point_ms;
            closing.earlier_point_ms = before->earlier_point_ms;
            closing.copy_of_previous = copy_for_successor(*before);
        }
        const std::string key = manifest_key(newest.number, last + 1);
        SEALANE_CO_TRY(const BufferSlice content, kafka::encode(closing, 0));
        SEALANE_CO_TRY(
            const BufferSlice envelope,
            seal_envelope(content.view(), key, keys_, world_.random_uuid(), true)
        );
        const Status created = co_await store_->create(key, envelope);
        if (created) co_return key;
        if (created.error().code() != ErrorCode::kAlreadyExists) co_return fail(created.error());
    }
    co_return fail(
        ErrorCode::kBusy, "the mirror wrote each next manifest first; rerun the command"
    );
}

// A proxy can confirm a deletion that has not reached the store.
Task<Status> Archive::check_removed(const std::vector<store::StoredObject>& objects) {
    if (objects.empty()) co_return Status{};
    std::set<std::pair<std::string, std::string>> removed;
    for (const store::StoredObject& one : objects) removed.emplace(one.key, one.version);
    Status checked;
    const auto check = [&](const store::StoredObject& one) {
        if (!one.is_delete_marker && removed.contains({one.key, one.version}))
            checked = fail(ErrorCode::kIo, one.key + " is still there after its deletion");
    };
    const std::string& key = objects.front().key;
    SEALANE_CO_CHECK(co_await store_->for_each_object(key.substr(0, key.rfind('/') + 1), check));
    co_return checked;
}

Task<Result<std::uint64_t>> Archive::remove(std::int64_t generation) {
    const std::string first = manifest_key(generation, 0);
    SEALANE_CO_TRY(const auto manifests, co_await store_->list(manifests_prefix(generation)));
    SEALANE_CO_TRY(const auto packs, co_await store_->list(packs_prefix(generation)));
    // Without its first manifest the generation counts as expired. Its last one goes last, so that
    // an interrupted expiry finds the generation again.
    std::array<std::vector<store::StoredObject>, 3> steps{{{}, packs, {}}};
    std::string last;
    for (const store::StoredObject& object : manifests)
        if (object.key.size() == first.size()) last = object.key;
    for (const store::StoredObject& object : manifests)
        steps.at(object.key == last ? 2 : object.key == first ? 0 : 1).push_back(object);
    std::uint64_t bytes = 0;
    Status removed;
    for (const std::vector<store::StoredObject>& objects : steps) {
        co_await for_each_index(world_, objects.size(), [&](std::size_t i) -> Task<void> {
            if (!removed) co_return;
            const Status one = co_await store_->remove(objects[i]);
            if (!one) removed = one;
            bytes += objects[i].size;
        });
        SEALANE_CO_CHECK(removed);
        SEALANE_CO_CHECK(co_await check_removed(objects));
    }
    // A folder that stays does no harm.
    (void)co_await store_->remove_empty_folder(packs_prefix(generation));
    (void)co_await store_->remove_empty_folder(manifests_prefix(generation));
    co_return bytes;
}

Task<Status> Archive::mark_as_oldest(std::int64_t generation) {
    constexpr std::string_view kText = "The earlier generations have expired.\n";
    Status created =
        co_await store_->create(expiry_mark_key(generation), BufferSlice::copy_of(kText));
    if (!created && created.error().code() == ErrorCode::kAlreadyExists) co_return Status{};
    co_return created;
}

WallTime oldest_kept_time(const std::vector<Generation>& all, WallTime now, Duration keep) {
    WallTime newest;
    for (const Generation& one : all)
        newest = std::max({newest, one.last_point, one.current_as_of});
    return {std::min(now.ms, std::min(now, newest).ms + to_ms(kIdleManifestEvery)) - to_ms(keep)};
}

std::size_t generations_to_keep(
    const std::vector<Generation>& all, const config::BackupSchedule& schedule
) {
    const auto usual = static_cast<std::size_t>(schedule.keep / schedule.full_every) + 1;
    std::vector<std::int64_t> spans;
    for (const Generation& one : all | std::views::reverse)
        spans.push_back(
            one.has_points() ? std::max(one.last_point, one.current_as_of).ms - one.first_point.ms
                             : 0
        );
    if (spans.size() < 2) return usual;
    // The longest one may have a point of the wrong clock.
    std::vector<std::int64_t> sorted = spans;
    std::ranges::sort(sorted, std::greater());
    const std::int64_t longest = std::max(sorted[1], to_ms(schedule.full_every));
    std::int64_t covered = 0;
    for (std::size_t count = 1; count <= std::min(usual, spans.size()); ++count) {
        covered += std::min(spans[count - 1], longest);
        if (covered >= to_ms(schedule.keep)) return count;
    }
    return usual;
}

std::vector<std::int64_t> expired_generations(
    const std::vector<Generation>& all, WallTime now, Duration keep, std::size_t at_least
) {
    const WallTime oldest_kept = oldest_kept_time(all, now, keep);
    // The last intact generation that has a point at or before that time makes all earlier ones
    // unnecessary.
    std::size_t first_needed = 0;
    for (std::size_t i = 0; i + std::max<std::size_t>(at_least, 1) <= all.size(); ++i)
        if (all[i].is_intact() && all[i].has_points() &&
            (all[i].first_point <= oldest_kept || SEALANE_MUTANT("backup-expires-early")))
            first_needed = i;
    std::vector<std::int64_t> expired;
    for (std::size_t i = 0; i < first_needed; ++i) expired.push_back(all[i].number);
    return expired;
}

}  // namespace sealane::backup
