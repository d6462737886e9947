#include "broker/tier/tier_store.hpp"

#include "common/backup/archive.hpp"
#include "common/base/text.hpp"
#include "common/runtime/on_shard.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::Task;

namespace {

constexpr Duration kRetryStoreFor = 3s;
constexpr Duration kRestAfterFailure = 2s;
constexpr Duration kFolderHangsAfter = 30s;
constexpr Duration kForgetRefusal = 10s;
constexpr std::size_t kBucketRequestsAtOnce = 32;
// A folder that hangs must not take the threads that the data directories need.
constexpr std::size_t kFolderRequestsAtOnce = 2;
// A longer download is divided into requests of this size, which run in parallel.
constexpr std::uint64_t kEnvelopesInRequest = 32;
// So many are sealed or opened in one turn of a shard.
constexpr std::uint64_t kEnvelopesInTurn = 8;
constexpr std::size_t kCachedPartOfMemory = 4;
constexpr std::size_t kCacheEntryBytes = 512;

// The object is missing or archived, and the store works.
bool is_about_object(const Error& cause) {
    return cause.code() == ErrorCode::kNotFound || cause.code() == ErrorCode::kCorrupt;
}

// Calls `work` for each envelope in [first, end), without holding a shard for long.
Task<Status> for_each_envelope(
    runtime::World& world,
    std::uint64_t first,
    std::uint64_t end,
    std::function<Status(std::uint64_t)> work
) {
    Status done;
    for (std::uint64_t next = first; next < end && done;) {
        if (next > first) co_await world.waits().give_way();
        const std::uint64_t turn_end = std::min(end, next + kEnvelopesInTurn);
        co_await runtime::on_spare_shard(world, (turn_end - next - 1) * kEnvelopeContent, [&] {
            while (next < turn_end && done) done = work(next++);
        });
    }
    co_return done;
}

}  // namespace

TierStore::TierStore(runtime::World& world, const TierConfig& config, runtime::TaskGroup& tasks)
    : world_(world),
      config_(config),
      tasks_(tasks),
      home_(world.shard_count() - 1),
      requests_(
          world.waits(), config.store.is_folder() ? kFolderRequestsAtOnce : kBucketRequestsAtOnce
      ) {}

Status TierStore::open() {
    if (!config_.has_store()) return {};
    SEALANE_TRY(keys_, backup::keys_of_store(config_.store));
    SEALANE_TRY(store_, store::open_store(world_, config_.store, kRetryStoreFor));
    store_->on_busy([](const Error&, Duration) { return false; });
    return {};
}

void TierStore::stop() {
    if (store_) store_->stop();
}

template <class Work>
std::invoke_result_t<Work&> TierStore::at_home(Work work) {
    return runtime::on_shard(world_, home_, std::move(work));
}

template <class Send>
std::invoke_result_t<Send&> TierStore::request(
    std::optional<Outage>& outage, std::string key, Send send
) {
    if (const std::optional<Outage> hung = hang(); hung && requests_.available() == 0)
        co_return fail(hung->cause);
    const auto slot = co_await requests_.borrow(1);
    if (tasks_.stopping()) co_return fail(ErrorCode::kKafkaStorageError, "the broker stops");
    if (outage && outage->is_slow && world_.now() - outage->last_failure < kRestAfterFailure)
        co_return fail(outage->cause);
    if (outage) outage->last_failure = world_.now();  // one request finds out for all
    const bool is_read = &outage == &read_outage_;
    Error cause(ErrorCode::kBadConfig, "this broker has no sealane.tier.url");
    if (store_) {
        ++figures_.requests;
        if (running_++ == 0) last_progress_ = world_.now();
        auto outcome = co_await send();
        --running_;
        last_progress_ = world_.now();
        if (outcome || is_about_object(outcome.error())) {
            outage.reset();
            if (is_read && refused_object_ && refused_object_->key == key) refused_object_.reset();
        }
        if (outcome) co_return outcome;
        ++figures_.failed_requests;
        cause = outcome.error();
    }
    if (is_read && cause.code() == ErrorCode::kNotFound)
        co_return fail(ErrorCode::kCorrupt, concat(key, " is missing in ", config_.store.url));
    if (is_read && is_about_object(cause)) co_return fail(cause);
    const Instant now = world_.now();
    const Error failure(
        ErrorCode::kKafkaStorageError, "the tier's store fails: " + cause.to_string()
    );
    const bool is_slow = store::is_transient_store_error(cause.code());
    outage = Outage{outage ? outage->since : now, now, failure, is_slow};
    if (is_read && !is_slow) note_refusal(std::move(key), failure);
    co_return fail(failure);
}

// Reads of other objects end the outage again and again, so one such object is watched by itself.
void TierStore::note_refusal(std::string key, const Error& cause) {
    const Instant now = world_.now();
    if (!refused_object_ || now - refused_object_->outage.last_failure > kForgetRefusal)
        refused_object_ = {key, {now, now, cause}};
    if (refused_object_->key == key) refused_object_->outage.last_failure = now;
}

// Requests to a bucket have deadlines, and those to a folder have none.
std::optional<TierStore::Outage> TierStore::hang() const {
    const Instant now = world_.now();
    if (!config_.store.is_folder() || running_ == 0 || now - last_progress_ < kFolderHangsAfter)
        return std::nullopt;
    const Error cause(
        ErrorCode::kKafkaStorageError,
        "the tier's folder " + config_.store.url + " does not respond"
    );
    return Outage{last_progress_, now, cause};
}

std::optional<TierStore::Outage> TierStore::outage() const {
    std::optional<Outage> oldest;
    std::optional<Outage> refused;
    if (refused_object_ && world_.now() - refused_object_->outage.last_failure <= kForgetRefusal)
        refused = refused_object_->outage;
    for (const auto& one : {hang(), read_outage_, refused})
        if (one && (!oldest || one->since < oldest->since)) oldest = one;
    return oldest ? oldest : write_outage_;
}

Task<Result<BufferSlice>> TierStore::get(std::string key, std::optional<store::ByteRange> range) {
    auto bytes = co_await request(read_outage_, key, [&] { return store_->read({key}, range); });
    if (bytes) figures_.downloaded_bytes += bytes->size();
    co_return bytes;
}

// The end of an object is the digest of its last envelope.
Task<Status> TierStore::put(std::string key, BufferSlice bytes) {
    co_await pace(upload_throttle_, bytes.size(), config_.upload_rate);
    SEALANE_CO_CHECK(co_await request(write_outage_, key, [&] {
        return store_->create(key, bytes);
    }));
    figures_.uploaded_bytes += bytes.size();
    const BufferSlice digest = backup::envelope_digest(bytes);
    const store::ByteRange end{bytes.size() - digest.size(), digest.size() + 1};
    SEALANE_CO_TRY(const BufferSlice stored, co_await get(key, end));
    if (stored == digest) co_return Status{};
    co_return fail(ErrorCode::kKafkaStorageError, "the tier's store has changed " + key);
}

Task<void> TierStore::pace(CatchUpThrottle& throttle, std::size_t bytes, std::int64_t rate) {
    if (rate == INT64_MAX) co_return;
    const Instant now = world_.now();
    const Instant free = throttle.free_at(now, rate);
    throttle.spend(now, bytes, rate);
    if (free > now) (void)co_await tasks_.sleep(free - now);
}

// A wrong key file is no damage of the object.
Error TierStore::unopened(const Error& cause) {
    if (cause.code() == ErrorCode::kCorrupt) return cause;
    if (cause.code() == ErrorCode::kPermissionDenied) key_failure_ = cause;
    return {ErrorCode::kKafkaStorageError, cause.detail()};
}

Task<Status> TierStore::read_piece(
    const TierStream& stream, std::uint64_t at, MutableByteView into
) {
    const std::uint64_t first = at / kEnvelopeContent;
    const std::uint64_t end = envelopes_for(at + into.size());
    const std::uint64_t overhead = envelope_overhead();
    const std::uint64_t stride = kEnvelopeContent + overhead;
    const std::uint64_t content =
        std::min(stream.size, end * kEnvelopeContent) - first * kEnvelopeContent;
    const store::ByteRange range{
        first % kEnvelopesInObject * stride, content + (end - first) * overhead
    };
    SEALANE_CO_TRY(const BufferSlice sealed, co_await get(stream.object_key(first), range));
    const auto damaged = [&](std::uint64_t envelope) {
        return fail(
            ErrorCode::kCorrupt, stream.place_of(envelope) + " is damaged: its size is wrong"
        );
    };
    if (sealed.size() != range.count) co_return damaged(end - 1);
    const Status done =
        co_await for_each_envelope(world_, first, end, [&](std::uint64_t i) -> Status {
            const BufferSlice rest = sealed.from((i - first) * stride);
            const BufferSlice envelope = rest.slice(0, std::min<std::size_t>(rest.size(), stride));
            SEALANE_TRY(
                const BufferSlice plain, backup::open_envelope(envelope, stream.place_of(i), keys_)
            );
            if (plain.size() + overhead != envelope.size()) return damaged(i);
            const std::uint64_t from = std::max(at, i * kEnvelopeContent);
            const std::uint64_t to = std::min(at + into.size(), (i + 1) * kEnvelopeContent);
            std::ranges::copy(
                plain.view().subspan(from - i * kEnvelopeContent, to - from),
                into.subspan(from - at).begin()
            );
            return {};
        });
    co_return done ? done : fail(unopened(done.error()));
}

Task<Result<BufferSlice>> TierStore::read_at_home(TierStream stream, StreamRange range) {
    if (range.at > stream.size || range.count > stream.size - range.at)
        co_return fail(
            ErrorCode::kCorrupt, stream.key + " is shorter than its table of contents says"
        );
    MutableBuffer bytes(range.count);
    Status outcome;
    runtime::TaskGroup pieces(world_);
    for (std::uint64_t at = range.at; at < range.at + range.count;) {
        const std::uint64_t envelope = at / kEnvelopeContent;
        const std::uint64_t object_end = (envelope / kEnvelopesInObject + 1) * kEnvelopesInObject;
        const std::uint64_t end = std::min(
            range.at + range.count,
            std::min(object_end, envelope + kEnvelopesInRequest) * kEnvelopeContent
        );
        const MutableByteView into = bytes.view().subspan(at - range.at, end - at);
        pieces.spawn([this, &stream, &outcome, at, into]() -> Task<void> {
            if (Status done = co_await read_piece(stream, at, into); !done)
                outcome = std::move(done);
        });
        at = end;
    }
    co_await pieces.join();
    SEALANE_CO_CHECK(outcome);
    co_return std::move(bytes).freeze();
}

Task<Result<BufferSlice>> TierStore::read(TierStream stream, StreamRange range) {
    co_return co_await at_home([&]() -> Task<Result<BufferSlice>> {
        co_await pace(download_throttle_, range.count, config_.download_rate);
        co_return co_await read_at_home(std::move(stream), range);
    });
}

Task<Result<std::shared_ptr<const void>>> TierStore::cached(std::string key, Load load) {
    if (const auto found = cache_.find(key); found != cache_.end()) {
        const std::shared_ptr<Cached> entry = found->second;
        if (entry->value) recently_used_.splice(recently_used_.end(), recently_used_, entry->place);
        while (!entry->value) (void)co_await entry->loaded.wait_until(Instant::never());
        co_return *entry->value;
    }
    const auto entry = std::make_shared<Cached>(world_.waits());
    cache_.emplace(key, entry);
    const Result<Loaded> loaded = co_await load();
    entry->loaded.notify_all();
    if (!loaded) {
        entry->value = fail(loaded.error());
        cache_.erase(key);
        co_return *entry->value;
    }
    entry->value = loaded->value;
    entry->bytes = loaded->bytes + kCacheEntryBytes;
    entry->place = recently_used_.insert(recently_used_.end(), std::move(key));
    figures_.cached_bytes += entry->bytes;
    while (figures_.cached_bytes > config_.memory_bytes / kCachedPartOfMemory) {
        figures_.cached_bytes -= cache_.extract(recently_used_.front()).mapped()->bytes;
        recently_used_.pop_front();
    }
    co_return *entry->value;
}

Task<Result<BufferSlice>> TierStore::read_cached(TierStream stream, StreamRange range) {
    const Load load = [&]() -> Task<Result<Loaded>> {
        SEALANE_CO_TRY(BufferSlice bytes, co_await read_at_home(stream, range));
        co_return Loaded{std::make_shared<BufferSlice>(std::move(bytes)), range.count};
    };
    const std::string key = concat(stream.key, "#", range.at, "+", range.count);
    SEALANE_CO_TRY(const auto value, co_await at_home([&] { return cached(key, load); }));
    co_return *static_cast<const BufferSlice*>(value.get());
}

Task<Status> TierStore::write(TierStream stream, std::uint64_t envelope, BufferSlice content) {
    const std::uint64_t count = envelopes_for(content.size());
    const std::uint64_t overhead = envelope_overhead();
    MutableBuffer object(content.size() + count * overhead);
    const Uuid salt = world_.random_uuid();
    SEALANE_CO_CHECK(co_await for_each_envelope(world_, 0, count, [&](std::uint64_t i) -> Status {
        const ByteView rest = content.view().subspan(i * kEnvelopeContent);
        const ByteView plain = rest.first(std::min<std::size_t>(rest.size(), kEnvelopeContent));
        SEALANE_TRY(
            const BufferSlice sealed,
            backup::seal_envelope(plain, stream.place_of(envelope + i), keys_, salt, false)
        );
        std::ranges::copy(
            sealed.view(), object.view().subspan(i * (kEnvelopeContent + overhead)).begin()
        );
        return {};
    }));
    content = {};
    co_return co_await at_home([&] {
        return put(stream.object_key(envelope), std::move(object).freeze());
    });
}

Task<Result<CataloguePtr>> TierStore::catalogue(const TierFolder& folder, TierObjectId id) {
    const std::string key = folder.key_of(id, kCatalogueKind);
    const Load load = [&]() -> Task<Result<Loaded>> {
        SEALANE_CO_TRY(const BufferSlice sealed, co_await get(key, std::nullopt));
        const auto plain = backup::open_envelope(sealed, key, keys_);
        if (!plain) co_return fail(unopened(plain.error()));
        auto decoded = decode_catalogue(*plain);
        if (!decoded) co_return fail(decoded.error().in(key));
        const std::size_t bytes = decoded->segments.size() * sizeof(TieredSegment);
        co_return Loaded{std::make_shared<Catalogue>(*std::move(decoded)), bytes};
    };
    SEALANE_CO_TRY(const auto value, co_await at_home([&] { return cached(key, load); }));
    co_return std::static_pointer_cast<const Catalogue>(value);
}

Task<Status> TierStore::write_catalogue(
    const TierFolder& folder, TierObjectId id, const Catalogue& catalogue
) {
    const std::string key = folder.key_of(id, kCatalogueKind);
    SEALANE_CO_TRY(const BufferSlice plain, kafka::encode(catalogue, 0));
    // What cannot be read back must never be committed.
    SEALANE_CO_CHECK(decode_catalogue(plain));
    SEALANE_CO_TRY(
        const BufferSlice sealed,
        backup::seal_envelope(plain.view(), key, keys_, world_.random_uuid(), true)
    );
    co_return co_await at_home([&] { return put(key, sealed); });
}

Task<Status> TierStore::probe(std::string key) {
    SEALANE_CO_CHECK(co_await at_home([&] { return get(key, store::ByteRange{0, 1}); }));
    co_return Status{};
}

Task<Status> TierStore::probe_all(TierStream stream) {
    for (std::uint64_t first = 0; first < envelopes_for(stream.size); first += kEnvelopesInObject) {
        const std::uint64_t content =
            std::min(stream.size - first * kEnvelopeContent, kEnvelopesInObject * kEnvelopeContent);
        const store::ByteRange last{content + envelopes_for(content) * envelope_overhead() - 1, 1};
        const std::string key = stream.object_key(first);
        SEALANE_CO_TRY(const BufferSlice byte, co_await at_home([&] { return get(key, last); }));
        if (byte.empty()) co_return fail(ErrorCode::kCorrupt, key + " is damaged: it is too short");
    }
    co_return Status{};
}

Task<Status> TierStore::for_each_current_object(
    std::string prefix, store::Store::ObjectVisitor visit
) {
    std::optional<Outage> own;
    co_return co_await at_home([&] {
        return request(own, prefix, [&] { return store_->for_each_current_object(prefix, visit); });
    });
}

Task<Result<std::vector<store::StoredObject>>> TierStore::list(
    std::string prefix, std::function<bool(const std::string& key)> is_wanted
) {
    std::vector<store::StoredObject> found;
    const auto visit = [&](store::StoredObject object) {
        if (is_wanted(object.key)) found.push_back(std::move(object));
    };
    // Credentials that cannot list or delete stop neither reads nor uploads.
    std::optional<Outage> own;
    SEALANE_CO_CHECK(co_await at_home([&] {
        return request(own, prefix, [&] { return store_->for_each_object(prefix, visit); });
    }));
    co_return found;
}

Task<Status> TierStore::remove(std::vector<store::StoredObject> objects) {
    co_return co_await at_home([&]() -> Task<Status> {
        std::optional<Outage> own;
        for (const store::StoredObject& object : objects)
            SEALANE_CO_CHECK(co_await request(own, object.key, [&] {
                return store_->remove(object);
            }));
        co_return Status{};
    });
}

Task<Status> TierStore::remove_all(std::string prefix) {
    SEALANE_CO_TRY(auto objects, co_await list(prefix, [](const std::string& key) {
                       return id_in_key(key).has_value();
                   }));
    std::set<std::string, std::greater<>> folders{prefix};
    for (const store::StoredObject& object : objects)
        folders.insert(object.key.substr(0, object.key.rfind('/') + 1));
    SEALANE_CO_CHECK(co_await remove(std::move(objects)));
    co_return co_await at_home([&]() -> Task<Status> {
        for (const std::string& folder : folders)
            (void)co_await store_->remove_empty_folder(folder);
        co_return Status{};
    });
}

Task<Status> StreamWriter::append(BufferSlice bytes) {
    constexpr std::size_t kObjectContent = kEnvelopesInObject * kEnvelopeContent;
    while (unwritten_.size() + bytes.size() >= kObjectContent) {
        const std::size_t fitting = kObjectContent - unwritten_.size();
        unwritten_.append(bytes.slice(0, fitting));
        bytes = bytes.from(fitting);
        SEALANE_CO_CHECK(co_await finish());
    }
    unwritten_.append(std::move(bytes));
    co_return Status{};
}

Task<Status> StreamWriter::finish() {
    if (unwritten_.empty()) co_return Status{};
    BufferSlice content = std::exchange(unwritten_, {}).joined();
    const std::uint64_t envelope = stream_.size / kEnvelopeContent;
    stream_.size += content.size();
    co_return co_await store_.write(stream_, envelope, std::move(content));
}

}  // namespace sealane::broker
