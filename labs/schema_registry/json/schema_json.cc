#include "labs/schema_registry/json/schema_json.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

#include "broker/base/text.h"

namespace kraftlab::schemas {
namespace {

// Builds JSON values from parser events. The library's own builder has no limits, and rounds long
// integers.
class SchemaJsonBuilder : public nlohmann::json_sax<SchemaJson> {
 public:
  SchemaJsonBuilder(SchemaJson& root, Fractions fractions) : next_(&root), fractions_(fractions) {}

  bool null() override { return add(nullptr); }
  bool boolean(bool value) override { return add(value); }
  bool number_integer(int64_t value) override { return add(value); }
  bool number_unsigned(uint64_t value) override { return add(value); }
  bool number_float(double value, const std::string& digits) override {
    const bool is_kept =
        fractions_ == Fractions::AsWritten || digits.find_first_of(".eE") == std::string::npos;
    return is_kept ? add(SchemaJson::binary({digits.begin(), digits.end()})) : add(value);
  }
  bool string(std::string& value) override { return add(std::move(value)); }
  bool binary(binary_t& /*value*/) override { return false; }
  bool start_object(size_t /*count*/) override { return open(SchemaJson::object()); }
  bool start_array(size_t /*count*/) override { return open(SchemaJson::array()); }
  bool end_object() override { return end_array(); }
  bool end_array() override {
    open_.pop_back();
    return true;
  }
  bool key(std::string& name) override {
    if (open_.back()->size() == schema_json_keys_max) {
      error_ = fmt::format("an object has more than {} keys", schema_json_keys_max);
      return false;
    }
    // Grow the object here. Its own reallocation would copy the values, because its keys are const.
    auto& members = open_.back()->get_ref<SchemaJson::object_t&>();
    if (members.size() == members.capacity()) {
      SchemaJson::object_t larger;
      larger.reserve(2 * members.size() + 4);
      for (auto& member : members) {
        larger.emplace_back(member.first, std::move(member.second));
      }
      members.swap(larger);
    }
    next_ = &members[name];
    return true;
  }
  bool parse_error(size_t /*position*/, const std::string& /*token*/,
                   const SchemaJson::exception& error) override {
    const std::string_view what = error.what();
    error_ =
        fmt::format("it is not JSON: {}", kafka::shortened(what.substr(what.find("] ") + 2), 300));
    return false;
  }

  const std::string& error() const { return error_; }

 private:
  bool add(SchemaJson value) {
    if (!open_.empty() && open_.back()->is_array()) {
      next_ = &open_.back()->emplace_back();
    }
    *next_ = std::move(value);
    return true;
  }

  bool open(SchemaJson empty) {
    if (open_.size() == schema_json_depth_max) {
      error_ = fmt::format("its JSON has more than {} levels", schema_json_depth_max);
      return false;
    }
    add(std::move(empty));
    open_.push_back(next_);
    return true;
  }

  SchemaJson* next_;
  Fractions fractions_;
  std::vector<SchemaJson*> open_;
  std::string error_;
};

template <class Float>
std::string java_number(Float value) {
  if (!std::isfinite(value)) {
    return std::isnan(value) ? R"("NaN")" : value > 0 ? R"("Infinity")" : R"("-Infinity")";
  }
  const bool is_plain = value == 0 || (std::abs(value) >= 1e-3 && std::abs(value) < 1e7);
  std::array<char, 64> digits{};
  const auto style = is_plain ? std::chars_format::fixed : std::chars_format::scientific;
  const std::string text(digits.data(),
                         std::to_chars(digits.begin(), digits.end(), value, style).ptr);
  const std::string mantissa = text.substr(0, text.find('e'));
  return fmt::format(
      "{}{}{}", mantissa, mantissa.contains('.') ? "" : ".0",
      is_plain ? "" : fmt::format("E{}", std::stoi(text.substr(mantissa.size() + 1))));
}

void write_json_object(const SchemaJson::object_t& object, std::string& out, bool sorts_keys) {
  std::vector<const SchemaJson::object_t::value_type*> members;
  for (const auto& member : object) {
    members.push_back(&member);
  }
  if (sorts_keys) {
    std::ranges::sort(members, {}, &SchemaJson::object_t::value_type::first);
  }
  out += '{';
  for (const auto* member : members) {
    out += member == members.front() ? "" : ",";
    write_json_string(member->first, out);
    out += ':';
    write_json(member->second, out, sorts_keys);
  }
  out += '}';
}

}  // namespace

Checked<SchemaJson> read_schema_json(std::string_view text, Fractions fractions) {
  SchemaJson root;
  SchemaJsonBuilder builder(root, fractions);
  if (!SchemaJson::sax_parse(text, &builder, SchemaJson::input_format_t::json, true, true)) {
    return std::unexpected(builder.error());
  }
  return root;
}

std::string json_text(const SchemaJson& value, bool sorts_keys) {
  std::string text;
  write_json(value, text, sorts_keys);
  return text;
}

void write_json(const SchemaJson& value, std::string& out, bool sorts_keys) {
  if (value.is_object()) {
    write_json_object(value.get_ref<const SchemaJson::object_t&>(), out, sorts_keys);
  } else if (value.is_array()) {
    out += '[';
    for (const SchemaJson& item : value) {
      out += &item == &value.front() ? "" : ",";
      write_json(item, out, sorts_keys);
    }
    out += ']';
  } else if (value.is_string()) {
    write_json_string(value.get_ref<const std::string&>(), out);
  } else if (value.is_binary()) {
    out.append(value.get_binary().begin(), value.get_binary().end());
  } else {
    out += value.is_number_float() ? json_number(value.get<double>()) : value.dump();
  }
}

void write_json_string(std::string_view text, std::string& out) {
  constexpr std::string_view escaped = "\"\\\b\f\n\r\t";
  constexpr std::string_view letters = "\"\\bfnrt";
  out += '"';
  for (const char c : text) {
    const auto code = static_cast<unsigned char>(c);
    if (code >= ' ' && c != '"' && c != '\\') {
      out += c;
    } else if (const size_t known = escaped.find(c); known != std::string_view::npos) {
      out += {'\\', letters[known]};
    } else {
      out += fmt::format("\\u{:04X}", code);
    }
  }
  out += '"';
}

std::string json_number(double value) {
  return java_number(value);
}

std::string json_number(float value) {
  return java_number(value);
}

const SchemaJson* member_of(const SchemaJson& object, std::string_view key) {
  const auto found = object.find(key);
  return found == object.end() ? nullptr : &*found;
}

std::optional<std::string> text_member(const SchemaJson& object, std::string_view key) {
  const SchemaJson* found = member_of(object, key);
  return found != nullptr && found->is_string() ? std::optional(found->get<std::string>())
                                                : std::nullopt;
}

std::string excerpt_of(const SchemaJson& value) {
  constexpr size_t bytes_max = 80;
  const std::string text = json_text(value);
  return text.size() <= bytes_max ? text : std::string(kafka::shortened(text, bytes_max)) + "...";
}

}  // namespace kraftlab::schemas
