#pragma once
// MIT's GSS-API library, which is loaded at its first use, and owners of its objects. Every call
// may block.

#include "common/base/result.hpp"

#include <gssapi/gssapi_ext.h>
#include <gssapi/gssapi_krb5.h>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace sealane::asio_runtime {

class GssLibrary {
    // These come first, because the functions below are initialized from them.
    void* handle_;
    std::string missing_;

 public:
    // kBadConfig names the package to install.
    [[nodiscard]] static Status load();
    // load() must have succeeded.
    [[nodiscard]] static const GssLibrary& get();

#define SEALANE_GSS_FUNCTION(name) \
    decltype(&::name) name = reinterpret_cast<decltype(&::name)>(symbol(#name))
    SEALANE_GSS_FUNCTION(gss_accept_sec_context);
    SEALANE_GSS_FUNCTION(gss_acquire_cred_from);
    SEALANE_GSS_FUNCTION(gss_delete_sec_context);
    SEALANE_GSS_FUNCTION(gss_display_name);
    SEALANE_GSS_FUNCTION(gss_display_status);
    SEALANE_GSS_FUNCTION(gss_import_name);
    SEALANE_GSS_FUNCTION(gss_init_sec_context);
    SEALANE_GSS_FUNCTION(gss_inquire_context);
    SEALANE_GSS_FUNCTION(gss_release_buffer);
    SEALANE_GSS_FUNCTION(gss_release_cred);
    SEALANE_GSS_FUNCTION(gss_release_name);
    SEALANE_GSS_FUNCTION(gss_unwrap);
    SEALANE_GSS_FUNCTION(gss_wrap);
    SEALANE_GSS_FUNCTION(krb5_cc_destroy);
    SEALANE_GSS_FUNCTION(krb5_cc_resolve);
    SEALANE_GSS_FUNCTION(krb5_free_context);
    SEALANE_GSS_FUNCTION(krb5_free_default_realm);
    SEALANE_GSS_FUNCTION(krb5_get_default_realm);
    SEALANE_GSS_FUNCTION(krb5_init_context);
#undef SEALANE_GSS_FUNCTION
    gss_OID mechanism = identifier("gss_mech_krb5");
    gss_OID principal_name = identifier("GSS_KRB5_NT_PRINCIPAL_NAME");
    gss_OID service_name = identifier("GSS_C_NT_HOSTBASED_SERVICE");

 private:
    explicit GssLibrary(void* handle) : handle_(handle) {}
    [[nodiscard]] static const GssLibrary& instance();
    [[nodiscard]] void* symbol(const char* name);
    [[nodiscard]] gss_OID identifier(const char* name);
};

struct GssRelease {
    void operator()(gss_name_t name) const;
    void operator()(gss_cred_id_t credential) const;
    void operator()(gss_ctx_id_t context) const;
};
using GssName = std::unique_ptr<gss_name_struct, GssRelease>;
using GssContext = std::unique_ptr<gss_ctx_id_struct, GssRelease>;

struct GssCredential {
    std::unique_ptr<gss_cred_id_struct, GssRelease> handle;
    OM_uint32 seconds_left = 0;
};

// kSaslAuthenticationFailed with the library's text, if the codes are those of a failure.
[[nodiscard]] Status gss_status(OM_uint32 major, OM_uint32 minor);
// Releases a buffer that the library has filled, and returns its content.
[[nodiscard]] std::string take_gss_buffer(gss_buffer_desc& buffer);
[[nodiscard]] Result<GssName> import_gss_name(std::string text, gss_OID type);
[[nodiscard]] Result<std::string> gss_name_text(const GssName& name);
// `principal` may be empty. `store` names the keytab and the ticket cache, or is empty.
[[nodiscard]] Result<GssCredential> acquire_gss_credential(
    const std::string& principal,
    gss_cred_usage_t usage,
    std::vector<gss_key_value_element_desc> store
);
// These two protect the integrity of a message, and do not encrypt it.
[[nodiscard]] Result<std::string> wrap_gss_message(const GssContext& context, std::string message);
[[nodiscard]] Result<std::string> unwrap_gss_message(const GssContext& context, std::string token);
void destroy_ticket_cache(const std::string& name);
// Empty if krb5.conf names none.
[[nodiscard]] std::string default_kerberos_realm();

}  // namespace sealane::asio_runtime
