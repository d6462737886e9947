sealane_client_library(sealane_topology_verify
    SOURCES compare_digests.cpp ledgered_gaps.cpp link_verifier.cpp schema_comparison.cpp verification_report.cpp
          record_resend.cpp record_skip.cpp repeated_records.cpp resend_schemas.cpp rule_comparison.cpp rule_preview.cpp
    DEPS sealane_topology_links sealane_topology_comparison sealane_schemas sealane_masking)
# Every record that `link verify` reads passes through these.
sealane_client_library(sealane_topology_comparison OPTIMIZED
    SOURCES compare_aggregate.cpp compare_contents.cpp compare_replica.cpp content_match.cpp deleted_records.cpp
            latest_values.cpp record_cursor.cpp common_records.cpp time_window.cpp other_paths.cpp
    DEPS sealane_client sealane_config sealane_link_client sealane_link_settings)
