sealane_library(sealane_store
    SOURCES azure_protocol.cpp bucket_protocol.cpp bucket_rules.cpp bucket_store.cpp credential_source.cpp credentials.cpp
            folder_store.cpp gcs_protocol.cpp s3_protocol.cpp store.cpp web_formats.cpp
            credentials_file.cpp issuer.cpp aws_issuer.cpp azure_issuer.cpp google_issuer.cpp
    DEPS sealane_runtime sealane_config_values sealane_sasl Boost::json CURL::libcurl pugixml::pugixml)
# Hashing and copying happen inside OpenSSL and libc.
sealane_seldom(sealane_store)
