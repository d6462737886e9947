sealane_library(sealane_store
    SOURCES folder_store.cpp http_exchange.cpp s3_protocol.cpp s3_store.cpp store.cpp
    DEPS sealane_runtime sealane_config_values sealane_sasl)
# Hashing and copying happen inside OpenSSL and libc.
sealane_seldom(sealane_store)
