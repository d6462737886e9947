#include "common/store/bucket_store.hpp"

#include "common/base/text.hpp"
#include "common/client/backoff.hpp"
#include "common/config/scalar.hpp"
#include "common/runtime/on_shard.hpp"
#include "common/runtime/task_group.hpp"
#include "common/store/bucket_protocol.hpp"
#include "common/store/credential_source.hpp"
#include "common/store/credentials_file.hpp"

#include <algorithm>
#include <set>

namespace sealane::store {
namespace {

using runtime::HttpReply;
using runtime::Task;

// A server that has never responded is more likely misspelled than restarting.
constexpr Duration kFirstContactWithin = 3s;
constexpr std::uint64_t kBucketDocumentMax = 16U << 20U;
constexpr int kImmediateRepeats = 3;
constexpr std::int64_t kLongestRetryAfterSeconds = 60;

bool refuses_versions(const Error& error) {
    const ErrorCode code = error.code();
    return code == ErrorCode::kUnsupported || code == ErrorCode::kPermissionDenied ||
           code == ErrorCode::kIo;
}

bool is_upload(const BucketRequest& request) {
    return request.method == "PUT" || request.method == "POST";
}

bool has_met_delete_marker(const HttpReply& reply) {
    return reply.status == 404 && reply.header("x-amz-delete-marker") == "true";
}

class BucketStore final : public Store {
 public:
    BucketStore(
        runtime::World& world,
        StoreAccess access,
        std::string prefix,
        std::unique_ptr<BucketProtocol> protocol,
        Duration retry_for
    )
        : world_(world),
          access_(std::move(access)),
          prefix_(std::move(prefix)),
          protocol_(std::move(protocol)),
          retry_for_(retry_for),
          http_(runtime::open_http_client(world)),
          credentials_(world, *http_, access_),
          waits_(world) {}

    Task<Status> create(std::string key, BufferSlice bytes) override {
        BucketRequest request;
        co_await runtime::on_spare_shard(world_, 16 * bytes.size(), [&] {
            request = protocol_->create(prefix_ + key, bytes);
        });
        const auto put = co_await call(std::move(request));
        if (put) co_return Status{};
        if (put.error().code() != ErrorCode::kAlreadyExists) co_return fail(put.error());
        // An earlier attempt may have written the object although its response was lost.
        SEALANE_CO_TRY(const BufferSlice there, co_await read({key}, std::nullopt));
        co_return there == bytes ? Status{} : fail(put.error());
    }

    Task<Result<BufferSlice>> read(StoredObject object, std::optional<ByteRange> range) override {
        auto bytes = co_await read_version(object, range);
        if (bytes || object.version.empty() || bytes.error().code() != ErrorCode::kPermissionDenied)
            co_return bytes;
        // The credentials may read only current versions.
        auto current = co_await read_version({object.key}, range);
        co_return current ? current : bytes;
    }

    Task<Status> for_each_object(std::string prefix, ObjectVisitor visit) override {
        return visit_listing(std::move(prefix), true, std::move(visit));
    }

    Task<Status> for_each_current_object(std::string prefix, ObjectVisitor visit) override {
        return visit_listing(std::move(prefix), false, std::move(visit));
    }

    Task<Status> visit_listing(std::string prefix, bool with_versions, ObjectVisitor visit) {
        prefix = prefix_ + prefix;
        std::set<QueryParameters> asked;
        for (QueryParameters next; asked.insert(next).second;) {
            auto page = co_await list_page(prefix, with_versions, next);
            if (!page && with_versions && next.empty() && refuses_versions(page.error())) {
                with_versions = false;
                page = co_await list_page(prefix, with_versions, next);
            }
            SEALANE_CO_CHECK(page);
            for (StoredObject& object : page->objects) {
                if (!object.key.starts_with(prefix)) continue;
                object.key = object.key.substr(prefix_.size());
                visit(std::move(object));
            }
            if (page->next.empty()) co_return Status{};
            next = std::move(page->next);
        }
        co_return fail(ErrorCode::kMalformed, "the server's listing repeats a page");
    }

    bool lists_newest_version_first() const override { return access_.is_s3(); }

    Task<Status> remove(StoredObject object) override {
        object.key = prefix_ + object.key;
        for (BucketRequest& request : protocol_->remove(object)) {
            const auto reply = co_await call(std::move(request));
            if (!reply && reply.error().code() != ErrorCode::kNotFound)
                co_return fail(reply.error());
        }
        co_return Status{};
    }

    Task<BucketRules> rules() override {
        BucketRules found;
        for (const auto& [what, request] : protocol_->rule_requests()) {
            auto reply = co_await call(request);
            if (!reply && reply.error().code() == ErrorCode::kNotFound) reply = HttpReply{404};
            const Status added =
                reply ? protocol_->add_rules(request, *reply, found) : fail(reply.error());
            if (!added)
                found.unknown.push_back(
                    "cannot read the bucket's " + what + ": " + added.error().detail()
                );
        }
        if (const Status readable = co_await check_versions(); !readable)
            found.unknown.push_back(
                "older versions cannot be read, so a restore with these credentials misses deleted "
                "and overwritten objects: " +
                readable.error().detail()
            );
        co_return found;
    }

    Task<Result<bool>> is_hidden(std::string key) override {
        if (!access_.is_s3()) co_return false;
        BucketRequest request = protocol_->read({prefix_ + key});
        request.headers["range"] = "bytes=0-0";
        const auto reply = co_await call(std::move(request), kLargestObjectRead);
        if (reply) co_return has_met_delete_marker(*reply);
        // Some policies make S3 refuse a missing key instead of reporting it.
        const ErrorCode code = reply.error().code();
        if (code == ErrorCode::kNotFound || code == ErrorCode::kPermissionDenied) co_return false;
        co_return fail(reply.error());
    }

    void on_busy(const BusyHandler& handler) override { on_busy_ = handler; }

    void stop() override {
        waits_.stop();
        http_->stop();
    }

 private:
    Task<Result<BufferSlice>> read_version(StoredObject object, std::optional<ByteRange> range) {
        object.key = prefix_ + object.key;
        BucketRequest request = protocol_->read(object);
        if (range)
            request.headers["range"] =
                concat("bytes=", range->first, "-", range->first + range->count - 1);
        SEALANE_CO_TRY(
            const HttpReply reply, co_await call(std::move(request), kLargestObjectRead)
        );
        if (has_met_delete_marker(reply))
            co_return fail(ErrorCode::kNotFound, object.key + " has a delete marker");
        if (reply.status == 416) co_return BufferSlice();
        if (!range || reply.status == 206) co_return reply.body;
        // A server may ignore the range.
        const BufferSlice rest = reply.body.from(std::min(range->first, reply.body.size()));
        co_return rest.slice(0, std::min(range->count, rest.size()));
    }

    Task<Result<ListingPage>> list_page(
        std::string prefix, bool with_versions, QueryParameters marker
    ) {
        BucketRequest request = protocol_->list(prefix, with_versions);
        request.query.merge(marker);
        auto reply = co_await call(request);
        // S3 may cut a listing short after it has sent the status 200.
        for (int repeats = 0; reply; ++repeats) {
            auto page = protocol_->parse_listing(reply->body.text());
            if (page || repeats == kImmediateRepeats) co_return page;
            reply = co_await call(request);
        }
        if (reply.error().code() != ErrorCode::kNotFound) co_return fail(reply.error());
        co_return fail(
            ErrorCode::kBadConfig,
            reply.error().detail() + " (check the endpoint, or create the bucket)"
        );
    }

    Task<Status> check_versions() {
        const std::string probe(kStoreProbeKey);
        SEALANE_CO_TRY(const ListingPage page, co_await list_page(prefix_ + probe, true, {}));
        const auto found = std::ranges::find_if(page.objects, [&](const StoredObject& one) {
            return one.key == prefix_ + probe && !one.is_delete_marker;
        });
        if (found != page.objects.end())
            SEALANE_CO_CHECK(co_await read_version({probe, found->version}, std::nullopt));
        co_return Status{};
    }

    // A server may send an error document with status 200. An object has an ETag, whatever it
    // holds.
    [[nodiscard]] bool is_success(const BucketRequest& request, const HttpReply& reply) const {
        if (request.method == "GET" && has_met_delete_marker(reply)) return true;
        if (reply.status / 100 != 2)
            return reply.status == 416 && request.headers.contains("range");
        if (is_upload(request)) return protocol_->confirms(request, reply);
        return !reply.header("etag").empty() || server_error_in(reply).code.empty();
    }

    // Follows redirects, and renews credentials that have expired early.
    Task<Result<HttpReply>> attempt(BucketRequest request, std::uint64_t body_limit) {
        for (int repeats = 0;; ++repeats) {
            SEALANE_CO_TRY(const Credentials credentials, co_await credentials_.get());
            runtime::HttpCall sent = protocol_->sign(request, credentials, world_.wall());
            sent.body_limit = body_limit;
            sent.ca_file = access_.ca_file;
            sent.proxy = access_.proxy;
            auto reply = co_await http_->send(sent);
            const std::string where =
                concat(sent.method, " ", sent.url.substr(0, sent.url.find('?')));
            if (!reply) co_return fail(reply.error().in(where));
            has_responded_ = true;
            if (is_success(request, *reply)) co_return reply;
            const Error error = bucket_error_of(*reply, is_upload(request));
            // All requests wait, because the server throttles the whole bucket.
            if (const auto seconds = config::parse_int(reply->header("retry-after"));
                seconds && error.code() == ErrorCode::kBusy)
                throttled_until_ = world_.now() + std::chrono::seconds(std::clamp<std::int64_t>(
                                                      *seconds, 0, kLongestRetryAfterSeconds
                                                  ));
            const bool may_succeed = says_credentials_expired(*reply)
                                         ? credentials_.discard(credentials)
                                         : protocol_->redirect(request, sent, *reply);
            if (!may_succeed || repeats == kImmediateRepeats) co_return fail(error.in(where));
        }
    }

    Task<Result<HttpReply>> call(
        BucketRequest request, std::uint64_t body_limit = kBucketDocumentMax
    ) {
        const Instant began = world_.now();
        Instant period_began = began;
        client::Backoff backoff(50ms, 2s);
        for (bool is_first = true;; is_first = false) {
            if (world_.now() < throttled_until_)
                (void)co_await waits_.sleep(throttled_until_ - world_.now());
            auto reply = co_await attempt(request, body_limit);
            if (reply) co_return reply;
            if (waits_.stopping()) co_return fail(Error::stopped());
            const ErrorCode code = reply.error().code();
            if (!is_transient_store_error(code)) co_return reply;
            const bool is_absent = !has_responded_ && is_absent_server(code);
            const Duration limit =
                is_absent ? std::min(retry_for_, kFirstContactWithin) : retry_for_;
            // A timeout can last the whole period, and the request must still be repeated.
            if (is_first && !is_absent) period_began = world_.now();
            if (world_.now() - period_began >= limit) {
                if (code != ErrorCode::kBusy || !on_busy_ ||
                    !on_busy_(reply.error(), world_.now() - began))
                    co_return reply;
                period_began = world_.now();
            }
            (void)co_await waits_.sleep(backoff.next(world_.rng()));
        }
    }

    runtime::World& world_;
    StoreAccess access_;
    std::string prefix_;
    std::unique_ptr<BucketProtocol> protocol_;
    Duration retry_for_;
    std::unique_ptr<runtime::HttpClient> http_;
    CredentialSource credentials_;
    runtime::TaskGroup waits_;  // has no tasks: stop() ends its sleeps
    BusyHandler on_busy_;
    Instant throttled_until_;
    bool has_responded_ = false;
};

}  // namespace

Result<std::unique_ptr<Store>> open_bucket_store(
    runtime::World& world, const StoreAccess& access, Duration retry_for
) {
    SEALANE_TRY(BucketName name, BucketName::of(access));
    SEALANE_TRY(auto protocol, protocol_for(access));
    const auto methods = config::auth_methods_of(access);
    const bool has_credentials =
        access.auth.method.empty() ? !access.credentials_file.empty() || !access.credentials.empty()
                                   : std::ranges::count(methods, access.auth.method) > 0;
    if (has_credentials)
        return std::make_unique<BucketStore>(
            world, access, std::move(name.prefix), std::move(protocol), retry_for
        );
    std::string choices;
    for (const std::string_view method : methods)
        choices += concat(choices.empty() ? "" : "|", method);
    return fail(
        ErrorCode::kBadConfig, "the store needs --credentials=FILE or --store-auth=" + choices
    );
}

Status check_bucket_access(const StoreAccess& access) {
    SEALANE_CHECK(protocol_for(access));
    const std::string& file = access.credentials_file;
    if (file.empty()) return {};
    SEALANE_TRY(const auto text, identity::read_small_file(file, identity::FileSecrecy::kSecret));
    if (const auto read = parse_credentials(access, text); !read)
        return fail(read.error().in(file));
    return {};
}

}  // namespace sealane::store
