#include "mirror/mirrormaker/transforms.hpp"

#include "common/base/words.hpp"
#include "common/config/scalar.hpp"
#include "mirror/mirrormaker/name_patterns.hpp"
#include "mirror/mirrormaker/regex_router.hpp"

namespace sealane::mirror::mirrormaker {
namespace {

using config::RecordCondition;

// Only Kafka's own classes count: other packages have classes of the same names.
bool is_connect_class(const Setting& type, const std::string& package, const std::string& name) {
    return type.value == name || type.value == "org.apache.kafka.connect." + package + "." + name;
}

// Connect parses a literal and prints it again, which changes some numbers, dates and lists.
bool is_stable_literal(const std::string& text) {
    if (const auto number = config::parse_int(text)) return std::to_string(*number) == text;
    return !text.empty() && std::isalpha(static_cast<unsigned char>(text.front())) != 0 &&
           text != "null";
}

// The globs for what follows `prefix` in the names that match one of `globs`.
std::vector<std::string> globs_after(std::vector<std::string> globs, std::string_view prefix) {
    for (const char letter : prefix) {
        std::set<std::string> rests;
        for (const std::string& glob : globs) {
            if (glob.starts_with('*')) rests.insert(glob);
            const std::size_t first = glob.find_first_not_of('*');
            if (first != std::string::npos && first + 1 < glob.size() &&
                (glob[first] == letter || glob[first] == '?'))
                rests.insert(glob.substr(first + 1));
        }
        globs.assign(rests.begin(), rests.end());
    }
    return globs;
}

class TransformReader {
 public:
    TransformReader(const Settings& connector, SettingStore& store, HalfConfig& half)
        : connector_(connector), store_(store), half_(half) {}

    void read(Setting& list, const std::string& alias) {
        const std::string prefix = "transforms." + alias + ".";
        Setting* const type = required(list, prefix + "type");
        if (type == nullptr) return;
        if (is_connect_class(*type, "transforms", "Filter")) return read_filter(prefix);
        if (is_connect_class(*type, "transforms", "InsertHeader"))
            return read_header(*type, prefix);
        if (is_connect_class(*type, "transforms", "RegexRouter")) return read_router(*type, prefix);
        store_.refuse(
            *type,
            "the mirror cannot run the Java class " + type->value,
            "use Kafka's Filter, InsertHeader or RegexRouter, or record rules in a topology"
        );
    }

 private:
    using enum RecordCondition::Part;
    using enum RecordCondition::Test;

    Setting* required(Setting& owner, const std::string& key) {
        Setting* const setting = connector_.use(key);
        if (setting != nullptr && !setting->value.empty()) return setting;
        store_.refuse(owner, "its flow lacks " + key);
        return nullptr;
    }

    // Returns a rule with the topics and records that the transform applies to.
    config::RecordRule read_predicate(const std::string& transform) {
        config::RecordRule scope{.topics = {"*"}};
        Setting* const alias = connector_.use(transform + "predicate");
        if (alias == nullptr) return scope;
        if (std::ranges::count(words_of(connector_.text("predicates"), ','), alias->value) == 0)
            store_.refuse(*alias, "`predicates` does not list " + alias->value);
        const bool is_negated = store_.boolean(connector_, transform + "negate", false);
        const std::string prefix = "predicates." + alias->value + ".";
        Setting* const type = required(*alias, prefix + "type");
        if (type == nullptr) return scope;
        const auto is = [type](const char* name) {
            return is_connect_class(*type, "transforms.predicates", name);
        };
        if (is("HasHeaderKey")) {
            if (const Setting* name = required(*type, prefix + "name"))
                scope.where.push_back({kHeader, name->value, is_negated ? kAbsent : kPresent});
        } else if (is("RecordIsTombstone")) {
            scope.where.push_back({kValue, "", is_negated ? kPresent : kAbsent});
        } else if (is("TopicNameMatches")) {
            if (Setting* pattern = required(*type, prefix + "pattern"))
                (is_negated ? scope.excluded_topics : scope.topics) = source_globs(*pattern);
        } else {
            store_.refuse(
                *type,
                "the mirror cannot run the Java class " + type->value,
                "use HasHeaderKey, RecordIsTombstone or TopicNameMatches"
            );
        }
        return scope;
    }

    std::vector<std::string> source_globs(Setting& pattern) {
        const auto globs = globs_of(pattern.value);
        if (is_routed_)
            store_.refuse(
                pattern,
                "the mirror cannot test a name that a RegexRouter has given",
                "move the router to the end of the transforms"
            );
        if (!globs) store_.refuse(pattern, globs.error().detail(), "write a simpler expression");
        if (!globs) return {};
        return globs_after(*globs, half_.target_topic.substr(0, half_.target_topic.find('{')));
    }

    void read_filter(const std::string& prefix) {
        config::RecordRule rule = read_predicate(prefix);
        for (RecordCondition& one : rule.where)
            one.test = one.test == kPresent ? kAbsent : kPresent;
        // No record meets this condition.
        if (rule.where.empty()) rule.where.push_back({kKey, "", kNotIn, {"*"}});
        rule.allows_stale_values = true;
        if (!rule.topics.empty()) half_.records.push_back(std::move(rule));
    }

    void read_header(Setting& type, const std::string& prefix) {
        config::RecordRule rule = read_predicate(prefix);
        const Setting* const name = required(type, prefix + "header");
        Setting* const value = required(type, prefix + "value.literal");
        if (name == nullptr || value == nullptr) return;
        if (!is_stable_literal(value->value))
            store_.refuse(
                *value,
                "Kafka Connect may reformat this literal",
                "write a whole number, or text that begins with a letter"
            );
        rule.added_headers.push_back({name->value, value->value, std::exchange(rule.where, {})});
        if (!rule.topics.empty()) half_.records.push_back(std::move(rule));
    }

    void read_router(Setting& type, const std::string& prefix) {
        if (Setting* predicate = connector_.use(prefix + "predicate"))
            store_.refuse(
                *predicate, "the mirror routes whole topics", "select them in the router's regex"
            );
        Setting* const regex = required(type, prefix + "regex");
        const Setting* const replacement = required(type, prefix + "replacement");
        if (regex == nullptr || replacement == nullptr) return;
        auto rules = with_regex_router(half_.naming().rules(), regex->value, replacement->value);
        if (!rules) return store_.refuse(*regex, rules.error().detail());
        half_.target_topic = rules->back().to;
        if (const auto star = half_.target_topic.find('*'); star != std::string::npos)
            half_.target_topic.replace(star, 1, "{topic}");
        rules->pop_back();
        half_.renames = *std::move(rules);
        // MirrorMaker does not know the routed topics, and so never alters them.
        half_.topic_policy.sync = false;
        is_routed_ = true;
        type.note =
            "the mirror creates topics and commits group offsets under the routed names, and "
            "copies topic settings only to new topics";
    }

    const Settings& connector_;
    SettingStore& store_;
    HalfConfig& half_;
    bool is_routed_ = false;
};

}  // namespace

void read_transforms(const Settings& connector, SettingStore& store, HalfConfig& half) {
    Setting* const list = connector.use("transforms");
    if (list == nullptr) return;
    TransformReader reader(connector, store, half);
    for (const std::string& alias : words_of(list->value, ',')) reader.read(*list, alias);
}

}  // namespace sealane::mirror::mirrormaker
