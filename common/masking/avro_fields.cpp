#include "common/masking/avro_reduction.hpp"
#include "common/masking/field_tree.hpp"
#include "common/schemas/avro_input.hpp"

#include <array>

namespace sealane::masking {
namespace {

using schemas::AvroType;

// A value can take no bytes, so the size of the input alone does not bound the work.
constexpr std::size_t kAvroStepsPerByte = 64;
constexpr std::size_t kAvroFreeSteps = 10'000;
constexpr std::size_t kMadeUpFieldsMax = 100;

std::string avro_number(std::int64_t number) {
    std::array<std::byte, kMaxVarlongBytes> room{};
    return std::string(as_text(ByteView(room).first(write_uvarint(room.data(), zigzag(number)))));
}

class AvroRewriter : schemas::AvroInput {
 public:
    AvroRewriter(
        const schemas::AvroSchema& schema,
        std::string_view value,
        const FieldVisitor& visit,
        FieldPaths* made_up
    )
        : AvroInput(value),
          types_(schema.types),
          visit_(visit),
          made_up_(made_up),
          steps_left_(kAvroFreeSteps + kAvroStepsPerByte * value.size()) {}

    Result<std::string> run(std::size_t root, const FieldTree& tree) {
        SEALANE_CHECK(check_value_limits(0, rest().size()));
        SEALANE_CHECK(value(types_[root], tree, 0));
        return finish();
    }

    Result<std::string> run(const AvroReduction& reduction) {
        SEALANE_CHECK(check_value_limits(0, rest().size()));
        SEALANE_CHECK(reduce(reduction, reduction.root, 0));
        return finish();
    }

 private:
    using enum AvroType::Kind;

    Result<std::string> finish() {
        if (!rest().empty())
            return fail(ErrorCode::kMalformed, "it is longer than its schema allows");
        SEALANE_CHECK(check_value_limits(0, out_.size()));
        return std::move(out_);
    }

    Status step(std::size_t depth) {
        if (steps_left_-- == 0) return fail(ErrorCode::kMalformed, "it has too many empty values");
        return check_value_limits(depth, out_.size());
    }

    Status value(const AvroType& type, const FieldTree& field, std::size_t depth) {
        SEALANE_CHECK(step(depth));
        if (field.is_all(FieldAction::kMask)) return mask(type, depth);
        if (field.action == FieldAction::kClear) return clear(type, depth);
        if (type.kind == kNull) return {};
        if (type.kind == kUnion) {
            SEALANE_TRY(const std::size_t branch, take_index(type.children.size()));
            out_ += avro_number(static_cast<std::int64_t>(branch));
            return value(types_[type.children[branch]], field, depth + 1);
        }
        if (field.is_visited() && type.kind != kArray) return visit(type, field);
        if (field.action == FieldAction::kKeepScalar && (type.kind == kRecord || type.kind == kMap))
            return wrong_field_type(field);
        if (type.kind == kArray || type.kind == kMap) return items(type, field, depth + 1);
        if (type.kind == kRecord) return members(type, field, depth + 1);
        if (field.action == FieldAction::kMask) return mask(type, depth);
        const char* const start = rest().data();
        SEALANE_CHECK(take_scalar(type));
        out_.append(start, rest().data());
        return {};
    }

    Status members(const AvroType& type, const FieldTree& field, std::size_t depth) {
        const std::size_t outer = path_.size();
        for (std::size_t i = 0; i < type.children.size(); ++i) {
            if (made_up_ != nullptr) path_.append(outer == 0 ? "" : ".").append(type.labels[i]);
            SEALANE_CHECK(value(types_[type.children[i]], field.child(type.labels[i]), depth));
            path_.resize(outer);
        }
        return {};
    }

    // Writes one block, because the sizes of the original ones no longer hold. `item` rewrites one
    // item, and returns whether it stays.
    Status blocks(const auto& item) {
        const std::size_t start = out_.size();
        std::int64_t kept = 0;
        while (true) {
            SEALANE_TRY(std::int64_t count, take_number());
            if (count == 0) break;
            if (count < 0) SEALANE_CHECK(take_number());
            for (; count != 0; count += count < 0 ? 1 : -1) {
                const std::size_t before = out_.size();
                SEALANE_TRY(const bool is_kept, item());
                if (is_kept) ++kept;
                if (!is_kept) out_.resize(before);
            }
        }
        if (kept > 0) out_.insert(start, avro_number(kept));
        out_ += '\0';
        return {};
    }

    Status items(const AvroType& type, const FieldTree& field, std::size_t depth) {
        return blocks([&]() -> Result<bool> {
            const FieldTree* entry = &field;
            if (type.kind == kMap) {
                SEALANE_TRY(const std::string_view key, take_sized());
                entry = &field.child(key);
                write_sized(key);
            }
            const bool is_removed = entry->is_all(FieldAction::kMask);
            const std::size_t visits = visits_;
            SEALANE_CHECK(value(
                types_[type.children.front()],
                is_removed ? FieldTree::all(FieldAction::kKeep) : *entry,
                depth
            ));
            if (visits == visits_ && entry->is_on_path()) visit_(std::nullopt);
            return !is_removed;
        });
    }

    Status visit(const AvroType& type, const FieldTree& field) {
        const bool is_text = type.kind == kString || type.kind == kBytes;
        const bool is_comparable = type.kind == kInt || type.kind == kLong ||
                                   type.kind == kBoolean || type.kind == kEnum ||
                                   type.kind == kFixed;
        if (!is_text && !(is_comparable && field.action == FieldAction::kRead))
            return wrong_field_type(field);
        if (field.action == FieldAction::kHash && type.attributes.contains(R"("logicalType")"))
            note_made_up();
        SEALANE_TRY(const std::string_view text, take_scalar(type));
        ++visits_;
        write_sized(visit_(text));
        return {};
    }

    Status reduce(const AvroReduction& reduction, std::size_t index, std::size_t depth) {
        using Kind = AvroReduction::Step::Kind;
        SEALANE_CHECK(step(depth));
        const AvroReduction::Step& one = reduction.steps[index];
        const AvroType& type = types_[one.type];
        if (one.kind == Kind::kCopy) return value(type, *one.field, depth);
        if (one.kind == Kind::kRemove) return skip(type, depth);
        if (one.kind == Kind::kHash) return hash_scalar(type, *one.field);
        if (one.kind == Kind::kChoose) {
            std::size_t branch = 0;
            if (type.kind == kUnion) {
                SEALANE_TRY(branch, take_index(type.children.size()));
            }
            out_ += avro_number(one.branches[branch]);
            return reduce(reduction, one.children[branch], depth + 1);
        }
        if (type.kind == kRecord) {
            for (const std::size_t child : one.children)
                SEALANE_CHECK(reduce(reduction, child, depth + 1));
            return {};
        }
        const AvroReduction::Step& item = reduction.steps[one.children.front()];
        return blocks([&]() -> Result<bool> {
            bool is_kept = true;
            if (type.kind == kMap) {
                SEALANE_TRY(const std::string_view key, take_sized());
                is_kept = item.kind != Kind::kRemove && one.field->child(key).is_like(*item.field);
                write_sized(key);
            }
            SEALANE_CHECK(
                is_kept ? reduce(reduction, one.children.front(), depth + 1)
                        : skip(types_[type.children.front()], depth + 1)
            );
            return is_kept;
        });
    }

    // A number is hashed as its digits, so it joins with the same number in JSON or in a string.
    Status hash_scalar(const AvroType& type, const FieldTree& field) {
        if (!type.children.empty() || type.kind == kRecord || type.kind == kUnion ||
            type.kind == kNull || type.kind == kFloat || type.kind == kDouble)
            return wrong_field_type(field);
        SEALANE_TRY(const std::string_view text, take_scalar(type));
        write_sized(visit_(text));
        return {};
    }

    Status skip(const AvroType& type, std::size_t depth) {
        const std::size_t before = out_.size();
        SEALANE_CHECK(value(type, FieldTree::all(FieldAction::kKeep), depth));
        out_.resize(before);
        return {};
    }

    void note_made_up() {
        if (made_up_ != nullptr && !made_up_->contains(path_) &&
            made_up_->size() < kMadeUpFieldsMax)
            made_up_->insert(path_);
    }

    Status mask(const AvroType& type, std::size_t depth) {
        SEALANE_CHECK(skip(type, depth));
        if (!may_be_null(type)) note_made_up();
        return write_blank(type, depth);
    }

    Status clear(const AvroType& type, std::size_t depth) {
        const char* const start = rest().data();
        const std::size_t before = out_.size();
        SEALANE_CHECK(mask(type, depth));
        const bool was_null = may_be_null(type) && std::string_view(out_).substr(before) ==
                                                       std::string_view(start, rest().data());
        visit_(was_null ? std::nullopt : std::optional(std::string_view()));
        return {};
    }

    [[nodiscard]] bool may_be_null(const AvroType& type) const {
        const auto is_null = [this](std::size_t child) { return types_[child].kind == kNull; };
        return type.kind == kNull ||
               (type.kind == kUnion && std::ranges::any_of(type.children, is_null));
    }

    Status write_blank(const AvroType& type, std::size_t depth) {
        SEALANE_CHECK(step(depth));
        if (type.kind == kRecord) {
            for (const std::size_t child : type.children)
                SEALANE_CHECK(write_blank(types_[child], depth + 1));
        } else if (type.kind == kUnion) {
            if (type.children.empty())
                return fail(ErrorCode::kMalformed, "a union has no branches");
            auto branch = std::ranges::find(type.children, kNull, [this](std::size_t child) {
                return types_[child].kind;
            });
            if (branch == type.children.end()) branch = type.children.begin();
            out_ += avro_number(branch - type.children.begin());
            return write_blank(types_[*branch], depth + 1);
        } else if (type.kind == kEnum && type.labels.empty()) {
            return fail(ErrorCode::kMalformed, "an enum has no symbols");
        } else if (type.kind != kNull) {
            // Bytes may hold a decimal, which must not be empty.
            if (type.kind == kBytes) out_ += avro_number(1);
            const auto size = static_cast<std::size_t>(width_of(type));
            SEALANE_CHECK(check_value_limits(depth, size));
            out_.append(size, '\0');
        }
        return {};
    }

    // The bytes of a scalar's shortest value.
    static std::int64_t width_of(const AvroType& type) {
        return type.kind == kFixed    ? type.size
               : type.kind == kDouble ? 8
               : type.kind == kFloat  ? 4
                                      : 1;
    }

    // The result is valid until the next call.
    Result<std::string_view> take_scalar(const AvroType& type) {
        if (type.kind == kString || type.kind == kBytes) return take_sized();
        if (type.kind == kEnum) {
            SEALANE_TRY(const std::size_t symbol, take_index(type.labels.size()));
            return type.labels[symbol];
        }
        if (type.kind == kInt || type.kind == kLong) {
            SEALANE_TRY(const std::int64_t number, take_number());
            digits_ = std::to_string(number);
            return digits_;
        }
        SEALANE_TRY(std::string_view bytes, take(width_of(type)));
        if (type.kind == kBoolean) bytes = bytes.front() == 0 ? "false" : "true";
        return bytes;
    }

    Result<std::string_view> take_sized() {
        SEALANE_TRY(const std::int64_t size, take_number());
        return take(size);
    }

    void write_sized(std::string_view text) {
        out_.append(avro_number(std::ssize(text))).append(text);
    }

    const std::vector<AvroType>& types_;
    const FieldVisitor& visit_;
    FieldPaths* made_up_;
    std::string path_;  // of the present field, if `made_up_` is set
    std::size_t steps_left_;
    std::size_t visits_ = 0;  // with text
    std::string digits_;
    std::string out_;
};

}  // namespace

Result<std::string> rewrite_avro(
    const schemas::AvroSchema& schema,
    std::string_view value,
    const FieldTree& tree,
    const FieldVisitor& visit,
    FieldPaths* made_up
) {
    return AvroRewriter(schema, value, visit, made_up).run(schema.root, tree);
}

Result<std::string> reduce_avro_value(
    const schemas::AvroSchema& schema,
    const AvroReduction& reduction,
    std::string_view value,
    const FieldVisitor& visit
) {
    return AvroRewriter(schema, value, visit, nullptr).run(reduction);
}

}  // namespace sealane::masking
