// The real World's HttpClient. Each one runs libcurl on a thread of its own, which begins with the
// first call.

#include "common/base/text.hpp"
#include "common/base/words.hpp"
#include "common/identity/system_ca.hpp"
#include "common/runtime/locked.hpp"
#include "common/runtime/resolver.hpp"
#include "common/runtime_asio/asio_world.hpp"
#include "common/runtime_asio/http_route.hpp"
#include "common/runtime_asio/remote_calls.hpp"

#include <array>
#include <cstdlib>
#include <cstring>
#include <curl/curl.h>
#include <mutex>
#include <set>
#include <system_error>
#include <thread>
#include <unistd.h>

namespace sealane::asio_runtime {
namespace {

using runtime::HttpCall;
using runtime::HttpReply;

constexpr long kHttpConnectSeconds = 10;
constexpr long kHttpSilenceSeconds = 30;
// Servers close idle connections, AWS after about 20 s.
constexpr long kHttpIdleSeconds = 15;
constexpr long kHttpBlockBytes = 512L << 10U;
constexpr long kHttpConnectionsKept = 64;
constexpr std::size_t kHttpHeaderBytesMax = 128U << 10U;
constexpr int kHttpRedirectsMax = 5;
// A call that waits for a name notices a stop after this time.
constexpr Duration kHttpLookupSlice = 500ms;

// An entry of CURLOPT_RESOLVE. The plus sign lets it expire in libcurl's cache.
std::string curl_resolve_entry(const HttpHost& host, const runtime::Addresses& addresses) {
    std::string list;
    for (const std::string& address : addresses)
        list += concat(
            list.empty() ? "" : ",",
            address.contains(':') ? "[" + address.substr(0, address.find('%')) + "]" : address
        );
    return concat("+", host.name, ":", host.port, ":", list);
}

ErrorCode code_of_curl_error(CURLcode code) {
    switch (code) {
        case CURLE_COULDNT_CONNECT:
            return ErrorCode::kConnectionRefused;
        case CURLE_COULDNT_RESOLVE_HOST:
        case CURLE_COULDNT_RESOLVE_PROXY:
            return ErrorCode::kUnknownHost;
        case CURLE_OPERATION_TIMEDOUT:
            return ErrorCode::kDeadlineExceeded;
        case CURLE_PEER_FAILED_VERIFICATION:
            return ErrorCode::kTlsFailed;
        case CURLE_URL_MALFORMAT:
        case CURLE_SSL_CACERT_BADFILE:
            return ErrorCode::kBadConfig;
        case CURLE_UNSUPPORTED_PROTOCOL:
        case CURLE_WEIRD_SERVER_REPLY:
            return ErrorCode::kMalformed;
        default:
            return ErrorCode::kConnectionReset;
    }
}

// One call. Only the client's thread touches it between its start and its end.
class CurlTransfer {
 public:
    CurlTransfer(HttpCall call, const std::vector<std::string>& resolved, Instant now)
        : call_(std::move(call)), handle_(curl_easy_init()) {
        SEALANE_ASSERT(handle_ != nullptr);
        set_request();
        set_connection();
        for (const std::string& entry : resolved)
            resolved_ = curl_slist_append(resolved_, entry.c_str());
        set(CURLOPT_RESOLVE, resolved_);
        if (call_.deadline != Instant::never())
            set(CURLOPT_TIMEOUT_MS, std::max<long>(1, to_ms(call_.deadline - now)));
        set(CURLOPT_ERRORBUFFER, error_.data());
        set(CURLOPT_HEADERDATA, this);
        set(CURLOPT_HEADERFUNCTION, &receive<&CurlTransfer::take_header>);
        set(CURLOPT_WRITEDATA, this);
        set(CURLOPT_WRITEFUNCTION, &receive<&CurlTransfer::take_body>);
    }
    ~CurlTransfer() {
        curl_easy_cleanup(handle_);
        curl_slist_free_all(headers_);
        curl_slist_free_all(resolved_);
    }
    CurlTransfer(const CurlTransfer&) = delete;
    CurlTransfer& operator=(const CurlTransfer&) = delete;

    [[nodiscard]] CURL* handle() const { return handle_; }

    [[nodiscard]] Result<HttpReply> finish(CURLcode code) {
        if (is_too_large_)
            return fail(ErrorCode::kOutOfBounds, "the response is larger than allowed");
        if (code != CURLE_OK)
            return fail(
                code_of_curl_error(code),
                error_.front() == 0 ? curl_easy_strerror(code) : error_.data()
            );
        long status = 0;
        curl_easy_getinfo(handle_, CURLINFO_RESPONSE_CODE, &status);
        char* absolute = nullptr;
        curl_easy_getinfo(handle_, CURLINFO_REDIRECT_URL, &absolute);
        if (absolute != nullptr) received_["location"] = absolute;
        return HttpReply{
            static_cast<int>(status), std::move(received_), std::move(body_).freeze(filled_)
        };
    }

 private:
    template <class Value>
    void set(CURLoption option, Value value) {
        curl_easy_setopt(handle_, option, value);
    }

    template <bool (CurlTransfer::*Take)(std::string_view)>
    static std::size_t receive(char* bytes, std::size_t /*one*/, std::size_t count, void* self) {
        auto* const transfer = static_cast<CurlTransfer*>(self);
        transfer->is_too_large_ = !(transfer->*Take)({bytes, count});
        return transfer->is_too_large_ ? 0 : count;
    }

    void set_request() {
        set(CURLOPT_URL, call_.url.c_str());
        set(CURLOPT_USERAGENT, "sealane");
        if (call_.method == "PUT" || call_.method == "POST" || !call_.body.empty()) {
            set(CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(call_.body.size()));
            set(CURLOPT_POSTFIELDS, call_.body.empty() ? "" : call_.body.text().data());
            // An empty value removes libcurl's default, which is that of a form.
            call_.headers.try_emplace("content-type");
        }
        if (call_.method == "HEAD") set(CURLOPT_NOBODY, 1L);
        set(CURLOPT_CUSTOMREQUEST, call_.method.c_str());
        for (const auto& [name, value] : call_.headers)
            headers_ = curl_slist_append(
                headers_, concat(name, value.empty() ? ":" : ": ", value).c_str()
            );
        set(CURLOPT_HTTPHEADER, headers_);
    }

    void set_connection() {
        set(CURLOPT_NOSIGNAL, 1L);
        set(CURLOPT_PROTOCOLS_STR, call_.url.starts_with("http://") ? "http,https" : "https");
        set(CURLOPT_QUICK_EXIT, 1L);  // do not wait for a name lookup that hangs
        // HTTP/2 would put all transfers on one TCP connection.
        set(CURLOPT_HTTP_VERSION, static_cast<long>(CURL_HTTP_VERSION_1_1));
        set(CURLOPT_SSLVERSION, static_cast<long>(CURL_SSLVERSION_TLSv1_2));
        set(CURLOPT_CAINFO,
            call_.ca_file.empty() ? identity::system_ca_file() : call_.ca_file.c_str());
        if (!call_.certificate_file.empty()) {
            set(CURLOPT_SSLCERT, call_.certificate_file.c_str());
            set(CURLOPT_SSLKEY, call_.key_file.c_str());
        }
        set(CURLOPT_PROXY_CAINFO, identity::system_ca_file());
        set<const char*>(CURLOPT_CAPATH, nullptr);
        set<const char*>(CURLOPT_PROXY_CAPATH, nullptr);
        set(CURLOPT_CA_CACHE_TIMEOUT, 60L);
        set(CURLOPT_CONNECTTIMEOUT, kHttpConnectSeconds);
        set(CURLOPT_LOW_SPEED_LIMIT, 1L);
        set(CURLOPT_LOW_SPEED_TIME, kHttpSilenceSeconds);
        set(CURLOPT_MAXAGE_CONN, kHttpIdleSeconds);
        set(CURLOPT_BUFFERSIZE, kHttpBlockBytes);
        set(CURLOPT_UPLOAD_BUFFERSIZE, kHttpBlockBytes);
        if (!call_.unix_path.empty()) set(CURLOPT_UNIX_SOCKET_PATH, call_.unix_path.c_str());
        if (ignores_proxies(call_)) {
            set(CURLOPT_PROXY, "");
        } else if (!call_.proxy.empty()) {
            set(CURLOPT_PROXY, call_.proxy.c_str());
            set(CURLOPT_NOPROXY, "");
        }
    }

    bool take_header(std::string_view line) {
        // Interim responses, redirects and proxies have headers of their own.
        if (line.starts_with("HTTP/")) received_.clear();
        if (const std::size_t colon = line.find(':'); colon != std::string_view::npos) {
            std::string name(line.substr(0, colon));
            for (char& c : name)
                if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
            const std::string_view value = line.substr(colon + 1);
            received_[name] = trimmed(value.substr(0, value.find_first_of("\r\n")));
        }
        header_bytes_ += line.size();
        return header_bytes_ <= kHttpHeaderBytesMax;
    }

    bool take_body(std::string_view bytes) {
        if (bytes.empty()) return true;
        if (filled_ + bytes.size() > body_.size()) {
            curl_off_t announced = 0;
            curl_easy_getinfo(handle_, CURLINFO_CONTENT_LENGTH_DOWNLOAD_T, &announced);
            const std::size_t needed = std::max(
                filled_ + bytes.size(), static_cast<std::size_t>(std::max<curl_off_t>(announced, 0))
            );
            if (needed > call_.body_limit) return false;
            MutableBuffer larger(std::clamp<std::size_t>(2 * filled_, needed, call_.body_limit));
            if (filled_ > 0) std::memcpy(larger.data(), body_.data(), filled_);
            body_ = std::move(larger);
        }
        std::memcpy(body_.data() + filled_, bytes.data(), bytes.size());
        filled_ += bytes.size();
        return true;
    }

    HttpCall call_;
    CURL* handle_;
    curl_slist* headers_ = nullptr;
    curl_slist* resolved_ = nullptr;
    std::array<char, CURL_ERROR_SIZE> error_{};
    runtime::HttpHeaders received_;
    std::size_t header_bytes_ = 0;
    MutableBuffer body_;
    std::size_t filled_ = 0;
    bool is_too_large_ = false;
};

class CurlClient final : public runtime::HttpClient {
 public:
    explicit CurlClient(runtime::World& world) : world_(world), waits_(world.waits()) {
        static const CURLcode initialized = curl_global_init(CURL_GLOBAL_DEFAULT);
        SEALANE_ASSERT(initialized == CURLE_OK);
    }
    ~CurlClient() override {
        stop();
        if (thread_.joinable()) thread_.join();
        curl_multi_cleanup(multi_);
    }
    CurlClient(const CurlClient&) = delete;
    CurlClient& operator=(const CurlClient&) = delete;

    // libcurl would look up the host of a redirect by itself, so this function follows them.
    runtime::Task<Result<HttpReply>> send(HttpCall call) override {
        if (is_stopped_) co_return fail(Error::stopped());
        for (const auto& [name, value] : call.headers)
            if (value.contains('\r') || value.contains('\n'))
                co_return fail(
                    ErrorCode::kBadConfig, "the value of the header " + name + " has a line break"
                );
        SEALANE_CO_CHECK(start());
        for (int redirects = 0; redirects <= kHttpRedirectsMax; ++redirects) {
            SEALANE_CO_TRY(HttpReply reply, co_await exchange(call));
            std::string next = reply.header("location");
            if (!call.follows_redirects || reply.status / 100 != 3 || next.empty()) co_return reply;
            if (!call.url.starts_with("http://") && !next.starts_with("https://"))
                co_return fail(ErrorCode::kMalformed, "the server redirects from https to " + next);
            call.url = std::move(next);
            call.headers.erase("authorization");
        }
        co_return fail(ErrorCode::kMalformed, "the server redirects too often");
    }

    void stop() override {
        const std::lock_guard guard(mutex_);
        is_stopped_ = true;
        if (multi_ != nullptr) curl_multi_wakeup(multi_);
    }

 private:
    using Outcome = RemoteOutcome<Result<HttpReply>>;
    struct Job {
        std::unique_ptr<CurlTransfer> transfer;
        std::weak_ptr<Outcome> outcome;
        runtime::ShardId shard = runtime::this_shard();
    };

    runtime::Task<Result<HttpReply>> exchange(HttpCall call) {
        SEALANE_CO_TRY(const auto resolved, co_await look_up(route_of(call), call.deadline));
        if (is_stopped_) co_return fail(Error::stopped());
        const auto outcome = std::make_shared<Outcome>(world_.waits());
        enqueue({std::make_unique<CurlTransfer>(std::move(call), resolved, world_.now()), outcome});
        while (!outcome->value) (void)co_await outcome->arrived.wait_until(Instant::never());
        co_return *std::move(outcome->value);
    }

    // Returns the entries of CURLOPT_RESOLVE.
    runtime::Task<Result<std::vector<std::string>>> look_up(HttpRoute route, Instant deadline) {
        runtime::Resolver& resolver = runtime::resolver_of(world_);
        deadline = std::min(deadline, world_.now() + std::chrono::seconds(kHttpConnectSeconds));
        const auto soon = [&] { return std::min(deadline, world_.now() + kHttpLookupSlice); };
        std::vector<std::string> entries;
        // A server behind a proxy may never resolve from here, so only the first call waits for it.
        for (const HttpHost& host : route.possible) {
            const bool is_new = awaited_.lock()->insert(host.name).second;
            const auto found =
                co_await resolver.addresses(host.name, is_new ? soon() : world_.now());
            if (found) entries.push_back(curl_resolve_entry(host, *found));
        }
        while (route.certain && !is_stopped_) {
            const auto found = co_await resolver.addresses(route.certain->name, soon());
            if (found) co_return std::vector{curl_resolve_entry(*route.certain, *found)};
            if (found.error().code() != ErrorCode::kDeadlineExceeded || world_.now() >= deadline)
                co_return fail(found.error());
        }
        co_return entries;
    }

    [[nodiscard]] Status start() {
        if (thread_.joinable()) return {};
        if (multi_ == nullptr) multi_ = curl_multi_init();
        if (multi_ == nullptr) return fail(ErrorCode::kBusy, "cannot set up an HTTP client");
        curl_multi_setopt(multi_, CURLMOPT_MAXCONNECTS, kHttpConnectionsKept);
        try {
            thread_ = std::thread([this] { serve(); });
        } catch (const std::system_error& error) {
            return fail(ErrorCode::kBusy, concat("cannot start a thread for HTTP: ", error.what()));
        }
        return {};
    }

    void enqueue(Job job) {
        const std::lock_guard guard(mutex_);
        queued_.push_back(std::move(job));
        curl_multi_wakeup(multi_);
    }

    // Returns false when the client is stopped.
    bool take_queued() {
        const std::lock_guard guard(mutex_);
        for (Job& job : std::exchange(queued_, {})) {
            CURL* const handle = job.transfer->handle();
            running_[handle] = std::move(job);
            if (const CURLMcode code = curl_multi_add_handle(multi_, handle); code != CURLM_OK)
                end(handle, fail(ErrorCode::kBusy, curl_multi_strerror(code)));
        }
        return !is_stopped_;
    }

    void serve() {
        while (take_queued()) {
            int count = 0;
            curl_multi_perform(multi_, &count);
            while (const CURLMsg* const message = curl_multi_info_read(multi_, &count))
                end(message->easy_handle,
                    running_.at(message->easy_handle).transfer->finish(message->data.result));
            curl_multi_poll(multi_, nullptr, 0, 5000, nullptr);
        }
        while (!running_.empty()) end(running_.begin()->first, fail(Error::stopped()));
    }

    void end(CURL* handle, Result<HttpReply> reply) {
        curl_multi_remove_handle(multi_, handle);
        Job job = std::move(running_.extract(handle).mapped());
        job.transfer.reset();
        waits_.post(job.shard, delivery(std::move(job.outcome), std::move(reply)));
    }

    runtime::World& world_;
    runtime::WaitQueue& waits_;
    runtime::Locked<std::set<std::string>> awaited_;
    CURLM* multi_ = nullptr;
    std::mutex mutex_;  // for the next two
    std::vector<Job> queued_;
    bool is_stopped_ = false;
    std::map<CURL*, Job> running_;  // the thread's own
    std::thread thread_;
};

}  // namespace

std::unique_ptr<runtime::HttpClient> AsioWorld::new_http_client() {
    return std::make_unique<CurlClient>(*this);
}

}  // namespace sealane::asio_runtime
