#pragma once
// ExpectedMark fails its test unless the code passes SEALANE_MARK(name) while the object exists.

#include "common/base/coverage_marks.hpp"

#include <gtest/gtest.h>

#include <functional>
#include <vector>

namespace sealane::simulation {

class ExpectedMark {
 public:
    // `on_pass` runs inside the marked code, so it must not stop a process.
    explicit ExpectedMark(
        std::string_view name, std::function<void()> on_pass = [] {}
    )
        : name_(name), on_pass_(std::move(on_pass)) {
        expected_.push_back(this);
        mark_observer = &observe;
    }
    ExpectedMark(const ExpectedMark&) = delete;
    ExpectedMark& operator=(const ExpectedMark&) = delete;
    ~ExpectedMark() {
        std::erase(expected_, this);
        if (!was_passed_)
            ADD_FAILURE() << "The run missed the mark " << name_
                          << ", so the plan no longer creates its situation.";
    }

    [[nodiscard]] bool was_passed() const { return was_passed_; }

 private:
    static void observe(std::string_view name) {
        for (ExpectedMark* mark : expected_) {
            if (mark->name_ != name) continue;
            mark->was_passed_ = true;
            mark->on_pass_();
        }
    }

    static inline std::vector<ExpectedMark*> expected_;
    std::string_view name_;
    std::function<void()> on_pass_;
    bool was_passed_ = false;
};

}  // namespace sealane::simulation
