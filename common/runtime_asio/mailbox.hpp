#pragma once
// Mailbox: messages from one thread's event loop to another's, in their order. Waking a thread
// costs as much as a hundred messages, so what one turn of the sender's loop sends travels
// together.

#include "common/runtime/loops.hpp"

#include <boost/asio/io_context.hpp>

#include <mutex>
#include <vector>

namespace sealane::asio_runtime {

class Mailbox {
 public:
    using Message = runtime::Loops::Message;

    Mailbox(boost::asio::io_context& from, boost::asio::io_context& to) : from_(from), to_(to) {}
    void send(Message message);
    // When neither loop runs: destroys what is on its way, and whatever is sent from now on.
    void close();

 private:
    void flush();
    void deliver();

    boost::asio::io_context& from_;
    boost::asio::io_context& to_;
    bool closed_ = false;
    std::vector<Message> written_;  // the sender's
    std::mutex mutex_;
    std::vector<Message> posted_;  // under the mutex
    std::vector<Message> taken_;   // the receiver's
};

}  // namespace sealane::asio_runtime
