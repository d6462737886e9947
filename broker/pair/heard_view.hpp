#pragma once
// HeardView: the last view that has come from one other cluster of a pair.

#include "broker/pair/pair_view.hpp"

namespace sealane::broker {

class HeardView {
 public:
    explicit HeardView(ViewFrom from) : from_(from) {}

    explicit operator bool() const { return view_.has_value(); }
    [[nodiscard]] const kafka::PairView& operator*() const { return *view_; }
    [[nodiscard]] const kafka::PairView* operator->() const { return &*view_; }
    [[nodiscard]] Duration age(Instant now) const { return now - arrived_; }

    // The view counts as current again if the response has no error and does not ask for it.
    [[nodiscard]] kafka::UpdatePairResponse update(
        const kafka::UpdatePairRequest& request, const PairConfig& pair, BrokerId self, Instant now
    ) {
        kafka::UpdatePairResponse response;
        if (request.view) {
            auto view = read_pair_view(*request.view, pair, self, from_);
            if (!view) {
                response.error_code = view.error().code();
                response.error_message = view.error().detail();
                return response;
            }
            view_ = *std::move(view);
            stamp_ = request.stamp;
        }
        response.needs_view = !view_ || stamp_ != request.stamp;
        if (!response.needs_view) arrived_ = now;
        return response;
    }

 private:
    ViewFrom from_;
    std::optional<kafka::PairView> view_;
    std::int64_t stamp_ = 0;
    Instant arrived_;
};

}  // namespace sealane::broker
