#include "common/backup/archive.hpp"

#include "common/base/mutants.hpp"
#include "common/base/text.hpp"
#include "common/base/words.hpp"
#include "common/identity/secret_file.hpp"
#include "common/runtime/at_once.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <numeric>

namespace sealane::backup {

using runtime::Task;

namespace {

constexpr std::size_t kObjectsAtOnce = 32;
constexpr std::uint64_t kLargeManifestBytes = 4U << 20U;
constexpr int kClosingAttempts = 100;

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
    if (entry.position < 0 || entry.digest.empty() ||
        entry.size < std::ssize(entry.digest.view()) || !entry.pack.starts_with("data/") ||
        entry.pack.contains(".."))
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

}  // namespace

Result<std::unique_ptr<Archive>> Archive::open(
    runtime::World& world, const store::StoreAccess& access, Duration retry_for
) {
    BackupKeys keys;
    if (!access.key.empty() || !access.key_file.empty()) {
        auto parsed =
            (access.key.empty()
                 ? identity::read_small_file(access.key_file, identity::FileSecrecy::kSecret)
                 : Result<std::string>(access.key));
        if (!parsed) return fail(ErrorCode::kBadConfig, "the key file: " + parsed.error().detail());
        auto read = parse_backup_keys(*parsed);
        if (!read) return fail(read.error().in("the key file " + access.key_file));
        keys = *std::move(read);
    }
    SEALANE_TRY(auto opened, store::open_store(world, access, retry_for));
    return std::make_unique<Archive>(world, std::move(opened), std::move(keys));
}

Task<Result<std::vector<Generation>>> Archive::generations() {
    SEALANE_CO_TRY(const auto objects, co_await store_->list("log/"));
    std::vector<Generation> all;
    for (const store::StoredObject& object : objects) {
        const std::vector<std::string> parts = words_of(object.key, '/');
        if (object.is_delete_marker || parts.size() != 3) continue;
        const std::int64_t generation = number_in_key(parts[1]);
        const std::int64_t number = number_in_key(parts[2]);
        const bool is_manifest = generation >= 0 && number >= 0 && parts[1].size() == 8 &&
                                 parts[2].size() == 12 &&
                                 manifest_key(generation, number) == object.key;
        if (!is_manifest) continue;
        if (all.empty() || all.back().number != generation) all.emplace_back().number = generation;
        if (SEALANE_MUTANT("backup-reads-newest-version")) all.back().versions.erase(number);
        all.back().versions.emplace(number, object.version);
        if (object.size > kLargeManifestBytes) all.back().large.insert(number);
    }
    for (Generation& generation : all) SEALANE_CO_CHECK(co_await summarize(generation));
    // If nothing can be read, damage to the newest generation must not hide that the key is wrong.
    if (std::ranges::all_of(all, &Generation::is_unreadable))
        for (const Generation& one : all)
            if (one.problem && one.problem->code() != ErrorCode::kCorrupt)
                all.back().problem = one.problem;
    co_return all;
}

// An intruder can append any number of unreadable manifests, so the last readable one is found by
// bisection.
Task<Status> Archive::summarize(Generation& generation) {
    std::vector<std::int64_t> numbers;
    for (const auto& [number, version] : generation.versions) numbers.push_back(number);
    std::size_t low = 0;
    std::size_t high = numbers.size();
    for (std::size_t at = high - 1; low < high; at = (low + high) / 2) {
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
        low = at + 1;
    }
    co_return Status{};
}

Task<Result<BufferSlice>> Archive::fetch_manifest(
    const Generation& generation, std::int64_t number
) {
    const std::string key = manifest_key(generation.number, number);
    if (const auto version = generation.versions.find(number);
        version != generation.versions.end()) {
        auto bytes = co_await store_->read({key, version->second}, std::nullopt);
        if (!bytes && bytes.error().code() == ErrorCode::kOutOfBounds)
            co_return fail(ErrorCode::kCorrupt, key + " is damaged: it is too large");
        if (bytes || bytes.error().code() != ErrorCode::kNotFound) co_return bytes;
    }
    co_return fail(ErrorCode::kCorrupt, key + " is missing");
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

Task<Status> Archive::walk(const Generation& generation, std::int64_t first, Visitor visit) {
    std::optional<BufferSlice> previous;
    std::int64_t last_point_ms = -1;
    for (std::int64_t number = first; number <= generation.last_manifest();) {
        const auto large = generation.large.lower_bound(number);
        const std::int64_t last =
            large == generation.large.end() ? generation.last_manifest() : *large;
        const auto left = static_cast<std::size_t>(last + 1 - number);
        std::vector<Result<BufferSlice>> window(std::min(left, kObjectsAtOnce));
        co_await for_each_index(world_, window.size(), [&](std::size_t i) -> Task<void> {
            window[i] = co_await fetch_manifest(generation, number + static_cast<std::int64_t>(i));
        });
        for (const Result<BufferSlice>& bytes : window) {
            if (!bytes) co_return fail(bytes.error());
            const std::string key = manifest_key(generation.number, number);
            SEALANE_CO_TRY(Manifest manifest, open_manifest(*bytes, key));
            if ((previous && manifest.previous != *previous) ||
                manifest.last_point_ms < last_point_ms)
                co_return fail(
                    ErrorCode::kCorrupt, key + " does not continue the manifest before it"
                );
            previous = envelope_digest(*bytes);
            last_point_ms = manifest.last_point_ms;
            const ChainedManifest chained{number++, *previous, std::move(manifest)};
            SEALANE_CO_TRY(const bool continues, co_await visit(chained));
            if (!continues) co_return Status{};
        }
    }
    co_return Status{};
}

Task<Result<Section>> Archive::read_version(const SectionEntry& entry, std::string version) {
    SEALANE_CO_CHECK(check_section_entry(entry));
    const store::ByteRange range{
        static_cast<std::uint64_t>(entry.position), static_cast<std::uint64_t>(entry.size)
    };
    const auto bytes = co_await store_->read({entry.pack, std::move(version)}, range);
    if (!bytes && bytes.error().code() == ErrorCode::kNotFound)
        co_return fail(ErrorCode::kCorrupt, entry.pack + " is missing");
    if (!bytes) co_return fail(bytes.error());
    Result<Section> section;
    co_await store::run_on_spare_shard(world_, 16 * bytes->size(), [&] {
        section = open_section(*bytes, entry, keys_);
    });
    co_return section;
}

Task<Result<Section>> Archive::read_section(SectionEntry entry) {
    // The digest proves the content, so the current version will do as long as it matches.
    auto section = co_await read_version(entry, "");
    if (section || section.error().code() != ErrorCode::kCorrupt) co_return section;
    SEALANE_CO_TRY(const auto versions, co_await store_->list(entry.pack));
    for (const store::StoredObject& object : versions)
        if (object.key == entry.pack && !object.is_delete_marker && !object.version.empty())
            co_return co_await read_version(entry, object.version);
    co_return section;
}

Task<std::vector<Result<Section>>> Archive::read_sections(std::vector<SectionEntry> entries) {
    std::vector<Result<Section>> sections(entries.size());
    co_await for_each_index(world_, entries.size(), [&](std::size_t i) -> Task<void> {
        sections[i] = co_await read_section(entries[i]);
    });
    co_return sections;
}

Task<Status> Archive::check_beginning(
    std::int64_t generation, std::optional<SectionEntry> first_section
) {
    const std::string key = manifest_key(generation, 0);
    if (const auto read = co_await store_->read({key}, store::ByteRange{0, 1}); !read) {
        if (read.error().code() != ErrorCode::kNotFound) co_return fail(read.error());
        SEALANE_CO_TRY(const auto versions, co_await store_->list(key));
        if (std::ranges::all_of(versions, &store::StoredObject::is_delete_marker))
            co_return fail(ErrorCode::kCorrupt, key + " is missing");
    }
    if (!first_section) co_return Status{};
    const SectionEntry& entry = *first_section;
    SEALANE_CO_CHECK(check_section_entry(entry));
    const std::uint64_t end =
        static_cast<std::uint64_t>(entry.position) + static_cast<std::uint64_t>(entry.size);
    const store::ByteRange tail{end - entry.digest.size(), entry.digest.size()};
    const auto digest = co_await store_->read({entry.pack}, tail);
    // An older version may still be intact.
    if (!digest || *digest != entry.digest) SEALANE_CO_CHECK(co_await read_section(entry));
    co_return Status{};
}

Task<Result<std::string>> Archive::close_newest_generation() {
    SEALANE_CO_TRY(const auto all, co_await generations());
    if (all.empty()) co_return fail(ErrorCode::kResourceNotFound, "the store holds no backup");
    const Generation& newest = all.back();
    // With a wrong key, the closing manifest would be unreadable for the mirror.
    if (newest.problem && newest.problem->code() != ErrorCode::kCorrupt)
        co_return fail(*newest.problem);
    Manifest closing;
    closing.source_cluster_id = newest.source_cluster_id;
    closing.began_ms = newest.began.ms;
    closing.first_point_ms = newest.first_point.ms;
    closing.last_point_ms = newest.last_point.ms;
    closing.is_last = true;
    // The mirror may take the next number first. The manifest then follows the mirror's.
    std::int64_t last = newest.last_manifest();
    for (int attempt = 0; attempt < kClosingAttempts; ++attempt, ++last) {
        const std::string last_key = manifest_key(newest.number, last);
        const auto bytes = last == newest.last_manifest()
                               ? co_await fetch_manifest(newest, last)
                               : co_await store_->read({last_key}, std::nullopt);
        if (!bytes) co_return fail(bytes.error());
        closing.previous = envelope_digest(*bytes);
        if (const auto before = open_manifest(*bytes, last_key)) {
            if (before->is_last) co_return std::string();
            closing.first_point_ms = before->first_point_ms;
            closing.last_point_ms = before->last_point_ms;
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

Task<Result<std::uint64_t>> Archive::remove(std::int64_t generation) {
    const std::string first = manifest_key(generation, 0);
    SEALANE_CO_TRY(
        const auto manifests, co_await store_->list(first.substr(0, first.rfind('/') + 1))
    );
    SEALANE_CO_TRY(const auto packs, co_await store_->list(packs_prefix(generation)));
    // Without its first manifest the generation counts as expired. Its last one goes last, so that
    // an interrupted expiry finds the generation again.
    std::array<std::vector<store::StoredObject>, 3> steps{{{}, packs, {}}};
    for (const store::StoredObject& object : manifests)
        steps.at(object.key == manifests.back().key ? 2
                 : object.key == first              ? 0
                                                    : 1)
            .push_back(object);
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
    }
    co_return bytes;
}

std::vector<std::int64_t> expired_generations(
    const std::vector<Generation>& all, WallTime now, Duration keep, std::size_t at_least
) {
    WallTime newest;
    for (const Generation& generation : all) newest = std::max(newest, generation.last_point);
    const WallTime oldest_kept{std::min(now, newest).ms - to_ms(keep)};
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
