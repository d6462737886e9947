# Each folder lists its own files; a folder without a CMakeLists.txt has none to compile.
file(GLOB_RECURSE lists RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS */CMakeLists.txt)
foreach(list ${lists})
    get_filename_component(folder ${list} DIRECTORY)
    # Fuzzers are led by the product's branches. Counting those of tests costs a quarter of their compiling.
    if(SEALANE_FUZZ AND NOT folder STREQUAL fuzz)
        set_directory_properties(PROPERTIES COMPILE_OPTIONS
            -fno-sanitize-coverage=inline-8bit-counters,indirect-calls,trace-cmp,pc-table,stack-depth)
    else()
        set_directory_properties(PROPERTIES COMPILE_OPTIONS "")
    endif()
    add_subdirectory(${folder})
endforeach()
