# The mirror as an object, for its program, tests and the simulator.
sealane_client_library(sealane_mirror
    SOURCES mirror.cpp tls_check.cpp
    DEPS sealane_mirror_config sealane_certificate_watch sealane_mirror_source sealane_mirror_target sealane_mirror_control sealane_mirror_ledger sealane_client
         sealane_mirror_backup sealane_login sealane_runtime_asio)
sealane_library(sealane_mirror_config_file
    SOURCES config_file.cpp topology_text.cpp
    DEPS sealane_mirror_config sealane_mirror_mirrormaker sealane_config sealane_link_keys)
# What --check_config looks into.
sealane_library(sealane_mirror_named_files
    SOURCES named_files.cpp
    DEPS sealane_backup sealane_masking sealane_mirror_config sealane_sasl sealane_runtime_asio)
sealane_program(sealane-mirror
    SOURCES main.cpp
    DEPS sealane_mirror sealane_mirror_config_file sealane_mirror_named_files sealane_telemetry
         sealane_runtime_asio gflags)
