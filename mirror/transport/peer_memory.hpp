#pragma once
// The limits on the memory that the other side of a link can make a mirror spend. They count
// decoded bytes, because an empty string takes 1 byte on the line and 32 bytes in memory. A core.

#include "common/base/result.hpp"
#include "common/kafka/codec/member_types.hpp"

#include <map>
#include <string>
#include <string_view>

namespace sealane::mirror {

// For the arrays of one decoded frame, and for the runs that one Data frame is split into.
inline constexpr std::size_t kMostFrameMemory = std::size_t{512} << 20U;
// For each kind of thing that a session keeps, such as groups or assignments.
inline constexpr std::size_t kMostKeptBytes = std::size_t{2} << 30U;

// Calls `visit` with a value of a message, and with every value inside it.
template <class Visit>
struct ValueWalker {
    Visit visit;

    void field(const char* /*name*/, auto& member, auto... /*attributes*/) { walk(member); }
    template <class T>
    void walk(T& value) {
        using Plain = std::remove_const_t<T>;
        visit(value);
        if constexpr (kafka::kIsOptional<Plain>) {
            if (value) walk(*value);
        } else if constexpr (kafka::kIsVector<Plain>) {
            for (auto& element : value) walk(element);
        } else if constexpr (kafka::Struct<Plain>) {
            Plain::fields(*this, value);
        }
    }
};

// The bytes that a copy of a message, or of a part of one, takes in memory.
template <class T>
[[nodiscard]] std::size_t memory_of(const T& whole) {
    std::size_t bytes = sizeof(T);
    ValueWalker{[&bytes]<class Value>(const Value& value) {
        if constexpr (kafka::kIsVector<Value>) {
            bytes += value.size() * sizeof(typename Value::value_type);
        } else if constexpr (requires { value.size(); } && !std::same_as<Value, Uuid>) {
            bytes += value.size();
        }
    }}.walk(whole);
    return bytes;
}

// kMalformed if `bytes` exceeds `limit`. `what` is a plural, such as "groups".
[[nodiscard]] inline Status check_peer_memory(
    std::string_view what, std::size_t bytes, std::size_t limit
) {
    if (bytes <= limit) return {};
    return fail(
        ErrorCode::kMalformed,
        "the " + std::string(what) + " that the other mirror has sent need more than " +
            std::to_string(limit >> 20U) + " MiB of memory; check that mirror, or split the link"
    );
}

// Counts the memory of what is kept under keys that the other side chooses.
template <class Key>
class MemoryBudget {
 public:
    // `what` is a literal, as for check_peer_memory().
    explicit MemoryBudget(std::string_view what, std::size_t limit = kMostKeptBytes)
        : what_(what), limit_(limit) {}

    // Replaces the key's earlier charge. Call it before keeping anything: a failure changes
    // nothing.
    [[nodiscard]] Status charge(const Key& key, std::size_t bytes) {
        bytes += kEntryBytes;
        const auto known = charges_.find(key);
        const std::size_t total = total_ - (known == charges_.end() ? 0 : known->second) + bytes;
        SEALANE_CHECK(check_peer_memory(what_, total, limit_));
        total_ = total;
        charges_.insert_or_assign(known, key, bytes);
        return {};
    }
    void release(const Key& key) {
        if (const auto known = charges_.extract(key)) total_ -= known.mapped();
    }
    void clear() {
        charges_.clear();
        total_ = 0;
    }

 private:
    static constexpr std::size_t kEntryBytes = 192;  // the map nodes, here and at the caller

    std::string_view what_;
    std::size_t limit_;
    std::map<Key, std::size_t> charges_;
    std::size_t total_ = 0;
};

}  // namespace sealane::mirror
