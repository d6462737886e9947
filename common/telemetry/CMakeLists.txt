# A core of its own, so that tools that only measure need not link the rest.
sealane_core_library(sealane_histogram SOURCES histogram.cpp DEPS sealane_base)
sealane_library(sealane_telemetry
    SOURCES admin_server.cpp configuration_digest.cpp configuration_file.cpp http.cpp log_line.cpp log_sink.cpp metric_registry.cpp process_metrics.cpp
            service_status.cpp
    DEPS sealane_base sealane_config sealane_identity sealane_runtime sealane_histogram)
target_link_libraries(sealane_telemetry PRIVATE Boost::json prometheus-cpp::core spdlog::spdlog fmt::fmt)
