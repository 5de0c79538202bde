// RegistryClient: the tools' requests to a schema registry, by HTTP or HTTPS. Each call blocks.
#pragma once

#include "broker/credentials/settings.h"
#include "labs/schema_registry/json/schema_json.h"
#include "labs/schema_registry/store/store.h"

namespace kraftlab::schemas {

class RegistryClient {
 public:
  // `urls` is a comma-separated list, and the first URL that responds is used. `login` is
  // USER:PASSWORD, or empty.
  RegistryClient(std::string urls, std::string login, kafka::Settings tls)
      : urls_(std::move(urls)), login_(std::move(login)), tls_(std::move(tls)) {}

  // Sends a GET, or a POST if there is a body. `path` holds the URL's segments, unescaped.
  Checked<SchemaJson> ask(const std::vector<std::string>& path, const SchemaJson& body = {},
                          std::string_view query = {}) const;

  // Fetches the schema's references, and parses it.
  Parsed resolve(const Schema& schema, JsonStyle style) const;

 private:
  std::string urls_;
  std::string login_;
  kafka::Settings tls_;
};

}  // namespace kraftlab::schemas
