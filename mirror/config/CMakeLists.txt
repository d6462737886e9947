# Settings as plain data: what every folder of the mirror may look at.
sealane_library(sealane_mirror_config
    SOURCES mirror_config.cpp
    DEPS sealane_base sealane_identity_core sealane_kafka sealane_link_settings sealane_runtime)
