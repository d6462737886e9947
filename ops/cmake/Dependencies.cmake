# ops/packages.txt names these libraries for apt, and ops/environment.yml for conda-forge.
find_package(PkgConfig REQUIRED)
find_package(Threads REQUIRED)
find_package(OpenSSL 3.0 REQUIRED)
find_package(Boost 1.81 REQUIRED CONFIG COMPONENTS json)
find_package(GTest REQUIRED)
find_package(yaml-cpp REQUIRED)
find_package(gflags REQUIRED)
find_package(fmt REQUIRED)
find_package(spdlog REQUIRED)
find_package(ZLIB REQUIRED)
find_package(prometheus-cpp REQUIRED COMPONENTS core)
find_package(benchmark REQUIRED)
pkg_check_modules(LZ4 REQUIRED IMPORTED_TARGET liblz4)
pkg_check_modules(ZSTD REQUIRED IMPORTED_TARGET libzstd)
pkg_check_modules(ISAL REQUIRED IMPORTED_TARGET libisal)
pkg_check_modules(XXHASH REQUIRED IMPORTED_TARGET libxxhash)
pkg_check_modules(RE2 REQUIRED IMPORTED_TARGET re2)
# It asks for -pthread, which glibc no longer needs and precompiled headers would have to have too.
set_property(TARGET PkgConfig::RE2 PROPERTY INTERFACE_COMPILE_OPTIONS "")
# Debian has the headers of its .proto parser in libprotoc-dev. Its options would not suit precompiled headers.
pkg_check_modules(PROTOBUF REQUIRED IMPORTED_TARGET protobuf>=3.21)
set_property(TARGET PkgConfig::PROTOBUF PROPERTY INTERFACE_COMPILE_OPTIONS "")
find_path(PROTOBUF_PARSER_HEADERS google/protobuf/compiler/parser.h REQUIRED)
find_package(Snappy REQUIRED)
find_package(CURL 7.87 REQUIRED)
# Only the headers of MIT Kerberos are needed: the library is loaded when GSSAPI is configured.
find_path(GSSAPI_HEADERS gssapi/gssapi_ext.h REQUIRED)
find_package(pugixml REQUIRED)

# Asio as separately compiled library: common/runtime_asio/asio_impl.cpp holds its code.
add_library(sealane_asio INTERFACE)
target_compile_definitions(sealane_asio INTERFACE
    BOOST_ASIO_SEPARATE_COMPILATION BOOST_ASIO_NO_DEPRECATED BOOST_ASIO_DISABLE_BOOST_COROUTINE)
target_link_libraries(sealane_asio INTERFACE Boost::headers Threads::Threads OpenSSL::SSL OpenSSL::Crypto)
