#pragma once
// Converts the plain values of a survey to JSON and back. A struct lists its members with
// BOOST_DESCRIBE_STRUCT, or in fields() if it belongs to the Kafka protocol. A member that the JSON
// lacks keeps its default, and an unknown key is ignored.

#include "common/base/buffer.hpp"
#include "common/base/ids.hpp"
#include "common/base/result.hpp"
#include "common/base/time.hpp"
#include "topology/model/text.hpp"

#include <boost/describe/class.hpp>
#include <boost/describe/members.hpp>
#include <boost/json/value.hpp>

#include <map>
#include <ranges>

namespace sealane {
BOOST_DESCRIBE_STRUCT(TopicPartition, (), (topic, partition))
BOOST_DESCRIBE_STRUCT(WallTime, (), (ms))
}  // namespace sealane

namespace sealane::topology {

template <class T>
[[nodiscard]] boost::json::value to_saved(const T& from);
// kMalformed names the path of the first value that has another shape.
template <class T>
[[nodiscard]] Status from_saved(const boost::json::value& from, T& to);

namespace saving {

template <class T>
concept IsResult = std::same_as<typename T::error_type, Error>;
template <class T>
concept IsOptional = std::same_as<T, std::optional<typename T::value_type>>;
template <class T>
concept IsWrapper = std::same_as<T, Text> || requires { typename T::Number; };
template <class T>
concept IsMap = requires { typename T::mapped_type; };
template <class T>
concept IsNameMap = IsMap<T> && std::same_as<typename T::key_type, std::string>;

[[nodiscard]] Status mismatch(std::string_view expected);
[[nodiscard]] boost::json::value error_json(const Error& error);
// Returns nothing unless error_json() has written the value.
[[nodiscard]] std::optional<Error> error_in(const boost::json::value& from);

// Both skip opaque bytes, which may hold credentials.
struct Writer {
    boost::json::object object;

    template <class T>
    void field(std::string_view name, const T& member, auto...) {
        if constexpr (!std::is_convertible_v<T, std::optional<BufferSlice>>)
            put(name, to_saved(member));
    }
    void put(std::string_view name, boost::json::value value);
};

struct Reader {
    const boost::json::object& object;
    Status status = {};

    template <class T>
    void field(std::string_view name, T& member, auto...) {
        if constexpr (!std::is_convertible_v<T, std::optional<BufferSlice>>)
            if (const auto* const value = object.if_contains(name))
                note(name, from_saved(*value, member));
    }
    void note(std::string_view name, const Status& read);
};

template <template <class...> class List, class... Members>
void visit_described(auto& io, auto& value, List<Members...> /*members*/) {
    (io.field(Members::name, value.*Members::pointer), ...);
}

template <class T>
void visit_members(auto& io, T& value) {
    namespace describe = boost::describe;
    using Plain = std::remove_const_t<T>;
    if constexpr (describe::has_describe_members<Plain>::value) {
        visit_described(io, value, describe::describe_members<Plain, describe::mod_public>());
    } else if constexpr (IsNameMap<Plain>) {
        for (auto& [name, member] : value) io.field(name, member);
    } else if constexpr (IsResult<Plain>) {
        if constexpr (!std::is_void_v<typename T::value_type>) io.field("result", *value);
    } else if constexpr (requires { typename T::second_type; }) {
        io.field("key", value.first);
        io.field("value", value.second);
    } else {
        Plain::fields(io, value);
    }
}

template <class T>
Status read_items(const boost::json::value& from, T& to) {
    if (!from.is_array()) return mismatch("a list");
    to = {};
    for (std::size_t i = 0; i < from.get_array().size(); ++i) {
        const boost::json::value& value = from.get_array()[i];
        if constexpr (IsMap<T>) {
            std::pair<typename T::key_type, typename T::mapped_type> item;
            SEALANE_CHECK(from_saved(value, item));
            to.insert(std::move(item));
        } else if constexpr (requires { to.clear(); }) {
            auto item = typename T::value_type();
            SEALANE_CHECK(from_saved(value, item));
            to.insert(to.end(), std::move(item));
        } else {
            if (i == to.size()) return mismatch("a shorter list");
            SEALANE_CHECK(from_saved(value, to[i]));
        }
    }
    return {};
}

template <class T>
Status read_members(const boost::json::value& from, T& to) {
    if (!from.is_object()) return mismatch("an object");
    if constexpr (IsNameMap<T>)
        for (const auto& entry : from.get_object()) to.try_emplace(entry.key());
    if constexpr (IsResult<T>) {
        const std::optional<Error> error = error_in(from);
        to = error ? T(fail(*error)) : T();
        if (error) return {};
    }
    Reader reader{from.get_object()};
    visit_members(reader, to);
    return reader.status;
}

}  // namespace saving

template <class T>
boost::json::value to_saved(const T& from) {
    if constexpr (std::is_integral_v<T> || std::same_as<T, std::string>) {
        return boost::json::value(from);
    } else if constexpr (std::is_enum_v<T>) {
        return to_saved(std::to_underlying(from));
    } else if constexpr (std::same_as<T, Duration>) {
        return to_saved(from.count());
    } else if constexpr (std::same_as<T, Uuid>) {
        return to_saved(from.to_string());
    } else if constexpr (saving::IsWrapper<T>) {
        return to_saved(from.value);
    } else if constexpr (saving::IsOptional<T>) {
        return from ? to_saved(*from) : boost::json::value();
    } else if constexpr (std::ranges::range<T> && !saving::IsNameMap<T>) {
        boost::json::array items;
        for (const auto& item : from) items.push_back(to_saved(item));
        return items;
    } else {
        if constexpr (saving::IsResult<T>)
            if (!from) return saving::error_json(from.error());
        saving::Writer writer;
        if constexpr (std::same_as<T, Status>) writer.put("result", true);
        saving::visit_members(writer, from);
        return std::move(writer.object);
    }
}

template <class T>
Status from_saved(const boost::json::value& from, T& to) {
    if constexpr (std::same_as<T, bool>) {
        if (!from.is_bool()) return saving::mismatch("true or false");
        to = from.get_bool();
    } else if constexpr (std::is_integral_v<T>) {
        boost::system::error_code error;
        to = from.to_number<T>(error);
        if (error) return saving::mismatch("an integer within its range");
    } else if constexpr (std::same_as<T, std::string>) {
        if (!from.is_string()) return saving::mismatch("a string");
        to = std::string_view(from.get_string());
    } else if constexpr (std::is_enum_v<T> || std::same_as<T, Duration>) {
        std::int64_t number = 0;
        SEALANE_CHECK(from_saved(from, number));
        to = static_cast<T>(number);
    } else if constexpr (std::same_as<T, Uuid>) {
        const auto id = from.is_string() ? Uuid::parse(from.get_string()) : std::nullopt;
        if (!id) return saving::mismatch("a UUID");
        to = *id;
    } else if constexpr (saving::IsWrapper<T>) {
        return from_saved(from, to.value);
    } else if constexpr (saving::IsOptional<T>) {
        to.reset();
        if (!from.is_null()) return from_saved(from, to.emplace(typename T::value_type()));
    } else if constexpr (std::ranges::range<T> && !saving::IsNameMap<T>) {
        return saving::read_items(from, to);
    } else {
        return saving::read_members(from, to);
    }
    return {};
}

}  // namespace sealane::topology
