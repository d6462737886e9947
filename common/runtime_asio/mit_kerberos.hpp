#pragma once
// The real World's Kerberos. Its steps run on threads of their own, so that a silent KDC delays
// nothing else.

#include "common/runtime/kerberos.hpp"
#include "common/runtime_asio/remote_calls.hpp"

#include <map>
#include <mutex>

namespace sealane::asio_runtime {

class KerberosTickets;

class MitKerberos final : public runtime::Kerberos {
 public:
    // kBadConfig: the library is missing.
    [[nodiscard]] static Result<std::unique_ptr<MitKerberos>> start(runtime::World& world);

    [[nodiscard]] std::unique_ptr<runtime::KerberosLogin> initiate(runtime::KerberosClient client
    ) override;
    [[nodiscard]] std::unique_ptr<runtime::KerberosLogin> accept(std::string keytab) override;
    // Abandons the steps that have begun.
    void stop() { pool_.stop(); }

 private:
    explicit MitKerberos(runtime::World& world);

    runtime::World& world_;
    RemoteCalls pool_;
    std::mutex mutex_;  // for tickets_
    // By principal and keytab.
    std::map<std::pair<std::string, std::string>, std::shared_ptr<KerberosTickets>> tickets_;
};

// Checks that the library is installed, and that the file is a keytab with a key of `principal`,
// or with any key if that is empty. It asks no KDC.
[[nodiscard]] Status check_keytab(const std::string& keytab, const std::string& principal = {});

}  // namespace sealane::asio_runtime
