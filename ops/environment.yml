# The toolchain and the libraries for any Linux with glibc 2.28 or later. ops/tarball builds with them.
name: sealane
channels:
  - conda-forge
dependencies:
  - clang=19
  - clangxx=19
  - lld=19
  - sysroot_linux-64=2.28
  - libstdcxx-devel_linux-64=14
  - libgcc-devel_linux-64=14
  - binutils
  - cmake>=4.4
  - ninja
  - ccache
  - pkg-config
  - libboost-devel>=1.81,<1.86
  - openssl=3
  - yaml-cpp
  - prometheus-cpp
  - gflags
  - gtest
  - gmock
  - benchmark
  - fmt
  - spdlog>=1.12
  - lz4-c
  - zstd
  - snappy
  - zlib
  - isa-l
  - xxhash
  - re2
  - libcurl
  - krb5
  - pugixml
  - libprotobuf
