# Several sources in one translation unit: what they include and instantiate is compiled once, which halves
# a first build. The dev preset compiles each file alone, which suits editors and debuggers.
option(SEALANE_UNITY "several sources in one translation unit" ON)
# Under sanitizers each library has its own units, because a fuzzer or a test needs only a few libraries.
set(SEALANE_SHARE_UNITS ${SEALANE_UNITY})
if(SEALANE_SANITIZE)
    set(SEALANE_SHARE_UNITS OFF)
endif()

# The sources that are being edited, which are compiled by themselves. ops/build keeps this list.
set(SEALANE_SEPARATE_SOURCES)
if(EXISTS ${CMAKE_BINARY_DIR}/separate_sources.txt)
    file(STRINGS ${CMAKE_BINARY_DIR}/separate_sources.txt SEALANE_SEPARATE_SOURCES)
    list(TRANSFORM SEALANE_SEPARATE_SOURCES PREPEND ${CMAKE_SOURCE_DIR}/)
endif()

# The units of the targets of sealane_share_units(), each as a pattern of folders. All other folders form one more unit.
# Sizes play no part, so a file that is added or grows leaves the other units in the compiler cache.
# Folders that include the same often changed headers belong together, and those that rarely change go last.
# Keep a unit below 45 s of compiling, which the first edit of each source costs. Each further unit slows down a first build.
set(sealane_common_units_FOLDERS "kafka|schemas")
set(sealane_common_seldom_units_FOLDERS "backup|store")
set(sealane_broker_units_FOLDERS "api|mirrored|pair|replication|stepdown")
set(sealane_broker_seldom_units_FOLDERS "app" "groups|log|quorum" "api|replication")
set(sealane_broker_cold_units_FOLDERS "api|app|config")
set(sealane_mirror_cold_units_FOLDERS "target")
set(sealane_topology_seldom_units_FOLDERS
    "audit|backup|console|demo|drill" "cli/backup|cli/cluster|cli/topics" "cli" "links|verify" "recovery"
    "cluster|judge|report|status" "deploy")

# Libraries that do no work for each record, and each take under 1 % of a profile of the simulation. They compile twice as
# fast without optimization, so only packages optimize them (SEALANE_OPTIMIZE_COLD).
set(SEALANE_COLD_LIBRARIES
    audit certificate_watch client_admin config failover kafka_control link_client link_keys login schemas site_frames
    broker_api_cluster broker_api_configs broker_api_configs_core broker_api_security broker_api_topics broker_audit
    broker_config broker_config_file broker_failover broker_named_files broker_pair_seldom broker_promotion broker_quorum
    broker_stepdown
    mirror mirror_config_file mirror_control mirror_link mirror_mirrormaker mirror_named_files mirror_target_seldom
    mirror_witness)
list(TRANSFORM SEALANE_COLD_LIBRARIES PREPEND sealane_)

# Returns whether a library is cold or part of the command line, which spends its time waiting for clusters.
function(sealane_is_unoptimized library result)
    get_target_property(folder ${library} SOURCE_DIR)
    file(RELATIVE_PATH folder ${CMAKE_SOURCE_DIR} ${folder})
    set(${result} FALSE PARENT_SCOPE)
    if(folder MATCHES "^topology" OR (library IN_LIST SEALANE_COLD_LIBRARIES AND NOT SEALANE_OPTIMIZE_COLD))
        set(${result} TRUE PARENT_SCOPE)
    endif()
endfunction()

function(sealane_leave_unoptimized target)
    sealane_precompile(${target} command)
    set_property(TARGET ${target} PROPERTY SEALANE_OPTIMIZE -O0)
endfunction()

# What a source declares at the beginning of a line: sources that have such a name in common are kept
# apart, because each may have it for itself. Aliases may be said twice, as NAME=TYPE here, and
# functions that a header declares may be overloaded, as NAME=public.
function(sealane_declared_names source result)
    file(STRINGS ${source} lines REGEX "^([A-Za-z]|}  // namespace$)")
    set(names)
    set(linkage =public)
    foreach(line IN LISTS lines)
        if(line STREQUAL "namespace {")
            set(linkage "")
        elseif(line STREQUAL "}  // namespace")
            set(linkage =public)
        elseif(line MATCHES "^using ([A-Za-z_0-9]+) = ([^;]+)")
            list(APPEND names "${CMAKE_MATCH_1}=${CMAKE_MATCH_2}")
        elseif(line MATCHES "^(struct|class|enum class) ([A-Za-z_0-9]+)([ :]*{|;|$| final| : )")
            list(APPEND names ${CMAKE_MATCH_2})
        elseif(line MATCHES "^(constexpr|const) [^=({]*[ *&]([A-Za-z_0-9]+)( =|{|\\(|\\[)")
            list(APPEND names ${CMAKE_MATCH_2})
        elseif(line MATCHES "^(static) [^=;(]*[ *&]([a-z_0-9]+)\\(")
            list(APPEND names ${CMAKE_MATCH_2})
        elseif(line MATCHES "^([A-Za-z_][^=;(]*)[ *&]([a-z_0-9]+)\\(")
            list(APPEND names ${CMAKE_MATCH_2}${linkage})
        endif()
    endforeach()
    list(REMOVE_DUPLICATES names)
    set(${result} ${names} PARENT_SCOPE)
endfunction()

# Returns the number of the unit that the folder of a source belongs to.
function(sealane_unit_of_folder target path result)
    file(RELATIVE_PATH relative ${CMAKE_SOURCE_DIR} ${path})
    set(unit 0)
    foreach(folders IN LISTS ${target}_FOLDERS)
        if(relative MATCHES "^[^/]+/(${folders})/")
            break()
        endif()
        math(EXPR unit "${unit} + 1")
    endforeach()
    set(${result} ${unit} PARENT_SCOPE)
endfunction()

# Adds a source to a unit unless one of its names is taken there, and returns whether one is.
# The caller's variables UNIT_NAME hold the names that are taken.
function(sealane_join_unit path unit result)
    set(${result} FALSE PARENT_SCOPE)
    sealane_declared_names(${path} names)
    foreach(name IN LISTS names)
        string(REGEX MATCH "^[^=]+" declared "${name}")
        if(DEFINED ${unit}_${declared} AND NOT (name MATCHES "=" AND ${unit}_${declared} STREQUAL name))
            set(${result} TRUE PARENT_SCOPE)
            return()
        endif()
    endforeach()
    foreach(name IN LISTS names)
        string(REGEX MATCH "^[^=]+" declared "${name}")
        set(${unit}_${declared} "${name}" PARENT_SCOPE)
    endforeach()
    # A separate source keeps its names in the unit, so that no other source moves.
    if(NOT path IN_LIST SEALANE_SEPARATE_SOURCES)
        set_source_files_properties(${path} PROPERTIES UNITY_GROUP unit_${unit})
    endif()
endfunction()

# Gives each source the unit of its folder. A source whose names clash there gets the first unit where they do not.
# Such sources are placed last, so that they displace no others.
function(sealane_unity target)
    if(NOT SEALANE_UNITY)
        return()
    endif()
    get_target_property(sources ${target} SOURCES)
    set(displaced)
    foreach(source IN LISTS sources)
        get_filename_component(path ${source} ABSOLUTE)
        sealane_unit_of_folder(${target} ${path} unit)
        sealane_join_unit(${path} ${unit} clashes)
        if(clashes)
            list(APPEND displaced ${path})
        endif()
    endforeach()
    foreach(path IN LISTS displaced)
        set(unit 0)
        set(clashes TRUE)
        while(clashes)
            sealane_join_unit(${path} ${unit} clashes)
            math(EXPR unit "${unit} + 1")
        endwhile()
    endforeach()
    set_target_properties(${target} PROPERTIES UNITY_BUILD ON UNITY_BUILD_MODE GROUP)
endfunction()

# The linker keeps the first copy of an inline function. Link options come before all objects, so optimised code that is
# named here calls optimised copies, and not those of a test or of the command line.
function(sealane_link_first target scope)
    foreach(units IN LISTS ARGN)
        target_link_options(${target} ${scope}
            "LINKER:--whole-archive,$<TARGET_FILE:sealane_${units}_units>,--no-whole-archive")
    endforeach()
endfunction()

# A unit costs a second and a half before its first line, so the libraries of one program share theirs: one set for each
# level of optimization. Each library keeps its name, and what links it links what they share.
function(sealane_share_units)
    if(NOT SEALANE_SHARE_UNITS)
        return()
    endif()
    set_property(GLOBAL PROPERTY SEALANE_UNITS_ARE_SHARED ON)  # tests have their own
    add_library(sealane_nothing OBJECT ${CMAKE_BINARY_DIR}/precompiled.cpp)
    get_property(libraries GLOBAL PROPERTY SEALANE_LIBRARIES)
    set(shared)
    foreach(library IN LISTS libraries)
        get_target_property(folder ${library} SOURCE_DIR)
        file(RELATIVE_PATH program ${CMAKE_SOURCE_DIR} ${folder})
        string(REGEX MATCH "^[^/]+" program ${program})
        set(units sealane_${program}_units)
        get_target_property(seldom ${library} SEALANE_SELDOM)
        if(library IN_LIST SEALANE_COLD_LIBRARIES)
            set(units sealane_${program}_cold_units)
        elseif(seldom)
            set(units sealane_${program}_seldom_units)
        endif()
        list(APPEND shared ${units})
        sealane_is_unoptimized(${library} UNOPTIMIZED_${units})
        get_target_property(sources ${library} SOURCES)
        foreach(source IN LISTS sources)
            cmake_path(ABSOLUTE_PATH source BASE_DIRECTORY ${folder})
            list(APPEND SOURCES_${units} ${source})
        endforeach()
        foreach(property IN ITEMS LINK_LIBRARIES COMPILE_DEFINITIONS)
            get_target_property(values ${library} ${property})
            if(values)
                list(APPEND ${property}_${units} ${values})
            endif()
        endforeach()
        set_target_properties(${library} PROPERTIES
            SOURCES $<TARGET_OBJECTS:sealane_nothing> LINKER_LANGUAGE CXX)
        target_link_libraries(${library} PUBLIC ${units})
    endforeach()
    list(REMOVE_DUPLICATES shared)
    foreach(units IN LISTS shared)
        add_library(${units} STATIC ${SOURCES_${units}})
        list(REMOVE_DUPLICATES LINK_LIBRARIES_${units})
        target_link_libraries(${units} PRIVATE ${LINK_LIBRARIES_${units}})
        target_compile_definitions(${units} PRIVATE ${COMPILE_DEFINITIONS_${units}})
        if(UNOPTIMIZED_${units})
            sealane_leave_unoptimized(${units})
        else()
            sealane_precompile(${units} shell)
            if(units MATCHES "_(seldom|cold)_")
                sealane_seldom(${units})
            endif()
        endif()
        sealane_unity(${units})
    endforeach()
    foreach(program IN ITEMS broker mirror)
        sealane_link_first(sealane_${program} INTERFACE
            common ${program} common_seldom ${program}_seldom common_cold ${program}_cold)
    endforeach()
    sealane_link_first(sealane PRIVATE common common_seldom common_cold)
endfunction()
