#include "common/store/s3_store.hpp"

#include "common/base/text.hpp"
#include "common/client/backoff.hpp"
#include "common/identity/secret_file.hpp"
#include "common/runtime/task_group.hpp"
#include "common/store/http_exchange.hpp"
#include "common/store/s3_protocol.hpp"

#include <algorithm>
#include <numeric>
#include <set>
#include <tuple>

namespace sealane::store {
namespace {

using runtime::Task;

constexpr Duration kS3ConnectTimeout = 5s;
// A server that has never responded is more likely misspelled than restarting.
constexpr Duration kS3FirstContactWithin = 3s;
constexpr Duration kS3Silence = 30s;
// Servers close idle connections, AWS after about 20 s.
constexpr Duration kS3IdleConnection = 15s;
constexpr std::uint64_t kS3DocumentMax = 16U << 20U;
constexpr std::string_view kSystemAuthorities = "/etc/ssl/certs/ca-certificates.crt";

bool is_transient_s3_error(ErrorCode code) {
    return code == ErrorCode::kBusy || code == ErrorCode::kConnectionRefused ||
           code == ErrorCode::kConnectionReset || code == ErrorCode::kEndOfStream ||
           code == ErrorCode::kDeadlineExceeded || code == ErrorCode::kNetworkException;
}

class S3Store final : public Store {
 public:
    S3Store(runtime::World& world, StoreAccess access, S3Address address, Duration retry_for)
        : world_(world),
          access_(std::move(access)),
          address_(std::move(address)),
          retry_for_(retry_for),
          credentials_(
              access_.credentials_file, identity::FileSecrecy::kSecret, parse_s3_credentials
          ),
          waits_(world) {}

    Task<Status> create(std::string key, BufferSlice bytes) override {
        const auto put = co_await call(
            {"PUT", path_of(key), {}, {{"if-none-match", "*"}}, bytes}, kS3DocumentMax
        );
        if (put) co_return Status{};
        if (put.error().code() != ErrorCode::kAlreadyExists) co_return fail(put.error());
        // An earlier attempt may have written the object although its response was lost.
        SEALANE_CO_TRY(const BufferSlice there, co_await read({key}, std::nullopt));
        co_return there == bytes ? Status{} : fail(put.error());
    }

    Task<Result<BufferSlice>> read(StoredObject object, std::optional<ByteRange> range) override {
        S3Request request = request_for("GET", object);
        if (range)
            request.headers["range"] =
                concat("bytes=", range->first, "-", range->first + range->count - 1);
        SEALANE_CO_TRY(
            const HttpReply reply, co_await call(std::move(request), kLargestObjectRead)
        );
        if (reply.status == 416) co_return BufferSlice();
        if (!range || reply.status == 206) co_return reply.body;
        // A server may ignore the range.
        const BufferSlice rest = reply.body.from(std::min(range->first, reply.body.size()));
        co_return rest.slice(0, std::min(range->count, rest.size()));
    }

    Task<Result<std::vector<StoredObject>>> list(std::string prefix) override {
        auto found = co_await list_pages(prefix, "versions", "");
        if (!found && found.error().code() == ErrorCode::kUnsupported)
            found = co_await list_pages(prefix, "list-type", "2");
        if (!found) co_return found;
        // Not every server sorts by key, but each lists the newest version of a key first.
        // A backup has hundreds of thousands of manifests, so they are moved and never copied.
        std::vector<std::size_t> order(found->size());
        std::iota(order.begin(), order.end(), 0);
        std::ranges::sort(order, [&found](std::size_t one, std::size_t other) {
            return std::tie((*found)[one].key, other) < std::tie((*found)[other].key, one);
        });
        std::vector<StoredObject> sorted;
        sorted.reserve(order.size());
        for (const std::size_t index : order) sorted.push_back(std::move((*found)[index]));
        co_return sorted;
    }

    Task<Status> remove(StoredObject object) override {
        const auto reply = co_await call(request_for("DELETE", object), kS3DocumentMax);
        if (!reply && reply.error().code() != ErrorCode::kNotFound) co_return fail(reply.error());
        co_return Status{};
    }

    void stop() override {
        waits_.stop();
        idle_.clear();
        for (const auto& [number, stream] : busy_) stream->close();
    }

 private:
    struct IdleConnection {
        std::unique_ptr<runtime::Stream> stream;
        Instant since;
    };

    [[nodiscard]] std::string path_of(const std::string& key) const {
        return address_.bucket_path + "/" + address_.prefix + key;
    }
    [[nodiscard]] S3Request request_for(std::string method, const StoredObject& object) const {
        S3Request request{std::move(method), path_of(object.key)};
        if (!object.version.empty()) request.query["versionId"] = object.version;
        return request;
    }

    Task<Result<std::vector<StoredObject>>> list_pages(
        std::string prefix, std::string kind, std::string kind_value
    ) {
        std::vector<StoredObject> all;
        std::set<std::map<std::string, std::string>> asked;
        std::map<std::string, std::string> next;
        while (asked.insert(next).second) {
            S3Request request{"GET", address_.bucket_path + "/", next};
            request.query[kind] = kind_value;
            request.query["prefix"] = address_.prefix + prefix;
            SEALANE_CO_TRY(
                const HttpReply reply, co_await call(std::move(request), kS3DocumentMax)
            );
            SEALANE_CO_TRY(S3Listing page, parse_s3_listing(reply.body.text()));
            for (StoredObject& object : page.objects) {
                if (!object.key.starts_with(address_.prefix + prefix)) continue;
                object.key = object.key.substr(address_.prefix.size());
                all.push_back(std::move(object));
            }
            if (page.next.empty()) co_return all;
            next = std::move(page.next);
        }
        co_return fail(ErrorCode::kMalformed, "the server's listing repeats a page");
    }

    // Every status but success and 416 (a range behind the end) becomes an error.
    Task<Result<HttpReply>> call(S3Request request, std::uint64_t body_limit) {
        co_await run_on_spare_shard(world_, 16 * request.body.size(), [&request] {
            add_body_digests(request);
        });
        const Instant began = world_.now();
        client::Backoff backoff(50ms, 2s);
        while (true) {
            auto reply = co_await attempt(request, body_limit);
            has_responded_ = has_responded_ || reply.has_value();
            if (reply && (reply->status / 100 == 2 || reply->status == 416)) co_return reply;
            if (waits_.stopping()) co_return fail(Error::stopped());
            const Error error =
                reply ? s3_error_of(reply->status, reply->body.text()) : reply.error();
            const bool is_absent = !has_responded_ && error.code() == ErrorCode::kConnectionRefused;
            const Duration limit =
                is_absent ? std::min(retry_for_, kS3FirstContactWithin) : retry_for_;
            if (!is_transient_s3_error(error.code()) || world_.now() - began >= limit)
                co_return fail(error.in(concat(request.method, " ", address_.host, request.path)));
            (void)co_await waits_.sleep(backoff.next(world_.rng()));
        }
    }

    Task<Result<HttpReply>> attempt(const S3Request& request, std::uint64_t body_limit) {
        SEALANE_CO_TRY(const S3Credentials credentials, current_credentials());
        SEALANE_CO_TRY(auto stream, co_await connection());
        if (waits_.stopping()) co_return fail(Error::stopped());
        BufferChain bytes =
            BufferSlice::copy_of(signed_head(request, address_, credentials, world_.wall()));
        bytes.append(request.body);
        const std::uint64_t number = ++exchanges_;
        busy_[number] = stream.get();
        auto reply =
            co_await exchange_http(world_, *stream, std::move(bytes), body_limit, kS3Silence);
        busy_.erase(number);
        // After a server error, a new connection may reach a healthier server.
        if (reply && reply->keeps_connection && reply->status < 500 && !waits_.stopping())
            idle_.push_back({std::move(stream), world_.now()});
        else
            stream->close();
        if (!reply) idle_.clear();
        co_return reply;
    }

    [[nodiscard]] Result<S3Credentials> current_credentials() {
        if (!access_.credentials.empty()) return parse_s3_credentials(access_.credentials);
        const auto read = credentials_.get();
        if (read) return **read;
        // Its own code could be kNotFound, which callers take for a missing object.
        return fail(ErrorCode::kBadConfig, "the store's credentials: " + read.error().detail());
    }

    Task<Result<std::unique_ptr<runtime::Stream>>> connection() {
        if (waits_.stopping()) co_return fail(Error::stopped());
        std::erase_if(idle_, [this](const IdleConnection& one) {
            return world_.now() - one.since > kS3IdleConnection;
        });
        if (!idle_.empty()) {
            auto stream = std::move(idle_.back().stream);
            idle_.pop_back();
            co_return stream;
        }
        std::optional<runtime::TlsIdentity> tls;
        if (address_.uses_tls) {
            tls.emplace().domain = "the store";
            tls->ca_file = access_.ca_file.empty() ? kSystemAuthorities : access_.ca_file;
        }
        auto stream = co_await world_.network().connect(
            address_.server, tls, world_.now() + kS3ConnectTimeout
        );
        // An unknown host name must not look like a missing object either.
        if (!stream && stream.error().code() == ErrorCode::kNotFound)
            co_return fail(ErrorCode::kNetworkException, stream.error().detail());
        co_return stream;
    }

    runtime::World& world_;
    StoreAccess access_;
    S3Address address_;
    Duration retry_for_;
    identity::WatchedFile<S3Credentials> credentials_;
    runtime::TaskGroup waits_;  // has no tasks: stop() ends its sleeps
    std::vector<IdleConnection> idle_;
    std::map<std::uint64_t, runtime::Stream*> busy_;
    std::uint64_t exchanges_ = 0;
    bool has_responded_ = false;
};

}  // namespace

Result<std::unique_ptr<Store>> open_s3_store(
    runtime::World& world, const StoreAccess& access, Duration retry_for
) {
    SEALANE_TRY(S3Address address, s3_address_of(access));
    if (access.credentials_file.empty() && access.credentials.empty())
        return fail(ErrorCode::kBadConfig, access.url + " needs a credentials file");
    return std::make_unique<S3Store>(world, access, std::move(address), retry_for);
}

}  // namespace sealane::store
