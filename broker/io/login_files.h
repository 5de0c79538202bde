// The files that logins need, for the broker and the tools alike: the JAAS file, and the tokens and
// keys of OAUTHBEARER. As for Apache Kafka, KAFKA_OPTS names or allows them.
// Header-only, like user_file.h.
#pragma once

#include <chrono>
#include <cstdlib>
#include <map>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>

#include "broker/base/text.h"
#include "broker/core/security/bearer_token.h"
#include "broker/core/security/jaas.h"
#include "broker/core/security/sasl_mechanisms.h"
#include "broker/io/user_file.h"

namespace kafka {

inline constexpr std::string_view jaas_file_option = "-Djava.security.auth.login.config=";

// What follows the last word of KAFKA_OPTS that begins with `option`; empty if none does.
inline std::string java_option(std::string_view option) {
  const char* const options = std::getenv("KAFKA_OPTS");
  std::istringstream words(options != nullptr ? options : "");
  std::string value;
  for (std::string word; words >> word;) {
    value = word.starts_with(option) ? word.substr(option.size()) : value;
  }
  return value;
}

// file:/a and file:///a are /a. Anything else stays as it is.
inline std::string without_file_scheme(std::string_view url) {
  const std::string_view scheme = url.starts_with("file:///") ? "file://" : "file:";
  return std::string(url.starts_with(scheme) ? url.substr(scheme.size()) : url);
}

// Empty: KAFKA_OPTS names none.
inline std::string jaas_file_path() {
  return without_file_scheme(java_option(jaas_file_option));
}

inline Result<JaasSections> read_jaas_file(const std::string& path) {
  const std::optional<UserText> file = TRY(read_user_file(path));
  if (!file) {
    return fail(ErrorCode::InvalidConfig,
                "The JAAS file " + path + ", which KAFKA_OPTS names, does not exist");
  }
  auto sections = parse_jaas_file(file->text);
  if (!sections) {
    return fail(ErrorCode::InvalidConfig,
                "The JAAS file " + path + ", " + sections.error().message);
  }
  return sections;
}

// The file that `url`, the value of the OAUTHBEARER setting `name`, stands for.
inline Result<std::string> oauth_file_path(const std::string& name, const std::string& url) {
  const std::string option = "-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=";
  if (!url.starts_with("file:")) {
    return fail(ErrorCode::InvalidConfig,
                "Set " + name + " to file:PATH. kraftlab asks no identity provider");
  }
  if (!("," + java_option(option) + ",").contains("," + url + ",")) {
    return fail(ErrorCode::InvalidConfig, name + ": the URL is not allowed. Add " + option + url +
                                              " to KAFKA_OPTS; commas separate several URLs");
  }
  return without_file_scheme(url);
}

inline Result<std::string> read_oauth_file(const std::string& name, const std::string& path) {
  const std::optional<UserText> file = TRY(read_user_file(path));
  if (!file || trim(file->text).empty()) {
    return fail(ErrorCode::InvalidConfig,
                name + ": the file " + path + (file ? " is empty" : " does not exist"));
  }
  return std::string(trim(file->text));
}

// How a client gets its token for each login. `handler` is sasl.login.callback.handler.class: with
// it, the token is read from `url`; without, it is made from the JAAS options. Tries it once.
inline Result<SaslClient::Login> bearer_login(const std::string& handler, const std::string& url,
                                              const std::map<std::string, std::string>& options) {
  const std::string url_name = "sasl.oauthbearer.token.endpoint.url";
  const std::string reader =
      "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler";
  SaslClient::Login login{.mechanism = std::string(bearer_mechanism)};
  if (handler.empty()) {
    login.bearer_token = [options] {
      const auto now = std::chrono::system_clock::now().time_since_epoch();
      return make_unsigned_token(options, now / std::chrono::milliseconds(1));
    };
  } else if (handler == reader) {
    const std::string path = TRY(oauth_file_path(url_name, url));
    login.bearer_token = [url_name, path] { return read_oauth_file(url_name, path); };
  } else {
    return fail(ErrorCode::InvalidConfig,
                "sasl.login.callback.handler.class=" + handler +
                    " is not supported: kraftlab cannot load Java classes. Use " + reader);
  }
  const std::string_view prefix = handler.empty() ? "unsecuredLoginExtension_" : "extension_";
  for (const auto& [name, value] : options) {
    if (name.starts_with(prefix)) {
      login.extensions[name.substr(prefix.size())] = value;
    }
  }
  TRY(login.bearer_token());
  return login;
}

}  // namespace kafka
