// Avro's schema resolution: whether the reader's type can read data written with the writer's type.
// Logical types are ignored, and no rule considers what a field means.
#include <algorithm>
#include <utility>

#include "broker/base/text.h"
#include "labs/schema_registry/avro/avro_types.h"

namespace kraftlab::schemas::avro {
namespace {

constexpr int64_t resolution_steps_max = 500'000;

bool is_promoted(Kind writer, Kind reader) {
  return (writer >= Kind::Int && writer < reader && reader <= Kind::Double) ||
         (writer == Kind::Bytes && reader == Kind::String) ||
         (writer == Kind::String && reader == Kind::Bytes);
}

class Resolution {
 public:
  std::vector<std::string> obstacles(const Type& reader, const Type& writer) {
    const bool can_read = reads(reader, writer, "the schema", 0);
    if (!fatal_.empty()) {
      return {fatal_};
    }
    if (!can_read && found_.empty()) {
      return {"TYPE_MISMATCH: the reader's type cannot read the writer's"};
    }
    return std::move(found_);
  }

 private:
  bool refuse(std::string_view kind, const std::string& why) {
    if (reports_errors_ && found_.size() < obstacles_max) {
      found_.push_back(fmt::format("{}: {}", kind, why));
    }
    return false;
  }

  bool is_within_limits(int depth, size_t steps) {
    steps_ += static_cast<int64_t>(steps);
    if (fatal_.empty() && (steps_ > resolution_steps_max || depth > 2 * nesting_max)) {
      fatal_ = "the two schemas are too complex to compare";
    }
    return fatal_.empty();
  }

  // A pair of types that is still being compared counts as compatible, so recursive types
  // terminate.
  bool reads(const Type& reader, const Type& writer, const std::string& place, int depth) {
    if (!is_within_limits(depth, 1 + reader.aliases.size() + writer.symbols.size())) {
      return false;
    }
    const auto [known, is_new] = verdicts_.try_emplace({&reader, &writer}, true);
    if (is_new) {
      known->second = compare(reader, writer, place, depth + 1);
      return known->second;
    }
    return known->second || (found_.empty() && mismatch(reader, writer, place));
  }

  bool mismatch(const Type& reader, const Type& writer, const std::string& place) {
    return refuse("TYPE_MISMATCH", fmt::format("in {}, the reader's {} cannot read the writer's {}",
                                               place, reader.title(), writer.title()));
  }

  bool compare(const Type& reader, const Type& writer, const std::string& place, int depth) {
    bool is_fine = true;
    if (writer.kind == Kind::Union) {
      for (const Type* branch : writer.parts) {
        is_fine &= reads(reader, *branch, place, depth);
      }
    } else if (reader.kind == Kind::Union) {
      is_fine = some_branch_reads(reader, writer, place, depth);
    } else if (reader.kind != writer.kind) {
      is_fine = is_promoted(writer.kind, reader.kind) || mismatch(reader, writer, place);
    } else if (reader.is_named()) {
      is_fine &= has_name_of(reader, writer);
      is_fine &= reader.kind == Kind::Record ? reads_fields(reader, writer, depth)
                 : reader.kind == Kind::Enum ? has_symbols_of(reader, writer)
                                             : has_size_of(reader, writer);
    } else if (!reader.parts.empty()) {
      is_fine = reads(*reader.parts[0], *writer.parts[0], place, depth);
    }
    return is_fine;
  }

  // Returns the union's branches with this name or alias. Only they can read a type of that name,
  // so a wide union needs no comparison of all pairs.
  const std::vector<const Type*>& branches_named(const Type& reader, const std::string& name) {
    auto& by_name = branches_[&reader];
    if (by_name.empty()) {
      for (const Type* branch : reader.parts) {
        by_name[branch->name.simple].push_back(branch);
        for (const Name& alias : branch->aliases) {
          by_name[alias.simple].push_back(branch);
        }
      }
    }
    return by_name[name];
  }

  // Whether a branch of the reader's union can read the writer's type. Only the branch with the
  // writer's kind and name reports why it cannot.
  bool some_branch_reads(const Type& reader, const Type& writer, const std::string& place,
                         int depth) {
    const bool reported_errors = reports_errors_;
    const size_t found_before = found_.size();
    const bool is_read =
        std::ranges::any_of(branches_named(reader, writer.name.simple), [&](const Type* branch) {
          reports_errors_ = reported_errors && branch->kind == writer.kind &&
                            branch->name.simple == writer.name.simple;
          return reads(*branch, writer, place, depth);
        });
    reports_errors_ = reported_errors;
    if (is_read) {
      found_.resize(found_before);
    }
    return is_read ||
           refuse("MISSING_UNION_BRANCH",
                  fmt::format("in {}, no branch of the reader's union can read the writer's {}",
                              place, writer.title()));
  }

  bool has_name_of(const Type& reader, const Type& writer) {
    // In Java, an alias of a type with a namespace cannot refer to a type without one.
    const bool may_be_alias = !writer.name.space.empty() || reader.name.space.empty();
    return reader.name.simple == writer.name.simple ||
           (may_be_alias && std::ranges::count(reader.aliases, writer.name) > 0) ||
           refuse("NAME_MISMATCH",
                  fmt::format(
                      "the reader's {} has another name than the writer's {}, and no alias for it",
                      reader.title(), writer.title()));
  }

  bool has_size_of(const Type& reader, const Type& writer) {
    return reader.size == writer.size ||
           refuse("FIXED_SIZE_MISMATCH",
                  fmt::format("{} has {} bytes for the reader, and {} for the writer",
                              reader.title(), reader.size, writer.size));
  }

  bool has_symbols_of(const Type& reader, const Type& writer) {
    const auto lacking = std::ranges::find_if(writer.symbols, [&](const std::string& symbol) {
      return !reader.positions.contains(symbol);
    });
    return lacking == writer.symbols.end() || reader.default_symbol ||
           refuse(
               "MISSING_ENUM_SYMBOLS",
               fmt::format("the reader's enum {} lacks the writer's symbol {}, and has no default",
                           reader.title(), *lacking));
  }

  bool reads_fields(const Type& reader, const Type& writer, int depth) {
    bool is_fine = true;
    for (const Field& field : reader.fields) {
      if (!is_within_limits(depth, 1 + field.aliases.size())) {
        return false;
      }
      const std::string place =
          fmt::format("the field {}.{}", reader.name.simple, kafka::shortened(field.name, 200));
      if (const Field* written = counterpart(field, writer, place)) {
        is_fine &= reads(*field.type, *written->type, place, depth);
      } else if (!field.default_value) {
        is_fine =
            refuse("READER_FIELD_MISSING_DEFAULT_VALUE",
                   fmt::format("the writer lacks {}, and the reader has no default for it", place));
      }
    }
    return is_fine;
  }

  const Field* counterpart(const Field& field, const Type& writer, const std::string& place) {
    const Field* found = nullptr;
    const auto look_for = [&](const std::string& name) {
      const auto position = writer.positions.find(name);
      if (position != writer.positions.end() &&
          std::exchange(found, &writer.fields[position->second]) != nullptr) {
        fatal_ = fmt::format(
            "by its name and aliases, {} matches a field of the writer more than once", place);
      }
    };
    look_for(field.name);
    std::ranges::for_each(field.aliases, look_for);
    return found;
  }

  std::map<std::pair<const Type*, const Type*>, bool> verdicts_;
  std::map<const Type*, std::map<std::string, std::vector<const Type*>>> branches_;
  std::vector<std::string> found_;
  // An error that ends the comparison, even if another union branch would match.
  std::string fatal_;
  bool reports_errors_ = true;
  int64_t steps_ = 0;
};

}  // namespace

std::vector<std::string> obstacles(const Type& reader, const Type& writer) {
  return Resolution().obstacles(reader, writer);
}

}  // namespace kraftlab::schemas::avro
