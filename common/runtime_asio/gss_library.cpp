#include "common/runtime_asio/gss_library.hpp"

#include "common/base/text.hpp"

#include <dlfcn.h>

namespace sealane::asio_runtime {
namespace {

constexpr const char* kGssLibraryFile = "libgssapi_krb5.so.2";

void with_krb5_context(auto use) {
    const GssLibrary& gss = GssLibrary::get();
    krb5_context context = nullptr;
    if (gss.krb5_init_context(&context) != 0) return;
    use(gss, context);
    gss.krb5_free_context(context);
}

std::string gss_code_text(OM_uint32 code, int kind) {
    OM_uint32 minor = 0;
    OM_uint32 position = 0;
    gss_buffer_desc text{};
    GssLibrary::get().gss_display_status(&minor, code, kind, nullptr, &position, &text);
    return take_gss_buffer(text);
}

}  // namespace

const GssLibrary& GssLibrary::instance() {
    static const GssLibrary kLibrary(::dlopen(kGssLibraryFile, RTLD_NOW | RTLD_LOCAL));
    return kLibrary;
}

Status GssLibrary::load() {
    const GssLibrary& library = instance();
    if (library.missing_.empty()) return {};
    return fail(
        ErrorCode::kBadConfig,
        concat(
            "Kerberos needs ",
            kGssLibraryFile,
            library.handle_ == nullptr ? ", which cannot be loaded"
                                       : " with the symbol " + library.missing_,
            "; install the package libgssapi-krb5-2 or krb5-libs"
        )
    );
}

const GssLibrary& GssLibrary::get() {
    SEALANE_ASSERT(instance().missing_.empty());
    return instance();
}

void* GssLibrary::symbol(const char* name) {
    void* const found = handle_ == nullptr ? nullptr : ::dlsym(handle_, name);
    if (found == nullptr) missing_ = name;
    return found;
}

gss_OID GssLibrary::identifier(const char* name) {
    const auto* const variable = static_cast<const gss_OID*>(symbol(name));
    return variable == nullptr ? nullptr : *variable;
}

void GssRelease::operator()(gss_name_t name) const {
    OM_uint32 minor = 0;
    GssLibrary::get().gss_release_name(&minor, &name);
}

void GssRelease::operator()(gss_cred_id_t credential) const {
    OM_uint32 minor = 0;
    GssLibrary::get().gss_release_cred(&minor, &credential);
}

void GssRelease::operator()(gss_ctx_id_t context) const {
    OM_uint32 minor = 0;
    GssLibrary::get().gss_delete_sec_context(&minor, &context, nullptr);
}

Status gss_status(OM_uint32 major, OM_uint32 minor) {
    if (major == GSS_S_COMPLETE || major == GSS_S_CONTINUE_NEEDED) return {};
    // The texts of these two say nothing about the cause.
    const bool is_vague = minor != 0 && (major == GSS_S_FAILURE || major == GSS_S_NO_CRED);
    return fail(
        ErrorCode::kSaslAuthenticationFailed,
        is_vague ? gss_code_text(minor, GSS_C_MECH_CODE) : gss_code_text(major, GSS_C_GSS_CODE)
    );
}

std::string take_gss_buffer(gss_buffer_desc& buffer) {
    std::string content;
    if (buffer.length > 0) content.assign(static_cast<const char*>(buffer.value), buffer.length);
    OM_uint32 minor = 0;
    GssLibrary::get().gss_release_buffer(&minor, &buffer);
    return content;
}

Result<GssName> import_gss_name(std::string text, gss_OID type) {
    OM_uint32 minor = 0;
    gss_buffer_desc input{text.size(), text.data()};
    gss_name_t name = nullptr;
    const OM_uint32 major = GssLibrary::get().gss_import_name(&minor, &input, type, &name);
    SEALANE_CHECK(gss_status(major, minor));
    return GssName(name);
}

Result<std::string> gss_name_text(const GssName& name) {
    OM_uint32 minor = 0;
    gss_buffer_desc text{};
    const OM_uint32 major = GssLibrary::get().gss_display_name(&minor, name.get(), &text, nullptr);
    SEALANE_CHECK(gss_status(major, minor));
    return take_gss_buffer(text);
}

Result<GssCredential> acquire_gss_credential(
    const std::string& principal,
    gss_cred_usage_t usage,
    std::vector<gss_key_value_element_desc> store
) {
    const GssLibrary& gss = GssLibrary::get();
    GssName name;
    if (!principal.empty()) {
        SEALANE_TRY(name, import_gss_name(principal, gss.principal_name));
    }
    gss_OID_set_desc only_kerberos{1, gss.mechanism};
    const gss_key_value_set_desc places{static_cast<OM_uint32>(store.size()), store.data()};
    GssCredential credential;
    gss_cred_id_t handle = nullptr;
    OM_uint32 minor = 0;
    const OM_uint32 major = gss.gss_acquire_cred_from(
        &minor,
        name.get(),
        GSS_C_INDEFINITE,
        &only_kerberos,
        usage,
        store.empty() ? nullptr : &places,
        &handle,
        nullptr,
        &credential.seconds_left
    );
    credential.handle.reset(handle);
    SEALANE_CHECK(gss_status(major, minor));
    return credential;
}

Result<std::string> wrap_gss_message(const GssContext& context, std::string message) {
    OM_uint32 minor = 0;
    gss_buffer_desc input{message.size(), message.data()};
    gss_buffer_desc output{};
    const OM_uint32 major = GssLibrary::get().gss_wrap(
        &minor, context.get(), 0, GSS_C_QOP_DEFAULT, &input, nullptr, &output
    );
    SEALANE_CHECK(gss_status(major, minor));
    return take_gss_buffer(output);
}

Result<std::string> unwrap_gss_message(const GssContext& context, std::string token) {
    OM_uint32 minor = 0;
    gss_buffer_desc input{token.size(), token.data()};
    gss_buffer_desc output{};
    const OM_uint32 major =
        GssLibrary::get().gss_unwrap(&minor, context.get(), &input, &output, nullptr, nullptr);
    std::string message = take_gss_buffer(output);
    SEALANE_CHECK(gss_status(major, minor));
    return message;
}

void destroy_ticket_cache(const std::string& name) {
    with_krb5_context([&name](const GssLibrary& gss, krb5_context context) {
        krb5_ccache cache = nullptr;
        if (gss.krb5_cc_resolve(context, name.c_str(), &cache) == 0)
            gss.krb5_cc_destroy(context, cache);
    });
}

std::string default_kerberos_realm() {
    std::string realm;
    with_krb5_context([&realm](const GssLibrary& gss, krb5_context context) {
        char* configured = nullptr;
        if (gss.krb5_get_default_realm(context, &configured) != 0) return;
        realm = configured;
        gss.krb5_free_default_realm(context, configured);
    });
    return realm;
}

}  // namespace sealane::asio_runtime
