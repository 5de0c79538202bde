#include "broker/core/security/scram_option.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <map>
#include <utility>

#include "broker/core/controller/scram.h"
#include "broker/core/security/sasl_mechanisms.h"
#include "protocol/base64.h"

namespace kafka {
namespace {

std::unexpected<Error> wrong_scram_option(const std::string& cause) {
  return fail(ErrorCode::InvalidConfig,
              "--add-scram: " + cause + ". Write 'SCRAM-SHA-256=[name=alice,password=secret]'.");
}

Result<std::map<std::string, std::string>> scram_option_fields(const std::string& list) {
  const RE2 field(
      R"re(\s*(name|password|iterations|salt|saltedpassword)=(?:"([^,]*)"|([^,]*))(?:,+$|,|$))re",
      RE2::Latin1);
  std::map<std::string, std::string> fields;
  for (re2::StringPiece rest(list); !rest.empty();) {
    std::string name;
    std::string quoted;
    std::string bare;
    if (!RE2::Consume(&rest, field, &name, &quoted, &bare)) {
      return wrong_scram_option(
          "the fields are name, password, iterations, salt and saltedpassword, and no value may "
          "have a comma");
    }
    fields[name] = quoted + bare;
  }
  return fields;
}

Result<Bytes> decoded_scram_field(const std::string& name, const std::string& text) {
  const std::optional<std::string> bytes = from_base64(text);
  if (!bytes || bytes->empty()) {
    return wrong_scram_option(name + " must be given in base64");
  }
  return Bytes(bytes->begin(), bytes->end());
}

}  // namespace

Result<UserScramCredentialRecord> parse_scram_option(const std::string& text, Random& random) {
  std::string mechanism;
  std::string list;
  if (!RE2::FullMatch(text, RE2(R"(\s*(SCRAM-SHA-(?:256|512))=\[(.*)\]\s*)", RE2::Latin1),
                      &mechanism, &list)) {
    return wrong_scram_option("the value must begin with SCRAM-SHA-256=[ or SCRAM-SHA-512=[");
  }
  auto fields = TRY(scram_option_fields(list));
  const bool is_salted = fields.contains("saltedpassword");
  if (fields["name"].empty() || is_salted == fields.contains("password")) {
    return wrong_scram_option("a user needs a name, and either password or saltedpassword");
  }
  int32_t iterations = scram_iterations_min;
  if (fields.contains("iterations") &&
      (!RE2::FullMatch(fields["iterations"], "([0-9]+)", &iterations) ||
       iterations < scram_iterations_min || iterations > scram_iterations_max)) {
    return wrong_scram_option(fmt::format("iterations must be from {} to {}", scram_iterations_min,
                                          scram_iterations_max));
  }
  Writer made;
  made.number(random.next());
  made.number(random.next());
  Bytes salt = made.take();
  if (is_salted || fields.contains("salt")) {
    salt = TRY(decoded_scram_field("salt", fields["salt"]));
  }
  const int8_t type = scram_type_of(mechanism);
  const Bytes salted =
      TRY(is_salted ? decoded_scram_field("saltedpassword", fields["saltedpassword"])
                    : Result<Bytes>(salted_password(type, fields["password"], salt, iterations)));
  return scram_credential(fields["name"], ScramMechanism{type}, std::move(salt), salted,
                          iterations);
}

}  // namespace kafka
