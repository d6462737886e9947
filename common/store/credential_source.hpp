#pragma once
// CredentialSource: the current credentials of a bucket. It uses only the configured method, and
// never falls back to another one such as the instance's role.

#include "common/identity/secret_file.hpp"
#include "common/runtime/event.hpp"
#include "common/runtime/http_client.hpp"
#include "common/runtime/world.hpp"
#include "common/store/credentials_file.hpp"

namespace sealane::store {

class CredentialSource {
 public:
    // The arguments outlive it.
    CredentialSource(
        runtime::World& world, runtime::HttpClient& http, const config::StoreAccess& access
    );

    // Files are read again when they change, and temporary credentials are renewed halfway through
    // their lifetime. The error is never kNotFound.
    [[nodiscard]] runtime::Task<Result<Credentials>> get();
    // The store has refused these. Returns whether get() may now return others.
    [[nodiscard]] bool discard(const Credentials& refused);

 private:
    [[nodiscard]] Status read_file();
    [[nodiscard]] runtime::Task<Status> renew(std::shared_ptr<const CredentialsFile> file);

    runtime::World& world_;
    runtime::HttpClient& http_;
    const config::StoreAccess& access_;
    identity::WatchedFile<CredentialsFile> file_;
    std::shared_ptr<const CredentialsFile> content_;  // null with an `auth` method
    Credentials issued_;
    Instant renew_at_;
    Instant expires_at_;
    Instant discardable_at_;
    Status last_renewal_;
    bool is_renewing_ = false;
    runtime::Event renewed_;
};

}  // namespace sealane::store
