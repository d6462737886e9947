#pragma once
// on_owner and on_every_shard: the calls that take work to the partitions. One shard owns all
// partitions, so both run the work inline, and suspend only where the work does.
//
// The work is a plain function, so it captures nothing. Its first parameter is the services of the
// shard that it runs on. Its other parameters and its result are values. The caller must assume
// that anything, including the metadata image, can change during a call.

#include "common/base/ids.hpp"
#include "common/runtime/task.hpp"

#include <functional>
#include <memory>
#include <ranges>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

namespace sealane::broker {

class Partition;

// Whether a type may pass between shards. This examines the elements of containers, but it cannot
// examine the members of a struct.
template <class T>
struct IsSendable
    : std::bool_constant<
          std::is_object_v<T> && !std::is_pointer_v<T> && !std::ranges::enable_borrowed_range<T>> {
};
template <class T>
struct IsSendable<const T> : IsSendable<T> {};
template <template <class...> class Container, class... Elements>
struct IsSendable<Container<Elements...>> : std::conjunction<IsSendable<Elements>...> {};
template <class T>
struct IsSendable<std::shared_ptr<T>> : std::conjunction<std::is_const<T>, IsSendable<T>> {};
template <class T>
struct IsSendable<std::reference_wrapper<T>> : std::false_type {};
template <>
struct IsSendable<std::string_view> : std::false_type {};
template <>
struct IsSendable<Partition> : std::false_type {};
template <>
struct IsSendable<void> : std::true_type {};

template <class T>
concept Sendable = IsSendable<T>::value;

// Runs `work` on the shard that owns the partition, whether or not this broker has a replica of it.
// `topic` may refer to one of the values, even to one that is moved.
template <class Local, Sendable Outcome, Sendable... Parameters, class... Values>
[[nodiscard]] runtime::Task<Outcome> on_owner(
    Local& here,
    std::string_view /*topic*/,
    PartitionId /*partition*/,
    runtime::Task<Outcome> (*work)(Local&, Parameters...),
    Values&&... values
) {
    return work(here, std::forward<Values>(values)...);
}

// Runs `work` on every shard, and returns the outcomes in the order of the shards.
template <class Local, Sendable Outcome, Sendable... Parameters>
[[nodiscard]] runtime::Task<std::vector<Outcome>> on_every_shard(
    Local& here,
    runtime::Task<Outcome> (*work)(Local&, Parameters...),
    std::type_identity_t<Parameters>... values
) {
    Outcome outcome = co_await work(here, std::move(values)...);
    std::vector<Outcome> outcomes;
    outcomes.push_back(std::move(outcome));
    co_return outcomes;
}

}  // namespace sealane::broker
