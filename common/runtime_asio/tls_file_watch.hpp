#pragma once
// TlsFileWatch: whether a running process could start again with its TLS files. Open connections
// and the contexts in memory hide a bad renewal until then.

#include "common/identity/certificate_facts.hpp"
#include "common/identity/file_stamp.hpp"
#include "common/runtime/network.hpp"
#include "common/runtime/world.hpp"

#include <functional>
#include <vector>

namespace sealane::asio_runtime {

// Ends the text of a problem that no renewal solves.
inline constexpr std::string_view kRestartRemedy = "; restart the process";

class TlsFileWatch {
 public:
    // Whether the process loses rights if its certificate names `after` instead of `before`.
    using LosesRights = std::function<bool(const std::string& before, const std::string& after)>;
    enum class Side : std::uint8_t { kListener, kCaller };

    TlsFileWatch(runtime::World& world, Side side, LosesRights loses_rights)
        : world_(world), side_(side), loses_rights_(std::move(loses_rights)) {}

    // Replaces the watched identities. One that has never been usable is left out, because its
    // connections fail at once.
    void watch(const std::vector<runtime::TlsIdentity>& identities);
    // Names a certificate file and what is wrong with it. Empty if all is well.
    [[nodiscard]] std::string problem();

 private:
    struct Watched {
        runtime::TlsIdentity tls;
        std::string first_principal;
        Result<identity::CertificateFacts> loaded;
        std::vector<identity::FileStamp> stamps = {};
        Instant next_load = {};
        std::string other_principal = {};  // the last name with which it lost rights
    };
    [[nodiscard]] Result<identity::CertificateFacts> load(const runtime::TlsIdentity& tls) const;
    void refresh(Watched& watched) const;

    runtime::World& world_;
    Side side_;
    LosesRights loses_rights_;
    std::vector<Watched> watched_;
};

}  // namespace sealane::asio_runtime
