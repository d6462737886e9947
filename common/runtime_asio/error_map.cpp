#include "common/runtime_asio/error_map.hpp"

#include <cerrno>
#include <filesystem>
#include <netdb.h>
#include <pwd.h>
#include <string>
#include <sys/stat.h>
#include <system_error>
#include <unistd.h>

namespace sealane::asio_runtime {
namespace {

ErrorCode socket_code(int error_number) {
    switch (error_number) {
        case ECONNREFUSED:
        case ENOENT:  // a Unix socket nobody has made yet
        case EADDRNOTAVAIL:
        case ENETUNREACH:
        case EHOSTUNREACH:
        case ENETDOWN:
            return ErrorCode::kConnectionRefused;
        case ECONNRESET:
        case EPIPE:
        case ECONNABORTED:
        case ETIMEDOUT:  // keepalive found the peer gone
        case ENOTCONN:
            return ErrorCode::kConnectionReset;
        case EADDRINUSE:
            return ErrorCode::kAddressInUse;
        case EACCES:
        case EPERM:
            return ErrorCode::kPermissionDenied;
        case EMFILE:
        case ENFILE:
        case ENOBUFS:
        case ENOMEM:
            return ErrorCode::kBusy;
        case ENAMETOOLONG:
        case EINVAL:
            return ErrorCode::kBadConfig;
        case EAFNOSUPPORT:
        case EPROTONOSUPPORT:
            return ErrorCode::kUnsupported;
        default:
            return ErrorCode::kConnectionReset;
    }
}

ErrorCode file_code(int error_number) {
    switch (error_number) {
        case ENOSPC:
        case EDQUOT:
            return ErrorCode::kNoSpace;
        case ENOENT:
            return ErrorCode::kNotFound;
        case EEXIST:
            return ErrorCode::kAlreadyExists;
        case EACCES:
        case EPERM:
        case EROFS:
            return ErrorCode::kPermissionDenied;
        case EMFILE:
        case ENFILE:
            return ErrorCode::kBusy;
        default:
            return ErrorCode::kIo;
    }
}

Error make(ErrorCode code, int error_number, std::string_view what) {
    return Error(code, std::string(what) + ": " + std::generic_category().message(error_number));
}

std::string user_name(uid_t user) {
    passwd entry{};
    passwd* found = nullptr;
    char text[1024];
    const bool known =
        ::getpwuid_r(user, &entry, text, sizeof text, &found) == 0 && found != nullptr;
    return known ? entry.pw_name : std::to_string(user);
}

// Of the path, or of the nearest folder above that can be looked at.
std::string whose(const std::string& path) {
    struct stat facts{};
    std::filesystem::path at = std::filesystem::absolute(path);
    while (::stat(at.c_str(), &facts) != 0) {
        if (at == at.root_path()) return {};
        at = at.parent_path();
    }
    if (facts.st_uid == ::geteuid()) return {};
    return "; " + at.string() + " belongs to user " + user_name(facts.st_uid) +
           ", this process runs as user " + user_name(::geteuid());
}

}  // namespace

int last_errno() {
    return errno;
}

Error socket_error(int error_number, std::string_view what) {
    return make(socket_code(error_number), error_number, what);
}

Error file_error(int error_number, std::string_view what) {
    return make(file_code(error_number), error_number, what);
}

Error path_error(int error_number, std::string_view action, const std::string& path) {
    const Error error = file_error(error_number, std::string(action) + " " + path);
    if (error_number != EACCES && error_number != EPERM) return error;
    return Error(error.code(), error.detail() + whose(path));
}

Error resolve_error(int gai_code) {
    const bool is_denied = gai_code == EAI_NONAME || gai_code == EAI_NODATA;
    return Error(
        is_denied ? ErrorCode::kNotFound : ErrorCode::kConnectionRefused, ::gai_strerror(gai_code)
    );
}

Error deadline_error(std::string_view what) {
    return Error(ErrorCode::kDeadlineExceeded, std::string(what) + ": deadline passed");
}

}  // namespace sealane::asio_runtime
