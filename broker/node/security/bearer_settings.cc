#include "broker/node/security/bearer_settings.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <memory>
#include <sstream>
#include <utility>
#include <vector>

#include "broker/base/text.h"
#include "broker/io/log_format.h"
#include "broker/io/login_files.h"

namespace kafka {
namespace {
namespace bearer_settings {

using JaasOptions = std::map<std::string, std::string>;

constexpr std::string_view java_package = "org.apache.kafka.common.security.oauthbearer.";
constexpr std::string_view server_handler = "sasl.server.callback.handler.class";
constexpr std::string_view login_handler = "sasl.login.callback.handler.class";
constexpr const char* keys_url = "sasl.oauthbearer.jwks.endpoint.url";

std::string full_name(const std::string& listener, std::string_view name) {
  return listener_property(listener, fmt::format("oauthbearer.{}", name));
}

struct Source {
  const BrokerConfig& config;
  const std::string& listener;

  std::string handler(std::string_view name) const {
    const std::string own = full_name(listener, name);
    return config.is_set(own) ? config.text(own).value_or("") : "";
  }

  std::string text(std::string_view name) const {
    const std::string own = full_name(listener, name);
    return (config.is_set(own) ? config.text(own) : config.text_for(listener, name)).value_or("");
  }

  // `usual` is the one class whose work is built in; the default leads to it.
  Result<> check_class(std::string_view name, std::string_view usual,
                       std::string_view by_default) const {
    const std::string value = text(name);
    if (value == fmt::format("{}{}", java_package, usual) ||
        value == fmt::format("{}{}", java_package, by_default)) {
      return {};
    }
    return invalid_config(
        fmt::format("{}={} is not supported: this broker cannot load Java classes. Use {}{}", name,
                    value, java_package, usual));
  }
};

std::string option_or(const JaasOptions& options, const std::string& name,
                      std::string_view otherwise) {
  const auto found = options.find(name);
  const std::string_view value = found != options.end() ? trim(found->second) : "";
  return std::string(value.empty() ? otherwise : value);
}

Result<int64_t> skew_of(std::string_view name, std::string_view text) {
  int32_t skew = -1;
  const auto parsed = std::from_chars(text.begin(), text.end(), skew);
  if (parsed.ptr != text.end() || skew < 0) {
    return invalid_config(fmt::format("Set {} to a number of at least 0, not {}", name, text));
  }
  return skew;
}

Result<BearerRules> unsigned_rules(const JaasOptions& options) {
  const std::string skew = "unsecuredValidatorAllowableClockSkewMs";
  BearerRules rules;
  rules.user_claim = option_or(options, "unsecuredValidatorPrincipalClaimName", rules.user_claim);
  rules.scope_claim = option_or(options, "unsecuredValidatorScopeClaimName", rules.scope_claim);
  rules.clock_skew_ms = TRY(skew_of(skew, option_or(options, skew, "0")));
  std::istringstream scope(option_or(options, "unsecuredValidatorRequiredScope", ""));
  for (std::string item; scope >> item;) {
    rules.required_scope.push_back(item);
  }
  return rules;
}

// Read for each login, so that keys can be replaced, and parsed only after a change.
class KeyFile {
 public:
  explicit KeyFile(std::string path) : path_(std::move(path)) {}

  Result<std::vector<JsonWebKey>> keys() {
    std::string text = TRY(read_oauth_file(keys_url, path_));
    if (text != text_) {
      keys_ = parse_json_web_keys(text);
      text_ = std::move(text);
    }
    if (!keys_) {
      return invalid_config(fmt::format("The JWKS file {}: {}", path_, keys_.error().message));
    }
    return keys_;
  }

 private:
  std::string path_;
  std::string text_;
  Result<std::vector<JsonWebKey>> keys_;
};

Result<BearerRules> signed_rules(const Source& source) {
  constexpr int64_t ms_per_second = 1000;
  constexpr std::string_view skew = "sasl.oauthbearer.clock.skew.seconds";
  TRY(source.check_class("sasl.oauthbearer.jwt.validator.class", "BrokerJwtValidator",
                         "DefaultJwtValidator"));
  std::string path = TRY(oauth_file_path(keys_url, source.text(keys_url)));
  const auto file = std::make_shared<KeyFile>(std::move(path));
  TRY(file->keys());
  const int64_t skew_s = TRY(skew_of(skew, source.text(skew)));
  return BearerRules{.keys = [file] { return file->keys(); },
                     .user_claim = source.text("sasl.oauthbearer.sub.claim.name"),
                     .scope_claim = source.text("sasl.oauthbearer.scope.claim.name"),
                     .clock_skew_ms = skew_s * ms_per_second,
                     .audiences = split_list(source.text("sasl.oauthbearer.expected.audience")),
                     .issuer = source.text("sasl.oauthbearer.expected.issuer")};
}

}  // namespace bearer_settings
}  // namespace

bool is_bearer_handler_property(const BrokerConfig& config, std::string_view name) {
  using namespace bearer_settings;
  return std::ranges::any_of(config.listener_security_protocol_map, [&](const auto& listener) {
    return name == full_name(listener.first, server_handler) ||
           name == full_name(listener.first, login_handler);
  });
}

Result<BearerRules> read_bearer_rules(const BrokerConfig& config, const std::string& listener,
                                      const std::map<std::string, std::string>& options) {
  using namespace bearer_settings;
  const Source source{config, listener};
  const std::string validator = fmt::format("{}OAuthBearerValidatorCallbackHandler", java_package);
  const std::string handler = source.handler(server_handler);
  if (handler == validator) {
    return signed_rules(source);
  }
  if (!handler.empty()) {
    return invalid_config(
        fmt::format("{}={} is not supported: this broker cannot load Java classes. Use {}",
                    full_name(listener, server_handler), handler, validator));
  }
  log_warn("kafka.network.SocketServer",
           "Listener {} takes unsigned OAUTHBEARER tokens, so anybody can log in as any user. For "
           "signed ones, set {}={}",
           listener, full_name(listener, server_handler), validator);
  return unsigned_rules(options);
}

Result<SaslClient::Login> read_bearer_login(const BrokerConfig& config, const std::string& listener,
                                            const std::map<std::string, std::string>& options) {
  using namespace bearer_settings;
  const Source source{config, listener};
  const std::string handler = source.handler(login_handler);
  const std::string user =
      "unsecuredLoginStringClaim_" + option_or(options, "unsecuredLoginPrincipalClaimName", "sub");
  if (handler.empty() && !options.contains(user)) {
    return invalid_config(
        fmt::format("Listener {}: nodes log in to each other with OAUTHBEARER. Add {} to its JAAS "
                    "configuration, or set {}",
                    listener, user, full_name(listener, login_handler)));
  }
  TRY(source.check_class("sasl.oauthbearer.jwt.retriever.class", "FileJwtRetriever",
                         "DefaultJwtRetriever"));
  return bearer_login(handler, source.text("sasl.oauthbearer.token.endpoint.url"), options);
}

}  // namespace kafka
