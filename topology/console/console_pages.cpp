#include "topology/console/console_pages.hpp"

#include "topology/console/clients_answer.hpp"
#include "topology/console/groups_answer.hpp"
#include "topology/console/link_answer.hpp"
#include "topology/console/manual_files.hpp"
#include "topology/console/page_files.hpp"
#include "topology/console/topic_answer.hpp"

#include <boost/json/serialize.hpp>

namespace sealane::topology {
namespace {

namespace json = boost::json;
using runtime::Task;
using telemetry::HttpRequest;
using telemetry::HttpResponse;

HttpResponse document(const json::object& object, int status = 200) {
    return telemetry::json_response(json::serialize(object), status);
}

int status_of(ErrorCode code) {
    switch (code) {
        case ErrorCode::kNotFound:
        case ErrorCode::kUnknownTopicOrPartition:
        case ErrorCode::kGroupIdNotFound:
            return 404;
        case ErrorCode::kBadConfig:
        case ErrorCode::kInvalidRequest:
            return 400;
        default:
            return 503;
    }
}

HttpResponse answer_of(const Result<json::object>& result) {
    if (result) return document(*result);
    const Error& error = result.error();
    // Words about what was asked need no code.
    const bool is_plain = status_of(error.code()) == 400 || error.code() == ErrorCode::kNotFound;
    const json::object words{{"error", is_plain ? error.detail() : error.to_string()}};
    return document(words, status_of(error.code()));
}

using Ask = std::function<Task<Result<json::object>>(HttpRequest)>;

Task<HttpResponse> answer_late(Ask ask, HttpRequest request) {
    co_return answer_of(co_await ask(std::move(request)));
}

telemetry::AdminServer::LateHandler late(Ask ask) {
    return [ask = std::move(ask)](HttpRequest request) {
        return answer_late(ask, std::move(request));
    };
}

// Every page has the same HTML, whose script fetches and renders the Markdown.
void serve_manual(telemetry::AdminServer& server) {
    const PageFile html =
        *std::ranges::find(kPageFiles, std::string_view("/manual.html"), &PageFile::path);
    for (const ManualFile& file : manual_files())
        server.handle(file.path, [html, file](const HttpRequest& request) {
            if (request.parameter("raw").empty()) return HttpResponse{200, html.type, html.text};
            return HttpResponse{200, "text/plain; charset=utf-8", file.markdown};
        });
}

}  // namespace

ConsolePages::ConsolePages(ConsoleContext context, const Topology& topology)
    : state_(std::move(context), topology),
      figures_(state_),
      changes_(state_),
      records_(state_),
      pairs_(state_),
      drills_(state_),
      timeline_(state_),
      differences_(state_) {}

void ConsolePages::start() {
    state_.start();
    pairs_.start();
    drills_.start();
    timeline_.start();
    differences_.start();
}

void ConsolePages::note_mistake(const Error& mistake) {
    state_.set("mistake", json::string(mistake.to_string()));
}

void ConsolePages::serve_on(telemetry::AdminServer& server) {
    for (const PageFile& file : kPageFiles)
        server.handle(file.path, [&file](const HttpRequest&) {
            return HttpResponse{200, file.type, file.text};
        });
    serve_manual(server);
    server.handle("/v1/state", [this](const HttpRequest&) { return document(state_.json()); });
    server.handle("/v1/history", [this](const HttpRequest&) {
        return document(history_json(state_));
    });
    server.handle("/v1/drill", [this](const HttpRequest& request) {
        return answer_of(drills_.answer(request.parameter("name")));
    });
    server.handle_feed("/v1/events", [this](telemetry::EventStream& page) {
        return state_.tell(page);
    });
    const auto asks = [this](auto answer) {
        return late([this, answer](HttpRequest request) {
            return answer(state_, std::move(request));
        });
    };
    server.handle_late("/v1/link", asks(answer_link));
    server.handle_late("/v1/link/groups", asks(answer_link_groups));
    server.handle_late("/v1/groups", asks(answer_groups));
    server.handle_late("/v1/group", asks(answer_group));
    server.handle_late("/v1/clients", asks(answer_clients));
    server.handle_late("/v1/topic", asks(answer_topic));
    server.handle_late("/v1/topic/origins", asks(answer_topic_origins));
    server.handle_late("/v1/records", late([this](HttpRequest request) {
                           return records_.answer(std::move(request));
                       }));
    server.handle_late(
        "/v1/cluster", late([this](const HttpRequest& request) {
            return figures_.answer(request.parameter("name"), request.parameter("match"));
        })
    );
    const auto changes = [this](auto change) {
        return late([this, change](HttpRequest request) {
            return (changes_.*change)(std::move(request));
        });
    };
    server.handle_change("/v1/pause", changes(&ConsoleChanges::pause));
    server.handle_change("/v1/resume", changes(&ConsoleChanges::resume));
    server.handle_change("/v1/rehearse", changes(&ConsoleChanges::rehearse));
}

}  // namespace sealane::topology
