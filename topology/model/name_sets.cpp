#include "topology/model/name_sets.hpp"

#include <algorithm>
#include <bitset>
#include <deque>
#include <set>

namespace sealane::topology {

namespace {

constexpr std::size_t kLongestGlob = 255;
constexpr std::size_t kLongestName = 249;  // Kafka's bound on topic names
constexpr std::size_t kStatesMax = 20'000;
constexpr std::string_view kTopicPlace = "{topic}";

using Positions = std::bitset<kLongestGlob + 1>;

// One glob as an automaton: bit i means that its first i characters can have matched.
class Glob {
 public:
    explicit Glob(std::string pattern) : pattern_(std::move(pattern)) {}
    [[nodiscard]] Positions start() const {
        Positions at;
        if (pattern_.size() > kLongestGlob) return at;
        at.set(0);
        return over_stars(at);
    }
    [[nodiscard]] Positions step(const Positions& at, char c) const {
        Positions next;
        for (std::size_t i = 0; i < std::min(pattern_.size(), kLongestGlob); ++i) {
            if (!at.test(i)) continue;
            if (pattern_[i] == '*') {
                next.set(i);
            } else if (pattern_[i] == '?' || pattern_[i] == c) {
                next.set(i + 1);
            }
        }
        return over_stars(next);
    }
    [[nodiscard]] bool accepts(const Positions& at) const {
        return pattern_.size() <= kLongestGlob && at.test(pattern_.size());
    }

 private:
    // A star may stand for nothing.
    [[nodiscard]] Positions over_stars(Positions at) const {
        for (std::size_t i = 0; i < std::min(pattern_.size(), kLongestGlob); ++i) {
            if (at.test(i) && pattern_[i] == '*') at.set(i + 1);
        }
        return at;
    }
    std::string pattern_;
};

// All globs of a question, run side by side.
class Machine {
 public:
    using State = std::vector<Positions>;

    Machine(const std::vector<NameSet>& in, const std::vector<NameSet>& out) : inside_(in.size()) {
        for (const std::vector<NameSet>* sets : {&in, &out}) {
            for (const NameSet& set : *sets) {
                std::vector<Span>& spans = sets_.emplace_back();
                spans.push_back(add_globs(set));
                for (const NameSet& other : set.alternatives) spans.push_back(add_globs(other));
            }
        }
    }
    // The characters that the patterns name.
    [[nodiscard]] const std::set<char>& characters() const { return characters_; }
    [[nodiscard]] State start() const {
        State state;
        for (const Glob& glob : globs_) state.push_back(glob.start());
        return state;
    }
    [[nodiscard]] State step(const State& state, char c) const {
        State next(state.size());
        for (std::size_t i = 0; i < globs_.size(); ++i) next[i] = globs_[i].step(state[i], c);
        return next;
    }
    [[nodiscard]] bool accepts(const State& state) const {
        const auto holds_name = [&](const Span& span) { return holds(state, span); };
        for (std::size_t i = 0; i < sets_.size(); ++i) {
            if (std::ranges::any_of(sets_[i], holds_name) != (i < inside_)) return false;
        }
        return true;
    }
    // False when no longer name can be in all the sets that it must be in.
    [[nodiscard]] bool alive(const State& state) const {
        for (std::size_t i = 0; i < inside_; ++i) {
            bool any = false;
            for (const Span& span : sets_[i])
                for (std::size_t k = 0; k < span.includes; ++k)
                    any = any || state[span.first + k].any();
            if (!any) return false;
        }
        return true;
    }

 private:
    struct Span {
        std::size_t first;
        std::size_t includes;
        std::size_t excludes;
    };
    Span add_globs(const NameSet& set) {
        const Span span{globs_.size(), set.include.size(), set.exclude.size()};
        for (const std::vector<std::string>* patterns : {&set.include, &set.exclude}) {
            for (const std::string& pattern : *patterns) {
                globs_.emplace_back(pattern);
                characters_.insert(pattern.begin(), pattern.end());
            }
        }
        return span;
    }
    [[nodiscard]] bool holds(const State& state, const Span& span) const {
        bool included = false;
        for (std::size_t k = 0; k < span.includes + span.excludes; ++k) {
            if (!globs_[span.first + k].accepts(state[span.first + k])) continue;
            if (k >= span.includes) return false;
            included = true;
        }
        return included;
    }
    std::size_t inside_;
    std::vector<Glob> globs_;
    std::vector<std::vector<Span>> sets_;  // each with its alternatives
    std::set<char> characters_;
};

std::string key_of(const Machine::State& state) {
    std::string key;
    for (const Positions& positions : state) key += positions.to_string();
    return key;
}

// The characters that patterns name, and one that none does: more would tell nothing new.
std::string alphabet_of(std::set<char> named) {
    named.erase('*');
    named.erase('?');
    for (const char c :
         std::string_view("xyzabcdefghijklmnopqrstuvw0123456789-_.XYZABCDEFGHIJKLMNOPQ"
                          "RSTUVW")) {
        if (named.contains(c)) continue;
        named.insert(c);
        break;
    }
    return {named.begin(), named.end()};
}

// Used when a question is too large to answer: something that looks like the pattern.
std::string name_like(const NameSet& set) {
    std::string name = set.include.empty() ? "x" : set.include.front();
    std::ranges::replace(name, '*', 'x');
    std::ranges::replace(name, '?', 'x');
    return name;
}

// Globs for what follows `prefix` in the names that `pattern` matches.
std::vector<std::string> after_prefix(const std::string& pattern, std::string_view prefix) {
    if (prefix.empty()) return {pattern};
    const Glob glob(pattern);
    Positions at = glob.start();
    for (const char c : prefix) at = glob.step(at, c);
    std::vector<std::string> rests;
    for (std::size_t i = 0; i <= std::min(pattern.size(), kLongestGlob); ++i) {
        // A star that is reached covers the position behind it.
        const bool is_covered = i > 0 && pattern[i - 1] == '*' && at.test(i - 1);
        if (at.test(i) && !is_covered) rests.push_back(pattern.substr(i));
    }
    return rests;
}

std::string backwards(std::string_view text) {
    return {text.rbegin(), text.rend()};
}

// Adds globs for the names that `rule`, which has a star on both sides, makes of `patterns`.
void add_renamed(
    const std::vector<std::string>& patterns,
    const config::RenameRule& rule,
    std::vector<std::string>& out
) {
    const std::size_t star = rule.from.find('*');
    const std::string suffix = backwards(rule.from.substr(star + 1));
    for (const std::string& pattern : patterns)
        for (const std::string& rest : after_prefix(pattern, rule.from.substr(0, star)))
            for (const std::string& middle : after_prefix(backwards(rest), suffix))
                out.push_back(std::string(rule.to).replace(rule.to.find('*'), 1, backwards(middle))
                );
}

}  // namespace

NameSet NameSet::of(const Selection& selection) {
    NameSet set;
    for (const Text& pattern : selection.include) set.include.push_back(pattern.value);
    for (const Text& pattern : selection.exclude) set.exclude.push_back(pattern.value);
    return set;
}

std::optional<std::string> find_name(
    const std::vector<NameSet>& in, const std::vector<NameSet>& out
) {
    const Machine machine(in, out);
    const std::string alphabet = alphabet_of(machine.characters());
    struct Reached {
        Machine::State state;
        std::string name;
    };
    std::deque<Reached> frontier;
    std::set<std::string> seen;
    frontier.push_back({machine.start(), {}});
    while (!frontier.empty()) {
        const Reached reached = std::move(frontier.front());
        frontier.pop_front();
        const bool legal = !reached.name.empty() && reached.name != "." && reached.name != "..";
        if (legal && machine.accepts(reached.state)) return reached.name;
        if (reached.name.size() >= kLongestName || !machine.alive(reached.state)) continue;
        if (seen.size() > kStatesMax) return name_like(in.empty() ? NameSet{} : in.front());
        for (const char c : alphabet) {
            Machine::State next = machine.step(reached.state, c);
            // "." and ".." are no names, so states reached by short names are not merged.
            const std::string key =
                key_of(next) + (reached.name.size() < 2 ? reached.name + c : std::string());
            if (seen.insert(key).second) frontier.push_back({std::move(next), reached.name + c});
        }
    }
    return std::nullopt;
}

NameSet renamed(const NameSet& set, const std::string& target_topic) {
    return renamed(set, config::TopicNaming({}, target_topic), 0);
}

NameSet names_of_rule(const config::TopicNaming& naming, std::size_t rule) {
    NameSet names = NameSet::just(naming.rules()[rule].from);
    for (std::size_t earlier = 0; earlier < rule; ++earlier)
        names.exclude.push_back(naming.rules()[earlier].from);
    return names;
}

NameSet renamed(const NameSet& set, const config::TopicNaming& naming, std::size_t rule) {
    const config::RenameRule& applied = naming.rules()[rule];
    if (applied.has_fixed_target() || !applied.from.contains('*')) return NameSet::just(applied.to);
    NameSet target;
    add_renamed(set.include, applied, target.include);
    add_renamed(set.exclude, applied, target.exclude);
    add_renamed(names_of_rule(naming, rule).exclude, applied, target.exclude);
    for (const NameSet& other : set.alternatives)
        target.alternatives.push_back(renamed(other, naming, rule));
    return target;
}

NameSet source_topics(const Link& link) {
    return NameSet::of(link.topics);
}

NameSet target_topics(const Link& link) {
    const NameSet sources = source_topics(link);
    if (link.renames.empty()) return renamed(sources, link.target_topic);
    const config::TopicNaming naming = link.naming();
    NameSet targets;
    for (std::size_t rule = 0; rule < naming.rules().size(); ++rule)
        if (find_name({sources, names_of_rule(naming, rule)}))
            targets.alternatives.push_back(renamed(sources, naming, rule));
    return targets;
}

NameSet target_groups(const Link& link) {
    return renamed(NameSet::of(link.groups), link.group_prefix + std::string(kTopicPlace));
}

std::vector<const Link*> replicas_of_targets(const Topology& topology, const Link& link) {
    if (!link.or_to) return {};
    std::vector<const Link*> replicas = topology.replicas_between(link.to, *link.or_to);
    std::erase_if(replicas, [&link](const Link* replica) {
        return !find_name({target_topics(link), source_topics(*replica)});
    });
    return replicas;
}

}  // namespace sealane::topology
