#include "topology/console/console_guard.hpp"

#include <gtest/gtest.h>

namespace sealane::topology {
namespace {

using telemetry::HttpHeader;
using telemetry::HttpRequest;

HttpRequest asked(std::string method, std::string path, std::vector<HttpHeader> headers = {}) {
    HttpRequest request;
    request.method = std::move(method);
    request.path = std::move(path);
    request.host = "127.0.0.1:9600";
    request.headers = std::move(headers);
    return request;
}

bool lets_through(const HttpRequest& request) {
    const ConsoleGuard guard{"secret", std::nullopt};
    return !guard.refuse(request, {.address = "127.0.0.1:5000"});
}

TEST(ConsoleGuard, AnybodyHereSeesHowThingsStand) {
    EXPECT_TRUE(lets_through(asked("GET", "/v1/state")));
    EXPECT_FALSE(lets_through(asked("GET", "/v1/records"))) << "records are not for everybody";
    EXPECT_TRUE(lets_through(asked("GET", "/v1/records", {{"x-sealane-key", "secret"}})));
    EXPECT_FALSE(lets_through(asked("POST", "/v1/pause", {{"x-sealane-key", "guess"}})));
    EXPECT_TRUE(lets_through(asked("POST", "/v1/pause", {{"x-sealane-key", "secret"}})));
}

TEST(ConsoleGuard, OtherPagesOfTheSameBrowserGetNothing) {
    const HttpHeader key{"X-Sealane-Key", "secret"};
    EXPECT_FALSE(lets_through(asked("POST", "/v1/pause", {key, {"Origin", "http://evil.example"}}))
    );
    EXPECT_FALSE(lets_through(asked("POST", "/v1/pause", {key, {"Origin", "http://127.0.0.1:80"}}))
    );
    EXPECT_TRUE(lets_through(asked("POST", "/v1/pause", {key, {"Origin", "http://127.0.0.1:9600"}}))
    );
    EXPECT_FALSE(lets_through(asked("GET", "/v1/state", {{"Sec-Fetch-Site", "cross-site"}})));
    EXPECT_TRUE(lets_through(
        asked("GET", "/", {{"Sec-Fetch-Site", "cross-site"}, {"Sec-Fetch-Mode", "navigate"}})
    )) << "a link may lead here";
    HttpRequest lookalike = asked("GET", "/v1/state");
    lookalike.host = "127.0.0.1.evil.example:9600";
    EXPECT_FALSE(lets_through(lookalike));
    HttpRequest renamed = asked("GET", "/v1/state");
    renamed.host = "evil.example:9600";
    EXPECT_FALSE(lets_through(renamed)) << "a name that was made to lead here";
}

TEST(ConsoleGuard, BeyondThisMachineOnlyOperatorsAreLetIn) {
    const ConsoleGuard guard{"secret", std::set<std::string>{"User:CN=operator,O=korea"}};
    HttpRequest request = asked("GET", "/v1/state");
    request.host = "ops1:9600";
    EXPECT_TRUE(guard.refuse(request, {.address = "10.0.0.9:5000"}));
    EXPECT_TRUE(guard.refuse(request, {.address = "", .principal = "User:CN=client,O=korea"}));
    EXPECT_FALSE(guard.refuse(request, {.address = "", .principal = "User:CN=operator,O=korea"}));
}

}  // namespace
}  // namespace sealane::topology
