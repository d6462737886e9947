#include "tests/simulation/deployments/schema_registry.hpp"

#include "common/base/text.hpp"
#include "common/base/words.hpp"
#include "tests/simulation/deployments/layout.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>

namespace sealane::simulation::deployments {

std::int32_t SchemaRegistry::add(const std::string& subject, const std::string& schema) {
    const auto index = std::ranges::find(schemas_, schema) - schemas_.begin();
    if (index == std::ssize(schemas_)) schemas_.push_back(schema);
    const auto id = static_cast<std::int32_t>(index + 1);
    if (!find(subject, id)) subjects_[subject].push_back(id);
    return id;
}

std::optional<std::string> SchemaRegistry::find(const std::string& subject, std::int32_t id) const {
    if (!subjects_.contains(subject) || std::ranges::count(subjects_.at(subject), id) == 0)
        return std::nullopt;
    return schemas_.at(static_cast<std::size_t>(id) - 1);
}

boost::json::value SchemaRegistry::version_of(const std::string& subject, std::size_t index) const {
    const std::int32_t id = subjects_.at(subject).at(index);
    return boost::json::object{
        {"subject", subject}, {"version", index + 1}, {"id", id}, {"schema", *find(subject, id)}
    };
}

boost::json::value SchemaRegistry::get(const Path& path) const {
    boost::json::array list;
    if (path.size() >= 3 && path[0] == "schemas") {
        for (const auto& [subject, ids] : subjects_)
            for (std::size_t i = 0; i < ids.size(); ++i)
                if (std::to_string(ids[i]) == path[2]) list.push_back(version_of(subject, i));
        if (list.empty()) return nullptr;
        if (path.size() == 3) return boost::json::object{{"schema", list.front().at("schema")}};
        return list;
    }
    if (path == Path{"subjects"}) {
        for (const auto& [subject, ids] : subjects_) list.emplace_back(subject);
        return list;
    }
    if (path.size() < 3 || path[0] != "subjects" || !subjects_.contains(path[1])) return nullptr;
    const std::size_t count = subjects_.at(path[1]).size();
    for (std::size_t version = 1; version <= count; ++version) {
        if (path.back() == std::to_string(version) || (path.back() == "latest" && version == count))
            return version_of(path[1], version - 1);
        list.emplace_back(version);
    }
    if (path.size() == 3) return list;
    return nullptr;
}

boost::json::value SchemaRegistry::post(const Path& path, const std::string& schema) {
    if (path.size() < 2 || path[0] != "subjects") return nullptr;
    if (path.size() == 3) return boost::json::object{{"id", add(path[1], schema)}};
    for (std::size_t i = 0; subjects_.contains(path[1]) && i < subjects_.at(path[1]).size(); ++i)
        if (find(path[1], subjects_.at(path[1])[i]) == schema) return version_of(path[1], i);
    return nullptr;
}

std::string SchemaRegistry::respond(const std::string& head, const std::string& body) {
    const std::size_t slash = head.find('/');
    const Path path =
        words_of(head.substr(slash + 1, head.find_first_of("? ", slash) - slash - 1), '/');
    const boost::json::value found =
        head.starts_with("POST ")
            ? post(path, std::string(boost::json::parse(body).at("schema").as_string()))
            : get(path);
    const std::string text = found.is_null() ? R"({"error_code": 40401, "message": "not found"})"
                                             : boost::json::serialize(found);
    const char* const status = found.is_null() ? "404 Not Found" : "200 OK";
    return concat("HTTP/1.1 ", status, "\r\ncontent-length: ", text.size(), "\r\n\r\n", text);
}

runtime::Task<Status> SchemaRegistry::exchange(runtime::Stream& stream, Instant deadline) {
    constexpr std::string_view kLength = "content-length: ";
    MutableBuffer block(4096);
    for (std::string bytes;;) {
        SEALANE_CO_TRY(const std::size_t read, co_await stream.read_some(block.view(), deadline));
        bytes += as_text(block.view().first(read));
        const std::size_t end = bytes.find("\r\n\r\n");
        if (end == std::string::npos) continue;
        const std::string head = bytes.substr(0, end);
        const std::string body = bytes.substr(end + 4);
        if (const std::size_t at = head.find(kLength);
            at != std::string::npos && body.size() < std::stoul(head.substr(at + kLength.size())))
            continue;
        co_return co_await stream.write(BufferSlice::copy_of(respond(head, body)), deadline);
    }
}

runtime::Task<void> SchemaRegistry::serve(SimWorld& world) {
    runtime::Endpoint address;
    address.host = world.host();
    address.port = kRegistryPort;
    const auto listener = (co_await world.network().listen(address, std::nullopt)).value();
    // The client reports an exchange that has failed.
    while (const auto stream = co_await listener->accept())
        (void)co_await exchange(**stream, world.now() + 1s);
}

}  // namespace sealane::simulation::deployments
