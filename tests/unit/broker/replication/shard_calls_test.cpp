// What the compiler refuses to pass between shards.

#include "broker/replication/shard_calls.hpp"

#include <map>
#include <optional>
#include <span>
#include <string>

namespace sealane::broker {
namespace {

template <class Work>
concept RunsOnOwner = requires(int& here, Work work, std::string value) {
    on_owner(here, "t", PartitionId(0), work, value);
};

static_assert(RunsOnOwner<runtime::Task<Status> (*)(int&, std::string)>);
static_assert(!RunsOnOwner<runtime::Task<Status> (*)(int&, const std::string&)>);
static_assert(!RunsOnOwner<runtime::Task<Status> (*)(int&, std::string_view)>);
static_assert(!RunsOnOwner<
              runtime::Task<Result<std::shared_ptr<Partition>>> (*)(int&, std::string)>);
static_assert(!RunsOnOwner<std::function<runtime::Task<Status>(int&, std::string)>>);

static_assert(Sendable<std::map<TopicPartition, std::shared_ptr<const std::string>>>);
static_assert(!Sendable<std::shared_ptr<std::string>>);
static_assert(!Sendable<std::shared_ptr<const Partition>>);
static_assert(!Sendable<std::vector<std::optional<int*>>>);
static_assert(!Sendable<std::span<int>>);

}  // namespace
}  // namespace sealane::broker
