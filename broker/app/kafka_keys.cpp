#include "broker/app/kafka_keys.hpp"

#include "common/base/text.hpp"
#include "common/base/words.hpp"

namespace sealane::broker {

std::string in_capitals(std::string text) {
    for (char& c : text) {
        if (c >= 'a' && c <= 'z') c = static_cast<char>(c - 'a' + 'A');
    }
    return text;
}

std::string in_small_letters(std::string text) {
    for (char& c : text) {
        if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
    }
    return text;
}

std::string KafkaKeys::text(std::string_view key, std::string_view fallback) const {
    const config::Node* node = root_->find(key);
    if (node == nullptr) return std::string(fallback);
    if (node->kind != config::Node::Kind::kSequence) return std::string(trimmed(node->scalar));
    std::string joined;
    for (const config::Node& item : node->items)
        joined += (joined.empty() ? "" : ",") + item.scalar;
    return joined;
}

std::vector<std::string> KafkaKeys::words(std::string_view key, std::string_view fallback) const {
    return words_of(text(key, fallback), ',');
}

std::string KafkaKeys::own_key(const std::string& listener, std::string_view key) {
    return concat(kListenerPrefix, in_small_letters(listener), ".", key);
}

std::string KafkaKeys::key_for(const std::string& listener, std::string_view key) const {
    std::string own = own_key(listener, key);
    return root_->find(own) != nullptr ? own : std::string(key);
}

void KafkaKeys::wrong(std::string_view key, std::string what, std::string fix) {
    if (!reported_.insert(concat(key, "\n", what)).second) return;
    const config::Node* node = root_->find(key);
    problems_->add(
        node == nullptr ? root_->mark : node->mark,
        std::string(key),
        std::move(what),
        std::move(fix)
    );
}

}  // namespace sealane::broker
