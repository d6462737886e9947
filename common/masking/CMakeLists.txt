sealane_library(sealane_record_transform
  SOURCES avro_fields.cpp field_tree.cpp json_fields.cpp record_transform.cpp
  DEPS sealane_avro sealane_identity sealane_link_settings sealane_schema_ids OpenSSL::Crypto)
sealane_library(sealane_masking
  SOURCES field_survey.cpp link_transforms.cpp record_digests.cpp
  DEPS sealane_record_transform sealane_sasl sealane_schemas OpenSSL::Crypto)
sealane_seldom(sealane_masking)
