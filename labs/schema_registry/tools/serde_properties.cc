#include "broker/base/text.h"
#include "labs/schema_registry/tools/serdes.h"

namespace kraftlab::schemas {

std::string SerdeProperties::take(const std::string& name, const std::string& usual) {
  const auto found = properties_.extract(name);
  return found ? found.mapped() : usual;
}

Checked<bool> SerdeProperties::take_flag(const std::string& name, bool usual) {
  const std::string text = kafka::lower_case(kafka::trim(take(name, usual ? "true" : "false")));
  if (text != "true" && text != "false") {
    return invalid("{} must be true or false, not '{}'", name, text);
  }
  return text == "true";
}

RegistryClient SerdeProperties::take_registry() {
  take("basic.auth.credentials.source");  // Ignored: credentials are used wherever they are given.
  kafka::ClientProperties tls = properties_;
  std::erase_if(properties_,
                [](const auto& one) { return one.first.starts_with("schema.registry.ssl."); });
  const auto find = [tls = std::move(tls)](std::string_view name) {
    const auto found = tls.find(fmt::format("schema.registry.{}", name));
    return found != tls.end() ? std::optional(found->second) : std::nullopt;
  };
  const auto warn = [](std::string_view text) { fmt::print(stderr, "WARN {}\n", text); };
  return {take("schema.registry.url", "http://localhost:8081"),
          take("basic.auth.user.info", take("schema.registry.basic.auth.user.info")),
          {find, warn}};
}

bool SerdeProperties::is_on(std::string_view name, bool usual) const {
  return kafka::lower_case(kafka::trim(kafka::text_of(properties_, name, usual ? "true" : ""))) ==
         "true";
}

}  // namespace kraftlab::schemas
