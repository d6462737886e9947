# The page becomes part of the program.
set(page index.html
    style/base.css style/map.css style/parts.css style/timeline.css
    script/start.js script/live.js script/elements.js script/words.js script/chart.js
    script/map.js script/overview.js script/link.js script/cluster.js script/topic.js script/groups.js script/clients.js
    script/drills.js script/confirm.js script/problems.js script/pairs.js script/records.js script/events.js)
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

sealane_client_library(sealane_topology_console
    SOURCES broker_metrics.cpp cluster_figures.cpp console_board.cpp console_changes.cpp console_guard.cpp
            console_pages.cpp console_rows.cpp console_state.cpp difference_watch.cpp drill_watch.cpp
            clients_answer.cpp groups_answer.cpp lag_history.cpp link_answer.cpp records_answer.cpp
            pair_rows.cpp pair_watch.cpp record_search.cpp topic_answer.cpp timeline_watch.cpp
    DEPS sealane_topology_audit sealane_topology_demo sealane_topology_drill)
target_include_directories(sealane_topology_console PUBLIC ${CMAKE_BINARY_DIR}/generated)
