#include "topology/model/name_sets.hpp"

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <set>

namespace sealane::topology {

namespace {

constexpr std::size_t kLongestGlob = 255;
constexpr std::size_t kLongestName = 249;  // Kafka's bound on topic names
constexpr std::size_t kStatesMax = 20'000;
constexpr std::string_view kTopicPlace = "{topic}";

// Globs as one automaton, which steps all of them at once. Each glob has a run of bits in a state:
// its bit i means that its first i characters can have matched.
class Globs {
 public:
    using State = std::vector<std::uint64_t>;

    explicit Globs(const std::vector<std::string_view>& patterns) {
        std::size_t bits = 0;
        for (const std::string_view pattern : patterns)
            bits += std::min(pattern.size(), kLongestGlob) + 1;
        start_ = stars_ = any_ = State(bits / kWordBits + 1);
        std::size_t first = 0;
        for (const std::string_view pattern : patterns) {
            const std::size_t length = std::min(pattern.size(), kLongestGlob);
            if (length == pattern.size()) set(start_, first);
            for (std::size_t i = 0; i < length; ++i) set(mask_of(pattern[i]), first + i);
            runs_.push_back({first, first + length});
            first += length + 1;
        }
        pass_stars(start_);
    }
    [[nodiscard]] const State& start() const { return start_; }
    void step(const State& at, char c, State& next) const {
        const auto literal = literals_.find(c);
        next.resize(at.size());
        std::uint64_t carry = 0;
        for (std::size_t i = 0; i < at.size(); ++i) {
            const std::uint64_t named = literal == literals_.end() ? 0 : literal->second[i];
            const std::uint64_t matched = at[i] & (any_[i] | named);
            next[i] = (matched << 1U) | carry | (at[i] & stars_[i]);
            carry = matched >> (kWordBits - 1);
        }
        pass_stars(next);
    }
    [[nodiscard]] bool has_matched(const State& at, std::size_t glob, std::size_t length) const {
        return test(at, runs_[glob].first + length);
    }
    [[nodiscard]] bool accepts(const State& at, std::size_t glob) const {
        return test(at, runs_[glob].last);
    }
    // Sets all bits of a glob in `mask`.
    void mark(State& mask, std::size_t glob) const {
        for (std::size_t bit = runs_[glob].first; bit <= runs_[glob].last; ++bit) set(mask, bit);
    }

 private:
    static constexpr std::size_t kWordBits = 64;
    struct Bits {
        std::size_t first;
        std::size_t last;
    };
    static void set(State& state, std::size_t bit) {
        state[bit / kWordBits] |= std::uint64_t{1} << (bit % kWordBits);
    }
    static bool test(const State& state, std::size_t bit) {
        return ((state[bit / kWordBits] >> (bit % kWordBits)) & 1U) != 0;
    }
    State& mask_of(char c) {
        if (c == '*') return stars_;
        return c == '?' ? any_ : literals_.try_emplace(c, start_.size()).first->second;
    }
    // A star may stand for nothing.
    void pass_stars(State& at) const {
        std::uint64_t carry = 0;
        for (std::size_t i = 0; i < at.size(); ++i) {
            at[i] |= carry;
            while ((((at[i] & stars_[i]) << 1U) & ~at[i]) != 0) at[i] |= (at[i] & stars_[i]) << 1U;
            carry = (at[i] & stars_[i]) >> (kWordBits - 1);
        }
    }

    std::vector<Bits> runs_;
    State start_;
    State stars_;
    State any_;
    std::map<char, State> literals_;
};

// All sets of a question, run side by side. They outlive it.
class Machine {
 public:
    using State = Globs::State;

    Machine(const std::vector<NameSet>& in, const std::vector<NameSet>& out)
        : globs_(add_sets(in, out)) {
        for (std::size_t i = 0; i < in.size(); ++i) {
            State& mask = includes_.emplace_back(globs_.start().size());
            for (const Span& span : sets_[i])
                for (std::size_t k = 0; k < span.includes; ++k) globs_.mark(mask, span.first + k);
        }
    }
    // The characters that the patterns name.
    [[nodiscard]] const std::set<char>& characters() const { return characters_; }
    [[nodiscard]] const Globs& globs() const { return globs_; }
    [[nodiscard]] bool accepts(const State& state) const {
        const auto holds_name = [&](const Span& span) { return holds(state, span); };
        for (std::size_t i = 0; i < sets_.size(); ++i) {
            if (std::ranges::any_of(sets_[i], holds_name) != (i < includes_.size())) return false;
        }
        return true;
    }
    // False when neither this name nor a longer one can be in all the sets that it must be in.
    [[nodiscard]] bool alive(const State& state) const {
        return std::ranges::all_of(includes_, [&state](const State& mask) {
            for (std::size_t i = 0; i < state.size(); ++i)
                if ((state[i] & mask[i]) != 0) return true;
            return false;
        });
    }

 private:
    struct Span {
        std::size_t first;
        std::size_t includes;
        std::size_t excludes;
    };
    using Patterns = std::vector<std::string_view>;
    Patterns add_sets(const std::vector<NameSet>& in, const std::vector<NameSet>& out) {
        Patterns all;
        for (const std::vector<NameSet>* sets : {&in, &out}) {
            for (const NameSet& set : *sets) {
                std::vector<Span>& spans = sets_.emplace_back();
                spans.push_back(add_globs(set, all));
                for (const NameSet& other : set.alternatives)
                    spans.push_back(add_globs(other, all));
            }
        }
        return all;
    }
    Span add_globs(const NameSet& set, Patterns& all) {
        const Span span{all.size(), set.include.size(), set.exclude.size()};
        for (const std::vector<std::string>* patterns : {&set.include, &set.exclude}) {
            for (const std::string& pattern : *patterns) {
                all.emplace_back(pattern);
                characters_.insert(pattern.begin(), pattern.end());
            }
        }
        return span;
    }
    [[nodiscard]] bool holds(const State& state, const Span& span) const {
        bool included = false;
        for (std::size_t k = 0; k < span.includes + span.excludes; ++k) {
            if (!globs_.accepts(state, span.first + k)) continue;
            if (k >= span.includes) return false;
            included = true;
        }
        return included;
    }
    std::vector<std::vector<Span>> sets_;  // each with its alternatives
    std::set<char> characters_;
    Globs globs_;                  // after the two that add_sets() fills
    std::vector<State> includes_;  // of each set that a name must be in: its include patterns' bits
};

bool is_legal_example(std::string_view name) {
    return !name.empty() && name != "." && name != "..";
}

// Whether two globs name different characters before the first star of either.
template <class Iterator>
bool globs_begin_apart(Iterator one, Iterator one_end, Iterator other, Iterator other_end) {
    for (; one != one_end && other != other_end && *one != '*' && *other != '*'; ++one, ++other)
        if (*one != *other && *one != '?' && *other != '?') return true;
    return false;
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
    const Globs glob({pattern});
    Globs::State at = glob.start();
    for (const char c : prefix) glob.step(Globs::State(at), c, at);
    std::vector<std::string> rests;
    for (std::size_t i = 0; i <= std::min(pattern.size(), kLongestGlob); ++i) {
        // A star that is reached covers the position behind it.
        const bool is_covered = i > 0 && pattern[i - 1] == '*' && glob.has_matched(at, 0, i - 1);
        if (glob.has_matched(at, 0, i) && !is_covered) rests.push_back(pattern.substr(i));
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
    std::set<Machine::State> seen;
    Machine::State next;
    frontier.push_back({machine.globs().start(), {}});
    while (!frontier.empty()) {
        const Reached reached = std::move(frontier.front());
        frontier.pop_front();
        if (is_legal_example(reached.name) && machine.accepts(reached.state)) return reached.name;
        if (reached.name.size() >= kLongestName) continue;
        if (seen.size() > kStatesMax) return name_like(in.empty() ? NameSet{} : in.front());
        for (const char c : alphabet) {
            machine.globs().step(reached.state, c, next);
            if (!machine.alive(next)) continue;
            std::string name = reached.name + c;
            // "." and ".." are no names, so they do not stand for others that reach their states.
            if (!is_legal_example(name) || seen.insert(next).second)
                frontier.push_back({next, std::move(name)});
        }
    }
    return std::nullopt;
}

bool may_overlap(const NameSet& one, const NameSet& other) {
    for (const std::string& a : one.include)
        for (const std::string& b : other.include)
            if (!globs_begin_apart(a.begin(), a.end(), b.begin(), b.end()) &&
                !globs_begin_apart(a.rbegin(), a.rend(), b.rbegin(), b.rend()))
                return true;
    for (const NameSet& part : one.alternatives)
        if (may_overlap(part, other)) return true;
    return std::ranges::any_of(other.alternatives, [&one](const NameSet& part) {
        return may_overlap(one, part);
    });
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

bool has_name(const NameSet& set, std::string_view name) {
    const auto matches = [name](const std::string& glob) {
        return config::glob_matches(glob, name);
    };
    return (std::ranges::any_of(set.include, matches) && std::ranges::none_of(set.exclude, matches)
           ) ||
           std::ranges::any_of(set.alternatives, [name](const NameSet& part) {
               return has_name(part, name);
           });
}

bool share_names(const NameSet& one, const NameSet& other) {
    return may_overlap(one, other) &&
           ((one == other && one.exclude.empty()) || find_name({one, other}));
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
    const Pair* const pair = link.third_to ? topology.find_pair(link.third_to->pair) : nullptr;
    const auto near = pair != nullptr ? pair->clusters : std::array{link.to, *link.or_to};
    std::vector<const Link*> replicas = topology.replicas_between(near[0], near[1]);
    std::erase_if(replicas, [&link](const Link* replica) {
        return !find_name({target_topics(link), source_topics(*replica)});
    });
    return replicas;
}

}  // namespace sealane::topology
