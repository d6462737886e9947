#pragma once
// PairListeners: the pairs of one broker, each with the registry of its listener. Without a pair
// listener it registers nothing and runs nothing.

#include "broker/api/pair_admission.hpp"
#include "broker/api/registry.hpp"
#include "common/runtime/metrics.hpp"

#include <map>
#include <memory>
#include <string>

namespace sealane::kafka {
struct DescribePairRequest;
struct DescribePairResponse;
}  // namespace sealane::kafka

namespace sealane::broker {

class Pair;

class PairListeners final : public runtime::MetricSource {
 public:
    explicit PairListeners(Services& services);
    ~PairListeners() override;

    // Call it when `ordinary` has the APIs of clients. It gains DescribePair and UpdatePair.
    void register_apis(ApiRegistry& ordinary);
    // Sets it in `ordinary` too.
    void set_detour(ApiRegistry& ordinary, ApiRegistry::Detour detour);
    void set_observer(const ApiRegistry::Observer& observer);
    void set_library_lookup(const std::function<std::string(std::uint64_t connection)>& lookup);
    [[nodiscard]] const ApiRegistry& registry_of(const std::string& pair) const;
    [[nodiscard]] PairAdmission admission_of(const std::string& pair) const;

    void collect(runtime::MetricSink& sink) const override;

 private:
    struct Listener {
        std::unique_ptr<Pair> pair;
        ApiRegistry registry;
    };
    template <class Request, class Method>
    void add_private_api(ApiRegistry& ordinary, Method method);
    // Returns nothing for a request that only asks for the pair's state.
    [[nodiscard]] std::optional<ReplyOf<AnyMessage>> serve_changes(
        const kafka::DescribePairRequest& request
    );
    [[nodiscard]] kafka::DescribePairResponse offset_topics(
        const kafka::DescribePairRequest& request
    );

    Services& services_;
    std::map<std::string, Listener> listeners_;  // by pair
};

}  // namespace sealane::broker
