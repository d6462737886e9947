#include "topology/model/parse_names.hpp"

#include "topology/model/text_codec.hpp"

namespace sealane::topology {

using config::Node;
using config::ObjectReader;

namespace {

constexpr std::size_t kNameMax = 64;
constexpr std::size_t kPatternMax = 249;  // Kafka's bound on topic names

// Names become file names, metric labels and parts of certificates' subjects.
bool is_name(std::string_view text, std::string_view beyond) {
    if (text.empty() || text.size() > kNameMax || text.front() == '.' || text.front() == '-')
        return false;
    for (const char c : text) {
        const bool letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
        const bool digit = c >= '0' && c <= '9';
        if (!letter && !digit && c != '-' && c != '_' && c != '.' && !beyond.contains(c))
            return false;
    }
    return true;
}

void check_patterns(ObjectReader& r, const std::vector<Text>& patterns) {
    for (const Text& pattern : patterns) {
        const bool legal = !pattern.value.empty() && pattern.value.size() <= kPatternMax &&
                           pattern.value.find_first_not_of(
                               "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-*?"
                           ) == std::string::npos;
        if (legal) continue;
        r.problems().add(
            pattern.mark,
            r.path(),
            "'" + pattern.value + "' is not a pattern",
            "use letters, digits, '.', '_', '-', and the globs '*' and '?'"
        );
    }
}

}  // namespace

void check_name(ObjectReader& r, std::string_view key, const Text& name, std::string_view beyond) {
    if (r.peek(key) == nullptr || is_name(name.value, beyond)) return;
    r.wrong(
        key,
        "'" + name.value + "' is not a name",
        "use up to 64 letters, digits, '-', '_' and '.', beginning with a letter or digit"
    );
}

void read_name(ObjectReader& r, Text& name) {
    name.mark = r.mark();
    if (r.required("name", name)) check_name(r, "name", name, "");
}

void read_selection(ObjectReader& r, std::string_view key, Selection& selection) {
    const Node* node = r.peek(key);
    if (node == nullptr) return;
    selection.mark = node->mark;
    if (node->kind != Node::Kind::kMapping && node->kind != Node::Kind::kNull) {
        r.optional(key, selection.include, config::not_empty());
        check_patterns(r, selection.include);
        return;
    }
    r.object(key, [&](ObjectReader& inner) {
        inner.required("include", selection.include, config::not_empty());
        inner.optional("exclude", selection.exclude);
        check_patterns(inner, selection.include);
        check_patterns(inner, selection.exclude);
    });
}

void read_required_selection(ObjectReader& r, std::string_view key, Selection& selection) {
    if (r.peek(key) == nullptr) {
        std::vector<Text> none;
        r.required(key, none);
        return;
    }
    read_selection(r, key, selection);
}

}  // namespace sealane::topology
