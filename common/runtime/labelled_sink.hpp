#pragma once
// LabelledSink: adds one label to the counters and gauges of a source that sets none itself.

#include "common/runtime/metrics.hpp"

namespace sealane::runtime {

class LabelledSink final : public MetricSink {
 public:
    LabelledSink(MetricSink& sink, std::string_view label, std::string value)
        : sink_(sink), label_(label), value_(std::move(value)) {}
    void counter(std::string_view name, std::string_view help, double value, MetricLabels /*none*/)
        override {
        sink_.counter(name, help, value, {{label_, value_}});
    }
    void gauge(std::string_view name, std::string_view help, double value, MetricLabels /*none*/)
        override {
        sink_.gauge(name, help, value, {{label_, value_}});
    }

 private:
    MetricSink& sink_;
    std::string_view label_;
    std::string value_;
};

}  // namespace sealane::runtime
