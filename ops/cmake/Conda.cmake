# If the compiler belongs to a conda environment (ops/environment.yml), SEALANE_CONDA is its prefix. Libraries then come
# only from there, because the host's are built for another glibc.
get_filename_component(compiler_prefix ${CMAKE_CXX_COMPILER}/../.. ABSOLUTE)
if(EXISTS ${compiler_prefix}/conda-meta)
    set(SEALANE_CONDA ${compiler_prefix})
    list(PREPEND CMAKE_PREFIX_PATH ${SEALANE_CONDA})
    set(CMAKE_IGNORE_PREFIX_PATH / /usr /usr/local)
    set(ENV{PKG_CONFIG_LIBDIR} ${SEALANE_CONDA}/lib/pkgconfig)
    link_directories(${SEALANE_CONDA}/lib)
    include_directories(SYSTEM ${SEALANE_CONDA}/include)
    # Before glibc 2.34, threads and timers are libraries of their own.
    link_libraries(pthread rt)
endif()
