#include "tests/simulation/scenario/programs.hpp"

#include "common/telemetry/admin_server.hpp"
#include "mirror/app/mirror.hpp"

namespace sealane::simulation {
namespace {

using runtime::Task;

template <class Server, class Config>
class ServerProgram : public Program {
 public:
    ServerProgram(SimWorld& world, Config config)
        : world_(world), server_(world, std::move(config)), stop_(world.waits()) {}
    Task<Status> run() override {
        const Status status = co_await server_.start();
        if (!status) co_return status;
        // Until the scenario kills it.
        while (!stopping_) (void)co_await stop_.wait_until(Instant::never());
        co_await server_.stop();
        co_return Status{};
    }
    [[nodiscard]] Server& server() { return server_; }
    [[nodiscard]] const Server& server() const { return server_; }
    void ask_to_stop() override {
        stopping_ = true;
        stop_.notify_all();
    }

 private:
    SimWorld& world_;
    Server server_;
    runtime::Event stop_;
    bool stopping_ = false;
};

// Also serves the pages that `link status` and `link failover` read.
class MirrorProgram final : public ServerProgram<mirror::Mirror, mirror::MirrorConfig> {
 public:
    MirrorProgram(SimWorld& world, const mirror::MirrorConfig& config)
        : ServerProgram(world, config) {
        if (!config.admin_address) return;
        pages_.emplace(world, metrics_, telemetry::AdminOptions{.address = *config.admin_address});
        pages_->handle("/status", [this](const telemetry::HttpRequest&) {
            return telemetry::json_response(mirror::status_json(server().status()));
        });
        pages_->handle("/links", [this](const telemetry::HttpRequest&) {
            return telemetry::json_response(mirror::links_json(server().status().links));
        });
    }
    Task<Status> run() override {
        if (pages_) SEALANE_CO_CHECK(co_await pages_->start());
        const Status status = co_await ServerProgram::run();
        if (pages_) co_await pages_->stop();
        co_return status;
    }
    std::string describe() const override { return mirror::links_json(server().status().links); }

 private:
    telemetry::MetricRegistry metrics_;
    std::optional<telemetry::AdminServer> pages_;
};

}  // namespace

SimProcess::Factory broker_program(broker::BrokerConfig config) {
    return [config](SimWorld& world) {
        return std::make_unique<ServerProgram<broker::Broker, broker::BrokerConfig>>(world, config);
    };
}

broker::Broker* broker_of(SimProcess& process) {
    using BrokerProgram = ServerProgram<broker::Broker, broker::BrokerConfig>;
    auto* program = dynamic_cast<BrokerProgram*>(process.program());
    return program == nullptr ? nullptr : &program->server();
}

SimProcess::Factory mirror_program(mirror::MirrorConfig config) {
    return [config](SimWorld& world) { return std::make_unique<MirrorProgram>(world, config); };
}

}  // namespace sealane::simulation
