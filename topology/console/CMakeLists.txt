# The page becomes part of the program.
set(page index.html
    style/base.css style/map.css style/parts.css style/timeline.css
    script/start.js script/live.js script/elements.js script/words.js script/chart.js
    script/fleets.js script/map.js script/overview.js script/link.js script/cluster.js script/topic.js script/groups.js script/clients.js
    script/drills.js script/confirm.js script/problems.js script/pairs.js script/records.js script/events.js script/origins.js
    manual.html style/manual.css script/manual.js)
set(PAGE_FILES)
foreach(file IN LISTS page)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/page/${file})
    file(READ page/${file} text)
    cmake_path(GET file EXTENSION kind)
    string(REPLACE ".js" "javascript" type ${kind})
    string(REPLACE "." "" type ${type})
    set(path /${file})
    if(file STREQUAL index.html)
        set(path /)
    endif()
    string(APPEND PAGE_FILES "    PageFile{\"${path}\", \"text/${type}; charset=utf-8\", R\"page(${text})page\"},\n")
endforeach()
configure_file(page_files.hpp.in ${CMAKE_BINARY_DIR}/generated/topology/console/page_files.hpp @ONLY)

# The manual has a library of its own, so that an edit recompiles only this small file.
file(GLOB_RECURSE manual CONFIGURE_DEPENDS RELATIVE ${CMAKE_SOURCE_DIR} ${CMAKE_SOURCE_DIR}/ops/docs/*.md)
set(MANUAL_FILES)
foreach(file IN LISTS manual)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/${file})
    file(READ ${CMAKE_SOURCE_DIR}/${file} text)
    string(APPEND MANUAL_FILES "        {\"/${file}\", R\"page(${text})page\"},\n")
endforeach()
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/ops/prometheus/sealane.rules.yml)
file(READ ${CMAKE_SOURCE_DIR}/ops/prometheus/sealane.rules.yml ALERT_RULES)
configure_file(manual_files.cpp.in ${CMAKE_BINARY_DIR}/generated/topology/console/manual_files.cpp @ONLY)
add_library(sealane_topology_manual STATIC ${CMAKE_BINARY_DIR}/generated/topology/console/manual_files.cpp)
target_link_libraries(sealane_topology_manual PRIVATE sealane_options)

sealane_client_library(sealane_topology_console
    SOURCES broker_metrics.cpp cluster_figures.cpp console_board.cpp console_changes.cpp console_facts.cpp console_guard.cpp
            console_pages.cpp console_rows.cpp console_state.cpp data_watch.cpp difference_watch.cpp drill_watch.cpp
            clients_answer.cpp groups_answer.cpp lag_history.cpp link_answer.cpp records_answer.cpp
            pair_rows.cpp pair_watch.cpp record_search.cpp topic_answer.cpp timeline_watch.cpp
    DEPS sealane_topology_audit sealane_topology_demo sealane_topology_drill sealane_topology_manual sealane_topology_status)
target_include_directories(sealane_topology_console PUBLIC ${CMAKE_BINARY_DIR}/generated)
