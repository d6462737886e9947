#pragma once
// What a host's shell is told, and what it answers: how a service and its files in /etc/sealane
// stand, and how they become what the topology says. Scripts reach the shell by its standard input,
// so that no key stands in a command line. POSIX sh, coreutils and systemctl.

#include "common/base/result.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace sealane::topology {

struct WantedFile {
    std::string path;  // below /etc/sealane
    std::string content;
    bool is_key = false;     // a certificate or key: never shown
    bool is_secret = false;  // for the service's user alone
};

struct FileThere {
    std::string digest;       // SHA-256 in hex
    std::string text;         // of a configuration
    bool is_exposed = false;  // a secret that others can read
};

// A broker that the package has installed, and that has no topics.
struct UnusedBroker {
    std::string directory;
    bool is_in_the_way = false;  // its successor needs the directory, and has another identity
};

struct ServiceState {
    bool installed = false;
    bool active = false;
    bool unread = false;  // a broker's configuration was written after it had started
    std::map<std::string, FileThere> files;  // those that are there
    std::optional<UnusedBroker> unused_broker = {};
    bool is_disabled = false;  // systemd would not start it after a reboot
};

// kReload: a running mirror takes other links by itself; a version that can't is restarted.
// kRemove: the service is stopped and disabled, and the files that were seen are deleted.
enum class ServiceAction : std::uint8_t { kNone, kStart, kReload, kRestart, kRemove };

// A domain's CA file, whose text is read from the host too.
[[nodiscard]] bool is_authority_file(const WantedFile& file);

// `others`: further files whose text is read, or only the digest of a `.key`. Their paths may be
// absolute.
// If `packaged_directory` holds no partition, the answer reports an unused broker.
[[nodiscard]] std::string look_script(
    std::string_view unit,
    const std::vector<WantedFile>& files,
    const std::vector<std::string>& others,
    std::string_view packaged_directory = {}
);
// What the host greets with before the answer is skipped. kMalformed: that was no answer.
[[nodiscard]] Result<ServiceState> parse_look(std::string_view answer);

// Writes `changed`, then does `action`. Ends without a change when a file is not as `seen` any
// more: somebody else is at it. A broker that starts is not waited for, because a cluster needs
// several. A missing `data_dir` is created for the service's user, who may not write to its parent.
// An unused broker is stopped first, unless it has got a topic since it was seen.
[[nodiscard]] std::string change_script(
    std::string_view unit,
    std::string_view data_dir,
    const ServiceState& seen,
    const std::vector<const WantedFile*>& changed,
    ServiceAction action
);

}  // namespace sealane::topology
