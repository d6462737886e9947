# Pure: what simulation, real-process tests and mutants are judged by.
sealane_core_library(sealane_checker
    SOURCES cluster_facts.cpp group_checks.cpp history.cpp job_ledger.cpp log_content.cpp poll_checks.cpp
            progress.cpp send_checks.cpp stored_log.cpp
    DEPS sealane_base)
sealane_library(sealane_checker_json SOURCES json_lines.cpp DEPS sealane_checker)
target_link_libraries(sealane_checker_json PRIVATE Boost::json)
sealane_program(sealane-check SOURCES main.cpp DEPS sealane_checker_json)
sealane_test(checker_test
    SOURCES cluster_facts_test.cpp history_checks_test.cpp job_ledger_test.cpp json_lines_test.cpp
            log_content_test.cpp stored_log_test.cpp
    DEPS sealane_checker_json)
