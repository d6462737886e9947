#pragma once
// Saturation: decides from one sample a second whether a resource is overloaded for more than a
// moment. The state is set when 45 of the last 60 samples were overloaded, and cleared below 30.

#include <bitset>
#include <cstddef>

namespace sealane::broker {

class Saturation {
 public:
    void observe(bool is_overloaded) {
        samples_ <<= 1U;
        samples_[0] = is_overloaded;
        is_set_ = samples_.count() >= (is_set_ ? kSamplesToStay : kSamplesToSet);
    }
    [[nodiscard]] bool is_set() const { return is_set_; }

 private:
    static constexpr std::size_t kSamples = 60;
    static constexpr std::size_t kSamplesToSet = 45;
    static constexpr std::size_t kSamplesToStay = 30;

    std::bitset<kSamples> samples_;
    bool is_set_ = false;
};

}  // namespace sealane::broker
