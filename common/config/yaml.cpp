#include "common/config/yaml.hpp"

#include "common/config/added_keys.hpp"
#include "common/config/scalar.hpp"

#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/exceptions.h>
#include <yaml-cpp/parser.h>

#include <map>
#include <ranges>
#include <set>
#include <sstream>
#include <utility>

namespace sealane::config {

namespace {

constexpr std::string_view kNoBreakSpace = "\xC2\xA0";

Mark mark_of(const YAML::Mark& mark) {
    return {mark.line + 1, mark.column + 1};
}

// Thrown out of the library's parser to stop it; never leaves this file.
struct Abandoned {};

// Builds the tree from the library's events. The library keeps no tree itself, so bounds hold while
// it reads.
class TreeBuilder final : public YAML::EventHandler {
 public:
    explicit TreeBuilder(Problems& problems) : problems_(problems) {}

    Node take() { return std::move(root_); }

    void OnDocumentStart(const YAML::Mark&) override {}
    void OnDocumentEnd() override {}
    void OnNull(const YAML::Mark& mark, YAML::anchor_t anchor) override {
        Node node;
        node.mark = mark_of(mark);
        add(std::move(node), anchor);
    }
    void OnAlias(const YAML::Mark& mark, YAML::anchor_t anchor) override {
        const auto found = anchored_.find(anchor);
        if (found == anchored_.end())
            abandon(mark_of(mark), "an alias cannot be part of its own anchor");
        count_copy(found->second, mark_of(mark), open_.size());
        Node copy = found->second;
        copy.mark = mark_of(mark);
        add(std::move(copy), YAML::NullAnchor);
    }
    void OnScalar(
        const YAML::Mark& mark,
        const std::string& tag,
        YAML::anchor_t anchor,
        const std::string& value
    ) override {
        check_tag(mark, tag);
        Node node;
        node.kind = Node::Kind::kScalar;
        node.mark = mark_of(mark);
        node.scalar = value;
        node.quoted = tag == "!";
        add(std::move(node), anchor);
    }
    void OnSequenceStart(
        const YAML::Mark& mark,
        const std::string& tag,
        YAML::anchor_t anchor,
        YAML::EmitterStyle::value
    ) override {
        open(mark, tag, anchor, Node::Kind::kSequence);
    }
    void OnSequenceEnd() override { close(); }
    void OnMapStart(
        const YAML::Mark& mark,
        const std::string& tag,
        YAML::anchor_t anchor,
        YAML::EmitterStyle::value
    ) override {
        open(mark, tag, anchor, Node::Kind::kMapping);
    }
    void OnMapEnd() override { close(); }

 private:
    enum class Expects : std::uint8_t { kKey, kValue, kMergedValue, kIgnoredValue };
    // A sequence or mapping whose end has not come yet.
    struct Open {
        Node node;
        std::set<std::string> keys;
        YAML::anchor_t anchor = YAML::NullAnchor;
        Expects expects = Expects::kKey;
        std::vector<Node> merged;
        std::string key;
        Mark key_mark;
    };

    void check_tag(const YAML::Mark& mark, const std::string& tag) {
        if (tag.empty() || tag == "?" || tag == "!") return;
        problems_.add(mark_of(mark), {}, "tags (" + tag + ") are not allowed", "leave it out");
    }
    [[noreturn]] void abandon(Mark mark, const std::string& why) {
        problems_.add(mark, {}, why);
        throw Abandoned{};
    }
    void count(Mark mark) {
        if (++nodes_ > kYamlNodesMax)
            abandon(mark, "the file has more than " + std::to_string(kYamlNodesMax) + " values");
    }
    void check_depth(Mark mark, std::size_t depth) {
        if (depth >= static_cast<std::size_t>(kYamlDepthMax))
            abandon(mark, "nested deeper than " + std::to_string(kYamlDepthMax) + " levels");
    }
    // Aliases of aliases grow exponentially, so each copy counts against the limits before it is
    // made.
    void count_copy(const Node& node, Mark at, std::size_t depth) {
        count(at);
        if (node.kind == Node::Kind::kSequence || node.kind == Node::Kind::kMapping)
            check_depth(at, depth);
        copied_bytes_ += node.scalar.size();
        if (copied_bytes_ > kYamlBytesMax)
            abandon(at, "anchors and aliases expand to more than " + format_bytes(kYamlBytesMax));
        for (const Node& item : node.items) count_copy(item, at, depth + 1);
        for (const NodeEntry& entry : node.entries) {
            copied_bytes_ += entry.key.size();
            count_copy(entry.value, at, depth + 1);
        }
    }
    void open(
        const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor, Node::Kind kind
    ) {
        check_tag(mark, tag);
        check_depth(mark_of(mark), open_.size());
        Open next;
        next.node.kind = kind;
        next.node.mark = mark_of(mark);
        next.anchor = anchor;
        open_.push_back(std::move(next));
    }
    void close() {
        Open done = std::move(open_.back());
        open_.pop_back();
        for (Node& source : done.merged) merge(source, done);
        add(std::move(done.node), done.anchor);
    }
    // The mapping's own keys take precedence, and then those of earlier sources.
    void merge(Node& source, Open& into) {
        if (source.kind != Node::Kind::kMapping)
            problems_.add(
                source.mark, {}, "a merge key (<<) takes a mapping, or a list of mappings"
            );
        for (NodeEntry& entry : source.entries)
            if (into.keys.insert(entry.key).second) into.node.entries.push_back(std::move(entry));
    }
    void add(Node node, YAML::anchor_t anchor) {
        count(node.mark);
        if (anchor != YAML::NullAnchor) {
            count_copy(node, node.mark, 0);
            anchored_[anchor] = node;
        }
        if (open_.empty()) {
            root_ = std::move(node);
            return;
        }
        Open& parent = open_.back();
        if (parent.node.kind == Node::Kind::kSequence) {
            parent.node.items.push_back(std::move(node));
        } else if (parent.expects == Expects::kKey) {
            take_key(parent, node);
        } else {
            take_value(parent, std::move(node));
        }
    }
    static void take_value(Open& parent, Node node) {
        const Expects role = std::exchange(parent.expects, Expects::kKey);
        if (role == Expects::kValue) {
            parent.node.entries.push_back({std::move(parent.key), parent.key_mark, std::move(node)}
            );
        } else if (role == Expects::kMergedValue && node.kind == Node::Kind::kSequence) {
            parent.merged = std::move(node.items);
        } else if (role == Expects::kMergedValue) {
            parent.merged.push_back(std::move(node));
        }
    }
    void take_key(Open& parent, const Node& node) {
        parent.key_mark = node.mark;
        parent.key = node.scalar;
        parent.expects = Expects::kIgnoredValue;
        if (node.scalar.contains(kNoBreakSpace) && !node.quoted) {
            problems_.add(
                node.mark, {}, "this key has a no-break space (U+00A0)", "use ordinary spaces"
            );
        } else if (node.kind != Node::Kind::kScalar) {
            problems_.add(
                node.mark, {}, std::string("a key must be text, this is ") + describe(node.kind)
            );
        } else if (!parent.keys.insert(node.scalar).second) {
            problems_.add(
                node.mark,
                {},
                "key '" + node.scalar + "' is here a second time",
                "keep one of the two"
            );
        } else if (node.scalar == "<<" && !node.quoted) {
            parent.expects = Expects::kMergedValue;
        } else if (open_.size() > 1 || !node.scalar.starts_with("x-") ||
                   node.scalar == kAddedKeysList) {
            parent.expects = Expects::kValue;
        }
    }

    Problems& problems_;
    Node root_;
    std::vector<Open> open_;
    std::map<YAML::anchor_t, Node> anchored_;
    std::size_t nodes_ = 0;
    std::size_t copied_bytes_ = 0;
};

// The library guesses encodings; only UTF-8 without NUL gets as far as that.
bool is_utf8_text(std::string_view text) {
    std::size_t i = 0;
    while (i < text.size()) {
        const auto lead = static_cast<unsigned char>(text[i]);
        if (lead == 0) return false;
        const std::size_t more = lead < 0x80                    ? 0
                                 : lead >= 0xC2 && lead <= 0xDF ? 1
                                 : (lead & 0xF0U) == 0xE0       ? 2
                                 : lead >= 0xF0 && lead <= 0xF4 ? 3
                                                                : 4;
        if (more == 4 || text.size() - i <= more) return false;
        for (std::size_t k = 1; k <= more; ++k) {
            if ((static_cast<unsigned char>(text[i + k]) & 0xC0U) != 0x80) return false;
        }
        i += more + 1;
    }
    return true;
}

// The library reads ahead to the end of a bracket before it reports the first one, so the builder
// would see the depth too late. Brackets in quotes count too, hence the generous bound.
bool has_runaway_brackets(std::string_view text) {
    constexpr int kMostOpenBrackets = 4096;
    int open = 0;
    for (const char letter : text) {
        if ((letter == '[' || letter == '{') && ++open > kMostOpenBrackets) return true;
        if ((letter == ']' || letter == '}') && open > 0) --open;
    }
    return false;
}

// Editors and web pages leave characters that look like spaces, but that YAML does not take for
// them. They are named where they indent a line or follow a colon or dash.
void check_spaces(std::string_view text, Problems& problems) {
    int number = 0;
    for (const auto part : std::views::split(text, '\n')) {
        const std::string_view line(part);
        ++number;
        const std::size_t indent = line.find_first_not_of(' ');
        const std::size_t content = line.find_first_not_of(" \t\r");
        if (content == std::string_view::npos || line[content] == '#') continue;
        const std::size_t at = line.find(kNoBreakSpace);
        const bool separates = at != std::string_view::npos &&
                               (at == content || line[at - 1] == ':' || line[at - 1] == '-');
        if (line[indent] != '\t' && !separates) continue;
        problems.add(
            {number, static_cast<int>(separates ? at : indent) + 1},
            {},
            separates ? "this is a no-break space (U+00A0)" : "this line is indented with a tab",
            "use ordinary spaces"
        );
        return;
    }
}

}  // namespace

Node parse_yaml(std::string_view text, Problems& problems) {
    if (text.size() > kYamlBytesMax) {
        problems.add({}, {}, "the file is larger than " + format_bytes(kYamlBytesMax));
        return {};
    }
    if (!is_utf8_text(text)) {
        problems.add({}, {}, "the file is not UTF-8 text");
        return {};
    }
    if (has_runaway_brackets(text)) {
        problems.add({}, {}, "nested deeper than " + std::to_string(kYamlDepthMax) + " levels");
        return {};
    }
    // Blank lines at the end would let the library take an unclosed quotation for a closed one.
    text = text.substr(0, text.find_last_not_of(" \r\n") + 1);
    TreeBuilder builder(problems);
    try {
        std::istringstream in{std::string(text)};
        YAML::Parser parser(in);
        parser.HandleNextDocument(builder);
        Node root = builder.take();
        if (parser.HandleNextDocument(builder)) {
            problems.add(
                builder.take().mark, {}, "a second document begins here", "keep one per file"
            );
        }
        return root;
    } catch (const Abandoned&) {
        return {};
    } catch (const YAML::Exception& error) {
        check_spaces(text, problems);
        problems.add(error.mark.is_null() ? Mark{} : mark_of(error.mark), {}, error.msg);
    } catch (const std::exception& error) {
        problems.add({}, {}, std::string("not YAML: ") + error.what());
    }
    return {};
}

}  // namespace sealane::config
