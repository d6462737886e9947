#pragma once
// A prompt can wait while the clusters or other operators act, so a typed yes applies to a plan
// only if a new plan decides the same.

#include "topology/cli/output.hpp"
#include "topology/cli/question.hpp"

namespace sealane::topology {

// Like confirm(). After a typed yes, `plan` is the result of `plan_again`.
template <class Plan>
[[nodiscard]] runtime::Task<std::optional<ExitCode>> confirm_plan(
    CommandContext context,
    std::string question,
    Plan& plan,
    std::function<runtime::Task<Result<Plan>>()> plan_again,
    bool (*decides_the_same)(const Plan& confirmed, const Plan& now)
) {
    if (context.invocation.enabled("yes")) co_return std::nullopt;
    if (const auto end = co_await confirm(context, std::move(question))) co_return end;
    Result<Plan> now = co_await plan_again();
    if (now && decides_the_same(plan, *now)) {
        plan = *std::move(now);
        co_return std::nullopt;
    }
    co_return refused(
        {ErrorCode::kInvalidRequest,
         "nothing was done, because the plan has changed while the question waited" +
             (now ? ". To see the new plan, rerun: " + context.invocation.command_line()
                  : ": " + now.error().detail())}
    );
}

}  // namespace sealane::topology
