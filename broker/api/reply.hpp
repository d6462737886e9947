#pragma once
// What a handler gives back. Requests of one connection start in the order they came; a handler
// runs up to its reply before the next one starts, so that appends keep their order. A reply that
// must wait (acks=all, a long poll) is given as `later`: the next request starts at once, and the
// reply takes its place in the line when it is there.

#include "common/base/buffer.hpp"
#include "common/kafka/codec/codec.hpp"
#include "common/runtime/task.hpp"

#include <functional>
#include <memory>
#include <utility>
#include <variant>

namespace sealane::broker {

// A message without its type: what serves requests is compiled once, not for each of them.
class AnyMessage {
 public:
    template <class Message>
        requires requires { Message::kSchema; }
    AnyMessage(Message message) : AnyMessage(new Message(std::move(message))) {}
    // With the defaults of its fields.
    template <class Message>
    [[nodiscard]] static AnyMessage make() {
        return AnyMessage(new Message());
    }
    // It has this type.
    template <class Message>
    [[nodiscard]] Message& as() {
        SEALANE_ASSERT(schema_ == &Message::kSchema);
        return *static_cast<Message*>(message_.get());
    }
    [[nodiscard]] void* get() { return message_.get(); }
    [[nodiscard]] kafka::MessageView view() const { return {message_.get(), *schema_, *table_}; }

 private:
    // One type of pointer for all: one for each message would be compiled two hundred times.
    template <class Message>
    explicit AnyMessage(Message* owned)
        : schema_(&Message::kSchema),
          table_(&kafka::MessageCodec<Message>::table()),
          message_(static_cast<void*>(owned), &destroy<Message>) {}
    template <class Message>
    static void destroy(void* message) {
        delete static_cast<Message*>(message);
    }

    const kafka::MessageSchema* schema_;
    const kafka::FieldTable* table_;
    std::unique_ptr<void, void (*)(void*)> message_;
};

// `Content`: what is sent, or the task that brings it. An Error closes the connection (the log says
// why): errors of the protocol go into the response instead.
template <class Content>
class ReplyOf {
 public:
    using Later = std::function<runtime::Task<Result<Content>>()>;
    using Form = std::variant<std::monostate, Content, Later, Error>;
    ReplyOf(Content content) : form_(std::move(content)) {}
    template <class Message>
        requires requires { Message::kSchema; }
    ReplyOf(Message message) : form_(Content(std::move(message))) {}
    ReplyOf(Error error) : form_(std::move(error)) {}
    // `task` gives a Result of the content, or of a message.
    template <class Work>
    [[nodiscard]] static ReplyOf later(Work task) {
        ReplyOf reply;
        if constexpr (std::is_convertible_v<Work, Later>) {
            reply.form_ = Later(std::move(task));
        } else {
            reply.form_ = Later([task = std::move(task)]() -> runtime::Task<Result<Content>> {
                auto message = co_await task();
                if (!message) co_return fail(std::move(message).error());
                co_return Content(*std::move(message));
            });
        }
        return reply;
    }
    // The client expects no response (Produce with acks=0).
    [[nodiscard]] static ReplyOf none() { return ReplyOf(); }
    [[nodiscard]] Form take() && { return std::move(form_); }

 private:
    ReplyOf() = default;
    Form form_;
};

// Of a handler; the type says which response it is about, for those who read it.
template <class Response>
using Reply = ReplyOf<AnyMessage>;
// Encoded, without its header.
using RawReply = ReplyOf<BufferChain>;

}  // namespace sealane::broker
