#pragma once
// TlsFileWatch: whether a running process could start again with its TLS files. Open connections
// and the contexts in memory hide a bad renewal until then.

#include "common/identity/certificate_facts.hpp"
#include "common/identity/file_stamp.hpp"
#include "common/runtime/metrics.hpp"
#include "common/runtime/network.hpp"
#include "common/runtime/world.hpp"

#include <functional>
#include <vector>

namespace sealane::asio_runtime {

// Ends the text of a problem that no renewal solves. Command lines up to 0.4.0 match it.
inline constexpr std::string_view kRestartRemedy = "; restart the process";

// Reports whether the process has a problem with its TLS files.
void collect_tls_problem(const std::string& problem, runtime::MetricSink& sink);
[[nodiscard]] std::vector<identity::FileStamp> tls_file_stamps(const runtime::TlsIdentity& tls);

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
    [[nodiscard]] std::string problem() const;

 private:
    struct Loaded {
        identity::CertificateFacts facts;
        std::string distrust;  // why its own CA file refuses the certificate; empty if it does not
    };
    struct Watched {
        runtime::TlsIdentity tls;
        Loaded first;
        Result<Loaded> loaded;
        std::vector<identity::FileStamp> stamps = {};
        Instant next_load = {};
        std::string other_principal = {};  // the last name with which it lost rights
    };
    [[nodiscard]] Result<Loaded> load(const runtime::TlsIdentity& tls) const;
    void refresh(Watched& watched) const;

    runtime::World& world_;
    Side side_;
    LosesRights loses_rights_;
    mutable std::vector<Watched> watched_;
};

}  // namespace sealane::asio_runtime
