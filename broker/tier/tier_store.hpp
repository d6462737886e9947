#pragma once
// TierStore: a broker's one client of the tier's store, with one cache for catalogues and indexes.
// Any shard may call it. Its own state belongs to one shard.
//
// kCorrupt means that an object is missing or damaged, and kKafkaStorageError that the store fails.
// After a timeout, most calls fail at once for a while, so that no loop waits for each of them.

#include "broker/config/broker_config.hpp"
#include "broker/replication/catch_up_throttle.hpp"
#include "broker/tier/allowance.hpp"
#include "broker/tier/object_layout.hpp"
#include "common/backup/envelope.hpp"
#include "common/runtime/task_group.hpp"
#include "common/store/store.hpp"

#include <list>
#include <map>

namespace sealane::broker {

using CataloguePtr = std::shared_ptr<const Catalogue>;

struct StreamRange {
    std::uint64_t at = 0;
    std::size_t count = 0;
};

class TierStore {
 public:
    // Its sleeps end when `tasks` stops.
    TierStore(runtime::World& world, const TierConfig& config, runtime::TaskGroup& tasks);
    // kBadConfig says what is wrong with the settings or the key file. No request is sent.
    [[nodiscard]] Status open();
    void stop();

    // The range must lie inside the stream.
    [[nodiscard]] runtime::Task<Result<BufferSlice>> read(TierStream stream, StreamRange range);
    [[nodiscard]] runtime::Task<Result<BufferSlice>> read_cached(
        TierStream stream, StreamRange range
    );
    // Stores the object that begins with this envelope of the stream, and checks that it is there.
    [[nodiscard]] runtime::Task<Status> write(
        TierStream stream, std::uint64_t envelope, BufferSlice content
    );

    [[nodiscard]] runtime::Task<Result<CataloguePtr>> catalogue(
        const TierFolder& folder, TierObjectId id
    );
    [[nodiscard]] runtime::Task<Status> write_catalogue(
        const TierFolder& folder, TierObjectId id, const Catalogue& catalogue
    );
    // Reads one byte of the object.
    [[nodiscard]] runtime::Task<Status> probe(std::string key);
    // Reads the last byte of each object of the stream.
    [[nodiscard]] runtime::Task<Status> probe_all(TierStream stream);
    [[nodiscard]] std::uint64_t envelope_overhead() const {
        return backup::envelope_overhead(keys_);
    }
    // The functions of these two are called on the store's shard.
    [[nodiscard]] runtime::Task<Status> for_each_current_object(
        std::string prefix, store::Store::ObjectVisitor visit
    );
    [[nodiscard]] runtime::Task<Result<std::vector<store::StoredObject>>> list(
        std::string prefix, std::function<bool(const std::string& key)> is_wanted
    );
    [[nodiscard]] runtime::Task<Status> remove(std::vector<store::StoredObject> objects);
    // Also removes the folders that this empties.
    [[nodiscard]] runtime::Task<Status> remove_all(std::string prefix);

    [[nodiscard]] TierObjectId new_id() { return {world_.wall().ms, world_.random_uuid()}; }

    struct Outage {
        Instant since;
        Instant last_failure;
        Error cause;
        bool is_slow = false;  // requests fail only after their retries
    };
    // These are for kEveryShard. The outage is that of reads if there is one, or else of writes.
    [[nodiscard]] std::optional<Outage> outage() const;
    // Why an intact object could not be opened. That lasts, because the keys are read only once.
    [[nodiscard]] const std::optional<Error>& key_failure() const { return key_failure_; }
    struct Figures {
        std::uint64_t requests = 0;
        std::uint64_t failed_requests = 0;
        std::uint64_t uploaded_bytes = 0;
        std::uint64_t downloaded_bytes = 0;
        std::size_t cached_bytes = 0;
    };
    [[nodiscard]] const Figures& figures() const { return figures_; }

 private:
    struct Cached {
        explicit Cached(runtime::WaitQueue& waits) : loaded(waits) {}
        std::optional<Result<std::shared_ptr<const void>>> value;  // empty while it is loaded
        std::size_t bytes = 0;
        std::list<std::string>::iterator place;
        runtime::Event loaded;
    };
    struct Loaded {
        std::shared_ptr<const void> value;
        std::size_t bytes = 0;
    };
    using Load = std::function<runtime::Task<Result<Loaded>>()>;
    [[nodiscard]] runtime::Task<Result<std::shared_ptr<const void>>> cached(
        std::string key, Load load
    );

    template <class Work>
    [[nodiscard]] std::invoke_result_t<Work&> at_home(Work work);
    // Sends one request, and classifies its failure.
    template <class Send>
    [[nodiscard]] std::invoke_result_t<Send&> request(
        std::optional<Outage>& outage, std::string key, Send send
    );
    void note_refusal(std::string key, const Error& cause);
    [[nodiscard]] std::optional<Outage> hang() const;
    [[nodiscard]] runtime::Task<Result<BufferSlice>> get(
        std::string key, std::optional<store::ByteRange> range
    );
    [[nodiscard]] runtime::Task<Status> put(std::string key, BufferSlice bytes);
    [[nodiscard]] runtime::Task<void> pace(
        CatchUpThrottle& throttle, std::size_t bytes, std::int64_t rate
    );
    [[nodiscard]] runtime::Task<Result<BufferSlice>> read_at_home(
        TierStream stream, StreamRange range
    );
    // The range lies in one object.
    [[nodiscard]] runtime::Task<Status> read_piece(
        const TierStream& stream, std::uint64_t at, MutableByteView into
    );
    [[nodiscard]] Error unopened(const Error& cause);

    runtime::World& world_;
    const TierConfig& config_;
    runtime::TaskGroup& tasks_;
    runtime::ShardId home_;
    std::unique_ptr<store::Store> store_;  // null: this broker has none
    backup::BackupKeys keys_;
    Allowance requests_;
    CatchUpThrottle upload_throttle_;
    CatchUpThrottle download_throttle_;
    std::optional<Outage> read_outage_;
    std::optional<Outage> write_outage_;
    struct RefusedObject {
        std::string key;
        Outage outage;
    };
    std::optional<RefusedObject> refused_object_;
    std::size_t running_ = 0;  // requests
    Instant last_progress_;
    std::optional<Error> key_failure_;
    std::map<std::string, std::shared_ptr<Cached>> cache_;
    std::list<std::string> recently_used_;
    Figures figures_;
};

// Writes a stream, one object at a time.
class StreamWriter {
 public:
    StreamWriter(TierStore& store, std::string key) : store_(store), stream_{std::move(key)} {}
    [[nodiscard]] runtime::Task<Status> append(BufferSlice bytes);
    [[nodiscard]] runtime::Task<Status> finish();
    [[nodiscard]] std::int64_t size() const {
        return static_cast<std::int64_t>(stream_.size + unwritten_.size());
    }

 private:
    TierStore& store_;
    TierStream stream_;
    BufferChain unwritten_;
};

}  // namespace sealane::broker
