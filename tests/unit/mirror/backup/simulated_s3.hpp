#pragma once
// A versioned S3 bucket behind HTTP in the simulated network, with the faults of real ones. It
// checks no signatures: tests/interop/backup has real servers for that.

#include "common/base/text.hpp"
#include "common/base/words.hpp"
#include "common/runtime/task_group.hpp"
#include "tests/simulation/scenario/sim_process.hpp"

#include <map>
#include <optional>
#include <ranges>
#include <set>
#include <string>
#include <vector>

namespace sealane::mirror::testing {

// It outlives crashes of its server.
struct Bucket {
    // The versions of each key, the oldest first. An empty one is a delete marker.
    using Version = std::optional<std::string>;
    std::map<std::string, std::map<int, Version>> objects;
    int versions = 0;
    int requests = 0;
    // One request in so many is throttled, loses its response, or is written after a timeout.
    std::uint64_t faulty_one_in = 0;
    int unanswered = 0;    // the next so many requests get no response
    int cut_listings = 0;  // the next so many lack their end
    bool ignores_conditions = false;
    bool refuses_versions = false;
    std::optional<std::pair<int, std::string>> refusal;  // the status and code of every response
    std::string refused_prefix;                          // limits that to these keys
    bool hides_packs = false;          // they can be written and listed, but not read
    std::set<std::string> forbidden;   // keys
    std::map<std::string, int> reads;  // by key
    std::string lifecycle;             // its rules as XML

    void add(const std::string& key, Version version) {
        objects[key][++versions] = std::move(version);
    }
    [[nodiscard]] const std::string* current(const std::string& key) const {
        const auto found = objects.find(key);
        if (found == objects.end() || found->second.empty()) return nullptr;
        const Version& newest = found->second.rbegin()->second;
        return newest ? &*newest : nullptr;
    }
    [[nodiscard]] std::vector<std::string> keys(std::string_view prefix) const {
        std::vector<std::string> found;
        for (const auto& [key, all] : objects)
            if (key.starts_with(prefix) && !all.empty()) found.push_back(key);
        return found;
    }
};

class SimulatedS3 final : public simulation::Program {
 public:
    SimulatedS3(runtime::World& world, Bucket& bucket)
        : world_(world), bucket_(bucket), tasks_(world) {}

    runtime::Task<Status> run() override {
        SEALANE_CO_TRY(
            const auto listener, co_await world_.network().listen({"s3", 80, ""}, std::nullopt)
        );
        while (true) {
            SEALANE_CO_TRY(std::shared_ptr<runtime::Stream> stream, co_await listener->accept());
            tasks_.spawn([this, stream]() -> runtime::Task<void> {
                while (co_await serve(*stream)) {
                }
                stream->close();
            });
        }
    }

 private:
    struct Request {
        std::string method;
        std::string key;
        std::map<std::string, std::string> fields;  // headers and query parameters
        std::string body;
    };
    using Response = std::pair<int, std::string>;

    static Response error(int status, const std::string& code) {
        return {status, "<Error><Code>" + code + "</Code></Error>"};
    }
    static Request parse_head(const std::string& head) {
        const std::vector<std::string> lines = words_of(head, '\n');
        const std::vector<std::string> first = words_of(lines.front(), ' ');
        const std::vector<std::string> target = words_of(first[1], '?');
        Request request{first[0], target[0].substr(std::string("/bucket/").size()), {}, {}};
        for (std::string pair : words_of(target.size() > 1 ? target[1] : "", '&')) {
            for (std::size_t at = 0; (at = pair.find("%2F")) != std::string::npos;)
                pair.replace(at, 3, "/");
            request.fields[pair.substr(0, pair.find('='))] = pair.substr(pair.find('=') + 1);
        }
        for (const std::string& line : lines | std::views::drop(1))
            request.fields[line.substr(0, line.find(':'))] = line.substr(line.find(':') + 2);
        return request;
    }

    runtime::Task<bool> serve(runtime::Stream& stream) {
        std::string bytes;
        std::optional<Request> request;
        MutableBuffer block(64U << 10U);
        while (!request || bytes.size() < std::stoul("0" + request->fields["content-length"])) {
            const auto read = co_await stream.read_some(block.view(), Instant::never());
            if (!read) co_return false;
            bytes += as_text(block.view().first(*read));
            if (const std::size_t end = bytes.find("\r\n\r\n");
                !request && end != std::string::npos) {
                request = parse_head(bytes.substr(0, end));
                bytes.erase(0, end + 4);
            }
        }
        request->body = std::move(bytes);
        ++bucket_.requests;
        if (bucket_.unanswered > 0) {
            --bucket_.unanswered;
            co_return true;
        }
        enum Fault { kThrottled, kLost, kLate, kNone };
        const bool is_faulty =
            bucket_.faulty_one_in > 0 && world_.rng().below(bucket_.faulty_one_in) == 0;
        const auto fault = is_faulty ? static_cast<Fault>(world_.rng().below(3)) : kNone;
        if (fault == kLate) {
            stream.close();
            co_await world_.sleep(std::chrono::milliseconds(world_.rng().below(3000)));
        }
        const Response response =
            bucket_.refusal && request->key.starts_with(bucket_.refused_prefix)
                ? error(bucket_.refusal->first, bucket_.refusal->second)
            : fault == kThrottled ? error(503, "SlowDown")
                                  : respond(*request);
        if (fault == kLost || fault == kLate) co_return false;
        const std::string text = concat(
            "HTTP/1.1 ",
            response.first,
            " S3\r\nContent-Length: ",
            response.second.size(),
            response.second.contains(">Hidden<") ? "\r\nx-amz-delete-marker: true" : "",
            response.second.starts_with("<") ? "" : "\r\nETag: 1",
            "\r\n\r\n",
            response.second
        );
        co_return (co_await stream.write(BufferSlice::copy_of(text), Instant::never())).has_value();
    }

    Response respond(Request& request) {
        if (request.fields.contains("lifecycle"))
            return {
                200, "<LifecycleConfiguration>" + bucket_.lifecycle + "</LifecycleConfiguration>"
            };
        if (request.fields.contains("object-lock"))
            return error(404, "ObjectLockConfigurationNotFoundError");
        if (bucket_.refuses_versions && request.fields.contains("versions"))
            return error(403, "AccessDenied");
        if (request.fields.contains("list-type")) return list_current(request);
        if (request.key.empty()) return list(request);
        if (bucket_.forbidden.contains(request.key)) return error(403, "AccessDenied");
        if (bucket_.hides_packs && request.method == "GET" && request.key.starts_with("data/"))
            return error(403, "AccessDenied");
        if (request.method == "GET") ++bucket_.reads[request.key];
        const int version = std::stoi("0" + request.fields["versionId"]);
        if (request.method == "DELETE") {
            bucket_.objects[request.key].erase(version);
            return {204, ""};
        }
        const std::string* content = bucket_.current(request.key);
        if (request.method == "PUT") {
            if (content != nullptr && request.fields.contains("if-none-match") &&
                !bucket_.ignores_conditions)
                return error(412, "PreconditionFailed");
            bucket_.add(request.key, request.body);
            return {200, ""};
        }
        if (version != 0) {
            const auto& all = bucket_.objects[request.key];
            content = all.contains(version) ? &*all.at(version) : nullptr;
        }
        if (content == nullptr && version == 0 &&
            std::ranges::count(bucket_.keys(request.key), request.key) > 0)
            return error(404, "Hidden");
        if (content == nullptr) return error(404, "NoSuchKey");
        if (!request.fields.contains("range")) return {200, *content};
        const std::vector<std::string> range = words_of(request.fields["range"].substr(6), '-');
        const std::size_t first = std::stoul(range[0]);
        if (first >= content->size()) return error(416, "InvalidRange");
        return {206, content->substr(first, std::stoul(range[1]) - first + 1)};
    }

    Response list_current(Request& request) {
        std::string xml = "<ListBucketResult>";
        for (const std::string& key : bucket_.keys(request.fields["prefix"]))
            if (const std::string* const content = bucket_.current(key))
                xml += concat(
                    "<Contents><Key>", key, "</Key><Size>", content->size(), "</Size></Contents>"
                );
        return {200, xml + "</ListBucketResult>"};
    }

    // Pages are short, so that every test follows markers.
    Response list(Request& request) {
        std::string xml = "<ListVersionsResult>";
        if (bucket_.cut_listings > 0) {
            --bucket_.cut_listings;
            return {200, xml};
        }
        int listed = 0;
        for (const std::string& key : bucket_.keys(request.fields["prefix"])) {
            if (key <= request.fields["key-marker"]) continue;
            for (const auto& [id, version] : bucket_.objects[key] | std::views::reverse) {
                const std::string tag = version ? "Version" : "DeleteMarker";
                xml += concat(
                    "<",
                    tag,
                    "><Key>",
                    key,
                    "</Key><VersionId>",
                    id,
                    "</VersionId><Size>",
                    version.value_or("").size(),
                    "</Size></",
                    tag,
                    ">"
                );
            }
            if (++listed < 50) continue;
            xml += "<IsTruncated>true</IsTruncated><NextKeyMarker>" + key + "</NextKeyMarker>";
            break;
        }
        return {200, xml + "</ListVersionsResult>"};
    }

    runtime::World& world_;
    Bucket& bucket_;
    runtime::TaskGroup tasks_;
};

}  // namespace sealane::mirror::testing
