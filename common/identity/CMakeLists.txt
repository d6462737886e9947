# Deciders: access control, principals. They see no key and no certificate.
sealane_core_library(sealane_identity_core
    SOURCES acl.cpp acl_table.cpp ip_address.cpp java_pattern.cpp kerberos_rules.cpp name_patterns.cpp principal_rules.cpp
    DEPS sealane_base PkgConfig::RE2)
sealane_library(sealane_identity
    SOURCES certificate_facts.cpp file_stamp.cpp identity_files.cpp issue.cpp jks.cpp key_store.cpp
            openssl_owner.cpp sha256.cpp certificate_chain.cpp certificate_usage.cpp
    DEPS sealane_identity_core sealane_base OpenSSL::Crypto)
sealane_library(sealane_certificate_watch SOURCES certificate_watch.cpp DEPS sealane_runtime sealane_sasl)
sealane_seldom(sealane_certificate_watch)
# SASL, both sides: mechanisms as exchanges of messages, and the files their secrets come from.
sealane_library(sealane_sasl
    SOURCES jwks.cpp jwt.cpp plain_users.cpp sasl_exchange.cpp scram.cpp scram_dump.cpp secret_file.cpp
    DEPS sealane_identity_core sealane_identity sealane_base OpenSSL::Crypto)
target_link_libraries(sealane_sasl PRIVATE Boost::json)
