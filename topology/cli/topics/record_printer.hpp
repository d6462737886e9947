#pragma once
// Prints the records of `topic consume` in the form that its flags ask for, up to --count.

#include "topology/cli/cluster_session.hpp"
#include "topology/cli/topics/record_template.hpp"
#include "topology/cluster/record_decoder.hpp"
#include "topology/links/record_origins.hpp"

namespace sealane::topology {

class RecordPrinter {
 public:
    [[nodiscard]] static Result<RecordPrinter> create(const ClusterSession& session);

    // Drops from `records` those beyond --count. A terminal gets what it can show, and anything
    // else gets the bytes. It fails if the schema registry cannot be asked.
    [[nodiscard]] runtime::Task<Status> print_records(std::vector<client::ConsumerRecord>& records);
    [[nodiscard]] bool is_done() const;
    // How many more records --count allows.
    [[nodiscard]] std::size_t left() const { return left_; }
    // The keys and values that were printed as they are, although they have a schema ID.
    [[nodiscard]] std::int64_t undecoded() const { return undecoded_; }

 private:
    [[nodiscard]] std::string text_of(const client::ConsumerRecord& read) const;
    [[nodiscard]] std::string decoded_text_of(
        client::ConsumerRecord read, const DecodedRecord& decoded
    );
    [[nodiscard]] runtime::Task<Status> add_origin(
        const client::ConsumerRecord& read, std::string& text
    );
    void write(std::string_view text) const;

    bool json_ = false;
    std::string separator_;
    std::string_view null_text_;
    std::optional<RecordTemplate> template_;
    std::unique_ptr<RecordDecoder> decoder_;  // null unless a flag asks for decoding
    std::unique_ptr<RecordOrigins> origins_;  // null without --origin
    runtime::World* world_ = nullptr;
    std::size_t left_ = SIZE_MAX;
    std::int64_t undecoded_ = 0;
};

}  // namespace sealane::topology
