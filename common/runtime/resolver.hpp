#pragma once
// Resolver: hosts by name. Every World has one, which its connections and HTTP calls use too.
//
// It keeps the last addresses of each name, also those that arrive after their caller has given up.
// A name that is a second old is looked up again, so a host that moves is followed. If that lookup
// is slow, the resolver asks the other name servers too, and returns the last known addresses.

#include "common/base/time.hpp"
#include "common/runtime/event.hpp"
#include "common/runtime/log.hpp"

#include <array>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

namespace sealane::runtime {

class World;

// Numeric, and without a port.
using Addresses = std::vector<std::string>;

// Single lookups, as the operating system makes them.
class NameService {
 public:
    static constexpr std::size_t kServersMax = 3;  // as in resolv.conf
    using Done = std::function<void(Result<Addresses>)>;

    virtual ~NameService() = default;
    [[nodiscard]] virtual bool is_address(const std::string& host) const = 0;
    // Asks the name servers in turn, and begins with the one at this index. It fails if there is
    // no such server. `done` runs once, on a shard, and possibly inside this call.
    // kNotFound: a server says that the name has no address.
    virtual void look_up(const std::string& host, std::size_t first_server, Done done) = 0;
};

// Any shard may use it.
class Resolver {
 public:
    static constexpr std::size_t kNamesMax = 10'000;

    Resolver(NameService& service, WaitQueue& waits, std::function<Instant()> now, LogSink& sink);

    // Never empty. kUnknownHost: the host has no address that can be found from here.
    [[nodiscard]] Task<Result<Addresses>> addresses(std::string host, Instant deadline);
    // Starts to look up all new names, and returns once a lookup of any of the names has ended.
    // Slow name servers then cost a process their delay once, and one lost zone costs nothing.
    [[nodiscard]] Task<void> warm_up(std::vector<std::string> hosts, Instant deadline);

 private:
    struct Name {
        std::optional<Result<Addresses>> known;  // empty until a lookup has ended
        Instant known_at;
        std::uint64_t version = 0;  // changes whenever `known` is set or confirmed
        // When each lookup in flight began, by its first server.
        std::array<std::optional<Instant>, NameService::kServersMax> asked_at;
    };

    // Returns when the lookup began. There is at most one in flight for a name and a server.
    Instant ask(const std::string& host, std::size_t server);
    void ask_other_servers(const std::string& host);
    void on_response(const std::string& host, std::size_t server, Result<Addresses> response);
    [[nodiscard]] Task<bool> wait_for(std::function<bool()> condition, Instant deadline);
    [[nodiscard]] Name state_of(const std::string& host);
    // These two need the mutex.
    void forget_oldest();
    void warn(const std::string& host, Duration took, const Result<Addresses>& response);

    NameService& service_;
    std::function<Instant()> now_;
    Log log_;
    Event responded_;
    std::mutex mutex_;  // for the rest
    std::map<std::string, Name> names_;
    Instant next_warning_;
};

// The Network of every World is one. It is apart because few parts need it.
class ResolverAccess {
 public:
    virtual ~ResolverAccess() = default;
    [[nodiscard]] virtual Resolver& resolver() = 0;
};

[[nodiscard]] Resolver& resolver_of(World& world);

}  // namespace sealane::runtime
