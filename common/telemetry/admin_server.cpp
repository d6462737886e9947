#include "common/telemetry/admin_server.hpp"

#include "common/base/printable.hpp"

#include <algorithm>
#include <iterator>
#include <set>

namespace sealane::telemetry {

namespace {

HttpResponse plain(int status, std::string_view body) {
    return {status, "text/plain; charset=utf-8", printable(body, Layout::kKept)};
}

HttpResponse page_of_metrics(std::string text) {
    return {200, MetricRegistry::kContentType, std::move(text)};
}

runtime::Task<HttpResponse> scrape(const MetricRegistry& metrics, runtime::World& world) {
    co_return page_of_metrics(co_await metrics.to_text_in_turns(world.waits()));
}

}  // namespace

HttpResponse metrics_page(const MetricRegistry& metrics) {
    return page_of_metrics(metrics.to_text());
}

AdminServer::AdminServer(runtime::World& world, const MetricRegistry& metrics, AdminOptions options)
    : world_(world),
      metrics_(metrics),
      options_(std::move(options)),
      log_(world.log("telemetry.admin")),
      tasks_(world) {
    handle_late("/metrics", [this](const HttpRequest&) { return scrape(metrics_, world_); });
    handle("/healthz", [this](const HttpRequest&) { return run_checks({&liveness_}); });
    handle("/readyz", [this](const HttpRequest&) { return run_checks({&liveness_, &readiness_}); });
    handle("/", [this](const HttpRequest&) {
        std::set<std::string_view> paths;
        for (const auto& [path, handler] : handlers_) paths.insert(path);
        for (const auto& [path, handler] : late_) paths.insert(path);
        std::string list;
        for (const std::string_view path : paths) list += std::string(path) + "\n";
        return plain(200, std::move(list));
    });
}

AdminServer::~AdminServer() = default;

void AdminServer::handle(std::string path, Handler handler) {
    handlers_.insert_or_assign(std::move(path), std::move(handler));
}

void AdminServer::handle_late(std::string path, LateHandler handler) {
    late_.insert_or_assign(std::move(path), std::move(handler));
}

void AdminServer::handle_change(std::string path, LateHandler handler) {
    changes_.insert_or_assign(std::move(path), std::move(handler));
}

void AdminServer::handle_feed(std::string path, Feed feed) {
    feeds_.insert_or_assign(std::move(path), std::move(feed));
}

void AdminServer::add_liveness_check(std::string name, Check check) {
    liveness_.push_back({std::move(name), std::move(check)});
}

void AdminServer::add_readiness_check(std::string name, Check check) {
    readiness_.push_back({std::move(name), std::move(check)});
}

HttpResponse AdminServer::run_checks(std::initializer_list<const Checks*> groups) {
    bool good = true;
    std::string lines;
    for (const Checks* group : groups) {
        for (const NamedCheck& check : *group) {
            const Status status = check.check();
            good = good && status.has_value();
            lines += check.name + ": " + (status ? "ok" : status.error().to_string()) + "\n";
        }
    }
    return good ? plain(200, "ok\n" + lines) : plain(503, "not ok\n" + lines);
}

HttpResponse AdminServer::answer(const HttpRequest& request) const {
    const auto found = handlers_.find(request.path);
    if (found == handlers_.end()) return plain(404, "nothing here; / lists the pages\n");
    return found->second(request);
}

runtime::Task<HttpResponse> AdminServer::respond(HttpRequest request) {
    const bool changes = request.method == "POST";
    const auto& handlers = changes ? changes_ : late_;
    const auto found = handlers.find(request.path);
    if (found != handlers.end()) co_return co_await found->second(std::move(request));
    if (changes) co_return plain(405, "nothing changes here\n");
    if (changes_.contains(request.path)) co_return plain(405, "only POST is served here\n");
    co_return answer(request);
}

runtime::Task<bool> AdminServer::feed_to(
    std::shared_ptr<runtime::Stream> stream, const HttpRequest& request
) {
    const auto found = feeds_.find(request.path);
    if (found == feeds_.end() || request.method != "GET") co_return false;
    std::string head =
        "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\nCache-Control: no-store\r\n"
        "Connection: close\r\n";
    for (const HttpHeader& header : options_.headers)
        head += header.name + ": " + header.value + "\r\n";
    const Instant limit = world_.now() + options_.write_timeout;
    const Status begun = co_await stream->write(BufferSlice::copy_of(head + "\r\n"), limit);
    EventStream events(world_, *stream, options_.write_timeout);
    if (begun) co_await found->second(events);
    co_return true;
}

runtime::Task<Status> EventStream::send(std::string event, std::string data) {
    const std::string text = "event: " + event + "\ndata: " + data + "\n\n";
    co_return co_await stream_.write(BufferSlice::copy_of(text), world_.now() + patience_);
}

runtime::Task<Result<runtime::Endpoint>> AdminServer::start() {
    SEALANE_CO_TRY(listener_, co_await world_.network().listen(options_.address, options_.tls));
    tasks_.on_stop([this] {
        listener_->close();
        for (const auto& [raw, one] : open_) one.stream->close();
    });
    tasks_.spawn([this] { return accept_connections(); });
    co_return listener_->local();
}

runtime::Task<void> AdminServer::stop() {
    co_await tasks_.stop_and_join();
    listener_.reset();
}

runtime::Task<void> AdminServer::accept_connections() {
    while (!tasks_.stopping()) {
        auto accepted = co_await listener_->accept();
        if (tasks_.stopping()) break;
        if (!accepted) {
            log_.warning("cannot accept a connection", {{"error", accepted.error()}});
            co_await tasks_.sleep(100ms);
            continue;
        }
        std::shared_ptr<runtime::Stream> stream = *std::move(accepted);
        if (!open_.empty() && open_.size() >= options_.connections_max) make_room();
        open_.emplace(stream.get(), Open{stream, world_.now()});
        tasks_.spawn([this, stream] { return serve(stream); });
    }
}

void AdminServer::make_room() {
    const auto longest = std::ranges::min_element(open_, {}, [](const auto& entry) {
        return std::pair(entry.second.answering, entry.second.since);
    });
    log_.info(
        "connection closed to make room for another",
        {{"peer", longest->second.stream->peer().address}, {"open", open_.size()}}
    );
    longest->second.stream->close();
    open_.erase(longest);
}

void AdminServer::note(const runtime::Stream& stream, bool answering) {
    const auto found = open_.find(&stream);
    if (found == open_.end()) return;
    found->second.since = world_.now();
    found->second.answering = answering;
}

runtime::Task<void> AdminServer::serve(std::shared_ptr<runtime::Stream> stream) {
    HttpRequestParser parser(
        changes_.empty() ? HttpRequestParser::Posts::kRefused : HttpRequestParser::Posts::kTaken
    );
    const Status met =
        co_await world_.network().handshake(*stream, world_.now() + options_.head_timeout);
    bool keep_alive = met.has_value();
    while (keep_alive && !tasks_.stopping()) {
        Exchange exchange;
        const Status read = co_await read_request(stream, &parser, &exchange);
        if (!read) break;
        note(*stream, true);
        keep_alive = exchange.request.keep_alive;
        if (!exchange.is_answered) {
            std::optional<HttpResponse> refusal;
            if (guard_) refusal = guard_(exchange.request, stream->peer());
            if (!refusal && co_await feed_to(stream, exchange.request)) break;
            exchange.response = refusal ? *std::move(refusal) : co_await respond(exchange.request);
        }
        std::ranges::copy(options_.headers, std::back_inserter(exchange.response.more));
        const std::string text = format_http_response(exchange.response, exchange.request);
        const Status written = co_await stream->write(
            BufferSlice::copy_of(text), world_.now() + options_.write_timeout
        );
        if (!written) break;
        note(*stream, false);
    }
    stream->close();
    open_.erase(stream.get());
}

// Fills `exchange` with the next request, or the refusal of what is none. An error: nothing more to
// serve.
runtime::Task<Status> AdminServer::read_request(
    std::shared_ptr<runtime::Stream> stream, HttpRequestParser* parser, Exchange* exchange
) {
    MutableBuffer block(4096);
    const Instant idle_until = world_.now() + options_.idle_timeout;
    Instant head_until =
        parser->has_bytes() ? world_.now() + options_.head_timeout : Instant::never();
    while (true) {
        switch (parser->next(exchange->request, exchange->response)) {
            case HttpRequestParser::Outcome::kRequest:
                co_return Status{};
            case HttpRequestParser::Outcome::kBad:
                exchange->request.keep_alive = false;
                exchange->is_answered = true;
                co_return Status{};
            case HttpRequestParser::Outcome::kNeedMore:
                break;
        }
        SEALANE_CO_TRY(
            const std::size_t count,
            co_await stream->read_some(block.view(), std::min(idle_until, head_until))
        );
        if (head_until == Instant::never()) head_until = world_.now() + options_.head_timeout;
        parser->append(as_text(block.view()).substr(0, count));
    }
}

}  // namespace sealane::telemetry
