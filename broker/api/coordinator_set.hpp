#pragma once
// CoordinatorSet: a broker's coordinators of one kind, the cluster's own and one for each pair.
//
// A pair listener reaches its pair's coordinator and no other. An ordinary listener reaches the
// cluster's own, and a pair's under qualified names ("pair:orders:billing"), so that operators and
// mirrors need neither the pair's addresses nor an identity of its applications.

#include "broker/api/services.hpp"
#include "common/config/pair_logs.hpp"
#include "common/runtime/labelled_sink.hpp"

#include <memory>
#include <string>
#include <vector>

namespace sealane::broker {

// `One` has the members `pair`, which is null in the cluster's own, and `coordinator`.
template <class One>
class CoordinatorSet final : public runtime::MetricSource {
 public:
    using Ptr = std::shared_ptr<One>;

    explicit CoordinatorSet(Services& services) : all_{std::make_shared<One>(services, nullptr)} {
        for (const ListenerConfig& listener : services.file_config.listeners)
            if (listener.pair) all_.push_back(std::make_shared<One>(services, &*listener.pair));
    }

    [[nodiscard]] const std::vector<Ptr>& all() const { return all_; }
    [[nodiscard]] const Ptr& own() const { return all_.front(); }
    // Returns null if this broker has no listener of that pair.
    [[nodiscard]] Ptr of_pair(std::string_view name) const {
        for (const Ptr& one : all_)
            if (one->pair != nullptr && one->pair->name == name) return one;
        return nullptr;
    }
    [[nodiscard]] Ptr of_listener(const RequestContext& context) const {
        return context.pair == nullptr ? own() : of_pair(context.pair->name);
    }
    // Returns the coordinator of a group or transactional id, and changes `name` to the one that
    // the coordinator knows.
    [[nodiscard]] Ptr route(const RequestContext& context, std::string& name) const {
        const auto key = context.pair == nullptr ? config::PairKey::parse(name) : std::nullopt;
        Ptr named = key ? of_pair(key->pair) : nullptr;
        if (named == nullptr) return of_listener(context);
        name = std::string(key->key);
        return named;
    }
    // The reverse of route() on an ordinary listener.
    [[nodiscard]] static std::string qualified(const One& one, const std::string& name) {
        return one.pair == nullptr ? name : config::PairKey{one.pair->name, name}.qualified();
    }

    void collect(runtime::MetricSink& sink) const override {
        for (const Ptr& one : all_) {
            if (one->pair == nullptr) {
                one->coordinator.collect(sink);
            } else {
                runtime::LabelledSink labelled(sink, "pair", one->pair->name);
                one->coordinator.collect(labelled);
            }
        }
    }

 private:
    std::vector<Ptr> all_;
};

}  // namespace sealane::broker
